package io.ottla.broker.storage;

import io.ottla.broker.log.port.JournalFile;
import io.ottla.broker.log.port.SegmentFile;
import io.ottla.common.disk.DirectoryIo;
import io.ottla.common.disk.DiskTrouble;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousCloseException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A segment or journal file, backed by a channel that is opened on demand. {@link OpenFiles} can close the channel of
 * an idle file at any time.
 *
 * <p>A channel also closes for all threads when one thread is interrupted during I/O on it. Reads, writes and
 * truncations specify their position, so they are retried on a new channel, and the thread's interrupt status is
 * restored afterwards. An interrupted flush counts as failed. If the process is out of memory or file descriptors, a
 * read or truncation waits, an append is rejected, and a flush fails.
 */
final class NioSegmentFile implements SegmentFile, JournalFile {
  private interface Operation {
    long on(FileChannel channel) throws IOException;
  }

  /**
   * The maximum size of one read or write of heap data. The JDK copies it through a direct buffer of the size of the
   * transfer, and caches that buffer per thread.
   */
  private static final int PIECE_BYTES = 128 * 1024;

  private final Reserve reserve;
  private final OpenFiles openFiles;
  private volatile Path path;
  /** Guards changes of the path, the channel, {@link #users} and {@link #closed}. */
  private final Object stateLock = new Object();
  /** The open channel, or null while {@link OpenFiles} has closed it to save a file descriptor. */
  private @Nullable FileChannel channel;
  private volatile int users;
  private volatile boolean recentlyUsed = true;
  private volatile boolean closed;
  private volatile long size;
  /** Whether a write or truncation has completed since the last flush started. */
  private volatile boolean dirty;
  private volatile boolean truncatedSinceFlush;
  /**
   * Serializes flushes. Linux reports a write-back error to only one of several threads that flush a file, and not to
   * later flushes.
   */
  private final ReentrantLock flushLock = new ReentrantLock();
  private @Nullable IOException flushFailure;

  /** Opens or creates a file that keeps its file descriptor until it is closed. */
  NioSegmentFile(Path path, Reserve reserve) throws IOException {
    this(path, reserve, new OpenFiles(Integer.MAX_VALUE));
  }

  /** Opens or creates a file whose descriptor counts against the limit of {@code openFiles}. */
  NioSegmentFile(Path path, Reserve reserve, OpenFiles openFiles) throws IOException {
    this.reserve = reserve;
    this.openFiles = openFiles;
    this.path = path;
    openFiles.ensureCapacity();
    FileChannel first = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE,
        StandardOpenOption.CREATE);
    this.channel = first;
    this.size = first.size();
    openFiles.opened(this);
  }

  @Override
  public String name() {
    return String.valueOf(path.getFileName());
  }

  @Override
  public long size() {
    return size;
  }

  @Override
  public long modifiedMs() throws IOException {
    try {
      return Files.getLastModifiedTime(path).toMillis();
    } catch (NoSuchFileException renamedMeanwhile) {
      return Long.MAX_VALUE;
    }
  }

  @Override
  public void append(ByteBuffer source) throws IOException {
    write(source, size);
  }

  @Override
  public void write(ByteBuffer source, long at) throws IOException {
    int from = source.position();
    try {
      run(changing(target -> {
        source.position(from);
        long position = at;
        while (source.hasRemaining()) {
          ByteBuffer piece = piece(source);
          position += target.write(piece, position);
          source.position(source.position() + piece.position());
          size = Math.max(size, position);
          reportProgress(source);
        }
        return position;
      }));
    } catch (IOException e) {
      throw StorageErrors.classify(e, "writing " + path, path);
    }
  }

  @Override
  public int read(ByteBuffer target, long position) throws IOException {
    int from = target.position();
    return (int) runWithRetry(source -> {
      target.position(from);
      long at = position;
      while (target.hasRemaining()) {
        int read = source.read(piece(target), at);
        if (read < 0) {
          break;
        }
        target.position(target.position() + read);
        at += read;
        reportProgress(target);
      }
      return at - position;
    });
  }

  private static void reportProgress(ByteBuffer transferred) {
    if (transferred.hasRemaining()) {
      DirectoryIo.reportProgress();
    }
  }

  private static ByteBuffer piece(ByteBuffer buffer) {
    return buffer.isDirect() ? buffer.slice()
        : buffer.slice(buffer.position(), Math.min(buffer.remaining(), PIECE_BYTES));
  }

  @Override
  public void truncate(long newSize) throws IOException {
    if (newSize > size) {
      throw new IllegalArgumentException("cannot truncate " + path + " of " + size + " bytes to " + newSize);
    }
    truncatedSinceFlush = true;
    runWithRetry(changing(target -> target.truncate(newSize).size()));
    size = newSize;
  }

  @Override
  public void flush() throws IOException {
    flushLock.lock();
    try {
      if (flushFailure != null) {
        throw new IOException("an earlier flush of " + path + " has failed", flushFailure);
      }
      flushLocked();
    } catch (ClosedChannelException e) {
      throw e;
    } catch (IOException e) {
      flushFailure = flushFailure == null ? e : flushFailure;
      throw e;
    } finally {
      flushLock.unlock();
    }
  }

  private void flushLocked() throws IOException {
    // After appends, flushing the data and the length is enough. A truncation also requires flushing all metadata.
    boolean metadata = truncatedSinceFlush;
    truncatedSinceFlush = false;
    dirty = false;
    // Clear a pending interrupt, which would abort the flush before it starts.
    boolean interrupted = Thread.interrupted();
    try {
      run(target -> flush(target, metadata));
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /**
   * Flushes the channel, and treats a concurrent close by an interrupt as a failure. In that case, the JDK throws
   * {@link AsynchronousCloseException} instead of the error that fsync returned. Linux does not report that error again
   * to a new descriptor, so a retry could succeed although the data is lost.
   */
  private long flush(FileChannel target, boolean metadata) throws IOException {
    try {
      openFiles.flush(target, metadata);
      return 0;
    } catch (AsynchronousCloseException e) {
      if (closed) {
        throw e;
      }
      throw new IOException("the flush of " + path + " was interrupted, so it may have failed", e);
    }
  }

  @Override
  public void renameTo(String newName) throws IOException {
    synchronized (stateLock) {
      Path target = path.resolveSibling(newName);
      Files.move(path, target, StandardCopyOption.ATOMIC_MOVE);
      path = target;
    }
  }

  @Override
  public void close() throws IOException {
    synchronized (stateLock) {
      closed = true;
      closeChannel();
    }
  }

  // ---- eviction

  /** Returns whether the file was used since the last call. */
  boolean takeRecentUse() {
    boolean used = recentlyUsed;
    recentlyUsed = false;
    return used;
  }

  boolean isIdle() {
    return users == 0;
  }

  boolean isDirty() {
    return dirty;
  }

  /**
   * Closes the descriptor unless the file is in use. Unflushed writes are flushed first, because the kernel may forget
   * a write-back error of a file that is not open. If the flush or the close fails, the next {@link #flush} reports the
   * failure.
   */
  boolean evict() {
    if (!flushLock.tryLock()) {
      return false;
    }
    try {
      if (dirty && flushFailure == null) {
        flush();
        DirectoryIo.reportProgress();
      }
      synchronized (stateLock) {
        boolean unused = users == 0 && (!dirty || flushFailure != null);
        if (unused) {
          closeChannel();
        }
        return unused;
      }
    } catch (IOException e) {
      flushFailure = flushFailure == null && !closed ? e : flushFailure;
      return false;
    } finally {
      flushLock.unlock();
    }
  }

  private void closeChannel() throws IOException {
    FileChannel current = channel;
    channel = null;
    openFiles.closed(this);
    if (current != null) {
      current.close();
    }
  }

  // ---- channel access

  private Operation changing(Operation change) {
    return target -> {
      try {
        return change.on(target);
      } finally {
        dirty = true;
      }
    };
  }

  private long runWithRetry(Operation operation) throws IOException {
    return reserve.runWithRetry(() -> run(operation));
  }

  /** Runs the operation, and retries it if an interrupt closes the channel. */
  private long run(Operation operation) throws IOException {
    boolean interrupted = false;
    try {
      while (true) {
        try {
          return use(operation);
        } catch (ClosedChannelException e) {
          if (closed) {
            throw e;
          }
          interrupted |= Thread.interrupted();
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private long use(Operation operation) throws IOException {
    FileChannel current = acquireIfOpen();
    if (current == null) {
      openFiles.ensureCapacity();
      current = reserve.runWithRetry(this::acquire);
    }
    try {
      return operation.on(current);
    } finally {
      synchronized (stateLock) {
        users--;
      }
    }
  }

  private @Nullable FileChannel acquireIfOpen() throws ClosedChannelException {
    synchronized (stateLock) {
      if (closed) {
        throw new ClosedChannelException();
      }
      if (channel == null || !channel.isOpen()) {
        return null;
      }
      users++;
      recentlyUsed = true;
      return channel;
    }
  }

  /** Reopens and acquires the channel. If the process is out of file descriptors, closes an idle file and retries. */
  private FileChannel acquire() throws IOException {
    while (true) {
      try {
        return reopen();
      } catch (IOException e) {
        if (DiskTrouble.of(e, path) != DiskTrouble.NO_RESOURCES || !openFiles.evictOne()) {
          throw e;
        }
      }
    }
  }

  /** Reopens the channel but never creates the file, because an empty replacement would hide the loss of a file. */
  private FileChannel reopen() throws IOException {
    synchronized (stateLock) {
      FileChannel current = acquireIfOpen();
      if (current == null) {
        current = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
        channel = current;
        users++;
        recentlyUsed = true;
        openFiles.opened(this);
      }
      return current;
    }
  }
}
