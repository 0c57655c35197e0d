package io.ottla.broker.catalog;

import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord;
import java.util.ArrayList;
import java.util.List;

/**
 * Combines consecutive metadata entries that only create, delete or configure topics, so that the replicas share their
 * directory flushes and fetch-session changes. Any other entry is applied alone, so no change of a leader, an ISR or a
 * broker is skipped. Not thread-safe.
 */
final class EntryBatch {
  /** Bounds the delay of the first entry. An entry that neither creates nor deletes partitions counts as one. */
  static final int MAX_PARTITIONS = 256;

  private final MetadataCatalog catalog;
  private final ImagePublisher publisher;
  private final List<MetadataDelta> entries = new ArrayList<>();
  private int partitions;

  EntryBatch(MetadataCatalog catalog, ImagePublisher publisher) {
    this.catalog = catalog;
    this.publisher = publisher;
  }

  /** Adds the next entry of the log. It is applied at the latest by the next {@link #apply}. */
  void add(long index, long term, List<MetadataRecord> records) {
    MetadataImage before = entries.isEmpty() ? catalog.replayed() : entries.getLast().image();
    MetadataDelta entry = MetadataDelta.of(before, index, term, records);
    boolean combines = !records.isEmpty() && records.stream().allMatch(record -> combines(record, before));
    int size = Math.max(1, entry.changedPartitions().size()
        + entry.deletedTopics().values().stream().mapToInt(topic -> topic.partitions().size()).sum());
    if (!combines || partitions + size > MAX_PARTITIONS) {
      apply();
    }
    entries.add(entry);
    partitions += size;
    if (!combines) {
      apply();
    }
  }

  private static boolean combines(MetadataRecord record, MetadataImage before) {
    return switch (record) {
      case MetadataRecord.TopicRecord _ -> true;
      case MetadataRecord.RemoveTopic _ -> true;
      // A quorum recovery uses this record to replace an existing partition.
      case MetadataRecord.PartitionRecord added -> before.partition(added.topicId(), added.partition()).isEmpty();
      case MetadataRecord.ConfigRecord setting -> setting.resource().type() == ConfigResource.Type.TOPIC;
      default -> false;
    };
  }

  /** Passes the added entries to the publisher. */
  void apply() {
    if (entries.isEmpty()) {
      return;
    }
    List<MetadataDelta> all = List.copyOf(entries);
    entries.clear();
    partitions = 0;
    MetadataDelta combined =
        all.size() == 1 ? all.getFirst() : MetadataDelta.between(all.getFirst().before(), all.getLast().image());
    publisher.onEntries(combined, all);
  }
}
