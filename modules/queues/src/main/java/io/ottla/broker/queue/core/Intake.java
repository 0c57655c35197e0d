package io.ottla.broker.queue.core;

import io.ottla.broker.coordinator.core.Now;
import io.ottla.common.record.Record;
import java.util.List;
import java.util.function.LongBinaryOperator;

/** Applies the records of a read, with the results of the filter, to a partition and to the {@link RecordCache}. */
final class Intake {
  private final QueueState queue;
  private final RecordCache cache;
  private boolean filtered;

  Intake(QueueState queue, RecordCache cache) {
    this.queue = queue;
    this.cache = cache;
  }

  /** Returns whether the filter has settled or failed any record since the last call. */
  boolean takeFiltered() {
    boolean result = filtered;
    filtered = false;
    return result;
  }

  /** Admits new records. Returns false if the partition has reached a limit before the last record. */
  boolean admit(QueuePartition partition, List<Record> found, long next, FilterResults results,
      LongBinaryOperator removed, Now now) {
    int misses = 0;
    for (Record record : found) {
      if (!partition.canAdmit()) {
        return false;
      }
      if (record.offset() >= partition.next() && queue.rules().isFilteredOut(results, record.offset())) {
        misses++;
      } else if (record.offset() >= partition.next()) {
        countPassed(partition, record.offset(), true, misses, removed);
        misses = 0;
        long key = queue.order().isEnabled() ? KeyOrder.hash(record.key()) : KeyOrder.UNKNOWN;
        Entry entry =
            partition.admit(record.offset(), record.timestamp(), DeliverAt.of(record.headers()), null, key, now);
        if (passes(partition, entry, results, now)) {
          cache.offer(entry, record);
        }
      }
    }
    countPassed(partition, next, false, misses, removed);
    partition.advanceTo(next);
    return true;
  }

  /** Counts the non-matching and the lost records below an offset. They get no entries. */
  private void countPassed(QueuePartition partition, long offset, boolean admitted, int misses,
      LongBinaryOperator removed) {
    partition.countGap(offset, admitted, misses == 0 ? removed : (from, to) -> removed.applyAsLong(from, to) - misses);
    if (misses > 0) {
      partition.countFiltered(admitted ? offset : RunningTotal.IN_HEADER, misses);
      filtered = true;
    }
  }

  /** Returns whether a record matches. Any other record is settled or fails, once it could be delivered. */
  private boolean passes(QueuePartition partition, Entry entry, FilterResults results, Now now) {
    boolean miss = queue.rules().isFilteredOut(results, entry.offset);
    String error = results.error(entry.offset);
    if (miss && entry.state == Entry.State.AVAILABLE) {
      partition.deliveries().settleFiltered(entry);
      filtered = true;
    } else if (error != null && partition.available().contains(entry)) {
      partition.deliveries().failFilter(entry, error, now);
      filtered = true;
    }
    return !miss && error == null;
  }

  /** Caches admitted records again, sets their unknown keys, and forgets those that the topic no longer has. */
  void refill(QueuePartition partition, List<Record> found, long from, long next, FilterResults results,
      Now now) {
    long gap = from;
    for (Record record : found) {
      if (gap < record.offset()) {
        partition.forget(gap, record.offset()); // removed by compaction
      }
      gap = record.offset() + 1;
      Entry entry = partition.entry(record.offset());
      if (entry != null) {
        if (queue.order().isEnabled() && entry.key() == KeyOrder.UNKNOWN) {
          partition.setKey(entry, KeyOrder.hash(record.key()));
        }
        if (passes(partition, entry, results, now)) {
          cache.offer(entry, record);
        }
      }
    }
    partition.forget(gap, next);
  }
}
