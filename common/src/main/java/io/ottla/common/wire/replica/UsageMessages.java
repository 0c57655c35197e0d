package io.ottla.common.wire.replica;

import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The request and response of {@code POST /replica/v1/usage}, which reports the sizes of a broker's logs. */
public final class UsageMessages {
  public static final String PATH = "/replica/v1/usage";

  private UsageMessages() {
  }

  /** What a response contains in addition to the broker's totals. */
  public enum Detail {
    NONE,
    /** For each topic, the sums over the partitions that the broker leads. */
    LEADERS,
    /** Each replica. */
    REPLICAS
  }

  /** @param topicIds the topics to report, or null for all */
  public record UsageRequest(String clusterId, int brokerId, Detail detail, @Nullable Set<UUID> topicIds) {}

  /**
   * A broker's usage. The lists omit replicas that are offline or whose disk is stalled.
   *
   * @param diskTotalBytes the sum over the online log directories, or 0 before the first measurement
   */
  public record UsageResponse(long logBytes, long diskTotalBytes, long diskUsableBytes, long heapUsedBytes,
      long heapMaxBytes, List<LeaderUsage> leaders, List<ReplicaUsage> replicas) {}

  /** @param records the sum of the differences between high watermark and log start offset */
  public record LeaderUsage(UUID topicId, int partitions, long bytes, long records) {
    public LeaderUsage plus(LeaderUsage other) {
      return new LeaderUsage(topicId, partitions + other.partitions, bytes + other.bytes, records + other.records);
    }
  }

  public record ReplicaUsage(UUID topicId, int partition, boolean leader, long logStartOffset, long highWatermark,
      long logEndOffset, long bytes) {}
}
