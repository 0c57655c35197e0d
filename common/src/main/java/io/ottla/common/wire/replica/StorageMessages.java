package io.ottla.common.wire.replica;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.ottla.common.id.TopicIdPartition;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The requests between brokers behind {@code ottla storage}. */
public final class StorageMessages {
  public static final String STATUS_PATH = "/replica/v1/storage/status";
  public static final String SYNC_PATH = "/replica/v1/storage/sync";

  private StorageMessages() {
  }

  /** @param topicId the topic whose partitions to report, or null for all that use the bucket */
  public record StatusRequest(String clusterId, int brokerId, @Nullable UUID topicId) {}

  /** The result of a broker's test request to the bucket. */
  public enum BucketState {
    OK,
    NOT_CONFIGURED,
    NO_BUCKET,
    DENIED,
    UNAVAILABLE
  }

  /**
   * @param errors the error of the bucket, and the last errors of reads, deletions and checkpoints
   * @param checkpointAgeMs the age of the newest checkpoint that this broker knows to be complete, or -1
   * @param partitions the partitions that the broker leads
   * @param positions null unless the broker has written or confirmed a checkpoint
   */
  public record StatusResponse(BucketState bucket, List<String> errors, long checkpointAgeMs,
      List<LeaderStatus> partitions, @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable PositionsStatus positions) {
    public StatusResponse(BucketState bucket, List<String> errors, long checkpointAgeMs,
        List<LeaderStatus> partitions) {
      this(bucket, errors, checkpointAgeMs, partitions, null);
    }
  }

  /**
   * The group offsets and queue positions that a restore would use.
   *
   * @param checkedAgeMs the time since the broker has determined these values
   * @param ageMs the time since the positions were current, or -1 if the uploads have covered none yet
   * @param heldBy a partition whose upload newer positions await, or null
   */
  public record PositionsStatus(long checkedAgeMs, long ageMs, @Nullable TopicIdPartition heldBy) {}

  /** @param lagMs how long the oldest stable record has waited for its upload, or 0 */
  public record LeaderStatus(UUID topicId, int partition, long localStartOffset, long stableOffset, long localBytes,
      long lagMs, @Nullable String error) {}

  /**
   * @param metadataIndex the index that the broker must apply first
   * @param checkpoint whether to write a checkpoint, instead of uploading records
   */
  public record SyncRequest(String clusterId, int brokerId, long metadataIndex, boolean checkpoint, long timeoutMs) {}

  /** @param failures empty if all the work is committed */
  public record SyncResponse(List<String> failures) {}
}
