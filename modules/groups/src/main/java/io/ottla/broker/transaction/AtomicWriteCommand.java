package io.ottla.broker.transaction;

import io.ottla.broker.group.core.OffsetCommit;
import io.ottla.broker.records.produce.Handling;
import io.ottla.broker.records.produce.ProduceGuard.IdempotencyKey;
import io.ottla.broker.records.produce.ProducerRecord;
import io.ottla.broker.records.typed.RecordEncodings;
import io.ottla.broker.transaction.core.AtomicWrite;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The records and offsets that one client request commits in a single transaction.
 *
 * @param topics the topic of each record
 * @param records the records in request order, which is preserved within each partition; may be empty
 * @param commit the offsets to commit, or null
 * @param timeoutMs how long the transaction may take before it is aborted
 * @param key identifies the retries of the request, or null
 * @param encodings describes the keys and values, which a typed topic or a selected schema may convert
 */
public record AtomicWriteCommand(List<String> topics, List<ProducerRecord> records, @Nullable Commit commit,
    int timeoutMs, @Nullable IdempotencyKey key, RecordEncodings encodings, Handling handling) {
  /** The limit keeps the result of a write within {@link AtomicWrite#MAX_RESULT_LENGTH}. */
  public static final int MAX_PARTITIONS = 2_500;

  /**
   * The offsets of one consumer group.
   *
   * @param consumer the member that must own the partitions, or null if the group must have no members
   */
  public record Commit(String group, @Nullable String consumer, List<OffsetCommit> offsets) {}

  public AtomicWriteCommand {
    if (topics.size() != records.size()) {
      throw new IllegalArgumentException(records.size() + " records have " + topics.size() + " topics");
    }
  }

  /** Returns each topic once, in the order of the first records. */
  public List<String> distinctTopics() {
    return topics.stream().distinct().toList();
  }

  /** Returns the error for a request that exceeds {@link #MAX_PARTITIONS}. */
  public static OttlaException tooManyPartitions() {
    return ErrorCode.REQUEST_TOO_LARGE.exception(
        "An atomic write may contain records for at most " + MAX_PARTITIONS + " partitions. Split the request.");
  }
}
