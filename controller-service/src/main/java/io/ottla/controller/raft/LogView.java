package io.ottla.controller.raft;

import io.ottla.controller.raft.port.RaftLog;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The Raft core's view of the log: the entries on disk plus an in-memory tail that the storage thread has not persisted
 * yet. Entries up to {@link #durableIndex} are read from the {@link RaftLog}, where no pending write affects them.
 * Later entries are read from memory. The first index advances here before the storage thread deletes anything, so the
 * core never reads a deleted entry.
 *
 * <p>Invariant: {@code firstIndex - 1 <= durableIndex <= lastIndex}.
 */
public final class LogView {
  private final RaftLog log;
  private final List<LogEntry> tail = new ArrayList<>();
  private final Deque<PendingWrite> pending = new ArrayDeque<>();
  private long firstIndex;
  private long termBeforeFirst;
  private long durableIndex;
  private long nextWriteId = 1;
  private @Nullable SnapshotId resetTo;
  private long truncateFrom;
  private final List<LogEntry> appended = new ArrayList<>();
  private long dropTo;

  LogView(RaftLog log) {
    this.log = log;
    this.firstIndex = log.firstIndex();
    this.termBeforeFirst = log.termAt(firstIndex - 1);
    this.durableIndex = log.lastIndex();
    if (log.durableIndex() != durableIndex) {
      throw new RaftInvariantException(
          "log opened with durable index " + log.durableIndex() + " but last index " + durableIndex);
    }
  }

  /** Returns the index known to be committed at startup: the newest snapshot's last index, or 0 without one. */
  long committedAtStart(@Nullable Snapshot newest) {
    if (newest == null) {
      if (firstIndex != 1) {
        throw new RaftInvariantException("log begins at " + firstIndex + " and there is no snapshot");
      }
      return 0;
    }
    SnapshotId id = newest.id();
    if (id.lastIndex() < firstIndex - 1 || id.lastIndex() > lastIndex() || !matches(id.lastIndex(), id.lastTerm())) {
      throw new RaftInvariantException(
          "snapshot " + id + " is inconsistent with the log [" + firstIndex + ", " + lastIndex() + "]");
    }
    return id.lastIndex();
  }

  public long firstIndex() {
    return firstIndex;
  }

  /** Returns the index of the last entry, whether or not the entry is durable. */
  public long lastIndex() {
    return durableIndex + tail.size();
  }

  public long lastTerm() {
    return termAt(lastIndex());
  }

  /** Returns the last index known to be on disk, in the log or in a snapshot. */
  public long durableIndex() {
    return durableIndex;
  }

  /** Returns the term at an index in {@code [firstIndex - 1, lastIndex]}. */
  public long termAt(long index) {
    if (index == firstIndex - 1) {
      return termBeforeFirst;
    }
    if (index < firstIndex) {
      throw new IndexOutOfBoundsException("index " + index + " is before the log's first index " + firstIndex);
    }
    return index > durableIndex ? tail.get((int) (index - durableIndex - 1)).term() : log.termAt(index);
  }

  /**
   * Returns whether the log has an entry of the given term at the given index. An index below {@code firstIndex - 1} is
   * committed and always matches.
   */
  public boolean matches(long index, long term) {
    return index < firstIndex - 1 || (index <= lastIndex() && termAt(index) == term);
  }

  /** Returns the entries starting at {@code fromIndex} that fit both limits, and at least one entry if any exists. */
  public List<LogEntry> read(long fromIndex, int maxEntries, int maxBytes) {
    if (fromIndex < firstIndex) {
      throw new IndexOutOfBoundsException("index " + fromIndex + " is before the log's first index " + firstIndex);
    }
    if (fromIndex <= durableIndex) {
      return log.read(fromIndex, (int) Math.min(maxEntries, durableIndex - fromIndex + 1), maxBytes);
    }
    var found = new ArrayList<LogEntry>();
    long bytes = 0;
    for (int at = (int) (fromIndex - durableIndex - 1); at < tail.size() && found.size() < maxEntries; at++) {
      bytes += tail.get(at).sizeInBytes();
      if (bytes > maxBytes && !found.isEmpty()) {
        break;
      }
      found.add(tail.get(at));
    }
    return found;
  }

  /**
   * Returns the first index of the consecutive entries that have the same term as the entry at {@code index}. The
   * search does not go back to {@code floor} or below.
   */
  public long firstIndexOfTermAt(long index, long floor) {
    long term = termAt(index);
    long first = index;
    while (first - 1 > Math.max(floor, firstIndex - 1) && termAt(first - 1) == term) {
      first--;
    }
    return first;
  }

  /** Returns how many of the last durable entries up to {@code index} fit both limits. */
  int countTail(long index, int maxEntries, long maxBytes) {
    long last = Math.min(index, durableIndex);
    long bytes = 0;
    int count = 0;
    while (count < maxEntries && last - count >= firstIndex) {
      bytes += log.sizeAt(last - count);
      if (bytes > maxBytes) {
        break;
      }
      count++;
    }
    return count;
  }

  /** Appends an entry in memory. The driver writes it to disk after the current {@link RaftCore#step}. */
  void append(LogEntry entry) {
    if (entry.index() != lastIndex() + 1 || entry.term() < lastTerm()) {
      throw new RaftInvariantException("entry " + entry + " cannot follow " + lastIndex() + ":" + lastTerm());
    }
    tail.add(entry);
    appended.add(entry);
  }

  /** Removes the entries from the given index on. Must precede any other write in the same {@link RaftCore#step}. */
  void truncateFrom(long index) {
    if (index < firstIndex || index > lastIndex() || truncateFrom != 0 || resetTo != null || !appended.isEmpty()) {
      throw new RaftInvariantException(
          "cannot truncate from " + index + " in [" + firstIndex + ", " + lastIndex() + "]");
    }
    truncateFrom = index;
    int kept = (int) Math.max(0, index - durableIndex - 1);
    tail.subList(kept, tail.size()).clear();
    durableIndex = Math.min(durableIndex, index - 1);
    pending.forEach(write -> write.lastIndex = Math.min(write.lastIndex, index - 1));
  }

  /** Replaces the whole log, including entries that are still being written, with a durable snapshot. */
  public void reset(SnapshotId snapshot) {
    if (truncateFrom != 0 || !appended.isEmpty()) {
      throw new RaftInvariantException("cannot reset to " + snapshot + " in a step that writes entries");
    }
    resetTo = snapshot;
    tail.clear();
    pending.forEach(write -> write.lastIndex = 0);
    firstIndex = snapshot.lastIndex() + 1;
    termBeforeFirst = snapshot.lastTerm();
    durableIndex = snapshot.lastIndex();
  }

  /** Discards any entries up to and including the given index. A durable snapshot must cover them. */
  void dropTo(long index) {
    if (index < firstIndex) {
      return;
    }
    if (index > durableIndex) {
      throw new RaftInvariantException("cannot drop entries up to " + index + ": the durable index is " + durableIndex);
    }
    termBeforeFirst = termAt(index);
    firstIndex = index + 1;
    dropTo = index;
  }

  /** Combines the current Raft step's log changes into one pending write. Returns null if there are none. */
  @Nullable
  LogWrite takeWrite() {
    if (resetTo == null && truncateFrom == 0 && appended.isEmpty() && dropTo == 0) {
      return null;
    }
    var write = new LogWrite(nextWriteId++, resetTo, truncateFrom, appended, dropTo);
    pending.add(new PendingWrite(write.writeId(), lastIndex()));
    resetTo = null;
    truncateFrom = 0;
    appended.clear();
    dropTo = 0;
    return write;
  }

  /** Marks the write with the given id and all earlier writes as durable. */
  void persisted(long writeId) {
    if (writeId >= nextWriteId) {
      throw new RaftInvariantException("write " + writeId + " was reported as persisted but was never issued");
    }
    for (PendingWrite write = pending.peek(); write != null && write.writeId <= writeId; write = pending.peek()) {
      pending.remove();
      if (write.lastIndex > durableIndex) {
        tail.subList(0, (int) (write.lastIndex - durableIndex)).clear();
        durableIndex = write.lastIndex;
      }
    }
  }

  /** A write in progress, and the last index that it makes durable unless a later write removes that entry. */
  private static final class PendingWrite {
    private final long writeId;
    private long lastIndex;

    PendingWrite(long writeId, long lastIndex) {
      this.writeId = writeId;
      this.lastIndex = lastIndex;
    }
  }
}
