package io.ottla.common.wire.replica;

import com.fasterxml.jackson.annotation.JsonInclude;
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

  /**
   * @param topicIds the topics to report, or null for all
   * @param moves if set, the response has the progress of the reassignments in the partitions that the broker leads
   */
  public record UsageRequest(String clusterId, int brokerId, Detail detail, @Nullable Set<UUID> topicIds,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Moves moves) {

    public UsageRequest(String clusterId, int brokerId, Detail detail, @Nullable Set<UUID> topicIds) {
      this(clusterId, brokerId, detail, topicIds, null);
    }
  }

  /** @param leaving selects the partitions on this broker, or if it is null, all that are being reassigned */
  public record Moves(@Nullable Integer leaving) {}

  /**
   * @param bytes the size of the leader's log from its log start offset
   * @param copies the replicas that are being added
   */
  public record MoveUsage(UUID topicId, int partition, long bytes, List<CopyUsage> copies) {}

  /**
   * @param throttled whether the throttle applies to the follower's next records
   * @param stalledMs how long the follower has made no progress for a reason other than the throttle, or 0
   */
  public record CopyUsage(int follower, long bytesRemaining, long bytesPerSecond, boolean throttled, long stalledMs) {}

  /**
   * A broker's usage. The lists omit replicas that are offline or whose disk is stalled.
   *
   * @param diskTotalBytes the sum over the online log directories, or 0 before the first measurement
   * @param moves null if they were not requested, or if the broker's version does not report them
   * @param keptLogs the number of logs that the broker keeps after a quorum recovery
   * @param version the broker's version, or null if that version does not report it
   * @param divergedReplicas the replicas whose leaders lack their committed records, or null if there are none
   */
  public record UsageResponse(long logBytes, long diskTotalBytes, long diskUsableBytes, long heapUsedBytes,
      long heapMaxBytes, List<LeaderUsage> leaders, List<ReplicaUsage> replicas,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<MoveUsage> moves,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) long keptLogs,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String version,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<String> divergedReplicas) {

    public UsageResponse(long logBytes, long diskTotalBytes, long diskUsableBytes, long heapUsedBytes,
        long heapMaxBytes, List<LeaderUsage> leaders, List<ReplicaUsage> replicas, @Nullable List<MoveUsage> moves) {
      this(logBytes, diskTotalBytes, diskUsableBytes, heapUsedBytes, heapMaxBytes, leaders, replicas, moves, 0, null,
          null);
    }

    public UsageResponse(long logBytes, long diskTotalBytes, long diskUsableBytes, long heapUsedBytes,
        long heapMaxBytes, List<LeaderUsage> leaders, List<ReplicaUsage> replicas) {
      this(logBytes, diskTotalBytes, diskUsableBytes, heapUsedBytes, heapMaxBytes, leaders, replicas, null);
    }
  }

  /** @param records the sum of the differences between high watermark and log start offset */
  public record LeaderUsage(UUID topicId, int partitions, long bytes, long records) {
    public LeaderUsage plus(LeaderUsage other) {
      return new LeaderUsage(topicId, partitions + other.partitions, bytes + other.bytes, records + other.records);
    }
  }

  /** @param lastStableOffset null unless the replica is the leader, and its broker's version reports the offset */
  public record ReplicaUsage(UUID topicId, int partition, boolean leader, long logStartOffset, long highWatermark,
      long logEndOffset, long bytes, @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Long lastStableOffset) {}
}
