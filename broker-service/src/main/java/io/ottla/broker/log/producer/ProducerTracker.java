package io.ottla.broker.log.producer;

import io.ottla.broker.log.LeaderEpochCache;
import io.ottla.broker.log.LogBudget;
import io.ottla.broker.log.port.PartitionDirectory;
import io.ottla.broker.log.port.StorageFullException;
import io.ottla.broker.log.producer.ProducerSnapshots.Snapshot;
import io.ottla.broker.log.segment.BatchWalk;
import io.ottla.broker.log.segment.LogView;
import io.ottla.broker.log.segment.SegmentNames;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains a log's producer state across appends, truncations, resets and restarts, like Kafka's
 * {@code ProducerStateManager}. It keeps earlier states as in-memory checkpoints for the end of the log, where
 * truncations happen, and as snapshot files for recovery. It rebuilds the state by reading the batch headers after the
 * nearest of these.
 *
 * <p>Only the log's appending thread may make changes; any thread may call {@link #states} and {@link #trim}. The
 * monitor guards the in-memory states and is never held during I/O.
 */
public final class ProducerTracker {
  private static final Logger LOG = LoggerFactory.getLogger(ProducerTracker.class);
  private static final long CHECKPOINT_BYTES = 256 * 1024;
  private static final int CHECKPOINTS = 64;
  /** An upper bound for one producer's line in a snapshot file. */
  private static final int MAX_LINE_BYTES = 512;
  /** The number of log bytes between snapshots, which limits how many batch headers a startup must read. */
  static final long SNAPSHOT_BYTES = 16L * 1024 * 1024;

  private final PartitionDirectory directory;
  private final LeaderEpochCache epochs;
  private final LogBudget budget;
  private final Deque<Snapshot> checkpoints = new ArrayDeque<>();
  private volatile ProducerStates states;
  private long sinceCheckpoint;
  private long sinceSnapshot;

  public ProducerTracker(PartitionDirectory directory, LeaderEpochCache epochs, ProducerStates states,
      LogBudget budget) {
    this.budget = budget;
    this.directory = directory;
    this.epochs = epochs;
    this.states = states;
  }

  /** Returns the producer state at the log end offset. */
  public ProducerStates states() {
    return states;
  }

  /** Rebuilds the producer state of a recovered log from the newest valid snapshot and the batch headers after it. */
  public static ProducerTracker recover(PartitionDirectory directory, LogView view, LeaderEpochCache epochs,
      LogBudget budget)
      throws IOException {
    ProducerTracker tracker = new ProducerTracker(directory, epochs, ProducerStates.EMPTY, budget);
    ProducerSnapshots.deleteBeyond(directory, view.logEndOffset());
    tracker.sinceSnapshot = tracker.rebuild(view, view.logEndOffset());
    if (tracker.sinceSnapshot >= SNAPSHOT_BYTES) {
      tracker.snapshot(view.logEndOffset());
    }
    return tracker;
  }

  /** Publishes {@code next}, the state after an append, and takes a checkpoint or a snapshot if one is due. */
  public void appended(ProducerStates next, LogView before, LogView after, int bytes) throws IOException {
    publish(next);
    sinceCheckpoint += bytes;
    sinceSnapshot += bytes;
    if (sinceCheckpoint >= CHECKPOINT_BYTES) {
      checkpoint(after.logEndOffset());
    }
    if (sinceSnapshot >= SNAPSHOT_BYTES || after.segments().length > before.segments().length) {
      snapshot(after.logEndOffset());
    }
  }

  private synchronized void publish(ProducerStates next) {
    states = next.limitedTo(budget.producersPerLog());
  }

  /** Evicts producers beyond this log's share of the {@link LogBudget}, which shrinks as the broker gains logs. */
  public synchronized void trim() {
    publish(states);
    trimCheckpoints();
  }

  /**
   * Drops the oldest in-memory checkpoints that exceed the limits. Each is counted at its full size: checkpoints
   * usually share most entries, but a large forward jump in record timestamps copies all entries.
   */
  private void trimCheckpoints() {
    long max = 2L * budget.producersPerLog();
    long held = checkpoints.stream().mapToLong(one -> one.states().size()).sum();
    while (checkpoints.size() > CHECKPOINTS || held > max) {
      held -= checkpoints.removeFirst().states().size();
    }
  }

  private synchronized @Nullable Snapshot lastCheckpoint() {
    return checkpoints.peekLast();
  }

  private synchronized void dropCheckpointsBeyond(long offset) {
    checkpoints.removeIf(one -> one.offset() > offset);
  }

  private synchronized void checkpoint(long offset) {
    checkpoints.addLast(new Snapshot(offset, epochs.epochOf(offset - 1), states));
    trimCheckpoints();
    sinceCheckpoint = 0;
  }

  /** Rebuilds the state after the log was truncated to {@code view}. The files may still extend beyond the view. */
  public void truncated(LogView view) throws IOException {
    ProducerSnapshots.deleteBeyond(directory, view.logEndOffset());
    dropCheckpointsBeyond(view.logEndOffset());
    sinceSnapshot += rebuild(view, view.logEndOffset());
  }

  /** Clears the state for a log reset. The reset deletes the snapshot files together with the segments. */
  public synchronized void reset() {
    checkpoints.clear();
    states = ProducerStates.EMPTY;
    sinceCheckpoint = 0;
    sinceSnapshot = 0;
  }

  /** Writes a final snapshot if needed. Called when the log closes, after all batches have been written. */
  public void close(long logEndOffset) throws IOException {
    if (sinceSnapshot > 0) {
      snapshot(logEndOffset);
    }
  }

  /** Writes a snapshot at the log end offset, without a flush, so that the next startup need not read batch headers. */
  private void snapshot(long logEndOffset) throws IOException {
    try {
      ProducerSnapshots.write(directory, new Snapshot(logEndOffset, epochs.epochOf(logEndOffset - 1), states));
      sinceSnapshot = 0;
    } catch (StorageFullException e) {
      LOG.debug("partition={} has no disk space for its producer snapshot: {}", directory.metadata().id(),
          e.getMessage());
      directory.delete(SegmentNames.producers(logEndOffset));
    }
  }

  /** Rebuilds the state from the nearest checkpoint or snapshot, and returns the number of log bytes scanned. */
  private long rebuild(LogView view, long end) throws IOException {
    Snapshot start = nearest(view, end);
    ProducerStates found = start.states();
    long bytes = 0;
    for (int i = 0; i < view.segments().length; i++) {
      if (view.endOf(i) > start.offset()) {
        BatchWalk walk = view.segments()[i].walkTo(start.offset(), view.sizeOf(i));
        long from = walk.position();
        found = replay(found, walk, start.offset());
        bytes += walk.endPosition() - from;
      }
    }
    publish(found);
    sinceCheckpoint = 0;
    return bytes;
  }

  private Snapshot nearest(LogView view, long end) throws IOException {
    Snapshot checkpoint = lastCheckpoint();
    if (checkpoint != null) {
      return checkpoint;
    }
    long[] offsets = ProducerSnapshots.offsets(directory);
    for (int i = offsets.length - 1; i >= 0; i--) {
      Snapshot snapshot = offsets[i] <= end ? read(offsets[i]) : null;
      if (snapshot != null && isOfThisLog(snapshot, view)) {
        return snapshot;
      }
    }
    return new Snapshot(0, -1, ProducerStates.EMPTY);
  }

  private @Nullable Snapshot read(long offset) {
    try {
      // A snapshot from an older version or a larger heap may be too large to load. Batch headers are read instead.
      long producers = Math.clamp(budget.maxProducers(), LogBudget.MIN_PRODUCERS_PER_LOG, Integer.MAX_VALUE);
      return ProducerSnapshots.read(directory, offset, producers * MAX_LINE_BYTES);
    } catch (IOException e) {
      LOG.warn("partition={} cannot read its producer snapshot at offset {}", directory.metadata().id(), offset, e);
      return null;
    }
  }

  /**
   * Returns whether the snapshot matches this log's history. Records below the log start offset were committed and
   * cannot have diverged.
   */
  private boolean isOfThisLog(Snapshot snapshot, LogView view) {
    return snapshot.offset() <= view.logStartOffset()
        || epochs.epochOf(snapshot.offset() - 1) == snapshot.epochBefore();
  }

  private ProducerStates replay(ProducerStates before, BatchWalk walk, long from) throws IOException {
    ProducerStates found = before;
    boolean more = walk.size() > 0 && walk.lastOffset() >= from;
    while (more) {
      found = found.after(walk.producer()).limitedTo(budget.producersPerLog());
      more = walk.next();
    }
    if (walk.problem() != null) {
      // A later read of these records detects and handles the corruption. Here, it only means that known producers may
      // be treated as new.
      LOG.warn("partition={} found an invalid batch while rebuilding its producer state: {}", directory.metadata().id(),
          walk.problem());
    }
    return found;
  }
}
