package io.ottla.broker.log.journal;

import io.ottla.broker.log.port.JournalFile;
import io.ottla.broker.log.port.LogDirectory;
import io.ottla.broker.log.port.StorageFullException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * One of the two files of a journal, created before the first entry is written. After a checkpoint, the file is
 * reused by overwriting it from the beginning, because an fsync that does not change the file's length costs about half
 * as much. One thread at a time may modify the file; any thread may flush it.
 */
public final class JournalHalf {
  public static final int PAGE_BYTES = 4096;
  private static final int SPARE_BYTES = 256 * 1024;
  private static final ByteBuffer ZEROS = ByteBuffer.allocate(SPARE_BYTES).asReadOnlyBuffer();

  private final LogDirectory directory;
  private final String name;
  /**
   * Serializes flushes. The lock is fair, so that a thread whose write was covered by another thread's flush does not
   * also wait for the next flush.
   */
  private final ReentrantLock flushLock = new ReentrantLock(true);
  private volatile @Nullable JournalFile file;
  private volatile int size = JournalHeader.BYTES;
  /** The length of the file, which includes stale entries and zeros after {@link #size}. */
  private volatile int length = JournalHeader.BYTES;
  private final AtomicBoolean eraseRequested = new AtomicBoolean();
  private volatile int flushedBytes;
  private volatile long salt;
  private volatile long writes;
  /** The number of writes that are durable. This field and {@link #failure} are guarded by {@link #flushLock}. */
  private long flushedWrites;
  private @Nullable IOException failure;

  public JournalHalf(LogDirectory directory, String name) {
    this.directory = directory;
    this.name = name;
  }

  /** Creates the file with a durable header and no entries. May be repeated after a failure. */
  public void create(long firstSalt) throws IOException {
    if (file == null) {
      file = directory.openJournal(name);
    }
    writeHeader(firstSalt);
    flush(Long.MAX_VALUE);
  }

  private void writeHeader(long newSalt) throws IOException {
    opened().write(JournalHeader.encode(newSalt), 0);
    salt = newSalt;
  }

  private JournalFile opened() {
    return Objects.requireNonNull(file, name);
  }

  /** Returns the total size of the entries appended since the file was last cleared. */
  public int entryBytes() {
    return size - JournalHeader.BYTES;
  }

  /** Returns the disk space that the file uses after its header. */
  public int allocatedBytes() {
    return length - JournalHeader.BYTES;
  }

  /** Makes the next {@link #clear} remove the file's content instead of keeping it to be overwritten. Thread-safe. */
  public void requestErase() {
    eraseRequested.set(true);
  }

  public boolean awaitsErase() {
    return eraseRequested.get() && allocatedBytes() > 0;
  }

  /**
   * Returns the random number stored in the file header and in each new entry. It changes when the file is cleared for
   * reuse, so that recovery can tell current entries from stale ones.
   */
  public long salt() {
    return salt;
  }

  /** Returns how many bytes at the start of the file are known to be durable, excluding stale entries. */
  public int flushedBytes() {
    return flushedBytes;
  }

  /** Returns the number of writes so far, to be passed to {@link #flush}. */
  public long writes() {
    return writes;
  }

  /**
   * Appends entries. If the disk has no space for all of them, the file must be cleared before the next append.
   *
   * @param entries a buffer with a spare capacity of {@link #PAGE_BYTES}
   */
  @SuppressWarnings("NonAtomicVolatileUpdate") // only one thread at a time appends
  public void append(ByteBuffer entries) throws IOException {
    int bytes = entries.remaining();
    // Overwrite the rest of a new page with zeros. The kernel would otherwise read an uncached page from the disk.
    int inLastPage = (size + bytes) % PAGE_BYTES;
    if (inLastPage > 0 && inLastPage <= bytes && size + bytes < length) {
      int end = entries.limit();
      int padding = Math.min(PAGE_BYTES - inLastPage, length - size - bytes);
      entries.limit(end + padding).put(end, ZEROS, 0, padding);
    }
    opened().write(entries, size);
    size += bytes;
    length = Math.max(length, size);
    writes++;
  }

  /** Extends a file that has no spare space with zeros, so that the next flushes do not change its length. */
  public void preallocate(int maxBytes) throws IOException {
    int bytes = Math.min(Math.min(size, SPARE_BYTES), maxBytes - entryBytes());
    if (length == size && bytes > 0) {
      try {
        opened().write(ZEROS.slice(0, bytes), size);
        length = size + bytes;
      } catch (StorageFullException e) {
        requestErase();
      }
    }
  }

  /** Blocks until the first {@code wanted} writes are durable. Waiting threads share one flush (group commit). */
  public void flush(long wanted) throws IOException {
    flushLock.lock();
    try {
      if (flushedWrites < wanted) {
        flushAll();
      }
    } finally {
      flushLock.unlock();
    }
  }

  private void flushAll() throws IOException {
    if (failure != null) {
      throw new IOException("an earlier flush of " + name + " has failed", failure);
    }
    long covered = writes;
    int coveredBytes = size;
    JournalFile open = file;
    try {
      if (open != null) {
        open.flush();
      }
    } catch (IOException e) {
      failure = e;
      throw e;
    }
    flushedWrites = covered;
    flushedBytes = coveredBytes;
  }

  /**
   * Durably invalidates all entries by writing a new salt (the random number that entries must match) to the header.
   * Then frees the space that exceeds {@code maxBytes} or that a similar round would not need.
   */
  public void clear(long nextSalt, int maxBytes) throws IOException {
    boolean erase = eraseRequested.getAndSet(false);
    int keptBytes = erase ? 0 : (int) Math.min(maxBytes, 2L * entryBytes() + SPARE_BYTES);
    try {
      writeHeader(nextSalt);
    } catch (StorageFullException e) {
      // Copy-on-write file systems need free space to overwrite. Truncate instead: without the old entries, the old
      // salt is safe to reuse.
      truncate(0);
    }
    size = JournalHeader.BYTES;
    flush(Long.MAX_VALUE);
    // The new salt must be durable first. Otherwise, a crash could keep an entry and lose its cancellation.
    if (erase || keptBytes < allocatedBytes()) {
      truncate(keptBytes);
      flush(Long.MAX_VALUE);
    }
  }

  private void truncate(int keptBytes) throws IOException {
    length = JournalHeader.BYTES + keptBytes;
    opened().truncate(length);
  }

  public void close() throws IOException {
    JournalFile open = file;
    if (open != null) {
      open.close();
    }
  }
}
