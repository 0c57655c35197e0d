package io.ottla.broker.queue.core;

import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * Prevents the starvation of the records that probes have resumed in one partition. The lowest offset is read first, so
 * each unreadable record that becomes due would otherwise suspend them again before their read. Not thread-safe.
 */
final class ResumedRecords {
  /**
   * The first offsets of the lowest and the highest run of records that a probe has resumed. The other runs are
   * omitted, because each one can cost a failed read.
   */
  private final NavigableSet<Long> starts = new TreeSet<>();
  private long lastOffset;

  void add(long first, long last) {
    lastOffset = starts.isEmpty() ? last : Math.max(lastOffset, last);
    starts.add(first);
    starts.subSet(starts.first(), false, starts.last(), false).clear();
  }

  /** Returns whether an offset precedes a run that still has an available record. */
  boolean comeAfter(long offset, EntryIndex entries) {
    Entry waiting = starts.isEmpty() ? null : entries.available().ceiling(new Entry(starts.first()));
    if (waiting == null || waiting.offset > lastOffset) {
      starts.clear();
    }
    return !starts.isEmpty() && offset < starts.first();
  }

  /** Follows a failed read, and returns the offset below which the failure suspends records. */
  long onFailure(long offset, EntryIndex entries) {
    starts.headSet(offset, true).clear();
    return comeAfter(offset, entries) ? starts.first() : Long.MAX_VALUE;
  }
}
