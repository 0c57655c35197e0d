package io.ottla.broker.log.cleaner;

import io.ottla.broker.log.Compaction;
import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.log.PendingRemovals;
import io.ottla.broker.log.segment.BatchWalk;
import io.ottla.broker.log.segment.LogView;
import io.ottla.broker.log.segment.Segment;
import io.ottla.common.record.WriteGuard;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Whether a log is due for compaction. A pass is due if the dirty ratio has reached its minimum, if a record has
 * exceeded the maximum compaction lag, or if the {@link PendingRemovals} of the last pass have expired.
 *
 * @param priority the dirty ratio, which is the fraction of the cleanable log that has not been compacted yet; 1 if a
 *     record is overdue, and -1 if no pass is due
 * @param dirtyBytes the size of the cleanable segments that have not been compacted completely
 * @param overdueMs the time by which the first dirty record has exceeded the maximum compaction lag, or 0
 * @param rollDue whether the active segment, which cannot be compacted, contains an overdue record
 * @param awaitsReplicas whether expired tombstones or markers stay only because of the removal horizon
 */
public record CleaningStatus(double priority, long dirtyBytes, long overdueMs, boolean rollDue,
    boolean awaitsReplicas) {
  /** The status of a log that is not compacted. */
  public static final CleaningStatus NONE = new CleaningStatus(-1, 0, 0, false, false);

  /** A batch that has not been compacted, and the index of its segment. */
  private record DirtyBatch(int segment, long offset, long timestamp) {}

  /** Computes the status of a log. May read batch headers, concurrently with changes to the log. */
  public static CleaningStatus of(PartitionLog log, long highWatermark, long nowMs) {
    Compaction compaction = log.config().compaction();
    if (compaction == null) {
      return NONE;
    }
    return log.segments().reading("cannot check whether compaction is due",
        view -> view.segments().length == 0 ? NONE // the log is being reset
            : of(log, compaction, CleaningScope.of(view, compaction, log.cleaned().offset(),
                log.lastStableOffset(highWatermark), nowMs), nowMs));
  }

  private static CleaningStatus of(PartitionLog log, Compaction compaction, CleaningScope scope, long nowMs)
      throws IOException {
    long overdueMs = 0;
    boolean rollDue = false;
    DirtyBatch first = compaction.hasMaxLag() ? firstDirty(scope, scope.firstDirtyOffset()) : null;
    if (first != null) {
      // A timestamp that is missing or in the future must not postpone the removal of the values that it supersedes.
      long seenMs = log.cleaned().seenSinceMs(first.offset(), scope.stableOffset(), nowMs);
      long lateMs = Math.max(lateMs(first.timestamp(), compaction, nowMs), lateMs(seenMs, compaction, nowMs));
      Segment active = scope.view().active();
      boolean sealed = first.offset() < active.baseOffset();
      DirtyBatch unsealed = sealed ? firstDirty(scope, active.baseOffset()) : null;
      rollDue = sealed ? unsealed != null && lateMs(unsealed.timestamp(), compaction, nowMs) > 0 : lateMs > 0;
      overdueMs = !sealed || first.segment() < scope.endIndex() ? lateMs : 0;
    }
    PendingRemovals pending = log.cleaned().pending();
    boolean expired = pending.expiryOffset() >= 0 && pending.expiryMs() <= nowMs;
    boolean awaitsReplicas = expired && pending.expiryOffset() >= log.deletion().removalHorizon();
    double ratio = scope.dirtyRatio();
    boolean due = (ratio > 0 && ratio >= compaction.minDirtyRatio())
        || (scope.endIndex() > 0
            && ((expired && !awaitsReplicas) || hasExpiredOwner(log, pending) || pending.oldMarkers()));
    return new CleaningStatus(overdueMs > 0 || rollDue ? 1 : due ? ratio : -1, scope.dirtyBytes(), overdueMs, rollDue,
        awaitsReplicas);
  }

  private static long lateMs(long timestamp, Compaction compaction, long nowMs) {
    return timestamp < 0 || timestamp > nowMs ? 0 : Math.max(0, nowMs - timestamp - compaction.maxLagMs());
  }

  private static boolean hasExpiredOwner(PartitionLog log, PendingRemovals pending) {
    WriteGuard guard = pending.guard();
    return (pending.producerId() >= 0 && log.producers().find(pending.producerId()) == null)
        || (guard != null && !log.guards().holds(guard, pending.guardOffset()));
  }

  /** Returns the first batch with records from an offset on, or null if there is none below the last stable offset. */
  private static @Nullable DirtyBatch firstDirty(CleaningScope scope, long from) throws IOException {
    LogView view = scope.view();
    for (int i = view.segmentOf(from); from < scope.stableOffset() && i < view.segments().length; i++) {
      BatchWalk walk = view.segments()[i].walkTo(Math.max(from, view.segments()[i].baseOffset()), view.sizeOf(i));
      for (boolean more = walk.size() > 0; more; more = walk.next()) {
        if (walk.lastOffset() >= scope.stableOffset()) {
          return null;
        }
        if (walk.lastOffset() >= from && walk.hasData()) {
          return new DirtyBatch(i, walk.lastOffset(), walk.maxTimestamp());
        }
      }
    }
    return null;
  }

  public boolean isDue() {
    return priority >= 0;
  }
}
