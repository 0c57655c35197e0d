package io.ottla.controller.raft.port;

import io.ottla.controller.raft.LogEntry;
import java.util.List;

/**
 * The Raft log on disk.
 *
 * <p>Only the storage thread calls {@link #append}, {@link #truncateFrom} and {@link #flush}. Any thread may call the
 * read methods concurrently, and they see all appended entries. Readers must request only entries that were reported as
 * durable and that no pending write removes. A method that fails throws {@link java.io.UncheckedIOException}. After a
 * failed {@link #flush}, the log must reject every further write and flush.
 *
 * <p>Opening a log repairs a torn tail, flushes the remaining entries, and fails on corruption anywhere else.
 * Immediately after opening, {@code durableIndex() == lastIndex()}.
 */
public interface RaftLog {
  /** Returns the index of the first entry, or the next index if the log is empty. It is 1 until a prefix is dropped. */
  long firstIndex();

  /** Returns the index of the last entry, or {@code firstIndex() - 1} if the log is empty. */
  long lastIndex();

  /**
   * Returns, without I/O, the term at an index in {@code [firstIndex() - 1, lastIndex()]}. The term before the first
   * entry is 0, or that of the snapshot that replaced the prefix. Other indexes throw
   * {@link IndexOutOfBoundsException}.
   */
  long termAt(long index);

  /** Returns, without I/O, {@link LogEntry#sizeInBytes()} of the entry at an index in the log. */
  int sizeAt(long index);

  /**
   * Returns, in order, as many entries starting at {@code fromIndex} as fit both limits, and at least one entry if any
   * exists.
   *
   * @param fromIndex in {@code [firstIndex(), lastIndex() + 1]}, else {@link IndexOutOfBoundsException} is thrown
   * @param maxEntries at least 1
   * @param maxBytes the limit on the sum of {@link LogEntry#sizeInBytes()}
   */
  List<LogEntry> read(long fromIndex, int maxEntries, int maxBytes);

  /**
   * Appends entries without flushing them. A crash may lose any or all of them.
   *
   * @param entries contiguous from {@code lastIndex() + 1}, with non-decreasing terms; otherwise the call throws
   *     {@link IllegalArgumentException} and writes nothing
   */
  void append(List<LogEntry> entries);

  /**
   * Removes the entry at {@code fromIndex} and all later entries. The caller must flush before it appends again.
   *
   * @param fromIndex in {@code [firstIndex(), lastIndex()]}, else {@link IndexOutOfBoundsException} is thrown
   */
  void truncateFrom(long fromIndex);

  /**
   * Deletes the segments that contain only entries up to {@code lastIndex}, which a durable snapshot covers. Later
   * entries remain, and some earlier ones may. The term at the new {@code firstIndex() - 1} remains available. A crash
   * during the call leaves a log that starts at one of the segments.
   *
   * @param lastIndex at most {@link #durableIndex()}; a value below {@code firstIndex()} has no effect
   */
  void dropPrefix(long lastIndex);

  /**
   * Discards the whole log, so that the next entry has index {@code lastIndex + 1} and the term before it is
   * {@code lastTerm}. Called when a durable snapshot ends at an entry that this log does not contain. The reset is
   * durable on return. A crash during the call leaves the old log, part of it, or the new log, and recovery uses the
   * snapshot to distinguish these cases.
   */
  void reset(long lastIndex, long lastTerm);

  /** Makes all previous appends and truncations durable. On return, {@code durableIndex() == lastIndex()}. */
  void flush();

  /** Returns the last index that is guaranteed to survive a crash, which is at most {@link #lastIndex()}. */
  long durableIndex();
}
