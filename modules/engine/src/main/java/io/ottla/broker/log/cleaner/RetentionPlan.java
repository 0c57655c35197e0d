package io.ottla.broker.log.cleaner;

import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.log.Retention;
import io.ottla.broker.log.segment.BatchWalk;
import io.ottla.broker.log.segment.LogView;
import io.ottla.broker.log.segment.Segment;
import io.ottla.common.record.MalformedBatchException;
import java.io.IOException;
import java.util.Objects;

/**
 * The result of a retention check. The plan deletes the oldest segments for as long as each one is entirely below the
 * high watermark and exceeds the time limit or the size limit.
 *
 * @param startOffset the new log start offset
 * @param rolled whether all records of the active segment have expired too, so that the segment must be rolled and
 *     deleted
 * @param held whether the next segment has expired, and stays only because of a {@link Hold}
 */
public record RetentionPlan(long startOffset, boolean rolled, boolean held) {
  @FunctionalInterface
  private interface AgeRule {
    boolean isOlder(Segment segment, int size, long maxAgeMs, long nowMs) throws IOException;
  }

  /** Returns false if time-based retention has nothing to delete. Reads no file. */
  public static boolean mayHaveExpired(PartitionLog log, long nowMs) {
    LogView view = log.segments().view();
    long maxAgeMs = log.config().retention().maxAgeMs();
    return maxAgeMs >= 0 && view.segments().length > 0 && view.sizeOf(0) > 0
        && mayBeOlder(view.segments()[0], maxAgeMs, nowMs);
  }

  /** Computes the plan for a log without a hold. */
  public static RetentionPlan of(PartitionLog log, long highWatermark, long nowMs) {
    return of(log, highWatermark, nowMs, Hold.NONE);
  }

  /**
   * Computes the plan for a log. This only reads files, so it may run concurrently with changes to the log.
   *
   * @param nowMs a lower bound of the current time, which is compared with record timestamps
   */
  public static RetentionPlan of(PartitionLog log, long highWatermark, long nowMs, Hold hold) {
    Retention retention = log.config().retention();
    return log.segments().reading("cannot check for expired segments",
        view -> of(view, retention, highWatermark, nowMs, hold, RetentionPlan::isOlder));
  }

  /**
   * Computes the plan for the local segments of a tiered log. Holds do not apply, because the records stay readable.
   *
   * @param uploadedEnd the offset below which the log's records are committed and in the bucket
   */
  public static RetentionPlan ofLocal(PartitionLog log, long uploadedEnd, long nowMs) {
    Retention local = Objects.requireNonNullElse(log.config().retention().local(), Retention.KEEP_ALL);
    return log.segments().reading("cannot check for expired segments",
        view -> of(view, local, uploadedEnd, nowMs, Hold.NONE, RetentionPlan::isOlderOnDisk));
  }

  /**
   * Applies this plan if it is still valid. The caller must serialize this call with the other changes to the log.
   *
   * @return the resulting log start offset
   */
  public long apply(PartitionLog log, long highWatermark) {
    log.segments().checkUsable();
    boolean still = startOffset <= Math.min(highWatermark, log.logEndOffset());
    if (!still || startOffset <= log.logStartOffset()) {
      return log.logStartOffset();
    }
    // Write the log start checkpoint first. On a full disk, that releases the reserved space, which the roll needs.
    long start = log.deletion().raiseLogStart(startOffset, highWatermark);
    if (rolled) {
      log.deletion().dropDeletedRecords();
    }
    return start;
  }

  /**
   * Computes the plan for a view. Deletion is permanent, so a segment that has expired according to its time index is
   * also checked against its batch headers.
   */
  private static RetentionPlan of(LogView view, Retention retention, long highWatermark, long nowMs, Hold hold,
      AgeRule age) throws IOException {
    Segment[] segments = view.segments();
    long start = view.logStartOffset();
    long excess = retention.maxBytes() < 0 ? -1 : view.sizeInBytes() - retention.maxBytes();
    for (int i = 0; i < segments.length; i++) {
      boolean active = i == segments.length - 1;
      boolean committed = view.endOf(i) <= highWatermark;
      boolean exceedsSize = !active && excess >= view.sizeOf(i);
      if (!committed || view.sizeOf(i) == 0 || (!exceedsSize && retention.maxAgeMs() < 0)) {
        return new RetentionPlan(start, false, false);
      }
      long maxAgeMs = exceedsSize ? 0 : hold.maxAgeMs(view.endOf(i), retention.maxAgeMs());
      if (!exceedsSize && !age.isOlder(segments[i], view.sizeOf(i), maxAgeMs, nowMs)) {
        return new RetentionPlan(start, false,
            maxAgeMs > retention.maxAgeMs() && mayBeOlder(segments[i], retention.maxAgeMs(), nowMs));
      }
      excess -= view.sizeOf(i);
      start = view.endOf(i);
    }
    return new RetentionPlan(start, segments.length > 0, false);
  }

  /** The file's time also counts, so that a future or missing timestamp does not keep uploaded segments on the disk. */
  private static boolean isOlderOnDisk(Segment segment, int size, long maxAgeMs, long nowMs) throws IOException {
    return segment.file().modifiedMs() < nowMs - maxAgeMs || isOlder(segment, size, maxAgeMs, nowMs);
  }

  private static boolean mayBeOlder(Segment segment, long maxAgeMs, long nowMs) {
    long latest = segment.largestTimestamp();
    return latest == Segment.NO_TIMESTAMP || nowMs - latest > maxAgeMs;
  }

  private static boolean isOlder(Segment segment, int size, long maxAgeMs, long nowMs) throws IOException {
    if (!mayBeOlder(segment, maxAgeMs, nowMs)) {
      return false;
    }
    BatchWalk walk = new BatchWalk(segment.file(), 0, size);
    while (walk.next()) {
      // Records without a timestamp never expire. A batch that compaction has emptied does not prevent deletion.
      boolean young = walk.maxTimestamp() == Segment.NO_TIMESTAMP
          ? walk.count() > 0
          : nowMs - walk.maxTimestamp() <= maxAgeMs;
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
