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
 * The segments of a log: which of them readers see, how far they are forced, and whether their storage still works.
 * What the batches in them mean, {@link PartitionLog} knows; its thread rule holds here too.
 */
public final class LogSegments {
  private static final long LIMITED_DELETE_DELAY_MS = 60_000;

  private final PartitionDirectory directory;
  private final Journal journal;
  private final RetiredSegments retired = new RetiredSegments();
  private final RollLimiter limiter;
  private volatile LogConfig config;

  /** Guards changes of {@link #view} and of the offsets together; never held across I/O. */
  private final Object stateLock = new Object();
  private volatile LogView view;
  /** Below it everything is forced, in the segments or in the journal. */
  private volatile long durableOffset;
  /** Where that is in the active segment. Under the state lock. */
  private int durableSize;
  /** Below it the segments themselves are forced. */
  private volatile long recoveryPoint;
  private volatile @Nullable Throwable failure;
  private volatile boolean closed;

  /** Takes over segments that are forced. */
  LogSegments(PartitionDirectory directory, LogView view, LogConfig config, Journal journal) {
    this.journal = journal;
    this.directory = directory;
    this.config = config;
    this.limiter = new RollLimiter(directory.metadata().id(), config.budget(), view.segments().length);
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

  /** What readers see now. */
  public LogView view() {
    return view;
  }

  long durableOffset() {
    return durableOffset;
  }

  long recoveryPoint() {
    return recoveryPoint;
  }

  // ---- reading and forcing: any thread

  /** Something done with one view of the log. */
  public interface Reading<T> {
    T in(LogView view) throws IOException;
  }

  /** Does something with a view that no truncation has made wrong meanwhile. What cannot be read fails the log. */
  public <T> T reading(String what, Reading<T> reading) {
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
        // A truncation, or the removal of a retired segment, took away what was being read: look again.
      }
    }
  }

  /** What is not durable yet; null when the log is closed, has failed, or is being reset. */
  @Nullable
  LogTail tail() {
    synchronized (stateLock) {
      return closed || failure != null || view.segments().length == 0 ? null : new LogTail(view, durableSize);
    }
  }

  /** The journal has made the log durable up to the end of that view. */
  void journaled(LogView upTo) {
    synchronized (stateLock) {
      if (failure == null && view.generation() == upTo.generation()) {
        raiseDurable(upTo.logEndOffset(), upTo.activeSize());
      }
    }
  }

  /** After a roll it is at the new segment's start already, so a size from an earlier segment is never taken. */
  private void raiseDurable(long offset, int activeSize) {
    if (offset > durableOffset) {
      durableOffset = offset;
      durableSize = activeSize;
    }
  }

  /**
   * Forces what was appended before the call in its segment, and returns the new durable offset. Appends may go on
   * meanwhile.
   */
  long force() {
    while (!closed) {
      checkUsable();
      LogView target = view;
      if (target.logEndOffset() <= recoveryPoint || target.segments().length == 0) {
        return durableOffset;
      }
      try {
        // Whatever lies in earlier segments was forced when they were rolled.
        target.active().file().force();
      } catch (ClosedChannelException e) {
        if (closed || view.generation() != target.generation()) {
          continue;
        }
        throw failed("cannot force", e);
      } catch (IOException e) {
        throw failed("cannot force", e);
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
   * Forces what the journal is about to forget. Of a log that is damaged too: until that is noted on disk, a start
   * would take it for whole. One that is closed is gone, or has left the journal before.
   */
  void forceForJournal() throws IOException {
    try {
      force();
    } catch (IllegalStateException e) {
      if (!closed) {
        throw e;
      }
    } catch (LogFailedException e) {
      if (e.scope() == LogFailedException.Scope.DIRECTORY) {
        throw e;
      }
      forceDamaged();
    }
  }

  private void forceDamaged() throws IOException {
    try {
      view.active().file().force();
    } catch (ClosedChannelException e) {
      if (!closed) {
        throw e;
      }
    }
  }

  // ---- the changes of a log, one at a time

  /** Begins an append; readers see nothing of it until {@link #publish}. */
  Writing write() {
    return new Writing(directory, config, view, limiter, retired.count());
  }

  void publish(LogView before, Writing writing) {
    synchronized (stateLock) {
      view = before.appended(writing.segments());
      if (writing.forcedOffset() >= 0) {
        durableOffset = writing.forcedOffset();
        durableSize = 0;
        recoveryPoint = durableOffset;
      }
    }
  }

  /** The previous end is restored, durably, before anything else is appended; readers never saw more. */
  void undo(Writing writing, LogView before, IOException cause) {
    try {
      cutFiles(writing.segments(), before.segments().length - 1, before.activeSize(), before.logEndOffset());
    } catch (IOException e) {
      e.addSuppressed(cause);
      throw failed("cannot take back a failed append", e);
    }
  }

  /** Begins a new segment, so that the one that was active can be removed or cleaned. */
  public void roll() {
    LogView before = view;
    Writing writing = write();
    try {
      writing.roll();
      publish(before, writing);
    } catch (StorageFullException e) {
      undo(writing, before, e);
      throw full(e);
    } catch (IOException e) {
      throw failed("cannot roll", e);
    }
  }

  /** Readers, forces and the journal see a cut before it is made, so none of them works with bytes about to go. */
  void publishShorter(LogView shorter) {
    synchronized (stateLock) {
      view = shorter;
      if (shorter.logEndOffset() <= durableOffset) {
        durableOffset = shorter.logEndOffset();
        durableSize = shorter.activeSize();
      }
      recoveryPoint = Math.min(recoveryPoint, shorter.logEndOffset());
    }
    leaveJournal();
  }

  /** On return the journal has nothing of this log that is durable already, or that the published view lacks. */
  void leaveJournal() {
    try {
      journal.forget(this);
    } catch (LogFailedException e) {
      throw failed("cannot leave the journal", e);
    }
  }

  /**
   * Newest first and each removal forced, so that a crash in between leaves no gap. The cut itself is forced before new
   * appends.
   */
  void cutFiles(Segment[] segments, int keep, int position, long newEnd) throws IOException {
    for (int k = segments.length - 1; k > keep; k--) {
      segments[k].delete(directory);
      directory.force();
    }
    segments[keep].truncate(position, newEnd, config.indexIntervalBytes());
  }

  /** Drops all segments and makes the first of a new, empty log, which is durable as it is. */
  void restart(long newStartOffset) throws IOException {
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
    Segment fresh = LogReset.finish(directory, newStartOffset);
    synchronized (stateLock) {
      view = view.withSegment(fresh);
    }
  }

  /** Segments that end at or before the new start leave the log. */
  void startAt(long newStartOffset) throws IOException {
    LogView before = view;
    LogView after = before.startingAt(newStartOffset);
    synchronized (stateLock) {
      view = after;
    }
    int gone = before.segments().length - after.segments().length;
    for (int i = 0; i < gone; i++) {
      retired.makeWayFor(before.segments()[i], directory);
      before.segments()[i].retire();
      retired.add(before.segments()[i]);
    }
    if (gone > 0) {
      directory.force();
    }
  }

  /**
   * Puts a cleaned group in the place of its segments, durable on return. Readers in those go on.
   *
   * @return false if the segments are not the log's any more
   */
  public boolean replace(CleanedGroup group) throws IOException {
    LogView before = view;
    int at = before.indexOf(group.old());
    if (at < 0) {
      return false;
    }
    for (Segment old : group.old()) {
      retired.makeWayFor(old, directory);
    }
    SegmentSwap.swap(directory, group);
    synchronized (stateLock) {
      view = before.replaced(at, group.old().size(), group.fresh());
    }
    group.old().forEach(retired::add);
    return true;
  }

  // ---- the end of segments and of the log

  /** Removes the files of segments that left the log long enough ago. Any thread, one at a time. */
  void removeRetired(long nowMs) {
    checkUsable();
    try {
      // Over its share, a log keeps retired segments no longer than the default delay.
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

  /** Closes the files without forcing. */
  void close() {
    if (closed) {
      return;
    }
    closed = true;
    limiter.close();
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
      throw new LogFailedException(id() + " is offline since its storage failed", cause);
    }
    if (closed) {
      throw new IllegalStateException(id() + " is closed");
    }
  }

  /** There is no room; the log is unchanged. */
  public OttlaException full(StorageFullException e) {
    return new OttlaException(ErrorCode.STORAGE_FULL, id() + ": " + e.getMessage());
  }

  /** The storage failed, and the log with it. */
  public LogFailedException failed(String what, Exception cause) {
    if (closed) {
      throw new IllegalStateException(id() + " is closed", cause);
    }
    failure = cause;
    return new LogFailedException(id() + ": " + what, cause);
  }

  /**
   * The batches of a log that are not durable yet. All lie in the active segment, since a roll forces.
   *
   * @param position where they begin there
   */
  record LogTail(LogView view, int position) {
    boolean isEmpty() {
      return position == view.activeSize();
    }

    /**
     * Null when they are more than that, or cannot be read as they were written: a force of the segment then tells what
     * is wrong with it.
     */
    @Nullable
    ByteBuffer read(int maxBytes) {
      int size = view.activeSize() - position;
      if (size > maxBytes) {
        return null;
      }
      ByteBuffer batches = ByteBuffer.allocate(size);
      try {
        if (view.active().file().read(batches, position) < size) {
          return null;
        }
        RecordBatches.verify(batches.flip());
        return batches;
      } catch (IOException | MalformedBatchException e) {
        return null;
      }
    }
  }
}
