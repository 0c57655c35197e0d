package io.ottla.cli.backup;

import io.ottla.cli.produce.RecordLineParser;
import io.ottla.cli.produce.RecordLineParser.Summary;
import io.ottla.formats.text.Lines;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The record counts, sizes and first timestamps of a topic in a backup, collected in one pass over its file. The pass
 * also validates the file before the restore changes the cluster.
 */
final class TopicContents implements RestoredTopic {
  /**
   * The maximum on-disk overhead of a record in addition to its key, value and headers. It assumes that the record has
   * its own batch header and compression frame.
   */
  private static final int RECORD_OVERHEAD = 64;

  private final List<PartitionContents> partitions;
  /** Whether the cluster's topic has the records at their original offsets, because it is the source topic. */
  private final boolean inPlace;

  private static final class PartitionContents {
    /** Maps each group or queue offset to the number of records below it. The scan counts from the next lower key. */
    private final NavigableMap<Long, Long> recordsBefore = new TreeMap<>();
    private long records;
    private long bytes;
    private long firstOffset;
    private long endOffset;
    private @Nullable Long lastTimestamp;
    private String lastDigest = "";
    private OptionalLong firstTimestamp = OptionalLong.empty();

    private void add(Summary summary) {
      Long timestamp = summary.timestamp();
      if (records == 0 && timestamp != null) {
        firstTimestamp = OptionalLong.of(timestamp);
      }
      firstOffset = records == 0 ? summary.offset() : firstOffset;
      endOffset = summary.offset() + 1;
      lastTimestamp = timestamp;
      records++;
      bytes += summary.bytes() + summary.bytes() / 100 + RECORD_OVERHEAD;
      Long next = recordsBefore.higherKey(summary.offset());
      if (next != null) {
        recordsBefore.merge(next, 1L, Long::sum);
      }
    }
  }

  private TopicContents(List<PartitionContents> partitions, boolean inPlace) {
    this.partitions = partitions;
    this.inPlace = inPlace;
  }

  /** @param offsets by partition, the offsets that {@link #translate} will be called with */
  static TopicContents scan(InputStream records, int partitionCount, Map<Integer, Set<Long>> offsets)
      throws IOException {
    TopicContents contents = new TopicContents(new ArrayList<>(), false);
    for (int number = 0; number < partitionCount; number++) {
      PartitionContents partition = new PartitionContents();
      offsets.getOrDefault(number, Set.of()).forEach(offset -> partition.recordsBefore.put(offset, 0L));
      contents.partitions.add(partition);
    }
    Map<Integer, byte[]> lastLines = new HashMap<>();
    Lines lines = new Lines(records, false);
    for (byte[] line = lines.next(); line != null; line = lines.next()) {
      Summary summary = RecordLineParser.summarize(lines.lineNumber(), line);
      if (summary.partition() < 0 || summary.partition() >= partitionCount) {
        throw new IOException("line " + lines.lineNumber() + " names partition " + summary.partition()
            + ", but the topic has " + partitionCount + " partitions");
      }
      contents.partitions.get(summary.partition()).add(summary);
      lastLines.put(summary.partition(), line);
    }
    for (Map.Entry<Integer, byte[]> last : lastLines.entrySet()) {
      contents.partitions.get(last.getKey()).lastDigest = RecordLineParser.digest(last.getValue());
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

  @Override
  public int partitionCount() {
    return partitions.size();
  }

  long records(int partition) {
    return partitions.get(partition).records;
  }

  @Override
  public boolean isEmpty() {
    return partitions.stream().allMatch(partition -> partition.records == 0);
  }

  /** Returns these records as they are in the source topic, where no offset has changed. */
  TopicContents inPlace() {
    return new TopicContents(partitions, true);
  }

  @Override
  public long end(int partition) {
    return inPlace ? partitions.get(partition).endOffset : records(partition);
  }

  /** Returns whether a line in the format of a backup has the timestamp and content of a partition's last record. */
  boolean isLast(int partition, byte[] line) throws IOException {
    PartitionContents stored = partitions.get(partition);
    return stored.lastDigest.equals(RecordLineParser.digest(line)) && (stored.lastTimestamp == null
        || stored.lastTimestamp.equals(RecordLineParser.summarize(1, line).timestamp()));
  }

  /**
   * Converts an original offset to the offset in the cluster's topic. In a restored topic, that is the number of
   * earlier records in the backup.
   */
  @Override
  public long translate(int partition, long offset) {
    if (inPlace) {
      return Math.min(offset, end(partition));
    }
    Map.Entry<Long, Long> counted = partitions.get(partition).recordsBefore.floorEntry(offset);
    return counted == null ? 0 : counted.getValue();
  }

  @Override
  public long shift(int partition) {
    return inPlace ? 0 : partitions.get(partition).firstOffset;
  }

  @Override
  public OptionalLong oldestFirstTimestamp() {
    return partitions.stream().flatMapToLong(partition -> partition.firstTimestamp.stream()).min();
  }

  @Override
  public long largestPartitionBytes() {
    return partitions.stream().mapToLong(partition -> partition.bytes).max().orElse(0);
  }
}
