package io.ottla.broker.log;

import io.ottla.broker.log.segment.BatchWalk;
import io.ottla.broker.log.segment.LogView;
import io.ottla.broker.log.segment.Segment;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.record.MalformedBatchException;
import java.io.IOException;

/**
 * Locates whole batches in a view of a log, with an index lookup followed by a scan to the exact offset. This class is
 * stateless and thread-safe.
 */
final class LogReader {
  private LogReader() {
  }

  /** Implements {@link PartitionLog#read}. Throws {@link MalformedBatchException} if a stored batch is invalid. */
  static LogSlice read(LogView view, long startOffset, int maxBytes, long upTo) throws IOException {
    checkRange(view, startOffset);
    long limit = Math.min(upTo, view.logEndOffset());
    if (startOffset >= limit) {
      return LogSlice.empty(startOffset);
    }
    int i = view.segmentOf(startOffset);
    Segment segment = view.segments()[i];
    BatchWalk walk = segment.walkTo(startOffset, view.sizeOf(i));
    if (walk.problem() != null || walk.lastOffset() < startOffset) {
      throw new MalformedBatchException("no batch with offset " + startOffset + " in " + segment.file().name() + ": "
          + walk.problem());
    }
    return walk.lastOffset() >= limit ? LogSlice.empty(startOffset) : extend(view, i, walk, maxBytes, limit);
  }

  /** Implements {@link PartitionLog#skipEmpty}. It stops at an invalid header, which the next read reports. */
  static long skipEmpty(LogView view, long startOffset, long upTo) throws IOException {
    long limit = Math.min(upTo, view.logEndOffset());
    long offset = startOffset;
    while (offset >= view.logStartOffset() && offset < limit) {
      int i = view.segmentOf(offset);
      BatchWalk walk = view.segments()[i].walkTo(offset, view.sizeOf(i));
      boolean more = walk.size() > 0 && walk.problem() == null;
      for (; more && !walk.hasData() && walk.lastOffset() + 1 < limit; more = walk.next()) {
        offset = Math.max(offset, walk.lastOffset() + 1);
      }
      if (more || offset < view.endOf(i)) {
        break;
      }
    }
    return offset;
  }

  private static void checkRange(LogView view, long startOffset) {
    if (startOffset < view.logStartOffset()) {
      throw new OttlaException(ErrorCode.OFFSET_TRIMMED, "offset " + startOffset + " is below the log start "
          + view.logStartOffset());
    }
    if (startOffset > view.logEndOffset()) {
      throw new OttlaException(ErrorCode.OFFSET_OUT_OF_RANGE, "offset " + startOffset + " is above the log end "
          + view.logEndOffset());
    }
  }

  /** Returns a slice of the first batch and those after it that fit in {@code maxBytes} and end below {@code limit}. */
  private static LogSlice extend(LogView view, int i, BatchWalk first, int maxBytes, long limit) throws IOException {
    Segment segment = view.segments()[i];
    BatchWalk walk = first;
    long from = walk.position();
    long base = walk.baseOffset();
    int segmentSize = view.sizeOf(i);
    if (limit >= view.endOf(i) && segmentSize - from <= maxBytes) {
      return new LogSlice(segment.file(), from, (int) (segmentSize - from), base, view.endOf(i),
          view.generation());
    }
    long end = walk.endPosition();
    long next = walk.lastOffset() + 1;
    BatchWalk ahead = segment.walkAhead(limit, from + maxBytes, segmentSize);
    boolean more;
    if (ahead != null && ahead.position() > from) {
      walk = ahead;
      end = ahead.position();
      next = ahead.baseOffset();
      more = true;
    } else {
      more = walk.next();
    }
    while (more && walk.lastOffset() < limit && walk.endPosition() - from <= maxBytes) {
      end = walk.endPosition();
      next = walk.lastOffset() + 1;
      more = walk.next();
    }
    if (walk.problem() != null) {
      throw new MalformedBatchException(walk.problem() + " in " + segment.file().name());
    }
    return new LogSlice(segment.file(), from, (int) (end - from), base, next, view.generation());
  }
}
