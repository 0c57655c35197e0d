package io.ottla.broker.partition;

import java.nio.ByteBuffer;

import io.ottla.common.error.ErrorCode;

/** The result of reading from a partition. */
public sealed interface ReadOutcome {
  /**
   * @param startOffset the resolved start offset of the read; the first batch may start before it
   * @param batches whole batches below the high watermark, owned by the caller; empty if none were available in time
   * @param highWatermark the first offset that is not committed
   * @param logStartOffset the first readable offset
   */
  record Ok(long startOffset, ByteBuffer batches, long highWatermark, long logStartOffset, int leaderEpoch)
      implements
        ReadOutcome {}

  /**
   * A failed read. The code is NOT_LEADER, OFFSET_TRIMMED, OFFSET_OUT_OF_RANGE, OFFSET_NOT_AVAILABLE, UNKNOWN_TOPIC_ID,
   * BUSY or a storage error.
   */
  record Failed(ErrorCode code, String message) implements ReadOutcome {}
}
