package io.ottla.broker.queue.core;

import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A counter of one partition's records, such as the lost ones. A failover can keep any prefix of an operation's state
 * records, so a separate record for the total would count some records twice or never. Instead, each page and the
 * header store the total that they and the earlier state records make final, and the highest stored total applies.
 */
final class RunningTotal {
  /** The position of the counts that only the header makes final, because it is written after all pages. */
  static final long IN_HEADER = Long.MAX_VALUE;

  private final NavigableMap<Long, Long> unwritten = new TreeMap<>();
  private long written;
  private long total;

  long total() {
    return total;
  }

  /** @param offset an offset in the page whose change makes the count final, or {@link #IN_HEADER} */
  void add(long offset, long count) {
    unwritten.merge(offset, count, Long::sum);
    total += count;
  }

  /** Returns the total to store in the record that covers the offsets up to this one. Offsets must ascend. */
  long writeUpTo(long lastOffset) {
    if (written < total) {
      SortedMap<Long, Long> covered = unwritten.headMap(lastOffset, true);
      written += covered.values().stream().mapToLong(Long::longValue).sum();
      covered.clear();
    }
    return written;
  }

  void restore(long stored) {
    written = Math.max(written, stored);
    total = written;
  }
}
