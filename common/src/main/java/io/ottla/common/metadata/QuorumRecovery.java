package io.ottla.common.metadata;

import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.MetadataRecord.ConfigRecord;
import java.util.List;
import java.util.UUID;

/**
 * The state of a recovery from the loss of the controller quorum, which {@code ottla quorum recover} starts. The state
 * is stored in cluster settings that users cannot change.
 */
public final class QuorumRecovery {
  /** The amount by which a recovery raises the leader epochs. */
  public static final int EPOCH_MARGIN = 1_000_000;

  private static final String EPOCH = "quorum.recovery.epoch";
  private static final String IN_PROGRESS = "quorum.recovery.in.progress";
  private static final ConfigResource LOSSY = new ConfigResource(ConfigResource.Type.CLUSTER, "lossy brokers");
  private static final ConfigResource BUCKET_CHECK = new ConfigResource(ConfigResource.Type.CLUSTER, "bucket check");

  private QuorumRecovery() {
  }

  /** Returns the epoch of the latest recovery, or 0 if the cluster has never been recovered. */
  public static long epoch(MetadataImage image) {
    return image.clusterConfig(EPOCH).map(Long::parseLong).orElse(0L);
  }

  /**
   * Returns whether the operator has yet to finish a recovery. Until then, settings and assignments may be outdated, so
   * no node may delete records or logs, or move replicas, automatically.
   */
  public static boolean inProgress(MetadataImage image) {
    return image.clusterConfig(IN_PROGRESS).isPresent();
  }

  /** Returns whether a recovery lies between two leader epochs of a partition, judging by their distance. */
  public static boolean separates(int earlierLeaderEpoch, int laterLeaderEpoch) {
    return laterLeaderEpoch - earlierLeaderEpoch > EPOCH_MARGIN / 2;
  }

  /** Returns whether a recovery has started at or after a time in milliseconds since 1970. */
  public static boolean startedSince(MetadataImage image, long timeMs) {
    long seconds = epoch(image);
    return seconds > 0 && seconds >= timeMs / 1_000;
  }

  /** Returns the incarnation id with which a recovery registers a broker until the broker's process does. */
  public static UUID placeholderIncarnation(long epoch, int brokerId) {
    return new UUID(epoch, brokerId);
  }

  static boolean hasBrokerJoined(MetadataImage image) {
    return image.brokers().values().stream()
        .anyMatch(broker -> !broker.incarnationId().equals(placeholderIncarnation(epoch(image), broker.brokerId())));
  }

  public static List<MetadataRecord> recordsOfStart(long epoch) {
    return List.of(new ConfigRecord(ConfigResource.CLUSTER, EPOCH, Long.toString(epoch)),
        new ConfigRecord(ConfigResource.CLUSTER, IN_PROGRESS, "true"));
  }

  public static MetadataRecord recordOfFinish() {
    return new ConfigRecord(ConfigResource.CLUSTER, IN_PROGRESS, null);
  }

  /** Returns whether no broker has searched the bucket for lost tiering yet, in a recovery that is in progress. */
  public static boolean awaitsBucketCheck(MetadataImage image) {
    return inProgress(image) && !isMarked(image, EPOCH);
  }

  public static MetadataRecord recordOfBucketCheck(MetadataImage image) {
    return mark(image, EPOCH);
  }

  /** Returns whether a topic is not tiered, but a lost change may have enabled tiering. */
  public static boolean mayHaveLostTiering(MetadataImage image, TopicImage topic) {
    return image.remote().tiered(new TopicIdPartition(topic.id(), 0)) == null && !image.isInternal(topic);
  }

  /** Returns whether the check of the current recovery has found uploads that the topic's settings contradict. */
  public static boolean hasConflictingUploads(MetadataImage image, TopicImage topic) {
    return isMarked(image, topic.id().toString());
  }

  public static MetadataRecord recordOfConflictingUploads(MetadataImage image, TopicImage topic) {
    return mark(image, topic.id().toString());
  }

  /** A mark holds the recovery epoch, so it has no effect on a later recovery. */
  private static MetadataRecord mark(MetadataImage image, String key) {
    return new ConfigRecord(BUCKET_CHECK, key, Long.toString(epoch(image)));
  }

  private static boolean isMarked(MetadataImage image, String key) {
    return Long.toString(epoch(image)).equals(image.configs(BUCKET_CHECK).get(key));
  }

  /** Returns whether the broker's logs may lack acknowledged records because of a restart during the recovery. */
  public static boolean isLossy(MetadataImage image, int brokerId) {
    return image.configs(LOSSY).containsKey(Integer.toString(brokerId));
  }

  public static MetadataRecord recordOfLossyRestart(int brokerId) {
    return new ConfigRecord(LOSSY, Integer.toString(brokerId), "true");
  }

  /** Returns the records that remove the marks of lossy restarts. They belong in the entry that ends the recovery. */
  public static List<ConfigRecord> recordsClearingLossyRestarts(MetadataImage image) {
    return image.configs(LOSSY).keySet().stream().map(broker -> new ConfigRecord(LOSSY, broker, null)).toList();
  }
}
