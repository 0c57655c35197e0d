package io.ottla.broker.log.cleaner;

import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.log.Retention;
import io.ottla.broker.log.segment.BatchWalk;
import io.ottla.broker.log.segment.LogView;
import io.ottla.broker.log.segment.Segment;
import io.ottla.common.record.MalformedBatchException;
import java.io.IOException;

/**
 * Which segments have had their time: the oldest ones, wholly below the high watermark, as long as each is too old or
 * too much.
 *
 * @param startOffset where the log is to start
 * @param rolled whether that takes the active segment along: all of it is too old, so it is to be rolled
 */
public record RetentionPlan(long startOffset, boolean rolled) {
  /**
   * What retention asks for now. Reads files and changes nothing, so it needs no turn among the changes.
   *
   * @param nowMs a time that has certainly come, to compare with timestamps
   */
  public static RetentionPlan of(PartitionLog log, long highWatermark, long nowMs) {
    Retention retention = log.config().retention();
    return log.segments().reading("cannot look for old segments", view -> of(view, retention, highWatermark, nowMs));
  }

  /**
   * Carries this plan out, as far as it still holds. One of the changes of a log.
   *
   * @return the log start offset now
   */
  public long apply(PartitionLog log, long highWatermark) {
    log.segments().checkUsable();
    boolean still = startOffset <= Math.min(highWatermark, log.logEndOffset());
    if (!still || startOffset <= log.logStartOffset()) {
      return log.logStartOffset();
    }
    // The checkpoint comes first: on a full disk it releases the reserved space that the roll needs too.
    long start = log.raiseLogStart(startOffset, highWatermark);
    if (rolled) {
      log.dropDeletedRecords();
    }
    return start;
  }

  /** What the time index calls old would be gone for good, so the batches are asked as well. */
  private static RetentionPlan of(LogView view, Retention retention, long highWatermark, long nowMs)
      throws IOException {
    Segment[] segments = view.segments();
    long start = view.logStartOffset();
    long excess = retention.maxBytes() < 0 ? -1 : view.sizeInBytes() - retention.maxBytes();
    for (int i = 0; i < segments.length; i++) {
      boolean active = i == segments.length - 1;
      boolean committed = view.endOf(i) <= highWatermark;
      boolean tooMuch = !active && excess >= view.sizeOf(i);
      if (!committed || view.sizeOf(i) == 0 || (!tooMuch && !isTooOld(segments[i], view.sizeOf(i), retention, nowMs))) {
        return new RetentionPlan(start, false);
      }
      excess -= view.sizeOf(i);
      start = view.endOf(i);
    }
    return new RetentionPlan(start, segments.length > 0);
  }

  private static boolean isTooOld(Segment segment, int size, Retention retention, long nowMs) throws IOException {
    long latest = segment.largestTimestamp();
    if (retention.maxAgeMs() < 0 || (latest != Segment.NO_TIMESTAMP && nowMs - latest <= retention.maxAgeMs())) {
      return false;
    }
    BatchWalk walk = new BatchWalk(segment.file(), 0, size);
    while (walk.next()) {
      // A record without a time does not age; a batch that a cleaner emptied holds nothing back.
      boolean young = walk.maxTimestamp() == Segment.NO_TIMESTAMP
          ? walk.count() > 0
          : nowMs - walk.maxTimestamp() <= retention.maxAgeMs();
      if (young) {
        return false;
      }
    }
    if (walk.problem() != null) {
      throw new MalformedBatchException(walk.problem() + " in " + segment.file().name());
    }
    return true;
  }
}
