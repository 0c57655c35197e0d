package io.ottla.broker.gateway.fetch;

import io.ottla.broker.gateway.AccessCheck;
import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.partition.ReadPosition;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A stateless read of all partitions of a topic.
 *
 * @param positions where to begin, in the order in which partitions take their turns
 * @param start where to begin in partitions that have no position
 * @param maxBytes bound on key and value bytes; at least one record is returned when there is one
 * @param minBytes answer as soon as this much is there
 * @param maxRecords bound on the number of records
 * @param timeoutMs how long to wait for the first record of any partition; 0 does not wait
 * @param topicId the topic that the positions belong to, null for the one that has the name now; another one under the
 *     name is UNKNOWN_TOPIC_ID
 * @param check runs while the read waits, and ends it with an exception
 */
public record TopicReadCommand(String topic, List<ReadPosition> positions, OffsetSpec start, int maxBytes, int minBytes,
    int maxRecords, int timeoutMs, @Nullable UUID topicId, AccessCheck check) {

  /** Creates a read without a check. */
  public TopicReadCommand(String topic, List<ReadPosition> positions, OffsetSpec start, int maxBytes, int minBytes,
      int maxRecords, int timeoutMs, @Nullable UUID topicId) {
    this(topic, positions, start, maxBytes, minBytes, maxRecords, timeoutMs, topicId, AccessCheck.NONE);
  }

  /** Returns the same read with this check. */
  public TopicReadCommand checkedBy(AccessCheck access) {
    return new TopicReadCommand(topic, positions, start, maxBytes, minBytes, maxRecords, timeoutMs, topicId, access);
  }
}
