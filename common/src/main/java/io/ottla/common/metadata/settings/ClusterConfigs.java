package io.ottla.common.metadata.settings;

import java.util.Optional;

/**
 * Names of cluster-wide settings that live in the metadata log, so that every node reads the same value. The first
 * active controller writes them from its own settings; defaults of topic settings use the cluster names of
 * {@link TopicConfigs}.
 */
public final class ClusterConfigs {
  /** Cluster-wide default of the least in-sync replicas. */
  public static final String MIN_INSYNC_REPLICAS = "min.insync.replicas";
  /** When a record counts as stored: {@code sync}, {@code interval} or {@code os}. */
  public static final String DURABILITY = "durability";
  /** Replicas of a topic whose creation names no replication factor. */
  public static final String DEFAULT_REPLICATION_FACTOR = "default.replication.factor";
  /** Partitions of a topic whose creation names no count. */
  public static final String NUM_PARTITIONS = "num.partitions";
  /** Partitions of the topic that keeps consumer groups, when it is made. */
  public static final String OFFSETS_TOPIC_NUM_PARTITIONS = "offsets.topic.num.partitions";
  /** Replicas of the topic that keeps consumer groups, when it is made. */
  public static final String OFFSETS_TOPIC_REPLICATION_FACTOR = "offsets.topic.replication.factor";
  /** How long the offsets of a consumer group without members are kept. */
  public static final String OFFSETS_RETENTION_MINUTES = "offsets.retention.minutes";
  /** After how much silence a consumer's partitions go to others of its group. */
  public static final String GROUP_CONSUMER_SESSION_TIMEOUT_MS = "group.consumer.session.timeout.ms";
  /** After how much silence a consumer is removed. */
  public static final String CONSUMER_INSTANCE_TIMEOUT_MS = "consumer.instance.timeout.ms";
  /** Id of the topic that keeps consumer groups, once there is one. Written with the topic, never by people. */
  public static final String OFFSETS_TOPIC_ID = "offsets.topic.id";
  /** Value of {@link #DURABILITY}: forced to disk before it counts. */
  public static final String DURABILITY_SYNC = "sync";

  private ClusterConfigs() {
  }

  /** Whether a change has its effect while the cluster runs. */
  public static boolean isDynamic(String name) {
    // an ELR rests on the least in-sync replicas of its time, and there may be too many to clear them all in one entry
    return name.equals(NUM_PARTITIONS) || name.equals(DEFAULT_REPLICATION_FACTOR)
        || (TopicConfigs.keyOfDefault(name).isPresent() && !name.equals(MIN_INSYNC_REPLICAS));
  }

  /** Why a dynamic setting cannot have a value, or empty when it can. */
  public static Optional<String> problem(String name, String value) {
    return TopicConfigs.keyOfDefault(name).map(key -> key.problem(value).map(problem -> name + ": " + problem))
        .orElseGet(() -> value.matches("[1-9][0-9]{0,4}")
            ? Optional.empty()
            : Optional.of("Configuration " + name + " must be a whole number from 1 to 99999."));
  }
}
