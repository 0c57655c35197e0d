package io.ottla.broker.records.fetch;

import io.ottla.common.record.BatchCleaning;
import io.ottla.common.record.BatchFormat;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The offsets that a read has skipped because they hold transaction markers or aborted records. Any other offset
 * without a record may have had one that compaction has removed. Not thread-safe.
 */
public final class HiddenOffsets {
  /** By partition, the exclusive end of each range by its first offset. */
  private final Map<Integer, NavigableMap<Long, Long>> ranges = new HashMap<>();

  /** Adds the hidden offsets of the verified batches that a leader has returned. */
  void add(int partition, ByteBuffer batches) {
    for (int at = batches.position(); at < batches.limit(); at += BatchFormat.sizeInBytes(batches, at)) {
      if (BatchCleaning.isHidden(batches, at)) {
        add(partition, BatchFormat.baseOffset(batches, at), BatchFormat.lastOffset(batches, at) + 1);
      }
    }
  }

  /** Adds a range, which must not start before the partition's earlier ranges. */
  public void add(int partition, long from, long to) {
    NavigableMap<Long, Long> known = ranges.computeIfAbsent(partition, _ -> new TreeMap<>());
    Map.Entry<Long, Long> last = known.lastEntry();
    known.merge(last != null && last.getValue() >= from ? last.getKey() : from, to, Math::max);
  }

  /** Returns the number of hidden offsets in a range, whose end is exclusive. */
  public long count(int partition, long from, long to) {
    NavigableMap<Long, Long> known = ranges.get(partition);
    return known == null ? 0
        : known.subMap(Objects.requireNonNullElse(known.floorKey(from), from), to).entrySet().stream()
            .mapToLong(range -> Math.max(0, Math.min(to, range.getValue()) - Math.max(from, range.getKey()))).sum();
  }
}
