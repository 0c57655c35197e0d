package io.ottla.broker.log;

import io.ottla.broker.log.segment.BatchWalk;
import io.ottla.broker.log.segment.LogView;
import io.ottla.broker.log.segment.Segment;
import io.ottla.common.record.MalformedBatchException;
import io.ottla.common.record.RecordBatch;
import io.ottla.common.record.RecordBatches;
import io.ottla.common.record.RecordMemory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Finds the first record in a log view whose timestamp is at or after a given time. Timestamps need not be in order, so
 * the time index only determines the batch at which the scan starts. The scan then checks batch headers, and the
 * records of each matching batch. This class is stateless and thread-safe.
 */
public final class TimestampSearch {
  private TimestampSearch() {
  }

  /** Implements {@link LogReader#offsetForTimestamp}. Throws {@link MalformedBatchException} on an invalid batch. */
  static Optional<OffsetAtTimestamp> find(LogView view, long timestamp, long upTo, RecordMemory memory)
      throws IOException {
    long limit = Math.min(upTo, view.logEndOffset());
    Segment[] segments = view.segments();
    for (int i = 0; i < segments.length && segments[i].baseOffset() < limit; i++) {
      if (segments[i].largestTimestamp() >= timestamp) {
        OffsetAtTimestamp found = findIn(segments[i], view.sizeOf(i), timestamp, view.logStartOffset(), limit, memory);
        if (found != null) {
          return Optional.of(found);
        }
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the first of the records below {@code upTo} that have the largest timestamp. A segment's largest timestamp
   * can belong to a deleted or uncommitted record, so it is only the upper bound of a binary search over timestamps.
   */
  static Optional<OffsetAtTimestamp> findLargest(LogView view, long upTo, RecordMemory memory)
      throws IOException {
    long high = Segment.NO_TIMESTAMP;
    for (Segment segment : view.segments()) {
      high = Math.max(high, segment.largestTimestamp());
    }
    return largest(Segment.NO_TIMESTAMP, high, probe -> find(view, probe, upTo, memory));
  }

  /** Finds the first record whose timestamp is at least the given one. */
  @FunctionalInterface
  public interface Probe<E extends Exception> {
    Optional<OffsetAtTimestamp> find(long timestamp) throws E;
  }

  /** Returns the first of the records that have the largest timestamp in {@code (above, atMost]}. */
  public static <E extends Exception> Optional<OffsetAtTimestamp> largest(long above, long atMost, Probe<E> search)
      throws E {
    Optional<OffsetAtTimestamp> largest = Optional.empty();
    long low = above;
    long high = atMost;
    for (long probe = high; low < high; probe = high - ((high - low - 1) >>> 1)) {
      Optional<OffsetAtTimestamp> found = search.find(probe);
      if (found.isPresent()) {
        largest = found;
        low = found.get().timestamp();
      } else {
        high = probe - 1;
      }
    }
    return largest;
  }

  private static @Nullable OffsetAtTimestamp findIn(Segment segment, int size, long timestamp,
      long from, long limit, RecordMemory memory) throws IOException {
    BatchWalk walk = segment.walkToTimestamp(timestamp, size);
    boolean more = walk.size() > 0;
    while (more && walk.baseOffset() < limit) {
      if (walk.hasData() && walk.maxTimestamp() >= timestamp && walk.lastOffset() >= from) {
        OffsetAtTimestamp found = findIn(read(segment, walk), timestamp, from, limit, memory);
        if (found != null) {
          return found;
        }
      }
      more = walk.next();
    }
    if (walk.problem() != null) {
      throw new MalformedBatchException(walk.problem() + " in " + segment.file().name());
    }
    return null;
  }

  /** Returns the batch's first record in {@code [from, limit)} whose timestamp is at least the given one. */
  public static @Nullable OffsetAtTimestamp findIn(RecordBatch batch, long timestamp,
      long from, long limit, RecordMemory memory) {
    return batch.<@Nullable OffsetAtTimestamp, RuntimeException>read(memory, cursor -> {
      while (cursor.next() && cursor.offset() < limit) {
        if (cursor.timestamp() >= timestamp && cursor.offset() >= from) {
          return new OffsetAtTimestamp(cursor.offset(), cursor.timestamp(), batch.partitionLeaderEpoch());
        }
      }
      return null;
    });
  }

  private static RecordBatch read(Segment segment, BatchWalk walk) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(walk.size());
    int read = segment.file().read(bytes, walk.position());
    if (read < walk.size()) {
      throw new IOException("read " + read + " of " + walk.size() + " bytes of the batch at " + walk.baseOffset());
    }
    return RecordBatches.verified(bytes.flip()).getFirst();
  }
}
