package io.ottla.broker.records.produce;

import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.PartitionCountHistory;
import io.ottla.common.metadata.QuorumRecovery;
import io.ottla.common.metadata.TopicImage;
import java.util.BitSet;

/** Routes the records of a guarded request deterministically, so that every attempt chooses the same partitions. */
public record GuardedRouting(ProducerRecords records, RequestMarker marker) {
  /** Covers clock differences between brokers, and writes that used an old count shortly after the topic grew. */
  static final long HISTORY_MARGIN_MS = 60 * 60 * 1_000L;

  /** Returns whether any record's partition depends on the number of partitions. */
  boolean dependsOnCount() {
    for (int i = 0; i < records.size(); i++) {
      if (records.partition(i) == ProducerRecords.NONE) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns a record's partition, or {@link PartitionChooser#UNKNOWN}.
   *
   * @param count the partition count with which the request is routed
   * @param existing the current partition count
   */
  public int partition(int index, int count, int existing) {
    long requested = records.partition(index);
    if (requested != ProducerRecords.NONE) {
      return requested >= 0 && requested < existing ? (int) requested : PartitionChooser.UNKNOWN;
    }
    return records.hasKey(index) ? records.partitionOfKey(index, count) : marker.partitionAmong(count);
  }

  /**
   * Returns the partitions to which an attempt before a recent growth of the topic may have written. A quorum recovery
   * may have lost any number of growths, so an attempt before a recent recovery may have written to any partition.
   */
  BitSet earlierPartitions(MetadataImage image, TopicImage topic, long windowMs) {
    BitSet partitions = new BitSet();
    long sinceMs = marker.timeMs() - HISTORY_MARGIN_MS - windowMs;
    if (QuorumRecovery.startedSince(image, sinceMs)) {
      partitions.set(0, topic.partitions().size());
      return partitions;
    }
    for (int count : PartitionCountHistory.of(image, topic).countsSince(sinceMs)) {
      for (int i = 0; i < records.size(); i++) {
        int partition = partition(i, count, topic.partitions().size());
        if (partition != PartitionChooser.UNKNOWN) {
          partitions.set(partition);
        }
      }
    }
    return partitions;
  }
}
