package io.ottla.broker.log;

import io.ottla.broker.log.port.PartitionDirectory;
import io.ottla.broker.log.port.StorageFullException;
import io.ottla.broker.log.segment.LogView;
import io.ottla.broker.log.segment.RetiredSegments;
import io.ottla.broker.log.segment.Segment;
import io.ottla.broker.log.segment.SegmentSwap;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.record.MalformedBatchException;
import io.ottla.common.record.RecordBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Manages the segments of a log: the view that readers see, the flushed offsets, and whether the storage has failed.
 * {@link PartitionLog} interprets the batches in the segments, and its threading rules apply here too.
 */
public final class LogSegments {
  private static final long LIMITED_DELETE_DELAY_MS = 60_000;

  private final PartitionDirectory directory;
  private final Journal journal;
  private final RetiredSegments retired = new RetiredSegments();
  private final RollLimiter limiter;
  private final LastAppend lastAppend;
  private volatile LogConfig config;

  /** Guards changes of {@link #view} and of the offsets together; never held across I/O. */
  private final Object stateLock = new Object();
  private volatile LogView view;
  /** All records below this offset are flushed, either in the segments or in the journal. */
  private volatile long durableOffset;
  /** The byte position of {@link #durableOffset} in the active segment. Guarded by {@link #stateLock}. */
  private int durableSize;
  /** All records below this offset are flushed in the segments themselves. */
  private volatile long recoveryPoint;
  private volatile @Nullable Throwable failure;
  private volatile boolean closed;
  private long swaps;

  /** Takes ownership of the segments in {@code view}, which must already be flushed. */
  LogSegments(PartitionDirectory directory, LogView view, LogConfig config, Journal journal) {
    this.journal = journal;
    this.directory = directory;
    this.config = config;
    this.limiter = new RollLimiter(directory.metadata().id(), config.budget(), view.segments().length);
    this.lastAppend = new LastAppend(config.budget().lastAppends());
    this.view = view;
    this.durableOffset = view.logEndOffset();
    this.durableSize = view.activeSize();
    this.recoveryPoint = view.logEndOffset();
  }

  TopicIdPartition id() {
    return directory.metadata().id();
  }

  public PartitionDirectory directory() {
    return directory;
  }

  LogConfig config() {
    return config;
  }

  void updateConfig(LogConfig newConfig) {
    config = newConfig;
  }

  public LogView view() {
    return view;
  }

  LastAppend lastAppend() {
    return lastAppend;
  }

  long logStartOffset() {
    return view.logStartOffset();
  }

  long logEndOffset() {
    return view.logEndOffset();
  }

  long durableOffset() {
    return durableOffset;
  }

  long recoveryPoint() {
    return recoveryPoint;
  }

  // ---- reading and flushing, on any thread

  public interface ReadOperation<T> {
    T in(LogView view) throws IOException;
  }

  /**
   * Runs a read operation on the current view, and retries it if a concurrent truncation invalidated the view. A read
   * error marks the log as failed.
   */
  public <T> T reading(String what, ReadOperation<T> reading) {
    while (true) {
      checkUsable();
      LogView snapshot = view;
      try {
        T result = reading.in(snapshot);
        if (view.generation() == snapshot.generation()) {
          return result;
        }
      } catch (IOException | MalformedBatchException e) {
        LogView now = view;
        boolean removed = e instanceof ClosedChannelException && !Arrays.equals(now.segments(), snapshot.segments());
        if (now.generation() == snapshot.generation() && !removed) {
          throw failed(what, e);
        }
        // A truncation or the deletion of a retired segment removed the data during the read. Retry.
      }
    }
  }

  /** Returns the batches that are not durable yet, or null if the log is closed, has failed, or is being reset. */
  @Nullable
  LogTail tail() {
    synchronized (stateLock) {
      return closed || failure != null || view.segments().length == 0 ? null
          : new LogTail(view, durableSize, lastAppend.get(view, durableOffset));
    }
  }

  int unflushedBytes() {
    synchronized (stateLock) {
      return view.segments().length == 0 ? 0 : view.activeSize() - durableSize;
    }
  }

  /** Records that the journal has made the log durable up to the end of the given view. */
  void journaled(LogView upTo) {
    synchronized (stateLock) {
      if (failure == null && view.generation() == upTo.generation()) {
        raiseDurable(upTo.logEndOffset(), upTo.activeSize());
      }
    }
  }

  /**
   * Advances the durable offset and its byte position in the active segment. A roll moves the durable offset to the
   * start of the new segment, so a position from an earlier segment is never applied.
   */
  private void raiseDurable(long offset, int activeSize) {
    if (offset > durableOffset) {
      durableOffset = offset;
      durableSize = activeSize;
    }
  }

  /** Flushes earlier appends in the segment file and returns the new durable offset. Appends may run concurrently. */
  long flush() {
    while (!closed) {
      checkUsable();
      LogView target = view;
      if (target.logEndOffset() <= recoveryPoint || target.segments().length == 0) {
        return durableOffset;
      }
      try {
        // Earlier segments were flushed when they were rolled.
        target.active().file().flush();
      } catch (ClosedChannelException e) {
        if (closed || view.generation() != target.generation()) {
          continue;
        }
        throw failed("cannot flush", e);
      } catch (IOException e) {
        throw failed("cannot flush", e);
      }
      synchronized (stateLock) {
        if (view.generation() == target.generation()) {
          raiseDurable(target.logEndOffset(), target.activeSize());
          recoveryPoint = Math.max(recoveryPoint, target.logEndOffset());
          return durableOffset;
        }
      }
    }
    return durableOffset;
  }

  /**
   * Flushes the log before the journal discards its entries. A corrupt log is flushed too, because a restart would
   * treat it as intact until the corruption is recorded on disk. A closed log is skipped: it has been removed, or its
   * journal entries were discarded earlier.
   */
  void flushForJournal() throws IOException {
    try {
      flush();
    } catch (LogClosedException e) {
      // No entry of this log will be replayed.
    } catch (LogFailedException e) {
      if (e.scope() == LogFailedException.Scope.DIRECTORY) {
        throw e;
      }
      flushCorrupt();
    }
  }

  private void flushCorrupt() throws IOException {
    try {
      view.active().file().flush();
    } catch (ClosedChannelException e) {
      if (!closed) {
        throw e;
      }
    }
  }

  // ---- modifications, serialized by the caller

  /** Starts an append. Its batches are invisible to readers until {@link #publish}. */
  PendingAppend write() {
    return new PendingAppend(directory, config, view, limiter, retired.count());
  }

  void publish(LogView before, PendingAppend append) {
    synchronized (stateLock) {
      view = before.appended(append.segments());
      if (append.flushedOffset() >= 0) {
        durableOffset = append.flushedOffset();
        durableSize = 0;
        recoveryPoint = durableOffset;
      }
    }
  }

  /** Rolls back a failed append, which readers never saw, by durably truncating the files to their previous end. */
  void undo(PendingAppend append, LogView before, IOException cause) {
    try {
      truncateFiles(append.segments(), before.segments().length - 1, before.activeSize(), before.logEndOffset());
    } catch (IOException e) {
      e.addSuppressed(cause);
      throw failed("cannot roll back a failed append", e);
    }
  }

  /** Starts a new active segment. No deferred epoch may have records; {@link LogAppender#roll} ensures that. */
  void roll() {
    LogView before = view;
    PendingAppend append = write();
    try {
      append.roll();
      publish(before, append);
    } catch (StorageFullException e) {
      undo(append, before, e);
      throw full(e);
    } catch (IOException e) {
      throw failed("cannot roll a new segment", e);
    }
  }

  /**
   * Publishes a truncated view before the files are truncated, so that readers, flushes and the journal no longer use
   * the bytes that are about to be removed.
   */
  void publishShorter(LogView shorter) {
    synchronized (stateLock) {
      view = shorter;
      if (shorter.logEndOffset() <= durableOffset) {
        durableOffset = shorter.logEndOffset();
        durableSize = shorter.activeSize();
      }
      recoveryPoint = Math.min(recoveryPoint, shorter.logEndOffset());
    }
    lastAppend.releaseUpTo(Long.MAX_VALUE);
    leaveJournal();
  }

  /** Durably cancels this log's journal entries, so that replay cannot overwrite the batches that replace them. */
  void leaveJournal() {
    try {
      journal.forget(this);
    } catch (LogFailedException e) {
      throw failed("cannot discard the log's journal entries", e);
    }
  }

  /**
   * Deletes the segments after index {@code keep} and truncates that segment. Deletes the newest segment first and
   * flushes each deletion, so that a crash leaves no gap. The truncation is flushed before any new append.
   */
  void truncateFiles(Segment[] segments, int keep, int position, long newEnd) throws IOException {
    for (int k = segments.length - 1; k > keep; k--) {
      segments[k].delete(directory);
      directory.flush();
    }
    segments[keep].truncate(position, newEnd, config.indexIntervalBytes());
  }

  /** Deletes all segments and durably creates the first segment of a new, empty log. */
  void restart(long newStartOffset, boolean withProducers) throws IOException {
    lastAppend.releaseUpTo(Long.MAX_VALUE);
    LogView before = view;
    synchronized (stateLock) {
      view = before.reset(newStartOffset);
      durableOffset = newStartOffset;
      durableSize = 0;
      recoveryPoint = newStartOffset;
    }
    for (Segment segment : before.segments()) {
      segment.close();
    }
    retired.removeAll(directory);
    Segment fresh = LogReset.finish(directory, newStartOffset, withProducers);
    synchronized (stateLock) {
      view = view.withSegment(fresh);
    }
  }

  /** Advances the log start offset and schedules the segments that end at or before it for deletion. */
  void startAt(long newStartOffset) throws IOException {
    LogView before = view;
    LogView after = before.startingAt(newStartOffset);
    synchronized (stateLock) {
      view = after;
    }
    journal.recordsDeletedBelow(this, newStartOffset);
    int gone = before.segments().length - after.segments().length;
    for (int i = 0; i < gone; i++) {
      retired.deleteConflicting(before.segments()[i], directory);
      before.segments()[i].retire();
      retired.add(before.segments()[i]);
    }
    if (gone > 0) {
      directory.flush();
    }
  }

  /**
   * Replaces a group of segments with its compacted segment, durably on return. Reads in progress in the old segments
   * continue.
   *
   * @return false if the old segments are no longer part of the log
   */
  public boolean replace(CleanedGroup group) throws IOException {
    LogView before = view;
    int at = before.indexOf(group.old());
    if (at < 0) {
      return false;
    }
    for (Segment old : group.old()) {
      retired.deleteConflicting(old, directory);
    }
    SegmentSwap.swap(directory, group.old(), group.fresh());
    synchronized (stateLock) {
      view = before.replaced(at, group.old().size(), group.fresh());
    }
    group.old().forEach(retired::add);
    journal.recordsDeletedBelow(this, group.old().getLast().nextOffset());
    swaps++;
    return true;
  }

  /** Returns how often {@link #replace} has changed the log since it was opened. */
  public long swaps() {
    return swaps;
  }

  // ---- deletion, closing and failure

  /** Deletes removed segments whose delete delay has elapsed. May run on any thread, but not concurrently. */
  void removeRetired(long nowMs) {
    checkUsable();
    try {
      // If the log exceeds its share of the broker's segment limit, cap the delete delay at its default.
      long delayMs = config.retention().deleteDelayMs();
      retired.removeOld(directory, isOverShare() ? Math.min(delayMs, LIMITED_DELETE_DELAY_MS) : delayMs, nowMs);
    } catch (IOException e) {
      throw failed("cannot remove old segments", e);
    }
  }

  private boolean isOverShare() {
    return limiter.isOverShare(view.segments().length + retired.count());
  }

  boolean isClosed() {
    return closed;
  }

  /** Closes the files without flushing them. */
  void close() {
    if (closed) {
      return;
    }
    closed = true;
    journal.recordsDeleted();
    limiter.close();
    lastAppend.releaseUpTo(Long.MAX_VALUE);
    IOException first = null;
    try {
      retired.close();
    } catch (IOException e) {
      first = e;
    }
    for (Segment segment : view.segments()) {
      try {
        segment.close();
      } catch (IOException e) {
        first = first == null ? e : first;
      }
    }
    if (first != null && failure == null) {
      throw new LogFailedException(id() + ": cannot close", first);
    }
  }

  boolean hasFailed() {
    return failure != null;
  }

  public void checkUsable() {
    Throwable cause = failure;
    if (cause != null) {
      throw new LogFailedException(id() + " is offline because its storage failed", cause);
    }
    if (closed) {
      throw new LogClosedException(id(), null);
    }
  }

  /** Returns the {@code STORAGE_FULL} error for an operation that found no disk space and left the log unchanged. */
  public OttlaException full(StorageFullException e) {
    return new OttlaException(ErrorCode.STORAGE_FULL, "partition " + id().partition() + " of topic '"
        + directory.metadata().topicName() + "': " + e.getMessage());
  }

  /** Marks the log as failed after a storage error, and returns the exception to throw. */
  public LogFailedException failed(String what, Exception cause) {
    if (closed) {
      throw new LogClosedException(id(), cause);
    }
    failure = cause;
    return new LogFailedException(id() + ": " + what, cause);
  }

  /**
   * The batches of a log that are not durable yet. They are all in the active segment, because a roll flushes the old
   * segment.
   *
   * @param position the byte position of the first such batch in the active segment
   * @param cached the batches, if they are the log's {@link LastAppend}
   */
  record LogTail(LogView view, int position, @Nullable ByteBuffer cached) {
    int size() {
      return view.activeSize() - position;
    }

    /**
     * Reads the batches into a buffer of their size, and validates them. Returns false if they are unreadable or
     * corrupt. The caller then flushes the segment instead, which reports a failure of the file.
     */
    boolean readInto(ByteBuffer batches) {
      if (cached != null && cached.remaining() == size()) {
        batches.put(cached.duplicate()).flip();
        return true;
      }
      try {
        if (view.active().file().read(batches, position) < size()) {
          return false;
        }
        RecordBatches.verify(batches.flip());
        return true;
      } catch (IOException | MalformedBatchException e) {
        return false;
      }
    }
  }
}
