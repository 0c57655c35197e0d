package io.ottla.broker.log.cleaner;

import io.ottla.broker.log.Compaction;
import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.log.segment.BatchWalk;
import io.ottla.broker.log.segment.LogView;
import io.ottla.broker.log.segment.Segment;
import java.io.IOException;

/**
 * A retention hold, like a replication slot in PostgreSQL but with a time limit: time-based retention and compaction
 * wait for the records that a consumer still needs. The size limit and the maximum compaction lag take precedence.
 *
 * @param offset the first offset that is needed
 * @param graceMs how much older than otherwise a needed record must be before it is removed
 */
public record Hold(long offset, long graceMs) {
  public static final Hold NONE = new Hold(Long.MAX_VALUE, 0);
  /** Holds every record without a time limit. */
  public static final Hold ALL = new Hold(0, Long.MAX_VALUE);
  private static final int STEPS_PER_MAX_LAG = 10;
  private static final long MAX_STEP_MS = 3_600_000;

  /** Returns the age limit for the records below an offset, given the limit without a hold. */
  public long maxAgeMs(long endOffset, long usualMs) {
    return endOffset <= offset ? usualMs : usualMs + Math.min(graceMs, Long.MAX_VALUE - usualMs);
  }

  /**
   * Returns the offset below which a log may be compacted, which a pass uses in place of the high watermark. It is the
   * start of the first needed batch whose grace period has not ended, or else {@code upTo}. May read batch headers,
   * concurrently with changes to the log. Only the cleaner's thread may call this method.
   */
  public long compactionEnd(PartitionLog log, long upTo, long nowMs) {
    Compaction compaction = log.config().compaction();
    if (compaction == null || offset >= upTo || graceMs == 0) {
      return upTo;
    }
    long oldestMs = oldestHeldMs(compaction, maxAgeMs(upTo, compaction.minLagMs()), nowMs);
    // A timestamp in the future must not postpone the maximum lag.
    long from = Math.max(offset, log.cleaned().seenBefore(nowMs - compaction.maxLagMs()));
    long newestMs = nowMs + Math.min(compaction.maxLagMs(), Long.MAX_VALUE - nowMs);
    long end = log.segments().reading("cannot find the records that compaction must keep",
        view -> firstBatchBetween(view, Math.max(from, view.logStartOffset()), upTo, oldestMs, newestMs));
    // A pass over a part of the compacted range would forget the tombstones that await their removal in the rest.
    return end < upTo && end < log.cleaned().offset() ? 0 : end;
  }

  /**
   * Returns the oldest timestamp that is held. The maximum lag ends the hold in steps, and therefore slightly early.
   * Otherwise, more records would be overdue at every check, and each check would rewrite the whole log.
   */
  private static long oldestHeldMs(Compaction compaction, long heldMs, long nowMs) {
    if (!compaction.hasMaxLag() || heldMs < compaction.maxLagMs()) {
      return Math.max(0, nowMs - heldMs);
    }
    long stepMs = Math.clamp(compaction.maxLagMs() / STEPS_PER_MAX_LAG, 1, MAX_STEP_MS);
    return Math.ceilDiv(Math.max(0, nowMs - compaction.maxLagMs()), stepMs) * stepMs;
  }

  private static long firstBatchBetween(LogView view, long from, long upTo, long oldestMs, long newestMs)
      throws IOException {
    for (int i = 0; i < view.segments().length && view.segments()[i].baseOffset() < upTo; i++) {
      Segment segment = view.segments()[i];
      if (view.endOf(i) <= from || segment.largestTimestamp() < oldestMs) {
        continue;
      }
      BatchWalk walk = segment.walkToTimestamp(oldestMs, view.sizeOf(i));
      if (walk.size() > 0 && walk.lastOffset() < from && segment.baseOffset() < from) {
        walk = segment.walkTo(from, view.sizeOf(i));
      }
      for (boolean more = walk.size() > 0; more; more = walk.next()) {
        if (walk.lastOffset() >= from && walk.hasData() && walk.maxTimestamp() >= oldestMs
            && walk.maxTimestamp() <= newestMs) {
          return Math.min(walk.baseOffset(), upTo);
        }
      }
    }
    return upTo;
  }
}
