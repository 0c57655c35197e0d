package io.ottla.broker.log.journal;

import io.ottla.broker.log.Journal;
import io.ottla.broker.log.port.JournalFile;
import io.ottla.broker.log.port.LogDirectory;
import io.ottla.broker.log.port.StorageFullException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * One of the two files of a {@link Journal}, created before the first entry is written. Each round writes it from its
 * beginning, over the round before: a force that changes no file's length costs a disk about half as much. One thread
 * at a time changes it; any may force it.
 */
public final class JournalHalf {
  private final LogDirectory directory;
  private final String name;
  /** Fair, so that a thread whose write another has forced does not wait for the next force too. */
  private final ReentrantLock forcing = new ReentrantLock(true);
  private volatile @Nullable JournalFile file;
  private volatile int size = JournalHeader.BYTES;
  private volatile int flushedBytes;
  private volatile long salt;
  private volatile long writes;
  /** Under {@link #forcing}, as the next. */
  private long forcedWrites;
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
    force(Long.MAX_VALUE);
  }

  private void writeHeader(long newSalt) throws IOException {
    opened().write(JournalHeader.encode(newSalt), 0);
    salt = newSalt;
  }

  private JournalFile opened() {
    return Objects.requireNonNull(file, name);
  }

  /** Bytes of this round's entries. */
  public int entryBytes() {
    return size - JournalHeader.BYTES;
  }

  /** The random number that marks this round's entries. */
  public long salt() {
    return salt;
  }

  /** The length of the part of the file that is known to be durable in this round. */
  public int flushedBytes() {
    return flushedBytes;
  }

  /** How many writes there have been, for {@link #force}. */
  public long writes() {
    return writes;
  }

  /** Adds entries; without room for all, the next ones take their place. */
  @SuppressWarnings("NonAtomicVolatileUpdate") // one thread at a time
  public void append(ByteBuffer entries) throws IOException {
    int bytes = entries.remaining();
    opened().write(entries, size);
    size += bytes;
    writes++;
  }

  /** Returns once so many writes are durable. Threads that come during a force share the next one. */
  public void force(long wanted) throws IOException {
    forcing.lock();
    try {
      if (forcedWrites < wanted) {
        forceAll();
      }
    } finally {
      forcing.unlock();
    }
  }

  private void forceAll() throws IOException {
    if (failure != null) {
      throw new IOException("an earlier force of " + name + " has failed", failure);
    }
    long covered = writes;
    int coveredBytes = size;
    JournalFile open = file;
    try {
      if (open != null) {
        open.force();
      }
    } catch (IOException e) {
      failure = e;
      throw e;
    }
    forcedWrites = covered;
    flushedBytes = coveredBytes;
  }

  /** Ends the round: a new salt invalidates all entries, durably on return. */
  public void clear(long nextSalt) throws IOException {
    try {
      writeHeader(nextSalt);
    } catch (StorageFullException e) {
      // Copy-on-write file systems need space to overwrite. Without any old bytes, the old salt stays safe.
      opened().truncate(JournalHeader.BYTES);
    }
    size = JournalHeader.BYTES;
    force(Long.MAX_VALUE);
  }

  public void close() throws IOException {
    JournalFile open = file;
    if (open != null) {
      open.close();
    }
  }
}
