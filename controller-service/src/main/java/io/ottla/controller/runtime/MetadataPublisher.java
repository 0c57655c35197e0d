package io.ottla.controller.runtime;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.EntryId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory buffer of committed and applied entries, from which brokers fetch the metadata log by long polling.
 * Entries before the start index are available only in a snapshot. This class is thread-safe.
 *
 * <p>Invariant: the buffer holds the entries from {@code startIndex} on, without gaps.
 */
public final class MetadataPublisher {
  private static final int MAX_ENTRIES = 10_000;
  /** The limit for the entries that a snapshot covers. One entry with a schema can have more than a megabyte. */
  static final long MAX_COVERED_BYTES = 8 * 1024 * 1024;

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition grown = lock.newCondition();
  private final List<Entry> entries = new ArrayList<>();
  private long startIndex = 1;
  private EntryId beforeStart = EntryId.NONE;
  private boolean closed;

  /**
   * A committed entry.
   *
   * @param json the records as a JSON array in UTF-8; {@code []} for entries that concern only the quorum
   */
  public record Entry(long index, long term, byte[] json) {}

  /**
   * The result of a read: zero or more entries starting at the requested {@code fromIndex}.
   *
   * @param endIndex the last committed and applied index
   * @param logStartIndex the first index that is still available
   * @param previous the entry before {@code fromIndex}, or null if it has not been published or has been dropped
   */
  public record Page(List<Entry> entries, long fromIndex, long endIndex, long logStartIndex,
      @Nullable EntryId previous) {
    /** Returns whether the requested entries have been dropped, so the reader must fetch a snapshot instead. */
    public boolean snapshotRequired() {
      return fromIndex < logStartIndex;
    }
  }

  /**
   * Discards all entries after a snapshot has been loaded or installed, and wakes up waiting readers.
   *
   * @param last the snapshot's last entry, which must not precede the last published entry; publishing continues at
   *     the next index
   */
  void reset(EntryId last) {
    long index = last.index();
    lock.lock();
    try {
      if (index < end()) {
        throw new IllegalStateException(
            "a snapshot at index " + index + " was installed after entry " + end() + " was published");
      }
      entries.clear();
      startIndex = index + 1;
      beforeStart = last;
      grown.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Drops all entries before the given index, which a snapshot must cover. The caller chooses an index that leaves some
   * entries for slightly lagging brokers.
   */
  void dropBefore(long index) {
    lock.lock();
    try {
      long first = Math.min(index, end() + 1);
      if (first > startIndex) {
        beforeStart = idAt(first - 1);
        entries.subList(0, (int) (first - startIndex)).clear();
        startIndex = first;
      }
    } finally {
      lock.unlock();
    }
  }

  /** Drops the oldest entries up to a snapshot's index, until the rest of them fit {@link #MAX_COVERED_BYTES}. */
  void limitCoveredBy(long snapshotIndex) {
    lock.lock();
    try {
      long bytes = 0;
      for (long index = Math.min(snapshotIndex, end()); index >= startIndex; index--) {
        bytes += entries.get((int) (index - startIndex)).json().length;
        if (bytes > MAX_COVERED_BYTES) {
          dropBefore(index + 1);
          return;
        }
      }
    } finally {
      lock.unlock();
    }
  }

  /** Adds an entry that is committed and applied. */
  void publish(Entry entry) {
    lock.lock();
    try {
      if (entry.index() != end() + 1) {
        throw new IllegalStateException("entry " + entry.index() + " published after " + end());
      }
      entries.add(entry);
      grown.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /** Returns the last committed and applied index. */
  public long endIndex() {
    lock.lock();
    try {
      return end();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Reads entries starting at {@code fromIndex}, waiting up to {@code maxWaitMs} if none is available yet.
   *
   * @param fromIndex at least 1; if that entry has been dropped, an empty page that requires a snapshot is returned
   *     immediately
   * @param maxBytes the limit on the total size of the entries; the first entry is returned even if it is larger
   * @throws OttlaException CONTROLLER_NOT_AVAILABLE if there are no more entries and this controller is shutting down
   */
  public Page read(long fromIndex, int maxBytes, long maxWaitMs) throws InterruptedException {
    if (fromIndex < 1) {
      throw new OttlaException(ErrorCode.INVALID_REQUEST, "fromIndex=" + fromIndex + " must be at least 1");
    }
    lock.lock();
    try {
      long nanos = TimeUnit.MILLISECONDS.toNanos(maxWaitMs);
      while (end() < fromIndex && nanos > 0 && !closed) {
        nanos = grown.awaitNanos(nanos);
      }
      if (closed && end() < fromIndex) {
        // An empty page would make the reader keep polling this controller, although other controllers have the
        // entries.
        throw new OttlaException(ErrorCode.CONTROLLER_NOT_AVAILABLE, "this controller is shutting down; retry at "
            + "another controller");
      }
      return fromIndex < startIndex || fromIndex > end() + 1
          ? new Page(List.of(), fromIndex, end(), startIndex, null)
          : new Page(collect(fromIndex, maxBytes), fromIndex, end(), startIndex, idAt(fromIndex - 1));
    } finally {
      lock.unlock();
    }
  }

  /**
   * Returns whether an entry of this recovery epoch is missing from the published log. A controller that lags also
   * lacks entries. An entry that has been dropped counts as missing only if its term is impossible.
   */
  public boolean lacks(EntryId entry) {
    lock.lock();
    try {
      return entry.index() > end()
          ? entry.recoveryEpoch() == beforeStart.recoveryEpoch()
          : idAt(entry.index()).conflictsWith(entry);
    } finally {
      lock.unlock();
    }
  }

  /** For an index before the start, returns the last dropped entry. */
  private EntryId idAt(long index) {
    if (index < startIndex) {
      return beforeStart;
    }
    Entry entry = entries.get((int) (index - startIndex));
    return beforeStart.sibling(entry.index(), entry.term(), entry.json());
  }

  private List<Entry> collect(long fromIndex, int maxBytes) {
    List<Entry> page = new ArrayList<>();
    long bytes = 0;
    for (long index = fromIndex; index <= end() && page.size() < MAX_ENTRIES; index++) {
      Entry entry = entries.get((int) (index - startIndex));
      bytes += entry.json().length;
      if (bytes > maxBytes && !page.isEmpty()) {
        break;
      }
      page.add(entry);
    }
    return page;
  }

  private long end() {
    return startIndex + entries.size() - 1;
  }

  /** Wakes up all waiting readers, and prevents later reads from waiting. */
  void close() {
    lock.lock();
    try {
      closed = true;
      grown.signalAll();
    } finally {
      lock.unlock();
    }
  }
}
