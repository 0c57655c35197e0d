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

/**
 * What consumers may see of a leader's log at one moment: the records below the high watermark. Any thread.
 *
 * @param proven whether the high watermark is the true one: a new leader may know an older one
 */
record CommittedLog(PartitionLog log, BrokerSession session, long logStart, long highWatermark, long logEnd,
    int leaderEpoch, boolean proven) {

  /** The offset that a reader means;. */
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

  /** The high watermark, from a leader that has proven it and may still be the leader. */
  long end() {
    if (!proven) {
      throw new OttlaException(ErrorCode.OFFSET_NOT_AVAILABLE, "the new leader has not yet proven its high watermark");
    }
    requireLease();
    return highWatermark;
  }

  /** Without a lease another broker may lead by now, and its log go on behind what this one takes for the end. */
  private void requireLease() {
    if (!session.leaseValid()) {
      throw new OttlaException(ErrorCode.NOT_LEADER, "this broker has not heard from the controllers for a session");
    }
  }

  /**
   * What there is from an offset on, as much as there is memory for; null if that is less than wanted. Memory is taken
   * only for what is answered.
   *
   * @param minBytes 0 for whatever there is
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
      return found(offset, log.verified(slice));
    } catch (SliceGoneException e) {
      throw new OttlaException(ErrorCode.NOT_LEADER, "the leadership ended");
    }
  }

  private ReadOutcome.Ok found(long offset, ByteBuffer batches) {
    return new ReadOutcome.Ok(offset, batches, highWatermark, logStart, leaderEpoch);
  }
}
