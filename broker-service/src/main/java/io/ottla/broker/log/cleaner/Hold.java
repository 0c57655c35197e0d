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

  /** Returns the age limit for the records below an offset, given the limit without a hold. */
  long maxAgeMs(long endOffset, long usualMs) {
    return endOffset <= offset ? usualMs : usualMs + Math.min(graceMs, Long.MAX_VALUE - usualMs);
  }

  /**
   * Returns the offset below which a log may be compacted, which a pass uses in place of the high watermark. It is the
   * start of the first needed batch whose grace period has not ended, or else {@code upTo}. May read batch headers,
   * concurrently with changes to the log.
   */
  public long compactionEnd(PartitionLog log, long upTo, long nowMs) {
    Compaction compaction = log.config().compaction();
    if (compaction == null || offset >= upTo || graceMs == 0) {
      return upTo;
    }
    long oldestMs = nowMs - Math.min(nowMs, Math.min(maxAgeMs(upTo, compaction.minLagMs()), compaction.maxLagMs()));
    // A timestamp that is far in the future must not override the maximum lag.
    long newestMs = nowMs + Math.min(compaction.maxLagMs(), Long.MAX_VALUE - nowMs);
    long end = log.segments().reading("cannot find the records that compaction must keep",
        view -> firstBatchBetween(view, upTo, oldestMs, newestMs));
    // A pass over a part of the compacted range would forget the tombstones that await their removal in the rest.
    return end < upTo && end < log.cleaned().offset() ? 0 : end;
  }

  private long firstBatchBetween(LogView view, long upTo, long oldestMs, long newestMs) throws IOException {
    long from = Math.max(offset, view.logStartOffset());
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
