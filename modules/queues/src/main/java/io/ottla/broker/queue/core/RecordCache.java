package io.ottla.broker.queue.core;

import io.ottla.broker.coordinator.core.Now;
import io.ottla.common.record.Record;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A short-lived cache of a queue's available records. An ordered queue also caches the next records of each key, so
 * that an acknowledgement needs no read. The cache has only records that match the current filter, so no other record
 * is leased.
 */
final class RecordCache {
  private static final long MAX_CACHED_BYTES = 2L * ReadAhead.MAX_READ_BYTES;
  /** Blocked records are cached only below this size, so that they alone never cause an eviction. */
  private static final long MAX_BLOCKED_BYTES = MAX_CACHED_BYTES * 3 / 4;
  private static final int MIN_CACHED_PER_KEY = 4;

  private final QueueState queue;
  private final Map<Entry, Record> records = new HashMap<>();
  /** By the hash of a key, about how many of its cached records are blocked. */
  private final Map<Long, Integer> blockedByKey = new HashMap<>();
  private long heapBytes;
  private long filledMs;
  private long bytesPerRecord = ReadAhead.MAX_READ_BYTES;
  /** The filter that the cached records have passed. */
  private @Nullable String filter;

  RecordCache(QueueState queue) {
    this.queue = queue;
  }

  /** Returns the average heap size of the records of the last read. */
  long bytesPerRecord() {
    return bytesPerRecord;
  }

  long heapBytes() {
    return heapBytes;
  }

  /** Clears the cache if it is too old or too large. */
  void evict(Now now) {
    if (now.monotonicMs() - filledMs > ReadAhead.MAX_AGE_MS || heapBytes > MAX_CACHED_BYTES) {
      clear();
    }
    followFilter();
  }

  private void clear() {
    records.clear();
    blockedByKey.clear();
    heapBytes = 0;
  }

  /** Clears the cache if the filter has changed. */
  void followFilter() {
    if (!queue.rules().isCurrentFilter(filter, queue.definition().settings())) {
      filter = queue.definition().settings().filter();
      clear();
    }
  }

  @Nullable
  Record get(Entry entry) {
    return records.get(entry);
  }

  void remove(Entry entry) {
    Record record = records.remove(entry);
    heapBytes -= record == null ? 0 : ReadAhead.heapBytes(record);
    if (!blockedByKey.isEmpty()) {
      blockedByKey.computeIfPresent(entry.key(), (_, count) -> count == 1 ? null : count - 1);
    }
  }

  /** Prepares to cache the records of a read. */
  void beginRead(List<Record> found, Now now) {
    followFilter();
    if (records.isEmpty()) {
      filledMs = now.monotonicMs();
    }
    if (!found.isEmpty()) {
      bytesPerRecord = found.stream().mapToLong(ReadAhead::heapBytes).sum() / found.size();
    }
  }

  /** Caches a record if it can be delivered now or soon. */
  void offer(Entry entry, Record record) {
    if (entry.state == Entry.State.AVAILABLE && (!entry.isBlocked() || isNeededSoon(entry))
        && records.putIfAbsent(entry, record) == null) {
      heapBytes += ReadAhead.heapBytes(record);
      if (entry.isBlocked()) {
        blockedByKey.merge(entry.key(), 1, Integer::sum);
      }
    }
  }

  /**
   * Returns whether a blocked record follows records that can be delivered, within its key's share of the cache.
   * Without equal shares, the keys that find the cache full would need a read for each delivery.
   */
  private boolean isNeededSoon(Entry blocked) {
    long share = Math.max(MIN_CACHED_PER_KEY, ReadAhead.MAX_READ_BYTES / bytesPerRecord / queue.order().keys());
    if (heapBytes >= MAX_BLOCKED_BYTES || blockedByKey.getOrDefault(blocked.key(), 0) >= share
        || records.containsKey(blocked)) {
      return false;
    }
    Entry previous = queue.order().previous(blocked);
    return previous.state == Entry.State.LEASED || records.containsKey(previous);
  }
}
