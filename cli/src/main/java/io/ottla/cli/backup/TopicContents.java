package io.ottla.cli.backup;

import io.ottla.cli.produce.RecordLineParser;
import io.ottla.cli.produce.RecordLineParser.Summary;
import io.ottla.formats.text.Lines;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;

/**
 * The record counts, sizes and first timestamps of a topic in a backup, collected in one pass over its file. The pass
 * also validates the file before the restore changes the cluster.
 */
final class TopicContents {
  /**
   * The maximum on-disk overhead of a record in addition to its key, value and headers. It assumes that the record has
   * its own batch header and compression frame.
   */
  private static final int RECORD_OVERHEAD = 64;

  private final List<PartitionContents> partitions = new ArrayList<>();

  private static final class PartitionContents {
    /** Maps each group or queue offset to the number of records below it. The scan counts from the next lower key. */
    private final NavigableMap<Long, Long> recordsBefore = new TreeMap<>();
    private long records;
    private long bytes;
    private long firstOffset;
    private OptionalLong firstTimestamp = OptionalLong.empty();

    private void add(Summary summary) {
      Long timestamp = summary.timestamp();
      if (records == 0 && timestamp != null) {
        firstTimestamp = OptionalLong.of(timestamp);
      }
      firstOffset = records == 0 ? summary.offset() : firstOffset;
      records++;
      bytes += summary.bytes() + summary.bytes() / 100 + RECORD_OVERHEAD;
      Long next = recordsBefore.higherKey(summary.offset());
      if (next != null) {
        recordsBefore.merge(next, 1L, Long::sum);
      }
    }
  }

  private TopicContents() {
  }

  /** @param offsets by partition, the offsets that {@link #translate} will be called with */
  static TopicContents scan(InputStream records, int partitionCount, Map<Integer, Set<Long>> offsets)
      throws IOException {
    TopicContents contents = new TopicContents();
    for (int number = 0; number < partitionCount; number++) {
      PartitionContents partition = new PartitionContents();
      offsets.getOrDefault(number, Set.of()).forEach(offset -> partition.recordsBefore.put(offset, 0L));
      contents.partitions.add(partition);
    }
    Lines lines = new Lines(records, false);
    for (byte[] line = lines.next(); line != null; line = lines.next()) {
      Summary summary = RecordLineParser.summarize(lines.lineNumber(), line);
      if (summary.partition() < 0 || summary.partition() >= partitionCount) {
        throw new IOException("line " + lines.lineNumber() + " names partition " + summary.partition()
            + ", but the topic has " + partitionCount + " partitions");
      }
      contents.partitions.get(summary.partition()).add(summary);
    }
    for (PartitionContents partition : contents.partitions) {
      long total = 0;
      for (Map.Entry<Long, Long> entry : partition.recordsBefore.entrySet()) {
        total += entry.getValue();
        entry.setValue(total);
      }
    }
    return contents;
  }

  int partitionCount() {
    return partitions.size();
  }

  long records(int partition) {
    return partitions.get(partition).records;
  }

  /** Converts an original offset to the restored offset, which is the number of earlier records in the backup. */
  long translate(int partition, long offset) {
    Map.Entry<Long, Long> counted = partitions.get(partition).recordsBefore.floorEntry(offset);
    return counted == null ? 0 : counted.getValue();
  }

  /** Returns the original offset of a partition's first record, or 0 if it has none. */
  long firstOffset(int partition) {
    return partitions.get(partition).firstOffset;
  }

  /**
   * Returns the oldest timestamp among the first records of the partitions. Time-based retention deletes nothing until
   * the first record of a partition has expired.
   */
  OptionalLong oldestFirstTimestamp() {
    return partitions.stream().flatMapToLong(partition -> partition.firstTimestamp.stream()).min();
  }

  /** Returns an upper bound of the largest partition's size on disk. */
  long largestPartitionBytes() {
    return partitions.stream().mapToLong(partition -> partition.bytes).max().orElse(0);
  }
}
