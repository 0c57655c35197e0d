package io.ottla.common.wire.replica;

import io.ottla.common.error.ErrorCode;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The header of a fetch answer; the record batches follow it verbatim, in the order of the partitions (see
 * {@link BinaryFrame}).
 *
 * @param partitions those that there is something to say of
 * @param sessionGoesOn whether the leader remembers what else was asked for; otherwise the next request names all
 *     partitions
 */
public record FetchResponse(List<Partition> partitions, boolean sessionGoesOn) {
  /**
   * @param error null when the fetch succeeded
   * @param diverging set when the follower must truncate first; then there are no records
   * @param recordsLength bytes of this partition's batches in the body
   */
  public record Partition(UUID topicId, int partition, @Nullable ErrorCode error, int leaderEpoch, long highWatermark,
      long logStartOffset, @Nullable Diverging diverging, int recordsLength) {}

  /** The leader's end offset for the largest epoch not above the follower's last one. */
  public record Diverging(int epoch, long endOffset) {}
}
