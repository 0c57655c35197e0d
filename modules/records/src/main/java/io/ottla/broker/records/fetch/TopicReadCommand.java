package io.ottla.broker.records.fetch;

import io.ottla.broker.partition.Isolation;
import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.partition.ReadPosition;
import io.ottla.broker.security.AccessCheck;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A stateless read of several partitions of a topic.
 *
 * @param positions the start positions, in the order in which the partitions are served
 * @param start the start position for partitions that are not in {@code positions}
 * @param maxBytes the limit on key and value bytes; at least one record is returned if any is available
 * @param minBytes the read returns as soon as this many bytes are available
 * @param timeoutMs how long to wait for the first record of any partition; 0 to return immediately
 * @param topicId the expected topic id, or null to accept any; a mismatch fails with UNKNOWN_TOPIC_ID
 * @param check runs periodically while the read waits, and aborts the read by throwing
 * @param maxHeapBytes the limit on the heap size of the records; at least one record is returned if any is available
 * @param listedOnly whether the read omits the partitions that are not in {@code positions}
 * @param oneBacklog whether the read may omit all but one of the partitions that can fill the page alone
 */
public record TopicReadCommand(String topic, List<ReadPosition> positions, OffsetSpec start, int maxBytes, int minBytes,
    int maxRecords, int timeoutMs, @Nullable UUID topicId, AccessCheck check, long maxHeapBytes, Isolation isolation,
    boolean listedOnly, boolean oneBacklog) {
  public TopicReadCommand(String topic, List<ReadPosition> positions, OffsetSpec start, int maxBytes, int minBytes,
      int maxRecords, int timeoutMs, @Nullable UUID topicId, AccessCheck check, long maxHeapBytes,
      Isolation isolation) {
    this(topic, positions, start, maxBytes, minBytes, maxRecords, timeoutMs, topicId, check, maxHeapBytes, isolation,
        false, false);
  }

  /** Creates a read of committed transactions. */
  public TopicReadCommand(String topic, List<ReadPosition> positions, OffsetSpec start, int maxBytes, int minBytes,
      int maxRecords, int timeoutMs, @Nullable UUID topicId, AccessCheck check, long maxHeapBytes) {
    this(topic, positions, start, maxBytes, minBytes, maxRecords, timeoutMs, topicId, check, maxHeapBytes,
        Isolation.READ_COMMITTED);
  }

  public TopicReadCommand(String topic, List<ReadPosition> positions, OffsetSpec start, int maxBytes, int minBytes,
      int maxRecords, int timeoutMs, @Nullable UUID topicId) {
    this(topic, positions, start, maxBytes, minBytes, maxRecords, timeoutMs, topicId, AccessCheck.NONE);
  }

  public TopicReadCommand(String topic, List<ReadPosition> positions, OffsetSpec start, int maxBytes, int minBytes,
      int maxRecords, int timeoutMs, @Nullable UUID topicId, AccessCheck check) {
    this(topic, positions, start, maxBytes, minBytes, maxRecords, timeoutMs, topicId, check, Long.MAX_VALUE);
  }

  public TopicReadCommand checkedBy(AccessCheck access) {
    return new TopicReadCommand(topic, positions, start, maxBytes, minBytes, maxRecords, timeoutMs, topicId, access,
        maxHeapBytes, isolation, listedOnly, oneBacklog);
  }

  /** Returns this read with another limit on its bytes. */
  public TopicReadCommand limitedTo(int bytes) {
    return bytes == maxBytes ? this
        : new TopicReadCommand(topic, positions, start, bytes, Math.min(minBytes, bytes), maxRecords, timeoutMs,
            topicId, check, maxHeapBytes, isolation, listedOnly, oneBacklog);
  }

  public TopicReadCommand with(Isolation level) {
    return new TopicReadCommand(topic, positions, start, maxBytes, minBytes, maxRecords, timeoutMs, topicId, check,
        maxHeapBytes, level, listedOnly, oneBacklog);
  }

  /** Returns a read of only these partitions, which keeps the order of their positions. */
  public TopicReadCommand only(List<Integer> partitions) {
    Set<Integer> unlisted = new LinkedHashSet<>(partitions);
    List<ReadPosition> listed = new ArrayList<>();
    for (ReadPosition at : positions) {
      if (unlisted.remove(at.partition())) {
        listed.add(at);
      }
    }
    unlisted.forEach(partition -> listed.add(new ReadPosition(partition, start)));
    return new TopicReadCommand(topic, List.copyOf(listed), start, maxBytes, minBytes, maxRecords, timeoutMs, topicId,
        check, maxHeapBytes, isolation, true, oneBacklog);
  }
}
