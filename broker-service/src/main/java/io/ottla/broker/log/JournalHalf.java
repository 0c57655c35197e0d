package io.ottla.broker.log;

import io.ottla.broker.log.port.JournalFile;
import io.ottla.broker.log.port.LogDirectory;
import io.ottla.broker.log.port.StorageFullException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * One of the two files of a {@link Journal}, made when it is first written. Each round writes it from its beginning, over the round before: a force
 * that changes no file's length costs a disk about half as much. One thread at a time changes it; any may force it.
 */
final class JournalHalf {
  private final LogDirectory directory;
  private final String name;
  /** Fair, so that a thread whose write another has forced does not wait for the next force too. */
  private final ReentrantLock forcing = new ReentrantLock(true);
  private volatile @Nullable JournalFile file;
  private int size;
  private volatile long writes;
  /** Under {@link #forcing}, as the next. */
  private long forcedWrites;
  private @Nullable IOException failure;

  JournalHalf(LogDirectory directory, String name) {
    this.directory = directory;
    this.name = name;
  }

  /** Bytes of this round. */
  int size() {
    return size;
  }

  /** How many writes there have been, for {@link #force}. */
  long writes() {
    return writes;
  }

  /** Adds entries; without room for all, the next ones take their place. */
  @SuppressWarnings("NonAtomicVolatileUpdate") // one thread at a time
  void append(ByteBuffer entries) throws IOException {
    JournalFile open = file;
    if (open == null) {
      open = directory.openJournal(name);
      file = open;
    }
    int bytes = entries.remaining();
    open.write(entries, size);
    size += bytes;
    writes++;
  }

  /** Returns once so many writes are durable. Threads that come during a force share the next one. */
  void force(long wanted) throws IOException {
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
  }

  /** Ends the round: on return no start finds an entry here. */
  void clear() throws IOException {
    JournalFile open = file;
    if (open == null) {
      return;
    }
    try {
      open.write(ByteBuffer.allocate(JournalEntry.HEADER_BYTES), 0);
    } catch (StorageFullException e) {
      open.truncate(0); // some file systems need room to write over what is there
    }
    size = 0;
    force(Long.MAX_VALUE);
  }

  void close() throws IOException {
    JournalFile open = file;
    if (open != null) {
      open.close();
    }
  }
}
