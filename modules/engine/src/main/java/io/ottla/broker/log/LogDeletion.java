package io.ottla.broker.log;

import io.ottla.broker.log.epoch.LeaderEpochCache;
import io.ottla.broker.log.guard.GuardTracker;
import io.ottla.broker.log.port.StorageFullException;
import io.ottla.broker.log.producer.ProducerTracker;
import io.ottla.broker.log.segment.LogView;
import io.ottla.common.record.MalformedBatchException;
import java.io.IOException;

/**
 * Deletes the oldest records of a {@link PartitionLog}, and moves the removal horizon, below which compaction may
 * delete tombstones and markers. The threading and failure rules of the log apply.
 */
public final class LogDeletion implements ReplicaLog.Deletion {
  private final LogSegments segments;
  private final LeaderEpochCache epochs;
  private final ProducerTracker producers;
  private final GuardTracker guards;
  private final CleanerPoint cleaned;

  LogDeletion(LogSegments segments, LeaderEpochCache epochs, ProducerTracker producers, GuardTracker guards,
      CleanerPoint cleaned) {
    this.segments = segments;
    this.epochs = epochs;
    this.producers = producers;
    this.guards = guards;
    this.cleaned = cleaned;
  }

  // ---- log start offset

  @Override
  public long raiseLogStart(long offset, long highWatermark) {
    segments.checkUsable();
    if (offset > Math.min(highWatermark, segments.logEndOffset())) {
      throw new IllegalArgumentException(segments.id() + ": log start " + offset + " would pass the high watermark "
          + highWatermark);
    }
    if (offset <= segments.logStartOffset()) {
      return segments.logStartOffset();
    }
    // Flush first, because recovery treats a log that ends below its start offset as corrupt.
    segments.flush();
    boolean deletesSegments = segments.view().segmentOf(offset) > 0;
    try {
      epochs.saveDeferred();
      guards.beforeDeletion(segments.logEndOffset());
      producers.beforeDeletion(segments.logEndOffset());
      LogReset.startAt(segments.directory(), offset);
      segments.startAt(offset);
      guards.deleted(offset, segments.logEndOffset());
      if (deletesSegments) {
        producers.aborts().startAt(segments.view().segments()[0].baseOffset());
      }
    } catch (StorageFullException e) {
      throw segments.full(e);
    } catch (IOException | MalformedBatchException e) {
      throw segments.failed("cannot move the log start to " + offset, e);
    }
    epochs.truncateFromStart(offset);
    return offset;
  }

  /** Returns whether all records are below the log start offset but still take up space in the active segment. */
  public boolean hasOnlyDeletedRecords() {
    LogView view = segments.view();
    return view.logStartOffset() == view.logEndOffset() && view.activeSize() > 0;
  }

  /**
   * Rolls and removes the active segment if all of its records are deleted. This is needed because a full disk rejects
   * the appends that would otherwise roll the segment. The caller must serialize this call with the other changes to
   * the log.
   */
  public void dropDeletedRecords() {
    segments.checkUsable();
    if (!hasOnlyDeletedRecords()) {
      return;
    }
    segments.roll(); // no record follows the log start offset, so no deferred epoch has records
    try {
      producers.beforeDeletion(segments.logEndOffset());
      segments.startAt(segments.logStartOffset());
      producers.aborts().startAt(segments.logStartOffset());
    } catch (IOException | MalformedBatchException e) {
      throw segments.failed("cannot remove the segment below " + segments.logStartOffset(), e);
    }
  }

  /**
   * Deletes the files of removed segments whose delete delay has elapsed. May be called on any thread, but not
   * concurrently.
   *
   * @param nowMs the current time on any monotonic clock
   */
  public void removeRetired(long nowMs) {
    segments.removeRetired(nowMs);
  }

  // ---- removal horizon

  @Override
  public long removalHorizon() {
    return cleaned.removalHorizon();
  }

  @Override
  public void setRemovalHorizon(long offset) {
    segments.checkUsable();
    try {
      cleaned.setRemovalHorizon(offset);
      producers.aborts().compactBelow(Math.min(offset, cleaned.resolvedOffset()));
    } catch (StorageFullException e) {
      throw segments.full(e);
    } catch (IOException | MalformedBatchException e) {
      throw segments.failed("cannot move the removal horizon to " + offset, e);
    }
  }

  @Override
  public boolean advanceRemovalHorizon(long offset) {
    long next = Math.min(offset, cleaned.resolvedOffset());
    boolean advances = next > removalHorizon();
    if (advances) {
      setRemovalHorizon(next);
    }
    return advances;
  }
}
