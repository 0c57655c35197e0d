package io.ottla.broker.log.epoch;

import io.ottla.broker.log.port.CheckpointDirectory;
import io.ottla.broker.log.port.StorageFullException;
import io.ottla.common.text.ChecksummedText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Maps the leader epochs of one log to their start offsets. Entries are strictly increasing in both epoch and offset.
 *
 * <p>A change is durable on return, with three exceptions:
 * <ul>
 * <li>The epochs of replicated batches, and most epochs of a new leader, are deferred, because recovery reads them from
 * the batches of the last segment that follow the recovery point. They must be saved before that point or the log start
 * offset passes {@link #deferredFrom}, and before a segment rolls.
 * <li>Epochs below the log start offset stay in the file until its next write. Recovery removes them again.
 * <li>On a full disk, a change at the log end stays in memory, and the log calls {@link #save} before its next append.
 * A crash before that call loses no entry that describes a record.
 * </ul>
 *
 * <p>Only the log's appending thread may make changes. Any thread may query, or call {@link #saveDeferred}.
 */
public final class LeaderEpochCache {
  public static final String FILE = "leader-epoch-checkpoint";
  private static final String KIND = "leader-epochs";
  private static final long NONE = Long.MAX_VALUE;

  private final CheckpointDirectory directory;
  private volatile List<EpochEntry> entries;
  /** The entries of the file, without those below the log start offset. Guarded by {@code this}. */
  private List<EpochEntry> stored;
  /** Whether the file must be written before the next append, because the disk was full. */
  private volatile boolean unsaved;
  private volatile long deferredFrom = NONE;
  /** Guarded by {@code this}. */
  private boolean closed;

  public LeaderEpochCache(CheckpointDirectory directory, List<EpochEntry> entries) {
    this.directory = directory;
    this.entries = List.copyOf(entries);
    this.stored = this.entries;
  }

  /** Reads the checkpoint file. Returns null if it is missing or corrupt and must be rebuilt from the log. */
  public static @Nullable List<EpochEntry> load(CheckpointDirectory directory) throws IOException {
    List<String> lines = ChecksummedText.decode(KIND, directory.readCheckpoint(FILE));
    if (lines == null) {
      return null;
    }
    List<EpochEntry> entries = new ArrayList<>();
    for (String line : lines) {
      int space = line.indexOf(' ');
      entries.add(new EpochEntry(Integer.parseInt(line, 0, space, 10), Long.parseLong(line, space + 1, line.length(),
          10)));
    }
    return entries;
  }

  public List<EpochEntry> entries() {
    return entries;
  }

  /** Returns the newest epoch, or -1 if there is none. */
  public int latestEpoch() {
    List<EpochEntry> snapshot = entries;
    return snapshot.isEmpty() ? -1 : snapshot.getLast().epoch();
  }

  /** Returns the epoch of the record at an existing offset, or -1 if no known epoch starts at or below that offset. */
  public int epochOf(long offset) {
    List<EpochEntry> snapshot = entries;
    for (int i = snapshot.size() - 1; i >= 0; i--) {
      if (snapshot.get(i).startOffset() <= offset) {
        return snapshot.get(i).epoch();
      }
    }
    return -1;
  }

  /** Returns the largest epoch that is not above {@code epoch} and its end offset, for a log with the given bounds. */
  public EpochEnd endOffsetFor(int epoch, long logStartOffset, long logEndOffset) {
    List<EpochEntry> snapshot = entries;
    long end = logEndOffset;
    for (int i = snapshot.size() - 1; i >= 0; i--) {
      EpochEntry entry = snapshot.get(i);
      if (entry.epoch() <= epoch) {
        return new EpochEnd(entry.epoch(), end);
      }
      end = Math.max(logStartOffset, entry.startOffset());
    }
    return new EpochEnd(epoch, end);
  }

  /**
   * Records that a leader epoch starts at the log end offset, replacing an earlier epoch that has no records.
   *
   * <p>The epoch is deferred only if it directly follows the epoch of the last durable record. A crash loses a deferred
   * epoch that has no records, and a quorum recovery elects the log with the highest epoch. A log with an epoch in
   * between would then win, although it may lack earlier records that this leader has committed.
   */
  public void assignLeaderEpoch(int epoch, long logEndOffset, long durableOffset) throws IOException {
    if (epoch == latestEpoch()) {
      return;
    }
    if (epoch < latestEpoch()) {
      throw new IllegalStateException("cannot start leader epoch " + epoch + ": it is lower than the latest "
          + "entry " + entries.getLast());
    }
    List<EpochEntry> next = with(entries, epoch, logEndOffset);
    int durableEpoch = epochOf(durableOffset - 1);
    if (durableEpoch >= 0 && epoch == durableEpoch + 1 && !unsaved) {
      defer(next, logEndOffset);
    } else {
      replaceOrDefer(next);
    }
  }

  /**
   * Returns the entries that result from appending records of {@code epoch} at {@code offset}, the log end offset.
   * If {@code epoch} is already the last entry, nothing changes. Otherwise, the result omits the entries that have a
   * higher epoch, and the entries that start at or after {@code offset} and therefore have no records.
   */
  public static List<EpochEntry> with(List<EpochEntry> entries, int epoch, long offset) {
    if (!entries.isEmpty() && entries.getLast().epoch() == epoch) {
      return entries;
    }
    List<EpochEntry> next = new ArrayList<>(entries);
    while (!next.isEmpty() && (next.getLast().startOffset() >= offset || next.getLast().epoch() > epoch)) {
      next.removeLast();
    }
    if (next.isEmpty() || next.getLast().epoch() < epoch) {
      next.add(new EpochEntry(epoch, offset));
    }
    return next;
  }

  /** Removes every epoch that starts at or after {@code logEndOffset}, whether or not it has records. */
  public void truncateFromEnd(long logEndOffset) throws IOException {
    replaceOrDefer(entries.stream().filter(entry -> entry.startOffset() < logEndOffset).toList());
  }

  /** Removes the epochs that end at or below the log start offset, and moves the first epoch's start up to it. */
  public synchronized void truncateFromStart(long logStartOffset) {
    entries = startingAt(entries, logStartOffset);
    stored = startingAt(stored, logStartOffset);
  }

  /** Returns the entries as {@link #truncateFromStart} leaves them. */
  public static List<EpochEntry> startingAt(List<EpochEntry> entries, long logStartOffset) {
    List<EpochEntry> next = new ArrayList<>(entries);
    while (next.size() > 1 && next.get(1).startOffset() <= logStartOffset) {
      next.removeFirst();
    }
    if (!next.isEmpty() && next.getFirst().startOffset() < logStartOffset) {
      next.set(0, new EpochEntry(next.getFirst().epoch(), logStartOffset));
    }
    return List.copyOf(next);
  }

  public void clear() throws IOException {
    replaceOrDefer(List.of());
  }

  private synchronized void replaceOrDefer(List<EpochEntry> next) throws IOException {
    try {
      replace(next);
    } catch (StorageFullException e) {
      entries = List.copyOf(next);
      unsaved = true;
    }
  }

  /** Writes the changes that a full disk has prevented, if there are any. */
  public void save() throws IOException {
    if (unsaved) {
      replace(entries);
    }
  }

  /** Replaces the entries and writes them durably, unless the checkpoint file already has them. */
  public synchronized void replace(List<EpochEntry> next) throws IOException {
    store(next);
    entries = stored;
    unsaved = false;
  }

  /** Adopts the entries that result from the batches at {@code fromOffset} and later, without writing the file. */
  public void defer(List<EpochEntry> next, long fromOffset) {
    if (!next.equals(entries)) {
      synchronized (this) {
        entries = List.copyOf(next);
        deferredFrom = next.equals(stored) ? NONE : Math.min(deferredFrom, fromOffset);
        unsaved = false;
      }
    }
  }

  /** Returns the first offset whose epoch the file may lack, or {@link Long#MAX_VALUE}. */
  public long deferredFrom() {
    return deferredFrom;
  }

  /** Writes the entries of {@link #defer}, if there are any and the log is open. */
  public synchronized void saveDeferred() throws IOException {
    if (deferredFrom != NONE && !closed) {
      replace(entries);
    }
  }

  /**
   * Writes the entries that an append in progress will pass to {@link #defer}. If the append is undone instead,
   * {@link #save} restores the file.
   */
  public synchronized void saveAhead(List<EpochEntry> next) throws IOException {
    store(next);
    unsaved = !next.equals(entries);
  }

  private void store(List<EpochEntry> next) throws IOException {
    if (!next.equals(stored)) {
      write(directory, next);
      stored = List.copyOf(next);
    }
    deferredFrom = NONE;
  }

  /** Waits for a running {@link #saveDeferred} and disables later ones, because the directory may be removed next. */
  public synchronized void close() {
    closed = true;
  }

  public static void write(CheckpointDirectory directory, List<EpochEntry> entries) throws IOException {
    directory.writeCheckpoint(FILE, encode(entries));
  }

  public static byte[] encode(List<EpochEntry> entries) {
    return ChecksummedText.encode(KIND, entries.stream()
        .map(entry -> entry.epoch() + " " + entry.startOffset()).toList());
  }
}
