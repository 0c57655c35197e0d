package io.ottla.broker.records.fetch;

import io.ottla.broker.partition.ReadOutcome;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.record.BatchFormat;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * The readable ends and the record sizes that recent reads have found. They predict which partitions can fill a page
 * alone. A wrong prediction only costs another request. Thread-safe.
 */
public final class Backlogs {
  private static final int MAX_PARTITIONS = 4_096;

  /** In the order of the last reads. */
  private final SequencedMap<TopicIdPartition, Backlog> known = new LinkedHashMap<>();

  private record Backlog(long end, double bytesPerOffset) {}

  /** Records the result of a read. A partition that has no further records is not worth remembering. */
  synchronized void onRead(TopicIdPartition partition, ReadOutcome.Ok found, long end) {
    long next = found.nextOffset();
    if (next < end && next > found.startOffset()) {
      long firstOffset = BatchFormat.baseOffset(found.batches(), found.batches().position());
      known.putLast(partition, new Backlog(end, (double) found.batches().remaining() / (next - firstOffset)));
      if (known.size() > MAX_PARTITIONS) {
        known.pollFirstEntry();
      }
    }
  }

  synchronized boolean fillsPage(TopicIdPartition partition, long offset, int pageBytes) {
    Backlog backlog = known.get(partition);
    return backlog != null && (backlog.end() - offset) * backlog.bytesPerOffset() >= pageBytes;
  }
}
