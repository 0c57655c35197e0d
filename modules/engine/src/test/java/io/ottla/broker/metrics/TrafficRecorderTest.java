package io.ottla.broker.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.metadata.InternalTopic;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.wire.replica.TrafficReport;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class TrafficRecorderTest {
  private static final UUID ORDERS = new UUID(1, 1);
  private static final UUID OFFSETS = new UUID(2, 2);

  private long nowMs = 1_700_000_000_000L;

  @Test
  void partitionEventsAreCountedForTheirTopicAndInternalTopicsAreLeftOutOfTheTotal() {
    UUID directory = new UUID(3, 3);
    PartitionState led = PartitionState.created(List.of(1), List.of(1), List.of(directory));
    MetadataImage image = MetadataDelta.of(MetadataImage.EMPTY, 1, 1, List.of(
        new MetadataRecord.RegisterBroker(1, new UUID(0, 1), List.of(directory),
            List.of(new Endpoint(Endpoint.CLIENT, "broker-1", 8081)), null, new TreeMap<>()),
        MetadataRecord.BrokerChange.unfence(1, 1), new MetadataRecord.TopicRecord(ORDERS, "orders"),
        new MetadataRecord.PartitionRecord(ORDERS, 0, led),
        new MetadataRecord.TopicRecord(OFFSETS, "__consumer_offsets"),
        new MetadataRecord.PartitionRecord(OFFSETS, 0, led),
        new MetadataRecord.ConfigRecord(ConfigResource.CLUSTER, InternalTopic.OFFSETS.idSetting(), OFFSETS.toString())))
        .image();
    TrafficRecorder recorder = new TrafficRecorder(() -> image, () -> nowMs);
    PartitionMetrics events = new PartitionMetrics(new SimpleMeterRegistry(), List.of(), recorder);

    events.appended("orders", 3, 300);
    events.acknowledged(100_000, 1_000_000);
    events.read("orders", 200, 1);
    events.closed("orders");
    events.stateAppended("__consumer_offsets", 1, 70);
    events.read("__consumer_offsets", 50, 1);
    nowMs += 10_000;

    assertThat(recorder.report(nowMs, null).steps().getLast())
        .isEqualTo(new TrafficReport.Step(3, 300, 200, Map.of(24, 1L)));
    assertThat(recorder.report(nowMs, ORDERS).steps().getLast())
        .isEqualTo(new TrafficReport.Step(3, 300, 200, Map.of()));
    assertThat(recorder.report(nowMs, OFFSETS).steps().getLast())
        .isEqualTo(new TrafficReport.Step(1, 70, 50, Map.of()));
  }
}
