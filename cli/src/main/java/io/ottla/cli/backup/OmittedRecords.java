package io.ottla.cli.backup;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.Maintenance.Partition;
import io.ottla.cli.client.Reply;
import io.ottla.cli.client.Topics;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The offsets of a partition that belong to the transactions that were open at a {@link BackupPoint}. */
final class OmittedRecords {
  private static final String BATCHES = "application/vnd.kafka.records.v1+octet-stream";
  private static final int PAGE_BYTES = 1 << 20;
  private static final int GONE = 410;
  // The positions of fields in the header of a Kafka record batch, which starts with its base offset.
  private static final int LENGTH = 8;
  private static final int LAST_OFFSET_DELTA = 23;
  private static final int PRODUCER_ID = 43;

  /** The exclusive end of each range, by its first offset. */
  private final NavigableMap<Long, Long> ranges = new TreeMap<>();

  private OmittedRecords() {
  }

  /** Reads the stored batches, because only these name the producer of a record. */
  static OmittedRecords find(ClusterClient client, Partition partition, String topicId, BackupPoint.End end) {
    OmittedRecords omitted = new OmittedRecords();
    long next = end.open().values().stream().reduce(end.highWatermark(), Math::min);
    while (next < end.highWatermark()) {
      Reply page = client.read("/topics/" + ClusterClient.segment(partition.topic()) + "/partitions/"
          + partition.number() + "/records?isolation=read_uncommitted&timeout=1000&max_bytes=" + PAGE_BYTES
          + "&offset=" + next + "&topic_id=" + topicId, BATCHES);
      if (page.status() == GONE) {
        next = Math.max(next + 1, new Topics(client).offsets(partition.topic(), partition.number()).beginning());
        continue;
      }
      omitted.addBatches(ByteBuffer.wrap(ClusterClient.checked(page).body()), end.open());
      next = page.headers().firstValueAsLong("Next-Offset").orElseThrow();
    }
    return omitted;
  }

  private void addBatches(ByteBuffer batches, Map<Long, Long> open) {
    for (int at = 0; at < batches.limit(); at += LENGTH + Integer.BYTES + batches.getInt(at + LENGTH)) {
      long first = batches.getLong(at);
      if (first >= open.getOrDefault(batches.getLong(at + PRODUCER_ID), Long.MAX_VALUE)) {
        add(first, first + batches.getInt(at + LAST_OFFSET_DELTA) + 1);
      }
    }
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
