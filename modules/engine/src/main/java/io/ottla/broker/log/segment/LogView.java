package io.ottla.broker.log.segment;

import java.util.Arrays;
import java.util.List;

/**
 * An immutable snapshot of the log as readers see it. The log replaces the whole view, so all batches of an append
 * become visible atomically.
 *
 * @param segments the segments in order of base offset; the last is the active segment. Empty only during a log reset.
 * @param activeSize the number of bytes of the active segment that are visible in this view
 * @param generation a counter that increases with every truncation
 */
@SuppressWarnings("ArrayRecordComponent") // never changed after construction, never compared
public record LogView(Segment[] segments, long logStartOffset, long logEndOffset, int activeSize, int generation) {
  public Segment active() {
    return segments[segments.length - 1];
  }

  /** Returns the index of the segment that contains {@code offset}, which must be at or above the log start offset. */
  public int segmentOf(long offset) {
    int low = 0;
    int high = segments.length - 1;
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      if (segments[middle].baseOffset() <= offset) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  /** Returns the number of bytes of segment {@code i} that are visible in this view. */
  public int sizeOf(int i) {
    return i == segments.length - 1 ? activeSize : segments[i].size();
  }

  /** Returns the offset after the last record of segment {@code i} in this view. */
  public long endOf(int i) {
    return i == segments.length - 1 ? logEndOffset : segments[i + 1].baseOffset();
  }

  public long sizeInBytes() {
    long bytes = 0;
    for (int i = 0; i < segments.length; i++) {
      bytes += sizeOf(i);
    }
    return bytes;
  }

  public LogView appended(Segment[] nextSegments) {
    Segment last = nextSegments[nextSegments.length - 1];
    return new LogView(nextSegments, logStartOffset, last.nextOffset(), last.size(), generation);
  }

  /** Returns this view truncated at a batch boundary in segment {@code i}. */
  public LogView truncated(int i, int position, long newLogEndOffset) {
    return new LogView(Arrays.copyOf(segments, i + 1), logStartOffset, newLogEndOffset, position, generation + 1);
  }

  /** Returns this view with a higher log start offset, without the inactive segments that end at or before it. */
  public LogView startingAt(long newStartOffset) {
    int first = 0;
    while (first < segments.length - 1 && segments[first + 1].baseOffset() <= newStartOffset) {
      first++;
    }
    return new LogView(Arrays.copyOfRange(segments, first, segments.length), newStartOffset, logEndOffset, activeSize,
        generation);
  }

  /** Returns the index at which the given segments occur consecutively in this view, or -1 if they do not. */
  public int indexOf(List<Segment> run) {
    for (int i = 0; i + run.size() <= segments.length; i++) {
      if (Arrays.asList(segments).subList(i, i + run.size()).equals(run)) {
        return i;
      }
    }
    return -1;
  }

  /** Returns this view with {@code count} segments from index {@code from} replaced by one with the same offsets. */
  public LogView replaced(int from, int count, Segment by) {
    Segment[] next = new Segment[segments.length - count + 1];
    System.arraycopy(segments, 0, next, 0, from);
    next[from] = by;
    System.arraycopy(segments, from + count, next, from + 1, segments.length - from - count);
    return new LogView(next, logStartOffset, logEndOffset, activeSize, generation);
  }

  /** Returns an empty view at the given offset, which has no segment until {@link #withSegment} adds one. */
  public LogView reset(long newStartOffset) {
    return new LogView(new Segment[0], newStartOffset, newStartOffset, 0, generation + 1);
  }

  public LogView withSegment(Segment segment) {
    return new LogView(new Segment[] {segment}, logStartOffset, logEndOffset, segment.size(), generation);
  }
}
