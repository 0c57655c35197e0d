package io.ottla.broker.log;

import io.ottla.broker.log.LogSegments.LogTail;
import io.ottla.broker.log.journal.CheckpointPolicy;
import io.ottla.broker.log.journal.JournalHalf;
import io.ottla.broker.log.journal.JournalHeader;
import io.ottla.broker.log.journal.JournalScan;
import io.ottla.broker.log.port.JournalFile;
import io.ottla.broker.log.port.LogDirectory;
import io.ottla.broker.log.port.StorageFullException;
import io.ottla.broker.log.segment.LogView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A write-ahead log that provides group commit for all logs in a log directory. New batches are copied to one journal
 * file, so a single flush makes them all durable. A {@link #checkpoint} flushes the segments themselves and ends the
 * current <i>round</i> of entries; meanwhile, the next round is written to the second journal file. After a power
 * failure, {@link JournalReplay} restores the missing batches to the segments.
 *
 * <p>Invariant: segment bytes do not change while the journal may replay a copy of them. A log therefore calls
 * {@link #forget} before it truncates a segment. This class is thread-safe.
 */
final class Journal {
  static final List<String> FILES = List.of("journal-0", "journal-1");
  /** The size limit of a round until {@link #advanceCheckpoint} has measured the free disk space. */
  static final int INITIAL_ROUND_BYTES = 1024 * 1024;
  /** The largest commit after which the file is extended with zeros. Larger commits would use them up too quickly. */
  private static final int SMALL_COMMIT_BYTES = 32 * 1024;

  /** Guards the progress of the checkpoint. Acquired before {@link #lock}. */
  private final ReentrantLock checkpointing = new ReentrantLock();
  /** Guards {@link #current} and {@link #previous}. Held to create a file or write entries, never to flush entries. */
  private final ReentrantLock lock = new ReentrantLock();
  private final LogDirectory directory;
  private volatile int maxRoundBytes;
  private final LongSupplier salts;
  private final List<JournalHalf> files;
  private final JournalCopies copies = new JournalCopies();
  /** Whether both journal files exist and the log directory is marked as requiring them. */
  private boolean created;
  private JournalRound current;
  /** The journal file that is not being appended to. Its set of logs is empty except during a checkpoint. */
  private JournalRound previous;
  private volatile @Nullable Throwable failure;
  /** The logs that the running checkpoint must flush, or null if none is running. */
  private @Nullable List<LogSegments> checkpointLogs;
  private int flushedLogs;
  /** The age of the current round, as reported to {@link #advanceCheckpoint}. */
  private long roundAgeMs;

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
    files = FILES.stream().map(name -> new JournalHalf(directory, name)).toList();
    previous = new JournalRound(0, files.getFirst());
    current = new JournalRound(1, files.getLast());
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
    int bytesBefore = current.file().entryBytes();
    for (PartitionLog log : logs) {
      long fromOffset = log.durableOffset(); // read before the tail, because a concurrent flush may raise it
      LogTail tail = log.segments().tail();
      if (tail == null || (tail.size() > 0 && !current.accepts(tail, maxRoundBytes))) {
        notJournaled.add(log);
      } else if (tail.size() > 0) {
        createFiles();
        copies.add(current.file(), log.segments(), fromOffset);
        if (current.add(log.segments(), tail)) {
          copied.add(new Copied(log.segments(), tail.view()));
        } else {
          notJournaled.add(log);
        }
      }
    }
    current.write();
    if (!copied.isEmpty() && current.file().entryBytes() - bytesBefore <= SMALL_COMMIT_BYTES) {
      current.file().preallocate(maxRoundBytes);
    }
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

  /**
   * Truncates the journal files to their headers, which frees disk space and keeps the files valid. The older round
   * goes first, because the newer round may cancel its entries.
   */
  private static void truncateFiles(LogDirectory directory) throws IOException {
    List<Map.Entry<String, Long>> rounds = new ArrayList<>();
    for (String name : FILES) {
      if (directory.hasJournal(name)) {
        try (JournalFile file = directory.openJournal(name)) {
          if (JournalHeader.readSalt(file).isPresent()) {
            rounds.add(Map.entry(name, JournalScan.of(file).round()));
          }
        }
      }
    }
    rounds.sort(Map.Entry.comparingByValue());
    for (Map.Entry<String, Long> round : rounds) {
      try (JournalFile file = directory.openJournal(round.getKey())) {
        file.truncate(JournalHeader.BYTES);
        file.flush();
      }
    }
  }

  /**
   * Flushes the log's segment and then durably cancels its entries, if it has any. The log must not be appended to
   * meanwhile. Other logs are flushed only if the disk has no space for the cancellation.
   */
  void forget(LogSegments log) {
    try {
      if (holds(log)) {
        requireUsable();
        flushSegment(log);
        if (!cancel(log)) {
          checkpoint();
        }
      }
    } catch (IOException e) {
      throw failed("cannot cancel journal entries", e);
    }
    recordsDeleted();
  }

  private boolean holds(LogSegments log) {
    return locked(() -> current.logs().contains(log) || previous.logs().contains(log));
  }

  /** The cancellation outlives the entries, because the rounds are cleared in order. */
  private boolean cancel(LogSegments log) throws IOException {
    JournalHalf file;
    long writes;
    lock.lock();
    try {
      requireUsable();
      if (!current.cancel(log)) {
        return false;
      }
      current.logs().remove(log);
      previous.logs().remove(log);
      file = current.file();
      writes = file.writes();
    } finally {
      lock.unlock();
    }
    file.flush(writes);
    return true;
  }

  /** Makes the next two checkpoints erase their files, which may have copies of deleted records. Never blocks. */
  void recordsDeleted() {
    files.forEach(JournalHalf::requestErase);
  }

  /**
   * Like {@link #recordsDeleted}, but spares a file that has no record of the log below the offset. Those records must
   * be durable, so that no later commit copies them. Waits for a commit that is writing entries.
   */
  void recordsDeletedBelow(LogSegments log, long offset) {
    lock.lock();
    try {
      copies.eraseBelow(log, offset);
    } finally {
      lock.unlock();
    }
  }

  // ---- checkpoints

  /** Flushes all segments that have journal entries, and then discards those entries. */
  void checkpoint() {
    checkpointing.lock();
    try {
      requireUsable();
      flushLogs(Integer.MAX_VALUE);
      if (needsCheckpoint()) {
        endRound();
        flushLogs(Integer.MAX_VALUE);
      }
    } catch (IOException e) {
      throw failed("cannot checkpoint the journal", e);
    } finally {
      checkpointing.unlock();
    }
  }

  /** Implements {@link LogStore#advanceJournalCheckpoint}. */
  boolean advanceCheckpoint(long elapsedMs, int maxJournalBytes) {
    checkpointing.lock();
    try {
      requireUsable();
      roundAgeMs += elapsedMs;
      maxRoundBytes = CheckpointPolicy.maxRoundBytes(maxJournalBytes, directory.space(),
          files.stream().mapToLong(JournalHalf::allocatedBytes).sum());
      // The limit falls steadily while a disk fills, so a file is erased early only if it is far above the limit.
      boolean oversized = files.stream().anyMatch(file -> file.allocatedBytes() / 2 > maxRoundBytes);
      boolean empty = locked(() -> current.isEmpty());
      if (empty && roundAgeMs >= CheckpointPolicy.IDLE_MS) {
        files.stream().filter(file -> file.allocatedBytes() > 0).forEach(JournalHalf::requestErase);
      }
      if (checkpointLogs == null && (oversized
          || (needsCheckpoint() && CheckpointPolicy.isDue(locked(() -> current.logs().size()), roundAgeMs, fill())))) {
        endRound();
      }
      List<LogSegments> logs = checkpointLogs;
      if (logs == null) {
        return false;
      }
      flushLogs(oversized ? logs.size() : CheckpointPolicy.flushesDue(logs.size(), roundAgeMs, fill()));
      return !logs.isEmpty();
    } catch (IOException e) {
      throw failed("cannot checkpoint the journal", e);
    } finally {
      checkpointing.unlock();
    }
  }

  private boolean needsCheckpoint() {
    return locked(() -> !current.isEmpty()) || files.stream().anyMatch(JournalHalf::awaitsErase);
  }

  private double fill() {
    return locked(() -> current.fill(maxRoundBytes));
  }

  /** Starts a checkpoint by switching to the other file. No checkpoint may be running. */
  private void endRound() {
    lock.lock();
    try {
      JournalRound ended = current;
      JournalRound next = ended.next(previous.file());
      checkpointLogs = List.copyOf(ended.logs());
      current = next;
      previous = ended;
      flushedLogs = 0;
      roundAgeMs = 0;
    } finally {
      lock.unlock();
    }
  }

  /** Continues a running checkpoint until {@code count} logs are flushed, and clears its file after the last log. */
  private void flushLogs(int count) throws IOException {
    List<LogSegments> logs = checkpointLogs;
    if (logs == null) {
      return;
    }
    int end = Math.clamp(count, flushedLogs, logs.size());
    directory.concurrently(logs.subList(flushedLogs, end), this::flushSegment);
    flushedLogs = end;
    if (end == logs.size()) {
      previous.file().clear(salts.getAsLong(), maxRoundBytes);
      lock.lock();
      try {
        previous.logs().clear();
        copies.cleared(previous.file());
      } finally {
        lock.unlock();
      }
      checkpointLogs = null;
    }
  }

  private void flushSegment(LogSegments log) {
    try {
      log.flushForJournal();
    } catch (IOException e) {
      throw failed("cannot flush " + log.id(), e);
    } catch (LogFailedException e) {
      failure = e; // keep the entries for replay at the next startup
      throw e;
    }
  }

  private <T> T locked(Supplier<T> query) {
    lock.lock();
    try {
      return query.get();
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
