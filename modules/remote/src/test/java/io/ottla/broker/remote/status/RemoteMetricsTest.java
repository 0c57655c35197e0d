package io.ottla.broker.remote.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.MetadataRecord.RemoteRecord;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.remote.RemoteLog;
import io.ottla.common.metadata.remote.RemoteTopic;
import io.ottla.common.metadata.settings.RemoteConfigs;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RemoteMetricsTest {
  private static final long NOW_MS = 1_000_000;
  private static final String LAG = "ottla.remote.upload.lag.seconds";
  private static final String OVERDUE = "ottla.remote.upload.overdue.seconds";

  private final MeterRegistry registry = new SimpleMeterRegistry();
  private final RemoteStatus status = new RemoteStatus(() -> NOW_MS);
  private MetadataImage image = MetadataImage.EMPTY;

  @BeforeEach
  void register() {
    for (int broker = 1; broker <= 2; broker++) {
      change(new MetadataRecord.RegisterBroker(broker, new UUID(0, broker), List.of(), List.of(), null,
          MetadataLevel.FEATURES));
      change(MetadataRecord.BrokerChange.unfence(broker, image.index()));
    }
    new RemoteMetrics(registry, status, 1, () -> image, () -> 0);
  }

  private void change(MetadataRecord... changes) {
    image = MetadataDelta.apply(image, image.index() + 1, 1, List.of(changes));
  }

  /** Creates a topic with 500 bytes in the bucket, and a record that waits for its upload. */
  private void topic(String name, RemoteTopic.Kind kind, int leader, long flushSeconds, long lagSeconds) {
    UUID id = new UUID(1, image.index());
    change(new MetadataRecord.TopicRecord(id, name),
        new MetadataRecord.PartitionRecord(id, 0,
            PartitionState.created(List.of(leader), List.of(leader), List.of(PartitionState.UNASSIGNED_DIRECTORY), 0)),
        new MetadataRecord.ConfigRecord(ConfigResource.topic(name), "remote.flush.ms", "" + flushSeconds * 1_000),
        new RemoteRecord.Topic(id, kind, 1, 1, List.of()),
        new RemoteRecord.Log(id, 0, new RemoteLog(1, "m", 0, 10, 0, 500)));
    status.progress(new TopicIdPartition(id, 0), 20, NOW_MS - lagSeconds * 1_000);
  }

  private double gauge(String name, String kind) {
    return registry.get(name).tag("kind", kind).gauge().value();
  }

  // Aiven #820: an upload hung without an error, and the disk filled.
  @Test
  void eachPartitionIsOverdueRelativeToItsOwnFlushInterval() {
    topic("slow", RemoteTopic.Kind.TIERED, 1, 3_600, 900);
    assertThat(gauge(OVERDUE, "tiered")).isZero();
    topic("fast", RemoteTopic.Kind.TIERED, 1, 10, 70);
    topic("compacted", RemoteTopic.Kind.COPY, 1, 10, 500);

    assertThat(gauge(LAG, "tiered")).isEqualTo(900);
    assertThat(gauge(OVERDUE, "tiered")).isEqualTo(60);
    assertThat(gauge(OVERDUE, "copy")).isEqualTo(490);
  }

  @Test
  void suspendedUploadsLagButAreNotOverdue() {
    topic("t", RemoteTopic.Kind.TIERED, 1, 10, 70);
    change(new MetadataRecord.ConfigRecord(ConfigResource.topic("t"), RemoteConfigs.COPY_DISABLE, "true"));

    assertThat(gauge(LAG, "tiered")).isEqualTo(70);
    assertThat(gauge(OVERDUE, "tiered")).isZero();
  }

  @Test
  void onlyTheLeaderCountsAPartition() {
    topic("own", RemoteTopic.Kind.TIERED, 1, 10, 5);
    topic("other", RemoteTopic.Kind.TIERED, 2, 10, 70);

    assertThat(gauge("ottla.remote.stored.bytes", "tiered")).isEqualTo(500);
    assertThat(gauge("ottla.remote.stored.bytes", "copy")).isZero();
    assertThat(gauge(LAG, "tiered")).isEqualTo(5);
  }

  @Test
  void aBrokerWithoutACheckpointDoesNotReportAFreshOne() {
    status.failed(RemoteStatus.Activity.CHECKPOINT, "denied");
    assertThat(registry.get("ottla.remote.checkpoint.age.seconds").gauge().value()).isNaN();
    assertThat(registry.get("ottla.remote.checkpoint.failing").gauge().value()).isOne();

    status.checkpointed(NOW_MS - 2_000);
    assertThat(registry.get("ottla.remote.checkpoint.age.seconds").gauge().value()).isEqualTo(2);
    assertThat(registry.get("ottla.remote.checkpoint.failing").gauge().value()).isZero();
    assertThat(registry.get("ottla.remote.errors").tag("operation", "checkpoint").functionCounter().count()).isOne();
  }
}
