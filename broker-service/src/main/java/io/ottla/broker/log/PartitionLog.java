package io.ottla.broker.log;

import io.ottla.broker.log.epoch.EpochEnd;
import io.ottla.broker.log.epoch.EpochEntry;
import io.ottla.broker.log.epoch.LeaderEpochCache;
import io.ottla.broker.log.guard.GuardState;
import io.ottla.broker.log.guard.GuardTracker;
import io.ottla.broker.log.guard.SessionPage;
import io.ottla.broker.log.port.RecoveryPoint;
import io.ottla.broker.log.port.StorageFullException;
import io.ottla.broker.log.producer.ProducerBatch;
import io.ottla.broker.log.producer.ProducerCursor;
import io.ottla.broker.log.producer.ProducerEntry;
import io.ottla.broker.log.producer.ProducerStates;
import io.ottla.broker.log.producer.ProducerTracker;
import io.ottla.broker.log.producer.ProducerTracker.OnReset;
import io.ottla.broker.log.segment.LogView;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.record.AbortedTransaction;
import io.ottla.common.record.AppendLimits;
import io.ottla.common.record.BatchFormat;
import io.ottla.common.record.BatchValidator;
import io.ottla.common.record.LeaderTime;
import io.ottla.common.record.MalformedBatchException;
import io.ottla.common.record.RecordBatches;
import io.ottla.common.record.TimestampRules;
import io.ottla.common.record.TransactionMarker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The log of one replica: batches at contiguous offsets from {@link #logStartOffset} up to {@link #logEndOffset} (LEO),
 * of which those below {@link #durableOffset} are flushed.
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
  private static final Logger LOG = LoggerFactory.getLogger(PartitionLog.class);
  private static final int DIGEST_CHUNK_BYTES = 1024 * 1024;

  private final LogSegments segments;
  private final LeaderEpochCache epochs;
  private final ProducerTracker producers;
  private final GuardTracker guards;
  private final CleanerPoint cleaned;
  private final FreeSpaceMargin margin;
  private final LogTruncation truncation;

  /** Takes ownership of recovered segments, which must all be flushed. */
  PartitionLog(LogSegments segments, LeaderEpochCache epochs, ProducerTracker producers, GuardTracker guards,
      RecoveryPoint recoveryPoint,
      CleanerPoint cleaned, FreeSpaceMargin margin) {
    this.margin = margin;
    this.segments = segments;
    this.epochs = epochs;
    this.producers = producers;
    this.guards = guards;
    this.cleaned = cleaned;
    this.truncation = new LogTruncation(segments, epochs, producers, guards, recoveryPoint, cleaned);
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
    return truncation.recoveryPoint();
  }

  public CleanerPoint cleaned() {
    return cleaned;
  }

  @Override
  public long logStartOffset() {
    return segments.view().logStartOffset();
  }

  @Override
  public long logEndOffset() {
    return segments.view().logEndOffset();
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
    guards.state().configure(newConfig.guardLimits());
  }

  // ---- appending

  @Override
  public AppendResult appendAsLeader(ByteBuffer batches, int leaderEpoch, long nowMs) {
    requireEpoch(leaderEpoch);
    AppendLimits limits = segments.config().limits();
    for (int at = batches.position(); at < batches.limit();) {
      at += BatchValidator.checkForAppend(batches, at, batches.limit(), limits, nowMs);
    }
    statesFor(batches).check(batches);
    return stampAndWrite(batches, leaderEpoch, nowMs, limits);
  }

  /**
   * Like {@link #appendAsLeader}, for one batch that has passed {@link BatchValidator#checkClientBatch}.
   *
   * @param oldest see {@link ProducerStates#checkPipelined}
   * @param verifiedSerial see {@link ProducerStates#checkVerified}
   */
  public AppendResult appendValidated(ByteBuffer batch, int leaderEpoch, long nowMs, boolean oldest,
      long verifiedSerial) {
    requireEpoch(leaderEpoch);
    producers.checkClientBatch(statesFor(batch), batch, oldest, verifiedSerial);
    return stampAndWrite(batch, leaderEpoch, nowMs, segments.config().limits());
  }

  /** See {@link ProducerStates#needsVerification}. Takes no lock, so a marker can make the result obsolete. */
  public boolean needsVerification(ByteBuffer batch) {
    return producers.states().needsVerification(batch);
  }

  /**
   * Appends a coordinator's marker, unless it is a delayed or repeated copy. For such a copy, the result has no batches
   * and ends at the log end offset. In both cases, the transaction has ended once the result's end is committed.
   */
  public AppendResult appendMarker(TransactionMarker marker, int leaderEpoch, long nowMs) {
    requireEpoch(leaderEpoch);
    return statesWith(marker.producerId()).isObsolete(marker) ? new AppendResult(logEndOffset(), logEndOffset(), 0, 0)
        : writeMarker(marker, leaderEpoch, nowMs);
  }

  /** Aborts a producer's open transaction for an operator. See {@link ProducerStates#abortMarker}. */
  public AppendResult abortHanging(long producerId, short producerEpoch, int leaderEpoch, long nowMs) {
    requireEpoch(leaderEpoch);
    return writeMarker(producers.states().abortMarker(producerId, producerEpoch), leaderEpoch, nowMs);
  }

  private AppendResult writeMarker(TransactionMarker marker, int leaderEpoch, long nowMs) {
    ByteBuffer batch = marker.toBatch(nowMs);
    BatchFormat.stamp(batch, 0, logEndOffset(), leaderEpoch);
    return write(batch, epochs.entries(), nowMs);
  }

  private void requireEpoch(int leaderEpoch) {
    segments.checkUsable();
    if (leaderEpoch < 0 || leaderEpoch != epochs.latestEpoch()) {
      throw new IllegalStateException(id() + ": append in epoch " + leaderEpoch + ", but the log is in epoch "
          + epochs.latestEpoch());
    }
  }

  private AppendResult stampAndWrite(ByteBuffer batches, int leaderEpoch, long nowMs, AppendLimits limits) {
    long offset = logEndOffset();
    for (int at = batches.position(); at < batches.limit();) {
      BatchFormat.stamp(batches, at, offset, leaderEpoch);
      if (limits.times().appendTime()) {
        LeaderTime.stampAll(batches, at, nowMs);
      }
      offset = BatchFormat.lastOffset(batches, at) + 1;
      at += BatchFormat.sizeInBytes(batches, at);
    }
    return write(batches, epochs.entries(), nowMs);
  }

  @Override
  public @Nullable ProducerBatch duplicateOf(ByteBuffer batch) {
    return statesFor(batch).duplicateOf(batch);
  }

  /** Returns the state of the producers in memory, which include all that have an open transaction. */
  public ProducerStates producers() {
    return producers.states();
  }

  /** Returns the state of a producer, even if it was evicted, or null if it is unknown or has expired. */
  public @Nullable ProducerEntry producer(long producerId) {
    return statesWith(producerId).entry(producerId);
  }

  private ProducerStates statesFor(ByteBuffer batch) {
    return statesWith(batch.remaining() < BatchFormat.RECORDS ? -1 : BatchFormat.producerId(batch, batch.position()));
  }

  private ProducerStates statesWith(long producerId) {
    try {
      return producers.statesWith(producerId);
    } catch (StorageFullException e) {
      throw segments.full(e);
    } catch (IOException | MalformedBatchException e) {
      throw segments.failed("cannot read the state of evicted producer " + producerId, e);
    }
  }

  /** See {@link ProducerTracker#needsCleanup}. */
  public boolean needsProducerCleanup(long evictionCutoffMs, long expiryCutoffMs) {
    return producers.needsCleanup(evictionCutoffMs, expiryCutoffMs);
  }

  /** See {@link ProducerTracker#evict}. The caller must serialize this call with the other changes to the log. */
  public void evictProducers(long cutoffMs) {
    segments.checkUsable();
    try {
      producers.evict(cutoffMs);
    } catch (StorageFullException e) {
      throw segments.full(e);
    } catch (IOException | MalformedBatchException e) {
      throw segments.failed("cannot evict producers", e);
    }
  }

  /** See {@link ProducerTracker#expire}. The caller must serialize this call with the other changes to the log. */
  public void expireProducers(long cutoffMs) {
    segments.checkUsable();
    try {
      producers.expire(cutoffMs, logEndOffset());
    } catch (IOException e) {
      throw segments.failed("cannot expire producers", e);
    }
  }

  /** Returns the idempotency keys and producer sessions at the log end offset. */
  public GuardState guards() {
    return guards.state();
  }

  @Override
  public void onLeaderHighWatermark(long offset) {
    producers.onLeaderHighWatermark(offset);
  }

  @Override
  public void onCommitted(long highWatermark) {
    guards.state().committed(highWatermark);
    producers.committed(highWatermark);
  }

  @Override
  public AppendResult appendAsFollower(ByteBuffer batches, int leaderEpoch) {
    segments.checkUsable();
    FollowerBatches sent = new FollowerBatches(id(), batches, leaderEpoch);
    if (logStartOffset() == logEndOffset() && knowsProducers()) {
      sent.trimVacancy(logEndOffset()); // first, because the producer state can refer to the offsets of a placeholder
    }
    if (logStartOffset() == logEndOffset() && sent.beginBefore(logEndOffset())) {
      truncation.resetTo(sent.firstOffset(), knowsProducers() ? OnReset.KEEP : OnReset.DROP);
    }
    long end = logEndOffset();
    sent.trimVacancy(end);
    int lastEpoch = end > logStartOffset() ? epochs.epochOf(end - 1) : -1;
    return write(batches, sent.check(end, lastEpoch, epochs.entries()), TimestampRules.NONE);
  }

  private boolean knowsProducers() {
    return !producers.isEmpty() || guards.hasSessions();
  }

  /** Writes validated batches with assigned offsets, rolls segments as needed, and publishes all of them atomically. */
  private AppendResult write(ByteBuffer batches, List<EpochEntry> nextEpochs, long nowMs) {
    if (!batches.hasRemaining()) {
      return new AppendResult(logEndOffset(), logEndOffset(), 0, 0);
    }
    prepareAppend(batches);
    LogView before = segments.view();
    PendingAppend append = segments.write();
    try {
      int count = append.writeAll(batches);
      epochs.replace(nextEpochs);

      segments.publish(before, append);
      guards.appended(batches, before, segments.view());
      producers.appended(batches, nowMs, before, segments.view());
      return new AppendResult(before.logEndOffset(), logEndOffset(), count, batches.remaining());
    } catch (StorageFullException e) {
      segments.undo(append, before, e);
      throw segments.full(e);
    } catch (IOException | MalformedBatchException e) {
      throw segments.failed("cannot append", e);
    }
  }

  /** Checks that enough disk space is free, then writes the checkpoints that were deferred while the disk was full. */
  private void prepareAppend(ByteBuffer batches) {
    try {
      margin.admitAppend(segments.directory().metadata().topicName(), batches);
      truncation.finishReset();
      epochs.save();
      cleaned.save();
      guards.beforeAppend(batches, logEndOffset());
      producers.beforeAppend(batches);
    } catch (StorageFullException e) {
      throw segments.full(e);
    } catch (IOException | MalformedBatchException e) {
      throw segments.failed("cannot write the checkpoints that an append needs", e);
    }
  }

  /** Flushes the earlier appends and returns the new durable offset. Appends may continue concurrently. */
  public long flush() {
    return segments.flush();
  }

  /** Returns whether the number of unflushed records has reached the topic's {@code flush.messages} limit. */
  public boolean isFlushDue() {
    return logEndOffset() - durableOffset() >= config().flushPolicy().records();
  }

  // ---- transactions

  /**
   * Returns the exclusive end of the records whose outcome is final: the first offset of the earliest transaction whose
   * marker is not below the high watermark, or else the high watermark. Takes no lock and reads no file.
   *
   * @param highWatermark a high watermark that was read before this call
   */
  public long lastStableOffset(long highWatermark) {
    long unstable = producers.states().transactions().firstUnstableOffset(highWatermark);
    return Math.min(highWatermark, Math.max(unstable, logStartOffset()));
  }

  /**
   * Returns the aborted transactions that overlap {@code [fromOffset, toOffset)}, in the order of their markers. The
   * list is complete if {@code toOffset} is at most a last stable offset that was read before this call. May read a
   * file, unless the log has no aborts at or after {@code fromOffset}.
   *
   * @param fromOffset the start of the range, which may be the base offset of the batch at the log start offset
   * @throws io.ottla.common.error.OttlaException OFFSET_TRIMMED if entries of the range have been deleted
   */
  public List<AbortedTransaction> abortedTransactions(long fromOffset, long toOffset) {
    segments.checkUsable();
    try {
      return producers.aborts().overlapping(fromOffset, toOffset);
    } catch (IOException | MalformedBatchException e) {
      throw segments.failed("cannot read the aborted transactions from offset " + fromOffset, e);
    }
  }

  /**
   * Like {@link #abortedTransactions}, for a slice that the caller has read. The range starts at the slice's first
   * transactional records, because the index can still list earlier transactions whose markers have been removed.
   *
   * @param firstOffset the last offset of the slice's first batch with transactional records
   * @throws SliceGoneException if that batch has been compacted meanwhile, and its entry may be gone
   */
  public List<AbortedTransaction> abortedTransactionsOf(long firstOffset, LogSlice slice) {
    List<AbortedTransaction> found = abortedTransactions(firstOffset, slice.nextOffset());
    if (firstOffset < producers.aborts().compactedBelow()) {
      throw new SliceGoneException(slice + " was compacted while being read");
    }
    return found;
  }

  /**
   * Returns when the earliest open transaction wrote its first batch, or empty if none is open. This is the broker's
   * time if this replica appended the batch as the leader, and otherwise the time of the replication.
   */
  public OptionalLong oldestOpenTransactionMs() {
    return producers.states().transactions().oldestStartMs();
  }

  // ---- reading

  /**
   * Returns whole batches, starting with the batch that contains {@code startOffset}. All offsets in the slice are
   * below {@code upTo}. The slice holds about {@code maxBytes}, but at least one batch if one is available. An empty
   * slice indicates the end of the range; a short slice does not.
   *
   * @param upTo the high watermark for consumers, or the log end offset for followers
   * @throws io.ottla.common.error.OttlaException OFFSET_TRIMMED if {@code startOffset} is below the log start offset,
   *     or OFFSET_OUT_OF_RANGE if it is above the log end offset
   */
  public LogSlice read(long startOffset, int maxBytes, long upTo) {
    return segments.reading("cannot read at offset " + startOffset,
        snapshot -> LogReader.read(snapshot, startOffset, maxBytes, upTo));
  }

  /**
   * Skips the batches that compaction has left without records for consumers, and reads only their headers. Returns the
   * offset of the next batch with records, or else the offset of the last batch below {@code upTo}.
   */
  public long skipEmpty(long startOffset, long upTo) {
    return segments.reading("cannot read at offset " + startOffset,
        snapshot -> LogReader.skipEmpty(snapshot, startOffset, upTo));
  }

  /**
   * Reads the batches of a slice for a client or a follower, and verifies every checksum. An invalid batch marks the
   * log as failed.
   *
   * @throws SliceGoneException if the log has been truncated since the slice was created
   */
  public ByteBuffer verified(LogSlice slice) {
    ByteBuffer bytes = slice.readFully();
    try {
      RecordBatches.verify(bytes);
      return bytes;
    } catch (MalformedBatchException e) {
      if (!slice.isEmpty() && slice.generation() != segments.view().generation()) {
        throw new SliceGoneException(slice + " was truncated while being read", e);
      }
      throw segments.failed("invalid batch in " + slice, e);
    }
  }

  /**
   * Returns the first record below {@code upTo} whose timestamp is at least {@code timestamp}, or empty if there is
   * none. For consumers, {@code upTo} is the high watermark. The timestamps in a log need not be in order.
   */
  public Optional<OffsetAtTimestamp> offsetForTimestamp(long timestamp, long upTo) {
    return segments.reading("cannot look up timestamp " + timestamp,
        snapshot -> TimestampSearch.find(snapshot, timestamp, upTo, config().budget().searches()));
  }

  /** Returns the first of the records below {@code upTo} that have the largest timestamp, or empty if there is none. */
  public Optional<OffsetAtTimestamp> offsetOfMaxTimestamp(long upTo) {
    return segments.reading("cannot look up the largest timestamp",
        snapshot -> TimestampSearch.findLargest(snapshot, upTo, config().budget().searches()));
  }

  /**
   * Returns a CRC32C for comparing replicas. It covers the batch that contains {@code fromOffset} and the following
   * batches, as far as they end at or before {@code toOffset}.
   */
  public long digest(long fromOffset, long toOffset) {
    CRC32C crc = new CRC32C();
    ByteBuffer buffer = ByteBuffer.allocate(DIGEST_CHUNK_BYTES);
    long offset = fromOffset;
    while (true) {
      LogSlice slice = read(offset, DIGEST_CHUNK_BYTES, toOffset);
      if (slice.isEmpty()) {
        return crc.getValue();
      }
      if (slice.sizeInBytes() > buffer.capacity()) {
        buffer = ByteBuffer.allocate(slice.sizeInBytes());
      }
      slice.readInto(buffer.clear());
      crc.update(buffer.flip());
      offset = slice.nextOffset();
    }
  }

  // ---- epochs and truncation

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
      epochs.assignLeaderEpoch(epoch, logEndOffset());
    } catch (IOException e) {
      throw segments.failed("cannot record the start of epoch " + epoch, e);
    }
  }

  @Override
  public long truncateTo(long offset) {
    truncation.truncateTo(offset);
    return logEndOffset();
  }

  @Override
  public void resetTo(long newStartOffset) {
    truncation.resetTo(newStartOffset);
  }

  // ---- transfer of producer state

  /** See {@link ProducerTracker#page} and {@link SessionPage#of}. */
  public ByteBuffer producerPage(ProducerCursor cursor, long highWatermark, int maxBytes) {
    segments.checkUsable();
    if (cursor.isAtSessions()) {
      return SessionPage.of(guards.state(), cursor.sinceOffset(), cursor.startOffset(), maxBytes).encode();
    }
    try {
      return producers.page(cursor, highWatermark, maxBytes);
    } catch (StorageFullException e) {
      throw segments.full(e);
    } catch (IOException | MalformedBatchException e) {
      throw segments.failed("cannot read the state of evicted producers", e);
    }
  }

  @Override
  public ProducerCursor stageProducers(ProducerCursor cursor, ByteBuffer page) {
    segments.checkUsable();
    try {
      truncation.finishReset(); // otherwise, recovery would install an incomplete transfer
      if (cursor.isAtSessions()) {
        SessionPage sessions = SessionPage.decode(page);
        guards.stage(sessions);
        return cursor.afterSessions(sessions.endOffset());
      }
      if (cursor.startsTransfer()) {
        guards.startTransfer(); // the next step deletes all staged files
      }
      return producers.stage(cursor, page);
    } catch (StorageFullException e) {
      throw segments.full(e);
    } catch (IOException e) {
      throw segments.failed("cannot store the leader's producer state", e);
    }
  }

  @Override
  public void resetWithStagedProducers(long offset) {
    truncation.resetTo(offset, producers.hasStaged() || guards.hasStaged() ? OnReset.INSTALL : OnReset.DROP);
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

  // ---- log start offset

  @Override
  public long raiseLogStart(long offset, long highWatermark) {
    segments.checkUsable();
    if (offset > Math.min(highWatermark, logEndOffset())) {
      throw new IllegalArgumentException(id() + ": log start " + offset + " would pass the high watermark "
          + highWatermark);
    }
    if (offset <= logStartOffset()) {
      return logStartOffset();
    }
    // Flush first, because recovery treats a log that ends below its start offset as corrupt.
    flush();
    boolean deletesSegments = segments.view().segmentOf(offset) > 0;
    try {
      guards.beforeDeletion(logEndOffset());
      producers.beforeDeletion(logEndOffset());
      LogReset.startAt(segments.directory(), offset);
      segments.startAt(offset);
      guards.deleted(offset, logEndOffset());
      if (deletesSegments) {
        producers.aborts().startAt(segments.view().segments()[0].baseOffset());
      }
    } catch (StorageFullException e) {
      throw segments.full(e);
    } catch (IOException | MalformedBatchException e) {
      throw segments.failed("cannot move the log start to " + offset, e);
    }
    dropEpochsBelow(offset);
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
    segments.roll();
    try {
      producers.beforeDeletion(logEndOffset());
      segments.startAt(logStartOffset());
      producers.aborts().startAt(logStartOffset());
    } catch (IOException | MalformedBatchException e) {
      throw segments.failed("cannot remove the segment below " + logStartOffset(), e);
    }
  }

  private void dropEpochsBelow(long logStartOffset) {
    try {
      epochs.truncateFromStart(logStartOffset);
    } catch (StorageFullException e) {
      // The stale epochs are harmless, because lookups never return an offset below the log start offset. They are
      // removed when that offset next advances.
      LOG.debug("log={} cannot remove the epochs below its start offset: {}", id(), e.getMessage());
    } catch (IOException e) {
      throw segments.failed("cannot drop epochs below " + logStartOffset, e);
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
        segments.view().active().flushIndexes();
        producers.close(logEndOffset());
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
    try {
      segments.close();
    } finally {
      guards.release();
      producers.release();
    }
  }

  @Override
  public String toString() {
    LogView snapshot = segments.view();
    return "PartitionLog[" + id() + ", " + snapshot.logStartOffset() + ".." + snapshot.logEndOffset() + "]";
  }
}
