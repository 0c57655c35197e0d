package io.ottla.broker.records.fetch;

import io.ottla.broker.partition.ReadPosition;
import io.ottla.common.error.OttlaException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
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
 * @param remoteFailures the errors of the unavailable partitions whose next records the bucket has not delivered
 */
public record TopicReadResult(UUID topicId, List<PartitionRecords> records, List<ReadPosition> next,
    List<Integer> unavailable, @Nullable OttlaException lost, HiddenOffsets hidden,
    Map<Integer, OttlaException> remoteFailures) {
  /** Creates the result of a read that has skipped no control batches or aborted records. */
  public TopicReadResult(UUID topicId, List<PartitionRecords> records, List<ReadPosition> next,
      List<Integer> unavailable, @Nullable OttlaException lost) {
    this(topicId, records, next, unavailable, lost, new HiddenOffsets(), Map.of());
  }

  /** Returns one of the bucket's errors if there are no records, or else null. A corrupt object comes first. */
  public @Nullable OttlaException remoteFailure() {
    return records.isEmpty() ? worst(remoteFailures) : null;
  }

  static @Nullable OttlaException worst(Map<Integer, OttlaException> failures) {
    return failures.values().stream().min(Comparator.comparing(failure -> failure.code().retriable())).orElse(null);
  }

  /** Returns this result, unless it has no records and a partition cannot continue because an object is corrupt. */
  public TopicReadResult unlessCorrupt() {
    OttlaException remoteFailure = remoteFailure();
    if (remoteFailure != null && !remoteFailure.code().retriable()) {
      throw remoteFailure;
    }
    return this;
  }
}
