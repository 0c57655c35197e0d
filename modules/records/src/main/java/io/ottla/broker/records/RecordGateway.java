package io.ottla.broker.records;

import io.ottla.broker.partition.ReplicaChoice;
import io.ottla.broker.records.fetch.BatchPage;
import io.ottla.broker.records.fetch.OffsetLookup;
import io.ottla.broker.records.fetch.PartitionOffsets;
import io.ottla.broker.records.fetch.ReadCommand;
import io.ottla.broker.records.fetch.ReadResult;
import io.ottla.broker.records.fetch.TopicReadCommand;
import io.ottla.broker.records.fetch.TopicReadResult;
import io.ottla.broker.records.produce.ProduceCommand;
import io.ottla.broker.records.produce.ProduceGuard;
import io.ottla.broker.records.produce.RecordResult;
import io.ottla.broker.security.AccessCheck;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The produce and fetch operations, which any broker serves. Methods block. Failures of a whole request are
 * {@link io.ottla.common.error.OttlaException}s: UNKNOWN_TOPIC, UNKNOWN_PARTITION (reads), LEADER_NOT_AVAILABLE,
 * OFFSET_TRIMMED, OFFSET_OUT_OF_RANGE, BUSY, ….
 */
public interface RecordGateway {
  /**
   * Writes the records and waits for the requested acknowledgements. The results are in the order of the records. The
   * failure of one record does not fail the others.
   *
   * @param memory the request's memory, which holds the records and is also charged for the batches
   * @throws io.ottla.common.error.OttlaException if the topic is unknown or no memory is available; nothing was written
   */
  List<RecordResult> produce(ProduceCommand command, HeldMemory memory);

  /**
   * Returns whether any partition has committed records of a request with this key, within the idempotency window.
   *
   * @throws io.ottla.common.error.OttlaException if the result depends on a leader that does not report it
   */
  boolean isWritten(String topic, ProduceGuard.IdempotencyKey key);

  /**
   * Reads committed records from one partition, and waits up to the command's timeout for the first record. An empty
   * result is not an error.
   *
   * @param memory is charged with the returned records; if memory is low, fewer records are returned
   */
  ReadResult read(ReadCommand command, HeldMemory memory);

  /** Like {@link #read}, but returns whole batches without decoding them; the byte limits apply to the batches. */
  BatchPage readBatches(ReadCommand command, HeldMemory memory);

  /**
   * Reads committed records from all partitions of a topic, and waits up to the command's timeout for the first record.
   *
   * @param memory is charged with the returned records; if memory is low, fewer records are returned
   */
  TopicReadResult readTopic(TopicReadCommand command, HeldMemory memory);

  /**
   * Reads only the partitions that the command has positions for, without waiting for records or for a leader. The
   * result lists the unavailable partitions; if all are unavailable, the method throws.
   */
  TopicReadResult readNow(TopicReadCommand command, HeldMemory memory);

  /**
   * Returns a future that completes when {@link #readNow} may find new records, when this broker is about to stop, or
   * after the timeout. A caller that stops waiting must complete the future.
   *
   * @param command a command whose positions are all absolute offsets
   */
  CompletableFuture<Object> awaitRecords(TopicReadCommand command, long maxWaitMs);

  /** Returns a gateway that reads records from these replicas. Offset ranges and lookups stay with the leaders. */
  default RecordGateway readingFrom(ReplicaChoice replica) {
    return this; // a gateway without followers
  }

  /** Returns whether this broker is about to stop, so that clients should poll another broker. */
  boolean pollsEnded();

  /** Returns the readable ranges of partitions of a topic. A partition whose leader does not respond is left out. */
  Map<Integer, PartitionOffsets> ranges(String topic, List<Integer> partitions, HeldMemory memory);

  /** Returns the readable offset range of a partition, as reported by its leader. */
  PartitionOffsets offsets(String topic, int partition);

  /**
   * Finds the first committed record whose timestamp is at or after the given time. If an aborted record matches first,
   * the result is the next committed record.
   *
   * @param timestamp milliseconds since the epoch, from 0 to
   *     {@link io.ottla.common.wire.replica.ForwardedMessages.ForwardReadRequest#MAX_TIMESTAMP}
   */
  OffsetLookup offsetAt(String topic, int partition, long timestamp);

  /**
   * Deletes the records of a partition below an offset.
   *
   * @param offset the first offset to keep, or -1 to delete all records below the last stable offset
   * @param topicId the expected topic id, or null to accept any; a mismatch fails with UNKNOWN_TOPIC_ID
   * @return the new log start offset
   * @throws io.ottla.common.error.OttlaException OFFSET_OUT_OF_RANGE if the offset is beyond the high watermark
   */
  long deleteRecords(String topic, int partition, long offset, @Nullable UUID topicId);

  /**
   * Applies the producer quota before the request body is read. The call is optional: {@link #produce} applies the
   * quota in any case.
   *
   * @throws OttlaException THROTTLED
   */
  default void admitProduce() {
    // a gateway without clients has no quotas
  }

  /**
   * Starts a produce stream. The stream must run the returned check between its batches and while it is idle. The check
   * blocks while the user is over the producer quota.
   *
   * @throws OttlaException THROTTLED
   */
  default AccessCheck openStream(String topic) {
    return AccessCheck.NONE;
  }
}
