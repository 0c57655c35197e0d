package io.ottla.common.metadata;

import io.ottla.common.metadata.MetadataRecord.ConfigRecord;
import java.util.Optional;

/**
 * The highest leader epoch in which a partition of a topic has recovered from an unclean election. A log that ends in
 * an earlier epoch may hold the only copy of acknowledged records, even if its partition is fully in sync again. The
 * epoch is stored as a topic setting that clients can neither read nor change.
 */
public final class UncleanElections {
  private static final String SETTING = "ottla.unclean.leader.epoch";
  private static final String NONE = Integer.toString(Integer.MIN_VALUE);

  private UncleanElections() {
  }

  /** Returns whether an unclean election in the topic may have happened after the given leader epoch. */
  public static boolean happenedAfter(MetadataImage image, TopicImage topic, int leaderEpoch) {
    return leaderEpoch < stored(image, topic, SETTING);
  }

  /** Returns the epoch of a partition's latest unclean election. */
  public static int lastEpoch(MetadataImage image, TopicImage topic, int partition) {
    return stored(image, topic, SETTING + "/" + partition);
  }

  /** Like {@link #recordOf}, for {@link #lastEpoch}. */
  public static Optional<ConfigRecord> recordOfPartition(MetadataImage image, TopicImage topic, int partition) {
    int epoch = topic.partitions().get(partition).leaderEpoch();
    return lastEpoch(image, topic, partition) == epoch ? Optional.empty()
        : Optional.of(new ConfigRecord(ConfigResource.topic(topic.name()), SETTING + "/" + partition, "" + epoch));
  }

  private static int stored(MetadataImage image, TopicImage topic, String setting) {
    return Integer.parseInt(image.configs(ConfigResource.topic(topic.name())).getOrDefault(setting, NONE));
  }

  /**
   * Returns the record that must precede the end of a leader's recovery, or empty if the image needs none. The last
   * record of an entry wins, so an entry must not lower the epoch of its earlier records.
   */
  public static Optional<ConfigRecord> recordOf(MetadataImage image, TopicImage topic, int leaderEpoch) {
    return happenedAfter(image, topic, leaderEpoch - 1)
        ? Optional.empty()
        : Optional.of(new ConfigRecord(ConfigResource.topic(topic.name()), SETTING, Integer.toString(leaderEpoch)));
  }
}
