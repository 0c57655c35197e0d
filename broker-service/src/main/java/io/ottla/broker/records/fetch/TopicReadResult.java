package io.ottla.broker.records.fetch;

import io.ottla.broker.partition.ReadPosition;
import io.ottla.common.error.OttlaException;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The result of reading several partitions of a topic.
 *
 * @param records committed records; a partition can occur more than once, in ascending offset order
 * @param next the next position of each partition, in the order in which the next read serves them. An unavailable
 *     partition keeps its position
 * @param unavailable the partitions that could not be read, usually because they have no leader
 * @param lost the error if a position is out of range, or null. If set, there are no records, and {@code next} has
 *     moved that position into the log's range
 * @param remoteFailure if there are no records, the error of an unavailable partition whose records are in the bucket
 */
public record TopicReadResult(UUID topicId, List<PartitionRecords> records, List<ReadPosition> next,
    List<Integer> unavailable, @Nullable OttlaException lost, HiddenOffsets hidden,
    @Nullable OttlaException remoteFailure) {
  /** Creates the result of a read that has skipped no control batches or aborted records. */
  public TopicReadResult(UUID topicId, List<PartitionRecords> records, List<ReadPosition> next,
      List<Integer> unavailable, @Nullable OttlaException lost) {
    this(topicId, records, next, unavailable, lost, new HiddenOffsets(), null);
  }

  /** Returns this result, unless it has no records and a partition cannot continue because an object is corrupt. */
  public TopicReadResult unlessCorrupt() {
    if (remoteFailure != null && !remoteFailure.code().retriable()) {
      throw remoteFailure;
    }
    return this;
  }
}
