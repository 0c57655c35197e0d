package io.ottla.broker.log.guard;

import io.ottla.broker.log.epoch.LeaderEpochCache;
import io.ottla.broker.log.port.PartitionDirectory;
import io.ottla.broker.log.port.StorageFullException;
import io.ottla.broker.log.segment.BatchWalk;
import io.ottla.broker.log.segment.LogView;
import io.ottla.broker.log.segment.ScanBuffer;
import io.ottla.broker.log.segment.Segment;
import io.ottla.common.record.BatchFormat;
import io.ottla.common.record.BatchValidator;
import io.ottla.common.record.GuardFormat;
import io.ottla.common.record.WriteGuard;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains a log's {@link GuardState} and its {@link GuardFile} across appends, truncations, resets and restarts. Only
 * the log's appending thread may call it. Two invariants keep recovery short:
 * <ul>
 * <li>The file is durable before the log's first guarded batch is written, so a log that never had it needs no scan.
 * <li>If the log ends before the file's last mark, the file is rewritten before the next append. The file and the log
 * therefore always describe the same history, and either may be the longer one.
 * </ul>
 *
 * <p>Sessions outlive their records. So do the keys of a tiered log, whose records remain in the bucket.
 */
public final class GuardTracker {

  private static final Logger LOG = LoggerFactory.getLogger(GuardTracker.class);
  /** The most log bytes between two marks, which limits how many batch headers a startup must read. */
  private static final long MARK_BYTES = 16L * 1024 * 1024;
  /** The most guarded batches between two marks, which keeps each write to the file small. */
  static final int MARK_BATCHES = 4_096;
  /** The obsolete slots that are not worth a rewrite after a deletion of records. */
  private static final int SPARE_SLOTS = 32;

  private final PartitionDirectory directory;
  private final LeaderEpochCache epochs;
  private final GuardBudget budget;
  private final GuardState state;
  private GuardFile file;
  /** The sessions that a follower has copied from its leader for the next reset. */
  private GuardFile staged;
  private long stagedEvictionMs;
  private long stagedForgottenKeyMs;
  private boolean stagedKeysLost;
  private boolean hasFile;
  /** Whether recovery would detect the deletion of the file. */
  private boolean fileRequired;
  /** Whether recovery would treat a last mark below the log start offset as a loss of sessions. */
  private boolean sessionsRequired;
  /** Like {@link #stale}, and unlike the other fields, it may be set concurrently with appends. */
  private volatile boolean tiered;
  /** Whether the file describes batches that the log has lost. */
  private volatile boolean stale;
  private long markedOffset;
  private long bytesSinceMark;
  private int batchesSinceMark;

  /** Creates the tracker of a log without guarded batches. */
  public GuardTracker(PartitionDirectory directory, LeaderEpochCache epochs, GuardBudget budget) {
    this.directory = directory;
    this.epochs = epochs;
    this.budget = budget;
    this.state = new GuardState(budget, directory.metadata().replicaIncarnation().getLeastSignificantBits());
    this.file = new GuardFile(directory);
    this.staged = new GuardFile(directory);
  }

  public GuardState state() {
    return state;
  }

  /** Applies the topic's settings. Thread-safe. */
  public void configure(GuardLimits limits, boolean isTiered, long logStartOffset) {
    if (tiered && !isTiered && state.evictLostSessions()) {
      stale = true; // the file may have sessions with an outdated sequence
    }
    tiered = isTiered;
    state.configure(limits);
    if (!isTiered) {
      state.keepOnlyLocalKeys(logStartOffset);
    }
  }

  /**
   * Restores the state of a recovered log from the file and from the guarded batches after the file's last mark. If the
   * topic's settings are not known yet, the log may be tiered, so it keeps all keys until {@link #configure}.
   */
  public void recover(LogView view, GuardLimits limits, boolean isTiered) throws IOException {
    tiered = isTiered;
    hasFile = file.find();
    if (!hasFile) {
      return;
    }
    try {
      restore(view, isTiered || limits.equals(GuardLimits.NONE));
      requireFile();
    } catch (IOException | RuntimeException e) {
      state.clear(); // The log does not open, so nothing else would return the memory to the budget.
      throw e;
    }
  }

  private void restore(LogView view, boolean mayBeTiered) throws IOException {
    long end = view.logEndOffset();
    GuardFile.Mark mark = file.load(state);
    if (mark != null && (mark.offset() > end || mark.offset() <= view.logStartOffset()
        || epochs.epochOf(mark.offset() - 1) == mark.epochBefore())) {
      markedOffset = mark.offset();
      stale = markedOffset > end || !file.isAppendable();
    } else {
      LOG.warn("event=request_markers_rebuilt partition={} reason=\"the file {} is missing, is corrupt or "
          + "belongs to another log\"", directory.metadata().id(), GuardFile.NAME);
      stale = true;
    }
    state.truncate(Math.min(markedOffset, end));
    sessionsRequired = file.areSessionsRequired();
    if (sessionsRequired && markedOffset < view.logStartOffset()) {
      LOG.warn("event=producer_sessions_lost partition={} reason=\"the file {} does not cover the deleted records, so "
          + "this replica admits no new session for a day\"", directory.metadata().id(), GuardFile.NAME);
      state.loseSessions();
      stale = true; // the file has sessions with an outdated sequence
    }
    for (int i = 0; i < view.segments().length; i++) {
      if (view.endOf(i) > markedOffset) {
        try (ScanBuffer buffer = new ScanBuffer()) {
          scan(view.segments()[i], view.sizeOf(i), buffer);
        }
      }
    }
    if (!mayBeTiered) {
      state.keepOnlyLocalKeys(view.logStartOffset());
    } else if (markedOffset < view.logStartOffset() || state.hasLostKeys()) {
      state.markKeysLost(view.logStartOffset()); // every deletion writes a mark at the log end offset first
    }
    if (stale || markedOffset < end) {
      trySave(end);
    }
  }

  private void scan(Segment segment, int size, ScanBuffer buffer) throws IOException {
    BatchWalk walk = segment.walkTo(markedOffset, size);
    for (boolean more = walk.size() > 0; more; more = walk.next()) {
      if (walk.isGuarded() && walk.baseOffset() >= markedOffset) {
        ByteBuffer batch = buffer.take(walk.size());
        segment.file().read(batch, walk.position());
        // A later read of an invalid batch detects and handles the corruption.
        GuardEntry entry = BatchValidator.problem(batch, 0, batch.position()) == null ? entry(batch.flip(), 0) : null;
        if (entry != null) {
          state.restore(entry);
        }
      }
    }
  }

  private static @Nullable GuardEntry entry(ByteBuffer batches, int at) {
    WriteGuard guard = GuardFormat.of(batches, at);
    return guard == null ? null
        : new GuardEntry(guard, BatchFormat.baseOffset(batches, at), BatchFormat.lastOffsetDelta(batches, at) + 1);
  }

  /** Establishes the invariants before valid batches are written. If this method throws, the append must fail. */
  public void beforeAppend(ByteBuffer batches, long logEndOffset) throws IOException {
    if (stale || (!hasFile && countGuarded(batches) > 0)) {
      save(logEndOffset, false);
    }
    requireFile();
  }

  /** A full disk only defers this step to the next append or deletion. */
  private void requireFile() throws IOException {
    if (hasFile && !fileRequired) {
      try {
        file.require();
        fileRequired = true;
      } catch (StorageFullException e) {
        deferred(e);
      }
    }
  }

  /** Returns whether an append of whole batches will create the file, or write a mark, which can rewrite the file. */
  public boolean mayFlush(ByteBuffer batches) {
    int guarded = countGuarded(batches);
    boolean markDue = bytesSinceMark + batches.remaining() >= MARK_BYTES || batchesSinceMark + guarded >= MARK_BATCHES;
    return stale || (hasFile ? markDue : guarded > 0);
  }

  private static int countGuarded(ByteBuffer batches) {
    int count = 0;
    for (int at = batches.position(); at < batches.limit(); at += BatchFormat.sizeInBytes(batches, at)) {
      count += BatchFormat.isGuarded(batches, at) ? 1 : 0;
    }
    return count;
  }

  /** Adds the markers of appended batches to the state, and writes a mark if one is due. */
  public void appended(ByteBuffer batches, LogView before, LogView after) throws IOException {
    if (!hasFile) {
      return;
    }
    for (int at = batches.position(); at < batches.limit(); at += BatchFormat.sizeInBytes(batches, at)) {
      GuardEntry entry = entry(batches, at);
      if (entry != null) {
        state.add(entry);
        batchesSinceMark++;
      }
    }
    bytesSinceMark += batches.remaining();
    if (bytesSinceMark >= MARK_BYTES || batchesSinceMark >= MARK_BATCHES
        || after.segments().length > before.segments().length) {
      trySave(after.logEndOffset());
    }
  }

  /** Removes the truncated batches from the state and from the file. */
  public void truncated(long logEndOffset) throws IOException {
    state.truncate(logEndOffset);
    if (hasFile && (markedOffset > logEndOffset || !file.isAppendable())) {
      stale = true;
      trySave(logEndOffset);
    }
  }

  /** Clears the state for a log reset. The reset deletes the file together with the segments. */
  public void reset() {
    state.clear();
    hasFile = false;
    fileRequired = false;
    sessionsRequired = false;
    stale = false;
    markedOffset = 0;
  }

  /** Returns whether the log has entries that outlive their records, or knows that sessions or keys were removed. */
  public boolean outlivesRecords() {
    GuardState.Bounds bounds = state.bounds();
    return hasFile
        && (hasLastingEntries() || bounds.evictedSessionMs() > 0 || bounds.forgottenKeyMs() > 0 || bounds.keysLost());
  }

  private boolean hasLastingEntries() {
    return tiered ? state.size() > 0 : state.stats().sessions() > 0;
  }

  /** Returns a page for a follower. See {@link SessionPage#of}. */
  public SessionPage page(long sinceOffset, long startOffset, int maxBytes) {
    return SessionPage.of(state, tiered, sinceOffset, startOffset, maxBytes);
  }

  /** Starts a transfer of the leader's sessions. The staged file of an earlier transfer must have been deleted. */
  public void startTransfer() {
    staged = new GuardFile(directory);
    stagedEvictionMs = 0;
    stagedForgottenKeyMs = 0;
    stagedKeysLost = false;
  }

  /** Like {@link #startTransfer}, for a reset after which the log lacks the markers of all earlier requests. */
  public void stageGap(boolean keysLost) {
    startTransfer();
    stagedForgottenKeyMs = budget.latestMs();
    stagedKeysLost = keysLost;
  }

  /** Stores a leader's page, which has no effect until {@link #install}. */
  public void stage(SessionPage page) throws IOException {
    stagedEvictionMs = Math.max(stagedEvictionMs, page.evictedSessionMs());
    stagedForgottenKeyMs = Math.max(stagedForgottenKeyMs, page.forgottenKeyMs());
    stagedKeysLost |= page.keysLost();
    if (!page.requests().isEmpty()) {
      staged.stage(page.requests());
    }
  }

  /** Returns whether the staged pages have any session, or report a removed session or key. */
  public boolean hasStaged() {
    return staged.slots() > 0 || stagedEvictionMs > 0 || stagedForgottenKeyMs > 0 || stagedKeysLost;
  }

  /**
   * Completes the file that replaces the log's own file in a reset, even if it has no sessions. The caller must flush
   * the directory before it records the reset.
   */
  public void prepareInstall(long newStartOffset) throws IOException {
    if (hasFile || hasStaged()) {
      GuardState.Bounds own = state.bounds();
      staged.completeStaged(new GuardFile.Mark(newStartOffset, -1),
          new GuardState.Bounds(own.limits(), own.expiredAtMs(), newStartOffset,
              Math.max(own.forgottenKeyMs(), stagedForgottenKeyMs),
              stagedEvictionMs, stagedKeysLost));
    }
  }

  /** Replaces the state and the file with the staged sessions, after the reset has been recorded. */
  public void install(long newStartOffset) throws IOException {
    reset();
    if (staged.slots() == 0) {
      return;
    }
    GuardLimits limits = state.bounds().limits();
    file = new GuardFile(directory);
    try {
      GuardFile.install(directory);
      if (file.load(state) == null) {
        throw new IOException("the copied producer sessions in " + GuardFile.NAME + " are corrupt");
      }
    } catch (StorageFullException e) {
      // The log must not serve without its sessions, so this step cannot be deferred. Recovery repeats it.
      throw new IOException("cannot install the producer sessions at offset " + newStartOffset, e);
    }
    state.configure(limits);
    hasFile = true;
    markedOffset = newStartOffset;
    requireFile();
    sessionsRequired = file.areSessionsRequired();
    requireSessions(needsSessions());
  }

  /** Writes a mark at the log end offset, unless the file is up to date or the disk is full. */
  public void checkpoint(long logEndOffset) throws IOException {
    if (hasFile && (stale || markedOffset != logEndOffset)) {
      trySave(logEndOffset);
    }
  }

  /** Makes the entries that outlive their records durable before the log start offset advances. */
  public void beforeDeletion(long logEndOffset) throws IOException {
    requireFile();
    checkpoint(logEndOffset);
    boolean needed = needsSessions();
    if (hasFile && (tiered || needed)) {
      file.flush();
    }
    // A mark that a full disk has deferred must not look like a loss, unless the file really lacks a request.
    requireSessions(needed && (stale || markedOffset == logEndOffset || state.hasSessionRequestFrom(markedOffset)));
  }

  /** A tiered log detects its losses without {@link #sessionsRequired}, and reports them as a {@link KeyLoss}. */
  private boolean needsSessions() {
    return hasFile && !tiered && state.hasUnexpiredSessions();
  }

  private void requireSessions(boolean required) throws IOException {
    if (required != sessionsRequired) {
      try {
        file.requireSessions(required);
        sessionsRequired = required;
      } catch (StorageFullException e) {
        deferred(e);
      }
    }
  }

  /**
   * Removes the keys of deleted records from the state. Rewrites the file if most of its slots are then obsolete,
   * because an idle log writes no further mark that would do so.
   */
  public void deleted(long logStartOffset, long logEndOffset) throws IOException {
    if (!tiered) {
      state.startAt(logStartOffset);
    }
    if (hasFile && file.slots() > 2L * state.size() + SPARE_SLOTS) {
      trySave(logEndOffset, true);
    }
  }

  /** Returns the state's memory to the budget when the log closes. */
  public void release() {
    state.clear();
  }

  private void trySave(long logEndOffset) throws IOException {
    trySave(logEndOffset, false);
  }

  private void trySave(long logEndOffset, boolean rewrite) throws IOException {
    try {
      save(logEndOffset, rewrite);
    } catch (StorageFullException e) {
      deferred(e);
    }
  }

  private void deferred(StorageFullException e) {
    LOG.debug("partition={} has no disk space for its request markers: {}", directory.metadata().id(), e.getMessage());
  }

  private void save(long logEndOffset, boolean rewrite) throws IOException {
    bytesSinceMark = 0;
    batchesSinceMark = 0;
    GuardFile.Mark mark = new GuardFile.Mark(logEndOffset, epochs.epochOf(logEndOffset - 1));
    boolean mayAppend = hasFile && !stale && file.isAppendable() && file.slots() <= 2L * (state.size() + MARK_BATCHES);
    if (rewrite || !mayAppend || !file.append(state, markedOffset, mark)) {
      file.rewrite(state, mark);
    }
    hasFile = true;
    stale = false;
    markedOffset = logEndOffset;
  }
}
