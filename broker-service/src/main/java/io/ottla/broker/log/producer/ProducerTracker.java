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
 * Keeps what a log knows of its producers in step with the log: on append, truncation, reset and start. Earlier states
 * stay in memory for the last stretch of the log, where truncations happen, and in snapshot files for starts; from the
 * nearest one on, batch headers are read. Changes on the log's appending thread only; {@link #states} and {@link #trim}
 * on any. The monitor guards the states in memory and is never held during I/O.
 */
public final class ProducerTracker {
  private static final Logger LOG = LoggerFactory.getLogger(ProducerTracker.class);
  private static final long CHECKPOINT_BYTES = 256 * 1024;
  private static final int CHECKPOINTS = 64;
  /** An upper bound for one producer's line in a snapshot file. */
  private static final int MAX_LINE_BYTES = 512;
  /** Headers of so many bytes of log are read at most at a start, after any kind of stop. */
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

  /** What is known at the log's end. */
  public ProducerStates states() {
    return states;
  }

  /** Finds out what the recovered log knows, from the newest snapshot that is good and the headers behind it. */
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

  /** Batches were appended; {@code next} is what is known after them. */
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

  /** Shrinks the state of an idle log to its share, which gets smaller when the broker hosts more logs. */
  public synchronized void trim() {
    publish(states);
    trimCheckpoints();
  }

  /**
   * States usually share most of their entries, but a leap of the log's clock copies all of them. Each state therefore
   * counts in full.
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

  /** The log ends earlier; its files may still be longer. */
  public void truncated(LogView view) throws IOException {
    ProducerSnapshots.deleteBeyond(directory, view.logEndOffset());
    dropCheckpointsBeyond(view.logEndOffset());
    sinceSnapshot += rebuild(view, view.logEndOffset());
  }

  /** The log is empty; the snapshot files are gone with the segments. */
  public synchronized void reset() {
    checkpoints.clear();
    states = ProducerStates.EMPTY;
    sinceCheckpoint = 0;
    sinceSnapshot = 0;
  }

  /** The log is closed with all it has in its files. */
  public void close(long logEndOffset) throws IOException {
    if (sinceSnapshot > 0) {
      snapshot(logEndOffset);
    }
  }

  /** Notes what is known at the log's end, so that the next start need not look; not durable. */
  private void snapshot(long logEndOffset) throws IOException {
    try {
      ProducerSnapshots.write(directory, new Snapshot(logEndOffset, epochs.epochOf(logEndOffset - 1), states));
      sinceSnapshot = 0;
    } catch (StorageFullException e) {
      LOG.debug("partition={} has no room for what it knows of producers: {}", directory.metadata().id(),
          e.getMessage());
      directory.delete(SegmentNames.producers(logEndOffset));
    }
  }

  /** Returns how many bytes of log it had to look at. */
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
      // A snapshot from before the limit, or from a larger heap, may not fit; the batch headers are then read instead.
      long producers = Math.clamp(budget.maxProducers(), LogBudget.MIN_PRODUCERS_PER_LOG, Integer.MAX_VALUE);
      return ProducerSnapshots.read(directory, offset, producers * MAX_LINE_BYTES);
    } catch (IOException e) {
      LOG.warn("partition={} cannot read what it knew of producers at {}", directory.metadata().id(), offset, e);
      return null;
    }
  }

  /** What lies below the log start was committed, so it has one history only. */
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
      // A reader of these records will find the damage and act on it; here, producers may be taken for new ones.
      LOG.warn("partition={} has a bad batch while looking for producers: {}", directory.metadata().id(),
          walk.problem());
    }
    return found;
  }
}
