package io.ottla.broker.log;

import io.ottla.broker.log.epoch.EpochEnd;
import io.ottla.broker.log.epoch.EpochEntry;
import io.ottla.broker.log.epoch.LeaderEpochCache;
import io.ottla.broker.log.guard.GuardState;
import io.ottla.broker.log.guard.GuardTracker;
import io.ottla.broker.log.port.RecoveryPoint;
import io.ottla.broker.log.port.StorageFullException;
import io.ottla.broker.log.producer.ProducerTracker;
import io.ottla.broker.log.segment.LogView;
import io.ottla.common.id.TopicIdPartition;
import java.io.IOException;
import java.util.List;
import java.util.UUID;

/**
 * The log of one replica: batches at contiguous offsets from {@link #logStartOffset} up to {@link #logEndOffset} (LEO),
 * of which those below {@link #durableOffset} are flushed. This class has the log's offsets, leader epochs and
 * lifecycle. Its parts do the other jobs: {@link #appender}, {@link #reader}, {@link #producers}, {@link #truncation}
 * and {@link #deletion}. A tiered partition has earlier records in the bucket, of which this class knows nothing. The
 * following rules apply to all parts.
 *
 * <p>The caller serializes all changes (appends, {@link #startEpoch}, truncations, {@link #close}) of one
 * log. Reads, queries and {@link #flush} may run at any time on any thread; readers see an append only when it is
 * complete.
 *
 * <p>Invalid batches from a producer or leader cause an {@link io.ottla.common.error.OttlaException} with
 * its code, and the log is unchanged. {@code STORAGE_FULL} also leaves it unchanged. A failed write that cannot be
 * undone or a failed flush is a {@link LogFailedException}, and then so is every later call. A call that meets a
 * closed log throws {@link LogClosedException}.
 */
public final class PartitionLog implements ReplicaLog, AutoCloseable {
  private final LogSegments segments;
  private final LeaderEpochCache epochs;
  private final ProducerTracker tracker;
  private final GuardTracker guards;
  private final CleanerPoint cleaned;
  private final LogAppender appender;
  private final LogReader reader;
  private final LogProducers producers;
  private final LogTruncation truncation;
  private final LogDeletion deletion;

  /** Takes ownership of recovered segments, which must all be flushed. */
  PartitionLog(LogSegments segments, LeaderEpochCache epochs, ProducerTracker tracker, GuardTracker guards,
      RecoveryPoint recoveryPoint, CleanerPoint cleaned, FreeSpaceMargin margin) {
    this.segments = segments;
    this.epochs = epochs;
    this.tracker = tracker;
    this.guards = guards;
    this.cleaned = cleaned;
    this.truncation = new LogTruncation(segments, epochs, tracker, guards, recoveryPoint, cleaned);
    this.producers = new LogProducers(segments, tracker, guards, truncation);
    this.appender = new LogAppender(segments, epochs, tracker, producers, guards, cleaned, margin, truncation);
    this.reader = new LogReader(segments, tracker);
    this.deletion = new LogDeletion(segments, epochs, tracker, guards, cleaned);
  }

  @Override
  public LogAppender appender() {
    return appender;
  }

  public LogReader reader() {
    return reader;
  }

  @Override
  public LogProducers producers() {
    return producers;
  }

  @Override
  public LogTruncation truncation() {
    return truncation;
  }

  @Override
  public LogDeletion deletion() {
    return deletion;
  }

  public TopicIdPartition id() {
    return segments.id();
  }

  @Override
  public UUID incarnation() {
    return segments.directory().metadata().replicaIncarnation();
  }

  public LogSegments segments() {
    return segments;
  }

  /** Returns the offset that a checkpoint may store as this log's recovery point. */
  long recoveryPoint() {
    long flushed = truncation.recoveryPoint(); // read first: an epoch is deferred before its batches can be flushed
    return Math.min(flushed, epochs.deferredFrom());
  }

  /** Returns whether deferred leader epochs hold back the recovery point. */
  boolean isEpochFileDue() {
    return !hasFailed() && epochs.deferredFrom() < truncation.recoveryPoint();
  }

  /** Writes the deferred leader epochs, unless the disk is full. May be called on any thread. */
  void saveEpochs() {
    try {
      epochs.saveDeferred();
    } catch (StorageFullException e) {
      // The recovery point stays below these epochs, so recovery reads them from the batches.
    } catch (IOException e) {
      throw segments.failed("cannot write the leader epochs", e);
    }
  }

  public CleanerPoint cleaned() {
    return cleaned;
  }

  @Override
  public long logStartOffset() {
    return segments.logStartOffset();
  }

  @Override
  public long logEndOffset() {
    return segments.logEndOffset();
  }

  @Override
  public long durableOffset() {
    return segments.durableOffset();
  }

  public long sizeInBytes() {
    return segments.view().sizeInBytes();
  }

  /** Returns whether storage has failed. If so, all methods but simple accessors throw {@link LogFailedException}. */
  public boolean hasFailed() {
    return segments.hasFailed();
  }

  public LogConfig config() {
    return segments.config();
  }

  /** Replaces the settings for subsequent appends. */
  public void updateConfig(LogConfig newConfig) {
    segments.updateConfig(newConfig);
    guards.configure(newConfig.guardLimits(), newConfig.retention().isTiered(), logStartOffset());
  }

  /** Returns the idempotency keys and producer sessions at the log end offset. */
  public GuardState guards() {
    return guards.state();
  }

  @Override
  public void onLeaderHighWatermark(long offset) {
    tracker.onLeaderHighWatermark(offset);
  }

  @Override
  public void onCommitted(long highWatermark) {
    guards.state().committed(highWatermark);
    tracker.committed(highWatermark);
  }

  /** Flushes the earlier appends and returns the new durable offset. Appends may continue concurrently. */
  public long flush() {
    return segments.flush();
  }

  /** Returns whether the unflushed appends are too large for the journal. Never blocks. */
  public boolean hasLargeTail() {
    return segments.unflushedBytes() > FlushPlan.SMALL_TAIL_BYTES;
  }

  /** Returns whether the number of unflushed records has reached the topic's {@code flush.messages} limit. */
  public boolean isFlushDue() {
    return logEndOffset() - durableOffset() >= config().flushPolicy().records();
  }

  /**
   * Returns the exclusive end of the records whose outcome is final: the first offset of the earliest transaction whose
   * marker is not below the high watermark, or else the high watermark. Takes no lock and reads no file.
   *
   * @param highWatermark a high watermark that was read before this call
   */
  public long lastStableOffset(long highWatermark) {
    long unstable = tracker.states().transactions().firstUnstableOffset(highWatermark);
    return Math.min(highWatermark, Math.max(unstable, logStartOffset()));
  }

  // ---- leader epochs

  @Override
  public EpochEnd endOffsetForEpoch(int epoch) {
    LogView snapshot = segments.view();
    return epochs.endOffsetFor(epoch, snapshot.logStartOffset(), snapshot.logEndOffset());
  }

  @Override
  public int lastEpoch() {
    LogView snapshot = segments.view();
    return snapshot.logEndOffset() > snapshot.logStartOffset() ? epochs.epochOf(snapshot.logEndOffset() - 1)
        : epochs.latestEpoch();
  }

  /** Returns the log's newest leader epoch, even if that epoch has no records, or -1 if there is none. */
  public int latestEpoch() {
    return epochs.latestEpoch();
  }

  /** Returns the leader epoch that contains the offset, or -1 if it is unknown. */
  public int epochOf(long offset) {
    return epochs.epochOf(offset);
  }

  /** Returns the leader epochs and their start offsets, in increasing order of both. */
  public List<EpochEntry> epochs() {
    return epochs.entries();
  }

  @Override
  public void startEpoch(int epoch) {
    segments.checkUsable();
    try {
      cleaned.limitRemovalHorizon(logEndOffset());
      epochs.assignLeaderEpoch(epoch, logEndOffset(), durableOffset());
    } catch (IOException e) {
      throw segments.failed("cannot record the start of epoch " + epoch, e);
    }
  }

  public LastAppend lastAppend() {
    return segments.lastAppend();
  }

  // ---- closing

  /** Flushes and closes the files. After a failure, closes them without a flush. */
  @Override
  public void close() {
    if (segments.isClosed()) {
      return;
    }
    try {
      if (!hasFailed() && !truncation.isResetPending()) { // the next startup completes a pending reset
        flush();
        saveEpochs();
        segments.view().active().flushIndexes();
        tracker.checkpoint(logEndOffset());
        guards.checkpoint(logEndOffset());
      }
    } catch (IOException e) {
      throw segments.failed("cannot flush the indexes and write the producer snapshot", e);
    } finally {
      closeWithoutFlush();
    }
  }

  /** Closes the files, and returns the log's memory to the broker's budget. */
  void closeWithoutFlush() {
    epochs.close();
    try {
      segments.close();
    } finally {
      guards.release();
      tracker.release();
    }
  }

  @Override
  public String toString() {
    LogView snapshot = segments.view();
    return "PartitionLog[" + id() + ", " + snapshot.logStartOffset() + ".." + snapshot.logEndOffset() + "]";
  }
}
