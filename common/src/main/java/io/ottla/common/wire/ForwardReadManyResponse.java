package io.ottla.common.wire;

import io.ottla.common.error.ErrorCode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The header of the answer to a read of many partitions; their record batches follow in the same order (see
 * {@link BinaryFrame}).
 *
 * @param parts one for each position, but for the last ones when there was no room for more; null from a broker that
 *     does not know such reads
 */
public record ForwardReadManyResponse(@Nullable List<Part> parts) {
  /**
   * What a {@link ForwardReadResponse} says of one partition.
   *
   * @param error null when it was read; then the message is null as well
   */
  public record Part(@Nullable ErrorCode error, @Nullable String message, long startOffset, long highWatermark,
      long logStartOffset, int leaderEpoch, int recordsLength) {}
}
