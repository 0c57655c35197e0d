package io.ottla.broker.checkpoint;

import io.ottla.broker.records.fetch.PartitionOffsets;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.remote.RemoteTopic;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The offsets of the tiered and copied partitions that a restore from one checkpoint would lack. */
final class UploadBacklog {
  /** No upload reaches this end. A later high watermark replaces it, because that is an upper bound too. */
  private static final PartitionOffsets UNKNOWN = new PartitionOffsets(0, Long.MAX_VALUE);

  private final Map<TopicIdPartition, Range> missing = new ConcurrentHashMap<>();

  private record Range(long from, long to) {}

  private UploadBacklog() {
  }

  /**
   * Queries the leaders.
   *
   * @param stored the checkpoint's metadata
   * @param latest has every topic and election from before the checkpoint's positions were read
   */
  static UploadBacklog read(StateSource source, MetadataImage stored, MetadataImage latest) {
    UploadBacklog backlog = new UploadBacklog();
    Progress.concurrently(latest.topics().stream().filter(topic -> latest.remote().topic(topic.id()) != null),
        topic -> backlog.add(topic, stored.remote().topic(topic.id()), source.ranges(topic)));
    return backlog;
  }

  private void add(TopicImage topic, @Nullable RemoteTopic remote, Map<Integer, PartitionOffsets> ranges) {
    for (int partition = 0; partition < topic.partitions().size(); partition++) {
      PartitionOffsets range = ranges.getOrDefault(partition, UNKNOWN);
      long uploaded = remote != null && remote.isVerified(partition) ? remote.log(partition).endOffset() : 0;
      // A committed transaction's records can be above the last stable offset, so the high watermark counts.
      missing.put(new TopicIdPartition(topic.id(), partition),
          new Range(Math.max(uploaded, range.beginning()), range.highWatermark()));
    }
  }

  /** Returns whether all partitions of a topic in the checkpoint are known to be uploaded completely. */
  boolean isUploaded(TopicImage topic) {
    return IntStream.range(0, topic.partitions().size())
        .mapToObj(partition -> missing.get(new TopicIdPartition(topic.id(), partition)))
        .allMatch(range -> range != null && range.to() <= range.from());
  }

  /**
   * Returns the ends that still await an upload. Records that were deleted or truncated, or whose topic no longer uses
   * the bucket, await none.
   *
   * @param ends null for the high watermarks of all partitions
   */
  SortedMap<TopicIdPartition, Long> remaining(@Nullable SortedMap<TopicIdPartition, Long> ends) {
    SortedMap<TopicIdPartition, Long> remaining = new TreeMap<>();
    missing.forEach((id, range) -> {
      long end = ends == null ? range.to() : Math.min(range.to(), ends.getOrDefault(id, 0L));
      if (end > range.from()) {
        remaining.put(id, end);
      }
    });
    return remaining;
  }
}
