package io.ottla.broker.log.cleaner;

import io.ottla.broker.log.Compaction;
import io.ottla.broker.log.segment.LogView;
import io.ottla.broker.log.segment.Segment;

/**
 * The cleanable range of a log: the records below the last stable offset in the segments before {@code endIndex}, which
 * are all sealed. The segment that contains the last stable offset is included only if the topic has a maximum
 * compaction lag, and never counts towards the sizes.
 *
 * @param firstDirtyOffset the offset below which the log has already been compacted
 * @param dirtyBytes the size of the cleanable segments that contain records at or after that offset
 * @param totalBytes the size of all cleanable segments
 */
record CleaningScope(LogView view, int endIndex, long firstDirtyOffset, long stableOffset, long dirtyBytes,
    long totalBytes) {
  static CleaningScope of(LogView view, Compaction compaction, long cleanedOffset, long stableOffset, long nowMs) {
    long dirty = 0;
    long total = 0;
    int i = 0;
    for (; i < view.segments().length - 1 && isOldEnough(view.segments()[i], compaction, nowMs); i++) {
      if (view.endOf(i) > stableOffset) {
        i += compaction.hasMaxLag() && view.segments()[i].baseOffset() < stableOffset ? 1 : 0;
        break;
      }
      total += view.sizeOf(i);
      dirty += view.endOf(i) > cleanedOffset ? view.sizeOf(i) : 0;
    }
    return new CleaningScope(view, i, Math.max(cleanedOffset, view.logStartOffset()), stableOffset, dirty, total);
  }

  private static boolean isOldEnough(Segment segment, Compaction compaction, long nowMs) {
    return compaction.minLagMs() == 0 || nowMs - segment.largestTimestamp() > compaction.minLagMs();
  }

  /** Returns the fraction of the cleanable bytes that has never been compacted. */
  double dirtyRatio() {
    return totalBytes == 0 ? 0 : (double) dirtyBytes / totalBytes;
  }
}
