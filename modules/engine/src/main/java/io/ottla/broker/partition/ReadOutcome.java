package io.ottla.broker.partition;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.record.BatchFormat;
import java.nio.ByteBuffer;

/** The result of reading from a partition. */
public sealed interface ReadOutcome {
  /**
   * @param startOffset the resolved start offset of the read; the first batch may start before it
   * @param batches whole batches, owned by the caller; empty if none were available in time. Empty batches stand for
   *     the offsets whose records the consumer must not see
   * @param highWatermark the first offset that is not committed
   * @param lastStableOffset the first offset that is not committed or may belong to an open transaction
   * @param logStartOffset the first readable offset
   */
  record Ok(long startOffset, ByteBuffer batches, long highWatermark, long lastStableOffset, long logStartOffset,
      int leaderEpoch) implements ReadOutcome {
    /** Creates the result for a partition without an open transaction. */
    public Ok(long startOffset, ByteBuffer batches, long highWatermark, long logStartOffset, int leaderEpoch) {
      this(startOffset, batches, highWatermark, highWatermark, logStartOffset, leaderEpoch);
    }

    /** Returns the offset after the batches, which must have been verified. The last batches may have no records. */
    public long nextOffset() {
      long next = startOffset;
      for (int at = batches.position(); at < batches.limit(); at += BatchFormat.sizeInBytes(batches, at)) {
        next = Math.max(next, BatchFormat.lastOffset(batches, at) + 1);
      }
      return next;
    }

    /** Returns the end of the offsets that a consumer with this isolation level can read. */
    public long end(Isolation isolation) {
      return isolation.end(lastStableOffset, highWatermark);
    }
  }

  /**
   * A failed read. The code is NOT_LEADER, OFFSET_TRIMMED, OFFSET_OUT_OF_RANGE, OFFSET_NOT_AVAILABLE, UNKNOWN_TOPIC_ID,
   * BUSY or a storage error.
   */
  record Failed(ErrorCode code, String message) implements ReadOutcome {}
}
