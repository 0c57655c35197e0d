package io.ottla.common.metadata.json;

import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.LeaderRecoveryState;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.MetadataRecord.ConfigRecord;
import io.ottla.common.metadata.MetadataRecord.FeatureLevel;
import io.ottla.common.metadata.MetadataRecord.SchemaRecord;
import io.ottla.common.metadata.MetadataRecord.SecurityRecord;
import io.ottla.common.metadata.OldLevels;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.SecurityRecords;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.json.ImageSnapshot.PartitionLine;
import io.ottla.common.metadata.json.StrictMapper.Typed;
import io.ottla.common.metadata.queue.QueueDefinition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/** Writes one image in the format of {@link ImageSnapshot}. */
final class SnapshotWriter {
  private final JsonGenerator generator;
  private final MetadataImage image;
  private long lines;

  SnapshotWriter(JsonGenerator generator, MetadataImage image) {
    this.generator = generator;
    this.image = image;
  }

  void write() {
    line(new Typed("Snapshot", new ImageSnapshot.Header(image.index(), image.term())));
    if (image.level() > OldLevels.FIRST) {
      line(RecordJson.stored(new FeatureLevel(MetadataLevel.FEATURE, image.level())));
    }
    for (BrokerRegistration broker : image.brokers().values()) {
      line(new Typed("BrokerState", broker));
    }
    for (TopicImage topic : image.topics()) {
      List<PartitionState> partitions = topic.partitions();
      line(new Typed("TopicState", new ImageSnapshot.TopicLine(topic.id(), topic.name(), partitions.size())));
      for (int number = 0; number < partitions.size(); number++) {
        line(new Typed("PartitionState", partition(number, partitions.get(number))));
      }
      if (topic.schema().version() > 0) {
        line(RecordJson.stored(new SchemaRecord(topic.id(), topic.schema().version(), topic.schema().document())));
      }
    }
    for (var resource : image.allConfigs().entrySet()) {
      for (var config : resource.getValue().entrySet()) {
        line(RecordJson.stored(new ConfigRecord(resource.getKey(), config.getKey(), config.getValue())));
      }
    }
    if (image.nextProducerId() > 0) {
      line(new Typed("ProducerIdsState", new ImageSnapshot.ProducerIdsLine(image.nextProducerId())));
    }
    for (SecurityRecord part : SecurityRecords.of(image.security())) {
      line(RecordJson.stored(part));
    }
    for (QueueDefinition queue : image.queues().values()) {
      line(RecordJson.stored(new MetadataRecord.QueueRecord(queue)));
    }
    RegistryLines.write(image.registry(), this::line);
    image.remote().forEachRecord(part -> line(RecordJson.stored(part)));
    for (MetadataRecord part : image.mirrors().records()) {
      line(RecordJson.stored(part));
    }
    line(new Typed("End", new ImageSnapshot.Footer(lines, image.digest())));
  }

  private PartitionLine partition(int number, PartitionState state) {
    List<Integer> numbers = directoryNumbers(state);
    return new PartitionLine(number, state.replicas(), unless(state.isr(), state.replicas()),
        unless(state.elr(), List.of()), unless(state.lastKnownLeader(), PartitionState.NO_LEADER),
        unless(state.adding(), List.of()), unless(state.removing(), List.of()), state.leader(),
        unless(state.leaderRecoveryState(), LeaderRecoveryState.RECOVERED), state.leaderEpoch(), state.partitionEpoch(),
        numbers == null ? null : unless(numbers, Collections.nCopies(numbers.size(), 0)),
        numbers == null ? state.directories() : null);
  }

  private static <T> @Nullable T unless(T value, T usual) {
    return value.equals(usual) ? null : value;
  }

  /** Returns the index of each replica's log directory in its broker's registration, or null if one is not listed. */
  private @Nullable List<Integer> directoryNumbers(PartitionState state) {
    List<Integer> numbers = new ArrayList<>();
    for (int at = 0; at < state.replicas().size(); at++) {
      UUID directory = state.directories().get(at);
      BrokerRegistration broker = image.brokers().get(state.replicas().get(at));
      int number = broker == null ? -1 : broker.directoryIds().indexOf(directory);
      if (number < 0 && !directory.equals(PartitionState.UNASSIGNED_DIRECTORY)) {
        return null;
      }
      numbers.add(number < 0 ? ImageSnapshot.UNASSIGNED_DIRECTORY : number);
    }
    return numbers;
  }

  private void line(Typed line) {
    StrictMapper.MAPPER.writeValue(generator, line);
    generator.writeRaw('\n');
    lines++;
  }
}
