package io.ottla.broker.log.producer;

import io.ottla.broker.log.LeaderEpochCache;
import io.ottla.broker.log.LogBudget;
import io.ottla.broker.log.port.PartitionDirectory;
import io.ottla.broker.log.port.StorageFullException;
import io.ottla.broker.log.producer.ProducerSnapshots.Snapshot;
import io.ottla.broker.log.segment.BatchWalk;
import io.ottla.broker.log.segment.LogView;
import io.ottla.broker.log.segment.SegmentNames;
import io.ottla.common.record.MalformedBatchException;
import io.ottla.common.record.TimestampRules;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains a log's producer state across appends, truncations, resets and restarts, like Kafka's
 * {@code ProducerStateManager}. It keeps earlier states as in-memory checkpoints for the end of the log, where
 * truncations happen, and as snapshot files for recovery. It rebuilds the state by reading the batch headers after the
 * nearest of these.
 *
 * <p>It also maintains the {@link AbortIndex}. The index is flushed before each snapshot is written, and the snapshot
 * names the index's newest entry. Recovery uses a snapshot only if the index is intact up to that entry, and rebuilds
 * the rest of the index together with the state.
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
  private final AbortIndex aborts;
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
    this.aborts = new AbortIndex(directory);
  }

  /** Returns the producer state at the log end offset. */
  public ProducerStates states() {
    return states;
  }

  public AbortIndex aborts() {
    return aborts;
  }

  /**
   * Rebuilds the producer state of a recovered log from the newest valid snapshot and the batch headers after it.
   *
   * @throws MalformedBatchException if an invalid batch hides the outcome of a transaction
   */
  public static ProducerTracker recover(PartitionDirectory directory, LogView view, LeaderEpochCache epochs,
      LogBudget budget) throws IOException {
    ProducerTracker tracker = new ProducerTracker(directory, epochs, ProducerStates.EMPTY, budget);
    try {
      tracker.recover(view);
      return tracker;
    } catch (IOException | RuntimeException e) {
      tracker.aborts.close();
      throw e;
    }
  }

  private void recover(LogView view) throws IOException {
    List<String> names = directory.list();
    ProducerSnapshots.deleteBeyond(directory, names, view.logEndOffset());
    aborts.load(names);
    Snapshot start = nearest(view, snapshot -> snapshot.lastAbort() < view.segments()[0].baseOffset()
        || snapshot.lastAbort() <= aborts.lastOffset());
    aborts.truncate(start.offset());
    sinceSnapshot = rebuild(view, start, true);
    if (sinceSnapshot >= SNAPSHOT_BYTES) {
      snapshot(view.logEndOffset(), false);
    }
  }

  /**
   * Applies appended batches to the state, and takes a checkpoint or a snapshot if one is due.
   *
   * @param nowMs the leader's time, or {@link TimestampRules#NONE} on a follower
   */
  public void appended(ByteBuffer batches, long nowMs, LogView before, LogView after) throws IOException {
    // An abort is in the index before the state lets the last stable offset pass the transaction.
    publish(states.after(batches, nowMs, aborts::add));
    aborts.tryWrite();
    int bytes = batches.remaining();
    sinceCheckpoint += bytes;
    sinceSnapshot += bytes;
    if (sinceCheckpoint >= CHECKPOINT_BYTES) {
      checkpoint(after.logEndOffset());
    }
    if (sinceSnapshot >= SNAPSHOT_BYTES || after.segments().length > before.segments().length) {
      snapshot(after.logEndOffset(), false);
    }
  }

  private synchronized void publish(ProducerStates next) {
    states = next.limitedTo(budget.producersPerLog());
  }

  /** Drops the ended transactions whose markers are below the high watermark. */
  public void committed(long highWatermark) {
    if (states.transactions().hasMarkerBelow(highWatermark)) {
      synchronized (this) {
        states = states.committed(highWatermark);
      }
    }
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
    checkpoints.addLast(new Snapshot(offset, epochs.epochOf(offset - 1), states, -1));
    trimCheckpoints();
    sinceCheckpoint = 0;
  }

  /** Rebuilds the state after the log was truncated to {@code view}. The files may still extend beyond the view. */
  public void truncated(LogView view) throws IOException {
    ProducerSnapshots.deleteBeyond(directory, directory.list(), view.logEndOffset());
    dropCheckpointsBeyond(view.logEndOffset());
    sinceSnapshot += rebuild(view, nearest(view, _ -> true), false);
    aborts.truncate(view.logEndOffset());
    if (view.logStartOffset() > 0) {
      beforeDeletion(view.logEndOffset()); // the truncation may have removed the snapshot that covers deleted markers
    }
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
      snapshot(logEndOffset, false);
    }
  }

  /**
   * Makes the state of a log with transactions durable before the log start offset advances, because the markers below
   * it fence delayed requests. Recovery can drop those markers even if their segment is still in use.
   */
  public void beforeDeletion(long logEndOffset) throws IOException {
    if (states.hasTransactions()) {
      snapshot(logEndOffset, true);
      directory.flush();
    }
  }

  /** Writes a snapshot at the log end offset, so that the next startup need not read batch headers. */
  private void snapshot(long logEndOffset, boolean flush) throws IOException {
    try {
      aborts.flush();
      ProducerSnapshots.write(directory,
          new Snapshot(logEndOffset, epochs.epochOf(logEndOffset - 1), states, aborts.lastOffset()), flush);
      sinceSnapshot = 0;
    } catch (StorageFullException e) {
      LOG.debug("partition={} has no disk space for its producer snapshot: {}", directory.metadata().id(),
          e.getMessage());
      directory.delete(SegmentNames.producers(logEndOffset));
    }
  }

  /**
   * Rebuilds the state from a checkpoint or snapshot, and returns the number of log bytes scanned.
   *
   * @param indexAborts whether to add the aborted transactions after {@code start} to the index
   */
  private long rebuild(LogView view, Snapshot start, boolean indexAborts) throws IOException {
    // If the segments after the snapshot are deleted, so may be the markers of its open transactions. A transaction
    // that still has records in the log is opened again by the first of them.
    ProducerStates found = start.offset() < view.segments()[0].baseOffset()
        ? start.states().withoutOpenTransactions()
        : start.states();
    long bytes = 0;
    String problem = null;
    for (int i = 0; i < view.segments().length; i++) {
      if (view.endOf(i) > start.offset()) {
        BatchWalk walk = view.segments()[i].walkTo(start.offset(), view.sizeOf(i));
        long from = walk.position();
        found = replay(found, walk, start.offset(), indexAborts);
        bytes += walk.endPosition() - from;
        problem = walk.problem() == null ? problem : walk.problem();
      }
    }
    if (problem != null) {
      if (found.hasTransactions()) {
        throw new MalformedBatchException("the state of the transactions cannot be rebuilt: " + problem);
      }
      // A later read of these records detects and handles the corruption. Here, it only means that known producers may
      // be treated as new.
      LOG.warn("partition={} found an invalid batch while rebuilding its producer state: {}", directory.metadata().id(),
          problem);
    }
    publish(found);
    sinceCheckpoint = 0;
    return bytes;
  }

  private Snapshot nearest(LogView view, Predicate<Snapshot> usable) throws IOException {
    Snapshot checkpoint = lastCheckpoint();
    if (checkpoint != null) {
      return checkpoint;
    }
    long[] offsets = ProducerSnapshots.offsets(directory);
    for (int i = offsets.length - 1; i >= 0; i--) {
      Snapshot snapshot = offsets[i] <= view.logEndOffset() ? read(offsets[i]) : null;
      if (snapshot != null && isOfThisLog(snapshot, view) && usable.test(snapshot)) {
        return snapshot;
      }
    }
    return new Snapshot(0, -1, ProducerStates.EMPTY, -1);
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

  private ProducerStates replay(ProducerStates before, BatchWalk walk, long from, boolean indexAborts)
      throws IOException {
    ProducerStates found = before;
    boolean more = walk.size() > 0 && walk.lastOffset() >= from;
    while (more) {
      if (walk.isTransactionMarker()) {
        found = found.after(walk.verified(), TimestampRules.NONE, indexAborts ? aborts::add : _ -> {});
        aborts.tryWrite();
      } else {
        found = found.after(walk.producer(), TimestampRules.NONE);
      }
      found = found.limitedTo(budget.producersPerLog());
      more = walk.next();
    }
    return found;
  }
}
