package io.ottla.broker.log.cleaner;

import io.ottla.broker.log.Compaction;
import io.ottla.broker.log.segment.BatchWalk;
import io.ottla.broker.log.segment.LogView;
import io.ottla.broker.log.segment.Segment;
import java.io.IOException;

/**
 * The cleanable range of a log: the segments before {@code endIndex}, which are all sealed and entirely below the last
 * stable offset.
 *
 * @param firstDirtyOffset the offset below which the log has already been compacted
 * @param dirtyBytes the size of the cleanable segments that contain records at or after that offset
 * @param totalBytes the size of all cleanable segments
 */
record CleaningScope(LogView view, int endIndex, long firstDirtyOffset, long dirtyBytes, long totalBytes) {
  static CleaningScope of(LogView view, Compaction compaction, long firstDirtyOffset, long stableOffset, long nowMs) {
    long dirty = 0;
    long total = 0;
    int i = 0;
    while (i < view.segments().length - 1 && view.endOf(i) <= stableOffset
        && isOldEnough(view.segments()[i], compaction, nowMs)) {
      total += view.sizeOf(i);
      dirty += view.endOf(i) > firstDirtyOffset ? view.sizeOf(i) : 0;
      i++;
    }
    return new CleaningScope(view, i, Math.max(firstDirtyOffset, view.logStartOffset()), dirty, total);
  }

  private static boolean isOldEnough(Segment segment, Compaction compaction, long nowMs) {
    return compaction.minLagMs() == 0 || nowMs - segment.largestTimestamp() > compaction.minLagMs();
  }

  /**
   * Returns the index of the first dirty segment if its first batch has exceeded the maximum compaction lag. The
   * segment must be cleanable, or be the active segment, which can be rolled first. Returns -1 otherwise.
   */
  static int overdue(LogView view, Compaction compaction, long firstDirtyOffset, long stableOffset, long nowMs)
      throws IOException {
    int last = view.segments().length - 1;
    if (last < 0) {
      return -1; // the log is being reset
    }
    int i = 0;
    while (i < last && view.endOf(i) <= firstDirtyOffset) {
      i++;
    }
    boolean possible = i == last
        ? view.sizeOf(i) > 0
        : view.endOf(i) <= stableOffset && isOldEnough(view.segments()[i], compaction, nowMs);
    if (compaction.maxLagMs() == Long.MAX_VALUE || !possible) {
      return -1;
    }
    BatchWalk first = new BatchWalk(view.segments()[i].file(), 0, view.sizeOf(i));
    boolean old = first.next() && first.maxTimestamp() != Segment.NO_TIMESTAMP
        && nowMs - first.maxTimestamp() > compaction.maxLagMs();
    return old ? i : -1;
  }

  /** Returns the fraction of the cleanable bytes that has never been compacted. */
  double dirtyRatio() {
    return totalBytes == 0 ? 0 : (double) dirtyBytes / totalBytes;
  }
}
