package io.ottla.cli.backup;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The offsets of a partition that belong to the transactions that were open at a {@link BackupPoint}. */
final class OmittedRecords {
  /** The exclusive end of each range, by its first offset. */
  private final NavigableMap<Long, Long> ranges = new TreeMap<>();

  private OmittedRecords() {
  }

  /** Reads the stored batches, because only these name the producer of a record. */
  static OmittedRecords find(StoredBatches batches, BackupPoint.End end) {
    OmittedRecords omitted = new OmittedRecords();
    batches.forEach(end.open().values().stream().reduce(end.highWatermark(), Math::min), end.highWatermark(), batch -> {
      if (batch.first() >= end.open().getOrDefault(batch.producerId(), Long.MAX_VALUE)) {
        omitted.add(batch.first(), batch.end());
      }
    });
    return omitted;
  }

  private void add(long from, long to) {
    Map.Entry<Long, Long> last = ranges.lastEntry();
    ranges.put(last != null && last.getValue() >= from ? last.getKey() : from, to);
  }

  boolean contains(long offset) {
    Map.Entry<Long, Long> range = ranges.floorEntry(offset);
    return range != null && offset < range.getValue();
  }
}
