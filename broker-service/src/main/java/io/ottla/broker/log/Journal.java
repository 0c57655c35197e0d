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
 * Group commit across the logs of a directory: their new batches are copied to one file, and one force of that makes
 * them all durable. A {@link #checkpoint} forces the segments themselves and ends the <i>round</i>; meanwhile the next
 * round goes to the other file. After a power cut {@link JournalReplay} gives the segments back what they lack.
 *
 * <p>Invariant: bytes of which the journal has a copy do not change in their segment. So a log calls {@link #forget}
 * before it cuts any. Any thread.
 */
public final class Journal {
  static final List<String> FILES = List.of("journal-0", "journal-1");
  /**
   * Of one round. Beyond it logs are forced one by one, so that the journal takes a bounded part of a disk's room and
   * bandwidth.
   */
  static final int MAX_ROUND_BYTES = 32 * 1024 * 1024;
  private static final int WRITE_BYTES = 256 * 1024;

  private final ReentrantLock checkpointing = new ReentrantLock();
  /** Guards the rounds; held while a file is made or entries are written, never while these are forced. */
  private final ReentrantLock lock = new ReentrantLock();
  private final LogDirectory directory;
  private final int maxRoundBytes;
  private final LongSupplier salts;
  /** Whether both files exist and the directory is marked as requiring them. */
  private boolean created;
  private Round current;
  /** Has logs only during a checkpoint. */
  private Round previous;
  private volatile @Nullable Throwable failure;

  /** @param logs those of which the file may have an entry */
  private record Round(long number, JournalHalf file, Set<LogSegments> logs) {
    Round(long number, JournalHalf file) {
      this(number, file, new LinkedHashSet<>());
    }
  }

  private record Copied(LogSegments log, LogView upTo) {}

  /**
   * The files must not exist at the first {@link #force}.
   *
   * @param salts random numbers, one for each round
   */
  Journal(LogDirectory directory, int maxRoundBytes, LongSupplier salts) {
    this.directory = directory;
    this.salts = salts;
    this.maxRoundBytes = maxRoundBytes;
    previous = new Round(0, new JournalHalf(directory, FILES.get(0)));
    current = new Round(1, new JournalHalf(directory, FILES.get(1)));
  }

  /**
   * Makes durable what was appended to these logs before the call, with one force.
   *
   * @return those that it does not take, and that are still to be forced
   */
  List<PartitionLog> force(Collection<PartitionLog> logs) {
    List<PartitionLog> left = new ArrayList<>();
    List<Copied> copied = new ArrayList<>();
    JournalHalf file;
    long writes;
    lock.lock();
    try {
      requireUsable();
      copy(logs, copied, left);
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
      file.force(copied.isEmpty() ? 0 : writes);
    } catch (IOException e) {
      throw failed("cannot force the journal", e);
    }
    copied.forEach(one -> one.log().journaled(one.upTo()));
    return left;
  }

  private void copy(Collection<PartitionLog> logs, List<Copied> copied, List<PartitionLog> left) throws IOException {
    List<JournalEntry> unwritten = new ArrayList<>();
    int bytes = 0;
    for (PartitionLog log : logs) {
      LogTail tail = log.segments().tail();
      if (tail != null && tail.isEmpty()) {
        continue;
      }
      int room = maxRoundBytes - current.file().entryBytes() - bytes - JournalEntry.HEADER_BYTES;
      ByteBuffer batches = tail == null ? null : tail.read(Math.min(room, JournalEntry.MAX_BATCH_BYTES));
      if (tail == null || batches == null) {
        left.add(log);
        continue;
      }
      createFiles();
      // Before the write, which may fail and yet leave the entry.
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
   * The mark comes after both files and before any entry, so a file that is missing from a marked directory was lost.
   */
  private void createFiles() throws IOException {
    if (!created) {
      previous.file().create(salts.getAsLong());
      current.file().create(salts.getAsLong());
      directory.setJournalRequired(true);
      created = true;
    }
  }

  /** Removes the mark and then the files. No journal is open, and the segments hold everything durably. */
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

  /** Frees the space of the entries and leaves valid, empty files. */
  private static void truncateFiles(LogDirectory directory) throws IOException {
    for (String name : FILES) {
      if (directory.hasJournal(name)) {
        try (JournalFile file = directory.openJournal(name)) {
          if (JournalHeader.readSalt(file).isPresent()) {
            file.truncate(JournalHeader.BYTES);
            file.force();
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
   * Drops the entries that this log has now. It has published its shorter view before, so it gets no new one of what is
   * to be cut.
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

  /** Forces the segments of which there are entries, then drops these. */
  void checkpoint() {
    checkpointing.lock();
    try {
      requireUsable();
      Round ended = endRound();
      if (ended != null) {
        for (LogSegments log : ended.logs()) {
          log.forceForJournal();
        }
        ended.file().clear(salts.getAsLong());
        cleared(ended);
      }
    } catch (IOException e) {
      throw failed("cannot empty the journal", e);
    } catch (LogFailedException e) {
      failure = e; // the entries stay for the next start
      throw e;
    } finally {
      checkpointing.unlock();
    }
  }

  /** Null when it has no entries, and goes on. */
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
   * Leaves the entries for the next start. Before logs are closed unforced: a checkpoint would take those for out of
   * service.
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
      throw new LogFailedException("the journal takes nothing any more", cause);
    }
  }

  private LogFailedException failed(String what, IOException cause) {
    failure = cause;
    return new LogFailedException(what, cause);
  }
}
