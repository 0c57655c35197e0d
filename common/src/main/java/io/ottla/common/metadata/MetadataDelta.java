package io.ottla.common.metadata;

import io.ottla.common.id.TopicIdPartition;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.UUID;

/**
 * The next image and the changes that lead to it, for one log entry or for all entries that a snapshot skips. The
 * active controller, standbys and brokers all apply entries through this class, and only this code derives epochs. An
 * entry is atomic: if it cannot be applied completely, nothing changes.
 *
 * @param changedPartitions created or changed partitions that still exist, with their new state
 * @param deletedTopics deleted topics in their last state
 * @param changedBrokers registered, changed or unregistered brokers
 */
public record MetadataDelta(MetadataImage before, MetadataImage image,
    SortedMap<TopicIdPartition, PartitionState> changedPartitions, Map<UUID, TopicImage> createdTopics,
    Map<UUID, TopicImage> deletedTopics, SortedSet<Integer> changedBrokers, SortedSet<ConfigResource> changedConfigs) {
  public MetadataDelta {
    changedPartitions = Collections.unmodifiableSortedMap(changedPartitions);
    createdTopics = Collections.unmodifiableMap(createdTopics);
    deletedTopics = Collections.unmodifiableMap(deletedTopics);
    changedBrokers = Collections.unmodifiableSortedSet(changedBrokers);
    changedConfigs = Collections.unmodifiableSortedSet(changedConfigs);
  }

  /**
   * Applies one entry.
   *
   * @param before the image so far
   * @param index the entry's index, beyond that of {@code before}
   * @param term the entry's term
   * @param records the entry's records; empty for entries that concern only the quorum
   * @throws MetadataReplayException when the entry cannot be applied; the node must quarantine itself
   */
  public static MetadataDelta of(MetadataImage before, long index, long term, List<MetadataRecord> records) {
    EntryApplication applied = new EntryApplication(before, index, term);
    try {
      records.forEach(applied::apply);
      MetadataImage image = applied.finish();
      SortedMap<UUID, TopicImage> created = new TreeMap<>();
      applied.createdTopics.forEach(id -> image.topic(id).ifPresent(topic -> created.put(id, topic)));
      return new MetadataDelta(before, image, applied.changedPartitions, created, applied.deletedTopics,
          applied.changedBrokers, applied.changedConfigs);
    } catch (IllegalArgumentException e) {
      throw new MetadataReplayException("entry " + index + " of term " + term + ": " + e.getMessage(), e);
    }
  }

  /**
   * What happened between two images of one log, as one delta. Its effect is that of all entries between them, without
   * what they undid themselves: a topic created and deleted again does not occur, one deleted and created anew under
   * the same name occurs as both.
   *
   * @param before the image so far
   * @param after a later image, such as one from a snapshot; the same index is allowed for equal images
   * @throws MetadataReplayException when the second is no successor of the first, as some epoch would go back
   */
  public static MetadataDelta between(MetadataImage before, MetadataImage after) {
    ImageDifference found = new ImageDifference(before, after);
    return new MetadataDelta(before, after, found.changedPartitions, found.createdTopics, found.deletedTopics,
        found.changedBrokers, found.changedConfigs);
  }

  /** The next image only. */
  public static MetadataImage apply(MetadataImage before, long index, long term, List<MetadataRecord> records) {
    return of(before, index, term, records).image();
  }

  /** Whether nothing changed but the index. */
  public boolean isEmpty() {
    return changedPartitions.isEmpty() && createdTopics.isEmpty() && deletedTopics.isEmpty() && changedBrokers.isEmpty()
        && changedConfigs.isEmpty() && before.nextProducerId() == image.nextProducerId()
        && before.level() == image.level()
        && before.security().changedAt() == image.security().changedAt();
  }
}
