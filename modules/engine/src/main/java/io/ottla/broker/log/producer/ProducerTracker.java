package io.ottla.broker.log.producer;

import io.ottla.broker.log.epoch.LeaderEpochCache;
import io.ottla.broker.log.port.PartitionDirectory;
import io.ottla.broker.log.port.StorageFullException;
import io.ottla.broker.log.producer.ProducerSnapshots.Snapshot;
import io.ottla.broker.log.segment.LogView;
import io.ottla.common.record.BatchFormat;
import io.ottla.common.record.MalformedBatchException;
import io.ottla.common.record.ProducerHeader;
import io.ottla.common.record.TimestampRules;
import io.ottla.common.record.TransactionMarker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains a log's producer state across appends, truncations, resets and restarts, like Kafka's
 * {@code ProducerStateManager}. It keeps an {@link UndoLog} for the end of the log, where truncations happen, and
 * snapshot files for recovery and deeper truncations.
 *
 * <p>It also maintains the {@link AbortIndex}. The index is flushed before each snapshot is written, and the snapshot
 * names the index's newest entry. Recovery uses a snapshot only if the index is intact up to that entry, and rebuilds
 * the rest of the index together with the state.
 *
 * <p>Only the log's appending thread may make changes; any thread may read.
 */
public final class ProducerTracker {
  private static final Logger LOG = LoggerFactory.getLogger(ProducerTracker.class);
  /** The number of log bytes between snapshots, which limits how many batch headers a startup must read. */
  static final long SNAPSHOT_BYTES = 16L * 1024 * 1024;
  /** The age of the last snapshot from which a slowly written log gets a new one. */
  private static final long SNAPSHOT_AGE_MS = 60_000;
  /** Fewer log bytes than this, plus about the size of the snapshot, are as fast to read as a new snapshot. */
  private static final long MIN_SNAPSHOT_BYTES = 64 * 1024;
  private static final long SNAPSHOT_BYTES_PER_PRODUCER = 256;
  /** How much of the log is searched for producers whose evicted entries are missing or truncated. */
  private static final long SEARCH_BYTES = 64L * 1024 * 1024;
  /** The most evicted entries with which a log recovers without {@link ProducerBudget#largeRecovery}. */
  private static final int FEW_EVICTED = 1024;

  private final PartitionDirectory directory;
  private final LeaderEpochCache epochs;
  private final ProducerBudget budget;
  private final AbortIndex aborts;
  private final EvictedProducers evicted;
  private final ProducerTable table;
  private final UndoLog undo;
  private final AtomicLong sinceSnapshot = new AtomicLong();
  /** The time of the last attempt to write a snapshot, or else of the opening of the log. */
  private volatile long snapshotMs;
  /** Whether the state has changed since the last snapshot in another way than by appends. */
  private boolean snapshotOutdated;
  /**
   * The offset of the last flushed snapshot, or -1. It may be the only record of deleted batches, so it is kept: a
   * power failure can tear all later snapshots.
   */
  private long durableSnapshot = -1;
  /** Whether the log has deleted batches, and no snapshot that describes them is known to be durable. */
  private boolean needsDurableSnapshot;
  private long leaderHighWatermark;
  private @Nullable IncomingProducers incoming;

  /** What a log reset does with the producer state. */
  public enum OnReset {
    DROP,
    /** The state stays, because the empty log only moves back to the start of a batch. */
    KEEP,
    /** The pages from {@link #stage} replace the state. */
    INSTALL
  }

  /** Creates the tracker of an empty log. */
  public ProducerTracker(PartitionDirectory directory, LeaderEpochCache epochs, ProducerBudget budget) {
    this.budget = budget;
    this.directory = directory;
    this.epochs = epochs;
    this.aborts = new AbortIndex(directory);
    this.evicted = new EvictedProducers(directory, epochs);
    this.table = new ProducerTable(budget, evicted);
    this.undo = new UndoLog(budget);
    this.snapshotMs = budget.nowMs();
  }

  /** Returns the producer state at the log end offset, without the evicted producers. */
  public ProducerStates states() {
    return table.states();
  }

  /** Like {@link #states}, but includes one producer even if it was evicted. May read files. */
  public ProducerStates statesWith(long producerId) throws IOException {
    return table.statesWith(producerId);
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
      ProducerBudget budget, long removalHorizon) throws IOException {
    ProducerTracker tracker = new ProducerTracker(directory, epochs, budget);
    try {
      tracker.recover(view, removalHorizon, budget.largeRecovery()::lock);
      return tracker;
    } catch (IOException | RuntimeException e) {
      tracker.release();
      throw e;
    } finally {
      while (budget.largeRecovery().isHeldByCurrentThread()) {
        budget.largeRecovery().unlock();
      }
    }
  }

  private void recover(LogView view, long removalHorizon, Runnable beforeLarge) throws IOException {
    long end = view.logEndOffset();
    needsDurableSnapshot = view.logStartOffset() > 0;
    List<String> names = directory.list();
    ProducerRebuild rebuild = new ProducerRebuild(directory, view, epochs, budget, table, beforeLarge);
    rebuild.deriveStartIfNeeded(names);
    IncomingProducers.delete(directory, names);
    aborts.load(names);
    boolean intact = evicted.load(names, view, budget.nowMs());
    if (evicted.count() > FEW_EVICTED) {
      beforeLarge.run();
    }
    Snapshot start = rebuild.nearest(snapshot -> snapshot.lastAbort() < view.segments()[0].baseOffset()
        || snapshot.lastAbort() <= aborts.lastOffset());
    aborts.truncate(start.offset());
    // Version 0.2.0 does not maintain the evicted entries, so they are stale if it has written the snapshot. A snapshot
    // without evictions can be from either version, and with the batches after it, it has all producers.
    boolean complete = start.highestEvictedId() == EvictedProducers.NONE
        && start.offset() >= view.segments()[0].baseOffset();
    if (!evicted.isEmpty() && (start.droppedProducers() || complete)) {
      evicted.clear();
      evicted.deleteInvalid();
    }
    boolean incomplete = !intact || start.highestEvictedId() > evicted.highestId() || evicted.reaches(end);
    if (incomplete) {
      rebuild.findMissing(start, intact ? SEARCH_BYTES : Long.MAX_VALUE);
    }
    sinceSnapshot.set(rebuild.run(start, removalHorizon, aborts));
    undo.restartAt(end);
    if (incomplete) {
      repairEvicted(view);
    } else if (sinceSnapshot.get() >= SNAPSHOT_BYTES) {
      snapshot(end, false);
    }
    if (ProducerSnapshots.anyBeyond(names, end)) {
      replaceSnapshotsBeyond(end);
    }
  }

  /**
   * Deletes the snapshots beyond the log end offset. One of them may be the only durable record of deleted batches, so
   * its replacement becomes durable first. On a full disk, the deletion may free the space for a second attempt.
   */
  private void replaceSnapshotsBeyond(long logEndOffset) throws IOException {
    if (needsDurableSnapshot) {
      beforeDeletion(logEndOffset);
    }
    ProducerSnapshots.deleteBeyond(directory, directory.list(), logEndOffset);
    if (needsDurableSnapshot) {
      beforeDeletion(logEndOffset);
    }
  }

  /**
   * Removes the evicted entries that are corrupt or beyond the log's end. The state that replaces them becomes durable
   * first, so that a crash repeats the repair.
   */
  private void repairEvicted(LogView view) throws IOException {
    long logEndOffset = view.logEndOffset();
    if (snapshot(logEndOffset, true)) {
      ProducerSnapshots.deleteBelow(directory, logEndOffset); // they depend on the entries that were lost
      directory.flush();
      evicted.deleteInvalid();
    }
    evicted.truncate(logEndOffset, view.logStartOffset() > 0);
  }

  /**
   * Validates a client's batch, which is not a known duplicate, and admits its producer to the budget.
   *
   * @param known the result of {@link #statesWith} for the batch's producer
   * @param oldest see {@link ProducerStates#checkPipelined}
   * @param verifiedSerial see {@link ProducerStates#checkVerified}
   */
  public void checkClientBatch(ProducerStates known, ByteBuffer batch, boolean oldest, long verifiedSerial) {
    ProducerHeader header = ProducerHeader.of(batch, batch.position());
    ProducerEntry entry = header == null ? null : known.entry(header.producerId());
    // Compaction drops the last batch of an expired producer, and can leave an earlier one. A replica that was built
    // from such a log must treat the producer as unknown, as the other replicas do.
    boolean outdated = header != null && entry != null && budget.mayBeOutdated(entry) && entry.hasGapBefore(header);
    (outdated ? ProducerStates.EMPTY : known).checkPipelined(batch, oldest);
    known.checkVerified(batch, verifiedSerial);
    if (header != null && states().packed(header.producerId()) == null) {
      budget.admit(header.producerId());
    }
  }

  /**
   * Returns the age from which the log may have forgotten a write of the batch's producer, or empty if the state in
   * memory would recognize the batch as a copy. Takes no lock.
   */
  public OptionalLong forgottenAfterMs(ProducerHeader header) {
    ProducerEntry entry = states().entry(header.producerId());
    return entry != null && entry.knowsSequence(header) && !budget.mayBeOutdated(entry) ? OptionalLong.empty()
        : OptionalLong.of(budget.expiryMs() / 2);
  }

  /** Prepares an append with the steps that can fail for lack of disk space or file descriptors. */
  public void beforeAppend(ByteBuffer batches) throws IOException {
    if (incoming != null) {
      discardStaged(); // a leader change has ended the transfer
    }
    aborts.beforeAppend();
    if (!evicted.isEmpty()) {
      for (int at = batches.position(); at < batches.limit(); at += BatchFormat.sizeInBytes(batches, at)) {
        table.restore(BatchFormat.producerId(batches, at), BatchFormat.baseOffset(batches, at));
      }
    }
  }

  /** Records that the leader has committed the batches below an offset, so that they are not new writes. */
  public void onLeaderHighWatermark(long offset) {
    leaderHighWatermark = offset;
  }

  /**
   * Applies appended batches to the state, and takes a snapshot if one is due.
   *
   * @param nowMs the leader's time, or {@link TimestampRules#NONE} on a follower
   */
  public void appended(ByteBuffer batches, long nowMs, LogView before, LogView after) throws IOException {
    for (int at = batches.position(); at < batches.limit(); at += BatchFormat.sizeInBytes(batches, at)) {
      if (BatchFormat.producerId(batches, at) >= 0) {
        apply(batches, at, nowMs);
      }
    }
    aborts.tryWrite();
    table.relieve();
    long bytes = sinceSnapshot.addAndGet(batches.remaining());
    if (bytes >= SNAPSHOT_BYTES || after.segments().length > before.segments().length) {
      snapshot(after.logEndOffset(), false);
    }
  }

  private void apply(ByteBuffer batches, int at, long nowMs) {
    long offset = BatchFormat.baseOffset(batches, at);
    boolean catchingUp = nowMs == TimestampRules.NONE && offset < leaderHighWatermark;
    long writtenMs = catchingUp ? budget.estimatedWriteMs(BatchFormat.maxTimestamp(batches, at)) : budget.nowMs();
    undo.add(offset, BatchFormat.producerId(batches, at), states());
    TransactionMarker marker = TransactionMarker.read(batches, at);
    ProducerHeader header = ProducerHeader.of(batches, at);
    if (marker != null) {
      // An abort is in the index before the state lets the last stable offset pass the transaction.
      table.apply(marker, offset, writtenMs, aborts::add);
    } else if (header != null) {
      table.apply(header, writtenMs, nowMs == TimestampRules.NONE ? writtenMs : nowMs);
    }
  }

  /** Drops the state that only a truncation below the high watermark would need. */
  public void committed(long highWatermark) {
    undo.committed(highWatermark);
    table.committed(highWatermark);
  }

  /** Returns whether {@link #evict} or {@link #expire} may have work to do with these cutoffs. Reads no entries. */
  public boolean needsCleanup(long evictionCutoffMs, long expiryCutoffMs) {
    return table.mayHaveIdleBefore(evictionCutoffMs) || table.isExpiryDue(expiryCutoffMs);
  }

  /** Moves the producers to disk whose last write was before the cutoff, unless they have an open transaction. */
  public void evict(long cutoffMs) throws IOException {
    if (table.mayHaveIdleBefore(cutoffMs)) {
      snapshotOutdated = true;
      table.evict(cutoffMs);
    }
  }

  /**
   * Forgets the producers whose last write was before the cutoff, unless they have an open transaction. Does nothing
   * until the first of them has been expired for a twenty-fourth of the expiry time.
   */
  public void expire(long cutoffMs, long logEndOffset) throws IOException {
    if (!table.isExpiryDue(cutoffMs)) {
      return;
    }
    int size = states().size();
    long highestEvictedId = evicted.highestId();
    table.expire(cutoffMs);
    if (states().size() < size || evicted.highestId() < highestEvictedId) {
      snapshot(logEndOffset, states().hasTransactions());
    }
  }

  /** Rebuilds the state after the log was truncated to {@code view}. The files may still extend beyond the view. */
  public void truncated(LogView view, long removalHorizon) throws IOException {
    long end = view.logEndOffset();
    ProducerTable scratch = new ProducerTable(budget, evicted);
    ProducerRebuild rebuild = new ProducerRebuild(directory, view, epochs, budget, scratch, () -> {});
    rebuild.deriveStartIfNeeded(directory.list());
    ProducerStates rolledBack = undo.rollBack(states(), end);
    table.replace(rolledBack == null ? rebuilt(rebuild, scratch, view, removalHorizon) : rolledBack);
    snapshotOutdated = true;
    aborts.truncate(end);
    needsDurableSnapshot |= view.logStartOffset() > 0;
    if (evicted.reaches(end)) {
      repairEvicted(view);
    }
    replaceSnapshotsBeyond(end);
  }

  private ProducerStates rebuilt(ProducerRebuild rebuild, ProducerTable scratch, LogView view, long removalHorizon)
      throws IOException {
    undo.restartAt(view.logEndOffset());
    budget.addEntries(-states().size()); // the rebuild must not evict entries to make room for those that it replaces
    try {
      Snapshot start = rebuild.nearest(_ -> true);
      if (evicted.reaches(view.logEndOffset())) {
        rebuild.findMissing(start, SEARCH_BYTES);
      }
      sinceSnapshot.addAndGet(rebuild.run(start, removalHorizon, null));
      return scratch.states();
    } finally {
      scratch.replace(ProducerStates.EMPTY);
      budget.addEntries(states().size());
    }
  }

  /** Returns the number of entries in memory and on disk. Takes no lock. */
  public long entries() {
    return states().size() + evicted.count();
  }

  /** Returns whether the log knows no producer, in memory or on disk. */
  public boolean isEmpty() {
    return states().size() == 0 && evicted.isEmpty();
  }

  /**
   * Returns a page of the state for a follower. It leaves out the effects of uncommitted batches, which the follower
   * might never copy. If the {@link UndoLog} lacks the entry that such a batch has replaced, the page has a fence
   * instead. Must be serialized with the changes to the log.
   */
  public ByteBuffer page(ProducerCursor cursor, long highWatermark, int maxBytes) throws IOException {
    ProducerPage.Builder page = select(cursor, maxBytes);
    long committed = Math.max(highWatermark, cursor.startOffset());
    undo.rollBack(page, committed);
    return page.build(committed).encode(budget.nowMs());
  }

  /**
   * Like {@link #page}, for a reader that never gets the batches from the cursor's start offset on. Fences replace
   * those batches, so the page has no open transaction if that offset is stable. Returns the next cursor.
   */
  public ProducerCursor export(ProducerCursor cursor, int maxBytes, Consumer<ByteBuffer> pages) throws IOException {
    ProducerPage page = select(cursor, maxBytes).build(cursor.startOffset());
    pages.accept(page.encode(budget.nowMs()));
    return cursor.after(page.lastId());
  }

  private ProducerPage.Builder select(ProducerCursor cursor, int maxBytes) throws IOException {
    ProducerPage.Builder page = new ProducerPage.Builder(cursor, maxBytes);
    evicted.addTo(page);
    states().packed().forEach(page::add);
    return page;
  }

  /** Stores a leader's page for a later reset, and returns the cursor after it. The first page starts over. */
  public ProducerCursor stage(ProducerCursor cursor, ByteBuffer bytes) throws IOException {
    ProducerPage page = ProducerPage.decode(bytes, budget.nowMs());
    if (cursor.startsTransfer()) {
      startTransfer();
    }
    staged().add(cursor, page, budget.nowMs());
    return cursor.after(page.lastId());
  }

  /** Discards all staged files, and stages a state without producers. */
  public void startTransfer() throws IOException {
    discardStaged();
    incoming = new IncomingProducers(directory);
  }

  private IncomingProducers staged() {
    return Objects.requireNonNull(incoming, "no producer state is being copied");
  }

  /** Returns whether the staged pages have any producer. */
  public boolean hasStaged() {
    return staged().open().size() > 0 || !staged().runs().isEmpty();
  }

  private void discardStaged() throws IOException {
    incoming = null;
    IncomingProducers.delete(directory, directory.list());
  }

  /** Makes the state durable that the log will have after a reset. The reset's intent is not recorded yet. */
  public void prepareReset(long newStartOffset, OnReset mode) throws IOException {
    if (mode == OnReset.INSTALL) {
      staged().complete(newStartOffset, budget.nowMs());
      return;
    }
    discardStaged();
    if (mode == OnReset.KEEP) {
      ProducerSnapshots.write(directory, new Snapshot(newStartOffset, -1, states(), -1, evicted.highestId(), false),
          budget.nowMs(), true);
      directory.flush();
    }
  }

  /** Lets go of the files that a log reset is about to delete, and installs those that replace them. */
  public void beforeReset(long newStartOffset, OnReset mode) throws IOException {
    if (mode != OnReset.KEEP) {
      evicted.clear();
    }
    aborts.reset(newStartOffset);
    durableSnapshot = mode == OnReset.DROP ? -1 : newStartOffset;
    needsDurableSnapshot = false;
    try {
      if (mode == OnReset.KEEP) {
        ProducerSnapshots.deleteBeyond(directory, directory.list(), newStartOffset);
      } else if (mode == OnReset.INSTALL) {
        IncomingProducers.install(directory, newStartOffset);
        evicted.adopt(staged().runs());
        LOG.info("event=producer_state_copied partition={} logStart={} files={} openTransactions={}",
            directory.metadata().id(), newStartOffset, staged().runs().size(), staged().open().size());
      }
    } catch (StorageFullException e) {
      // The log must not serve without its producers, so this step cannot be deferred. Recovery repeats it.
      throw new IOException("cannot install the producer state at offset " + newStartOffset, e);
    }
  }

  /** Sets the state in memory after a log reset. */
  public void reset(OnReset mode) {
    undo.restartAt(0);
    table.replace(switch (mode) {
      case DROP -> ProducerStates.EMPTY;
      case KEEP -> states();
      case INSTALL -> staged().open();
    });
    incoming = null;
    sinceSnapshot.set(0);
    snapshotOutdated = false;
  }

  /** Returns whether the last snapshot is old, and a new one would shorten the recovery. Takes no lock. */
  public boolean isSnapshotOld() {
    return sinceSnapshot.get() >= MIN_SNAPSHOT_BYTES + SNAPSHOT_BYTES_PER_PRODUCER * states().size()
        && budget.nowMs() - snapshotMs >= SNAPSHOT_AGE_MS;
  }

  /** Writes a snapshot, unless the last one is up to date or the disk is full. */
  public void checkpoint(long logEndOffset) throws IOException {
    if (sinceSnapshot.get() > 0 || snapshotOutdated) {
      snapshot(logEndOffset, false);
    }
  }

  /** Closes the files, and returns the memory to the budget. Readers can still ask for the last stable offset. */
  public void release() {
    evicted.clear();
    undo.restartAt(Long.MAX_VALUE);
    table.replace(ProducerStates.EMPTY.with(states().transactions()));
    aborts.close();
  }

  /**
   * Makes the state durable before the log start offset advances, if recovery could not derive it afterwards. Recovery
   * can drop deleted batches even if their segment is still in use. An older snapshot would override evicted entries.
   */
  public void beforeDeletion(long logEndOffset) throws IOException {
    if (!isEmpty() || states().hasTransactions()) {
      needsDurableSnapshot = true; // stays set if the disk is full
      snapshot(logEndOffset, true);
    }
  }

  /** Writes a snapshot at the log end offset, and returns false if the disk is full. */
  private boolean snapshot(long logEndOffset, boolean durable) throws IOException {
    snapshotMs = budget.nowMs();
    boolean flush = durable || (needsDurableSnapshot && !isEmpty());
    try {
      aborts.flush();
      ProducerSnapshots.write(directory, new Snapshot(logEndOffset, epochs.epochOf(logEndOffset - 1), states(),
          aborts.lastOffset(), evicted.highestId(), false), budget.nowMs(), flush);
      if (flush) {
        directory.flush();
        durableSnapshot = logEndOffset;
        needsDurableSnapshot = false;
      }
      ProducerSnapshots.prune(directory, durableSnapshot, logEndOffset);
      sinceSnapshot.set(0);
      snapshotOutdated = false;
      return true;
    } catch (StorageFullException e) {
      LOG.debug("partition={} has no disk space for its producer snapshot: {}", directory.metadata().id(),
          e.getMessage());
      return false;
    }
  }
}
