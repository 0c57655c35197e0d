package io.ottla.broker.log;

import io.ottla.broker.log.LogSegments.LogTail;
import io.ottla.broker.log.journal.JournalEntry;
import io.ottla.broker.log.journal.JournalHalf;
import io.ottla.broker.log.journal.JournalHeader;
import io.ottla.broker.log.port.JournalFile;
import io.ottla.broker.log.port.LogDirectory;
import io.ottla.broker.log.port.StorageFullException;
import io.ottla.broker.log.segment.LogView;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A write-ahead log that provides group commit for all logs in a log directory. New batches are copied to one journal
 * file, so a single flush makes them all durable. A {@link #checkpoint} flushes the segments themselves and ends the
 * current <i>round</i> of entries; meanwhile, the next round is written to the second journal file. After a power
 * failure, {@link JournalReplay} restores the missing batches to the segments.
 *
 * <p>Invariant: segment bytes do not change while the journal holds a copy of them. A log therefore calls
 * {@link #forget} before it truncates a segment. This class is thread-safe.
 */
final class Journal {
  static final List<String> FILES = List.of("journal-0", "journal-1");
  /**
   * The maximum size of the entries written between two checkpoints. Beyond this size, logs are flushed individually,
   * which bounds the journal's use of disk space and bandwidth.
   */
  static final int MAX_ROUND_BYTES = 32 * 1024 * 1024;
  private static final int WRITE_BYTES = 256 * 1024;

  private final ReentrantLock checkpointing = new ReentrantLock();
  /** Guards {@link #current} and {@link #previous}. Held to create a file or write entries, never to flush entries. */
  private final ReentrantLock lock = new ReentrantLock();
  private final LogDirectory directory;
  private final int maxRoundBytes;
  private final LongSupplier salts;
  /** Whether both journal files exist and the log directory is marked as requiring them. */
  private boolean created;
  private Round current;
  /** The journal file that is not being appended to. Its set of logs is empty except during a checkpoint. */
  private Round previous;
  private volatile @Nullable Throwable failure;

  /**
   * A journal file during one round, which is the period between two checkpoints.
   *
   * @param logs the logs for which the file may contain an entry
   */
  private record Round(long number, JournalHalf file, Set<LogSegments> logs) {
    Round(long number, JournalHalf file) {
      this(number, file, new LinkedHashSet<>());
    }
  }

  private record Copied(LogSegments log, LogView upTo) {}

  /**
   * Creates a journal. The journal files must not exist when {@link #flush} is first called.
   *
   * @param salts supplies the random numbers that distinguish current entries from stale entries in a reused file
   */
  Journal(LogDirectory directory, int maxRoundBytes, LongSupplier salts) {
    this.directory = directory;
    this.salts = salts;
    this.maxRoundBytes = maxRoundBytes;
    previous = new Round(0, new JournalHalf(directory, FILES.get(0)));
    current = new Round(1, new JournalHalf(directory, FILES.get(1)));
  }

  /**
   * Makes all earlier appends to the given logs durable with a single flush of the journal.
   *
   * @return the logs that the journal did not accept, which the caller must flush individually
   */
  List<PartitionLog> flush(Collection<PartitionLog> logs) {
    List<PartitionLog> notJournaled = new ArrayList<>();
    List<Copied> copied = new ArrayList<>();
    JournalHalf file;
    long writes;
    lock.lock();
    try {
      requireUsable();
      copy(logs, copied, notJournaled);
      file = current.file();
      writes = file.writes();
    } catch (StorageFullException e) {
      return List.copyOf(logs);
    } catch (IOException e) {
      throw failed("cannot write the journal", e);
    } finally {
      lock.unlock();
    }
    try {
      file.flush(copied.isEmpty() ? 0 : writes);
    } catch (IOException e) {
      throw failed("cannot flush the journal", e);
    }
    copied.forEach(one -> one.log().journaled(one.upTo()));
    return notJournaled;
  }

  private void copy(Collection<PartitionLog> logs, List<Copied> copied, List<PartitionLog> notJournaled)
      throws IOException {
    List<JournalEntry> unwritten = new ArrayList<>();
    int bytes = 0;
    for (PartitionLog log : logs) {
      LogTail tail = log.segments().tail();
      if (tail != null && tail.isEmpty()) {
        continue;
      }
      int availableBytes = maxRoundBytes - current.file().entryBytes() - bytes - JournalEntry.HEADER_BYTES;
      ByteBuffer batches = tail == null ? null : tail.read(Math.min(availableBytes, JournalEntry.MAX_BATCH_BYTES));
      if (tail == null || batches == null) {
        notJournaled.add(log);
        continue;
      }
      createFiles();
      // Register the log before the write, because a failed write may still leave the entry in the file.
      current.logs().add(log.segments());
      copied.add(new Copied(log.segments(), tail.view()));
      unwritten.add(new JournalEntry(current.number(), log.incarnation(), tail.view().active().baseOffset(),
          tail.position(), tail.view().logEndOffset(), current.file().salt(), current.file().flushedBytes(), batches));
      bytes += unwritten.getLast().sizeInBytes();
      if (bytes >= WRITE_BYTES) {
        write(unwritten, bytes);
        unwritten.clear();
        bytes = 0;
      }
    }
    write(unwritten, bytes);
  }

  /**
   * Creates the journal files if necessary. The directory is marked as requiring them after both exist and before the
   * first entry is written, so a file that is missing from a marked directory has been lost.
   */
  private void createFiles() throws IOException {
    if (!created) {
      previous.file().create(salts.getAsLong());
      current.file().create(salts.getAsLong());
      directory.setJournalRequired(true);
      created = true;
    }
  }

  /**
   * Marks the directory as not requiring a journal, and then deletes the journal files. The journal must not be open,
   * and all of its batches must be durable in the segments.
   */
  static void remove(LogDirectory directory) throws IOException {
    if (directory.isJournalRequired()) {
      try {
        directory.setJournalRequired(false);
      } catch (StorageFullException e) {
        truncateFiles(directory);
        directory.setJournalRequired(false);
      }
    }
    for (String name : FILES) {
      if (directory.hasJournal(name)) {
        directory.deleteCheckpoint(name);
      }
    }
  }

  /** Truncates the journal files to their headers, which frees disk space and keeps the files valid. */
  private static void truncateFiles(LogDirectory directory) throws IOException {
    for (String name : FILES) {
      if (directory.hasJournal(name)) {
        try (JournalFile file = directory.openJournal(name)) {
          if (JournalHeader.readSalt(file).isPresent()) {
            file.truncate(JournalHeader.BYTES);
            file.flush();
          }
        }
      }
    }
  }

  private void write(List<JournalEntry> entries, int bytes) throws IOException {
    if (bytes > 0) {
      ByteBuffer out = ByteBuffer.allocate(bytes);
      entries.forEach(entry -> entry.writeTo(out));
      current.file().append(out.flip());
    }
  }

  /**
   * Discards the journal's current entries for the given log, by running a checkpoint if there are any. The log must
   * already have published its truncated view, so that no new entry copies the bytes that it is about to remove.
   */
  void forget(LogSegments log) {
    boolean held;
    lock.lock();
    try {
      held = current.logs().contains(log) || previous.logs().contains(log);
    } finally {
      lock.unlock();
    }
    if (held) {
      checkpoint();
    }
  }

  /** Flushes the segments that have journal entries, and then discards those entries. */
  void checkpoint() {
    checkpointing.lock();
    try {
      requireUsable();
      Round ended = endRound();
      if (ended != null) {
        for (LogSegments log : ended.logs()) {
          log.flushForJournal();
        }
        ended.file().clear(salts.getAsLong());
        cleared(ended);
      }
    } catch (IOException e) {
      throw failed("cannot checkpoint the journal", e);
    } catch (LogFailedException e) {
      failure = e; // keep the entries for replay at the next startup
      throw e;
    } finally {
      checkpointing.unlock();
    }
  }

  /**
   * Switches to the other journal file and returns the previous one. If the current file has no entries, keeps it and
   * returns null.
   */
  private @Nullable Round endRound() {
    lock.lock();
    try {
      Round ended = current;
      if (ended.logs().isEmpty()) {
        return null;
      }
      current = new Round(ended.number() + 1, previous.file());
      previous = ended;
      return ended;
    } finally {
      lock.unlock();
    }
  }

  private void cleared(Round round) {
    lock.lock();
    try {
      round.logs().clear();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Closes the journal and keeps its entries for the next startup. Must be called before logs are closed without a
   * flush, because a checkpoint treats a closed log as removed and would discard its entries.
   */
  void close() throws IOException {
    checkpointing.lock();
    lock.lock();
    try {
      failure = new IOException("the journal is closed");
      previous.file().close();
      current.file().close();
    } finally {
      lock.unlock();
      checkpointing.unlock();
    }
  }

  private void requireUsable() {
    Throwable cause = failure;
    if (cause != null) {
      throw new LogFailedException("the journal has failed or is closed", cause);
    }
  }

  private LogFailedException failed(String what, IOException cause) {
    failure = cause;
    return new LogFailedException(what, cause);
  }
}
