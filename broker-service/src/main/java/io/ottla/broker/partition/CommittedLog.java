package io.ottla.broker.partition;

import java.nio.ByteBuffer;

import org.jspecify.annotations.Nullable;

import io.ottla.broker.lifecycle.BrokerSession;
import io.ottla.broker.log.LogSlice;
import io.ottla.broker.log.OffsetAtTimestamp;
import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.log.SliceGoneException;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.record.BatchCleaning;
import io.ottla.common.record.BatchFormat;
import io.ottla.common.record.RecordBatches;

/**
 * A point-in-time view of the part of a leader's log that consumers may read: the records below the high watermark.
 * Thread-safe.
 *
 * @param proven whether the high watermark is known to be current; a newly elected leader may still have an outdated
 *     value
 */
record CommittedLog(PartitionLog log, BrokerSession session, long logStart, long highWatermark, long logEnd,
    int leaderEpoch, boolean proven) {

  long startOffset(OffsetSpec from) {
    long offset = switch (from) {
      case OffsetSpec.At at -> at.offset();
      case OffsetSpec.Earliest _ -> logStart;
      case OffsetSpec.BeforeEnd end -> Math.max(logStart, end() - end.count());
      case OffsetSpec.AtTime time -> log.offsetForTimestamp(time.timestamp(), highWatermark)
          .map(OffsetAtTimestamp::offset).orElseGet(this::end);
    };
    if (offset < logStart) {
      throw new OttlaException(ErrorCode.OFFSET_TRIMMED, "offset " + offset + " is below log start " + logStart);
    }
    if (offset > logEnd) {
      requireLease();
      throw new OttlaException(ErrorCode.OFFSET_OUT_OF_RANGE, "offset " + offset + " is beyond log end " + logEnd);
    }
    return offset;
  }

  /** Returns the high watermark. Throws if it may be outdated or the broker's lease from the controllers expired. */
  long end() {
    if (!proven) {
      throw new OttlaException(ErrorCode.OFFSET_NOT_AVAILABLE, "the new leader's high watermark has not caught up yet");
    }
    requireLease();
    return highWatermark;
  }

  /**
   * Throws NOT_LEADER if the broker's lease from the controllers has expired, because another broker may have become
   * leader and appended beyond this log's end.
   */
  private void requireLease() {
    if (!session.leaseValid()) {
      throw new OttlaException(ErrorCode.NOT_LEADER, "this broker has no valid lease from the controllers and may no "
          + "longer be the leader");
    }
  }

  /**
   * Reads from the given offset, limited by the available memory. Returns null if fewer than {@code minBytes} are
   * available. Memory is reserved only for the data that is returned.
   *
   * @param minBytes the minimum size of the result, or 0 to return any amount
   */
  ReadOutcome.@Nullable Ok read(long offset, int maxBytes, int minBytes, HeldMemory memory) {
    if (offset >= highWatermark) {
      return minBytes > 0 ? null : found(offset, ByteBuffer.allocate(0));
    }
    int page = memory.page(maxBytes);
    try {
      LogSlice slice = log.read(offset, page, highWatermark);
      if (slice.sizeInBytes() < Math.min(minBytes, page)) {
        return null;
      }
      memory.add(slice.sizeInBytes());
      return found(offset, withoutControlBatches(slice));
    } catch (SliceGoneException e) {
      throw new OttlaException(ErrorCode.NOT_LEADER, "the leadership ended");
    }
  }

  /**
   * Reads a slice, and returns the control batches that compaction leaves for markers as empty batches. A log can have
   * one for each idempotency key. If the slice has no records, the result therefore extends to the next record, so that
   * a read with a small size limit does not need one request for each control batch.
   */
  private ByteBuffer withoutControlBatches(LogSlice slice) {
    ByteBuffer batches = log.verified(slice);
    if (!RecordBatches.vacateControl(batches) || RecordBatches.anyData(batches)) {
      return batches;
    }
    long base = BatchFormat.baseOffset(batches, batches.position());
    long last = Math.min(log.skipEmpty(slice.nextOffset(), highWatermark) - 1, base + Integer.MAX_VALUE);
    return BatchCleaning.vacancy(base, last, BatchFormat.partitionLeaderEpoch(batches, batches.position()));
  }

  private ReadOutcome.Ok found(long offset, ByteBuffer batches) {
    return new ReadOutcome.Ok(offset, batches, highWatermark, logStart, leaderEpoch);
  }
}
