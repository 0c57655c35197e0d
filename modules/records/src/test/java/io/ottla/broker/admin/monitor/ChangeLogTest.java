package io.ottla.broker.admin.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.admin.monitor.ChangeLog.Change;
import io.ottla.broker.admin.monitor.ClusterEvent.BrokerChanged;
import io.ottla.broker.admin.monitor.ClusterEvent.TopicChanged;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.QueueSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ChangeLogTest {
  private static final UUID TOPIC = new UUID(7, 7);
  private static final UUID DIRECTORY = new UUID(1, 1);
  private static final PartitionState LED = PartitionState.created(List.of(1), List.of(1), List.of(DIRECTORY));

  private final ChangeLog changes = new ChangeLog(() -> 0);
  private MetadataImage image = MetadataImage.EMPTY;

  @BeforeEach
  void registerBroker() {
    apply(List.of(
        new MetadataRecord.RegisterBroker(1, new UUID(0, 1), List.of(DIRECTORY), List.of(), null, new TreeMap<>())));
    apply(List.of(MetadataRecord.BrokerChange.unfence(1, 1)));
  }

  /** Applies an entry, and returns its events. */
  private List<ClusterEvent> apply(List<MetadataRecord> records) {
    MetadataDelta delta = MetadataDelta.of(image, image.index() + 1, 1, records);
    changes.onDelta(delta);
    image = delta.image();
    return changes.between(image.index() - 1, image.index()).getFirst().events();
  }

  private static List<MetadataRecord> creation(UUID id, String name, int partitions) {
    List<MetadataRecord> records = new ArrayList<>(List.of(new MetadataRecord.TopicRecord(id, name)));
    IntStream.range(0, partitions).forEach(number -> records.add(new MetadataRecord.PartitionRecord(id, number, LED)));
    return records;
  }

  @Test
  void anEntryHasOneEventForEachSubjectThatItChanges() {
    assertThat(changes.between(0, 2)).containsExactly(
        new Change(1, List.of(new BrokerChanged(1, ServiceState.FENCED, null))),
        new Change(2, List.of(new BrokerChanged(1, ServiceState.ACTIVE, null))));
    MetadataRecord setting = new MetadataRecord.ConfigRecord(ConfigResource.topic("t"), "retention.ms", "1000");
    List<MetadataRecord> records = creation(TOPIC, "t", 1);
    records.add(setting);
    assertThat(apply(records)).containsExactly(new TopicChanged("t", false),
        new PartitionSummary("t", 0, 1, 0, List.of(1), List.of(1)));
    assertThat(apply(List.of(new MetadataRecord.ConfigRecord(ConfigResource.topic("t"), "retention.ms", "2000"))))
        .containsExactly(new TopicChanged("t", false));
    assertThat(apply(
        List.of(new MetadataRecord.PartitionChange(TOPIC, 0, null, null, null, null, null, null, -1, null, null))))
        .containsExactly(new PartitionSummary("t", 0, null, 1, List.of(1), List.of(1)));
    assertThat(apply(List.of(new MetadataRecord.RemoveTopic(TOPIC)))).containsExactly(new TopicChanged("t", true));
    assertThat(apply(List.of(MetadataRecord.BrokerChange.shuttingDown(1, 1))))
        .containsExactly(new BrokerChanged(1, ServiceState.SHUTTING_DOWN, null));
    assertThat(apply(List.of())).isEmpty();
  }

  @Test
  void entriesThatAreAppliedTogetherKeepTheirOwnEvents() {
    MetadataDelta created = MetadataDelta.of(image, 3, 1, creation(TOPIC, "t", 1));
    MetadataDelta deleted = MetadataDelta.of(created.image(), 4, 1, List.of(new MetadataRecord.RemoveTopic(TOPIC)));
    changes.onEntries(MetadataDelta.between(image, deleted.image()), List.of(created, deleted));
    assertThat(changes.between(2, 4)).extracting(change -> change.events().getFirst())
        .containsExactly(new TopicChanged("t", false), new TopicChanged("t", true));
  }

  @Test
  void aReaderGetsNoEntryBeyondTheIndexThatItRequests() {
    assertThat(changes.between(0, 1)).extracting(Change::index).containsExactly(1L);
    assertThat(changes.between(2, 2)).isEmpty();
  }

  @Test
  void anIdThatIsTooOldOrAheadGetsAReset() {
    while (image.index() <= ChangeLog.MAX_ENTRIES) {
      apply(List.of());
    }
    long end = image.index();
    assertThat(changes.between(1, end)).hasSize(ChangeLog.MAX_ENTRIES);
    assertThat(changes.between(0, end)).containsExactly(Change.reset(end));
    assertThat(changes.between(end + 1, end)).containsExactly(Change.reset(end));
  }

  @Test
  void aLargeEntryIsAReset() {
    assertThat(apply(creation(TOPIC, "t", ChangeLog.MAX_CHANGES_PER_ENTRY + 1)))
        .containsExactly(new ClusterEvent.Reset());
  }

  @Test
  void manyEventsDisplaceOlderEntries() {
    for (int topic = 0; topic < ChangeLog.MAX_EVENTS / ChangeLog.MAX_CHANGES_PER_ENTRY; topic++) {
      assertThat(apply(creation(new UUID(7, topic), "t" + topic, ChangeLog.MAX_CHANGES_PER_ENTRY)))
          .hasSize(ChangeLog.MAX_CHANGES_PER_ENTRY + 1);
    }
    assertThat(changes.between(2, image.index())).containsExactly(Change.reset(image.index()));
    assertThat(changes.between(3, image.index())).hasSizeGreaterThan(1);
  }

  @Test
  void aSnapshotIsAResetForEveryIdBeforeIt() {
    changes.onDelta(MetadataDelta.between(image, MetadataDelta.apply(image, 10, 1, creation(TOPIC, "t", 1))));
    for (long id : List.of(1L, 2L, 9L)) {
      assertThat(changes.between(id, 10)).containsExactly(Change.reset(10));
    }
  }

  @Test
  void addedPartitionsAreReportedOnceForEachOrderedQueue() {
    apply(List.of(new MetadataRecord.FeatureLevel(MetadataLevel.FEATURE, MetadataLevel.RELEASE_0_4)));
    apply(creation(TOPIC, "t", 1));
    for (String name : List.of("ordered", "plain")) {
      QueueSettings settings = new QueueSettings(1_000, 1, List.of(), null, 1).withOrdering(name.equals("ordered"));
      apply(List.of(new MetadataRecord.QueueRecord(
          new QueueDefinition(name, new UUID(9, image.index()), 1, TOPIC, 0, "latest", 0, List.of(), settings, null))));
    }

    assertThat(apply(creation(TOPIC, "t", 3).subList(2, 4))).hasSize(3)
        .endsWith(new ClusterEvent.KeysRemapped("t", "ordered"));
    assertThat(apply(
        List.of(new MetadataRecord.PartitionChange(TOPIC, 2, null, null, null, null, null, null, -1, null, null))))
        .hasSize(1);
  }
}
