package io.ottla.broker.gateway;

import io.ottla.broker.gateway.fetch.BatchPage;
import io.ottla.broker.gateway.fetch.OffsetLookup;
import io.ottla.broker.gateway.fetch.PartitionOffsets;
import io.ottla.broker.gateway.fetch.ReadCommand;
import io.ottla.broker.gateway.fetch.ReadResult;
import io.ottla.broker.gateway.fetch.TopicReadCommand;
import io.ottla.broker.gateway.fetch.TopicReadResult;
import io.ottla.broker.gateway.produce.ProduceCommand;
import io.ottla.broker.gateway.produce.RecordResult;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * The produce and fetch operations, which any broker serves. Methods block. Failures of a whole request are
 * {@link io.ottla.common.error.OttlaException}s: UNKNOWN_TOPIC, UNKNOWN_PARTITION (reads), LEADER_NOT_AVAILABLE,
 * OFFSET_TRIMMED, OFFSET_OUT_OF_RANGE, BUSY, ….
 */
public interface RecordGateway {
  /**
   * Writes the records and waits for the acks. Results are in the order of the records; one record's failure does not
   * fail the others.
   *
   * @param memory holds the records, and takes what the batches need
   * @throws io.ottla.common.error.OttlaException when the topic is unknown, or there is no memory: nothing was written
   */
  List<RecordResult> produce(ProduceCommand command, HeldMemory memory);

  /**
   * Reads committed records, waiting for the first as long as the command allows; an empty result is not an error.
   *
   * @param memory holds the records afterwards; if it is short, fewer records are returned
   */
  ReadResult read(ReadCommand command, HeldMemory memory);

  /** As {@link #read}, but the batches are not taken apart; the command's bytes are theirs. */
  BatchPage readBatches(ReadCommand command, HeldMemory memory);

  /**
   * Reads committed records of all partitions of a topic, waiting for the first as long as the command allows.
   *
   * @param memory holds the records afterwards; if it is short, fewer records are returned
   */
  TopicReadResult readTopic(TopicReadCommand command, HeldMemory memory);

  /**
   * Reads once, only at the positions of the command, and does not wait for a leader. The result lists the unavailable
   * partitions; if all are unavailable, the method throws.
   */
  TopicReadResult look(TopicReadCommand command, HeldMemory memory);

  /**
   * Completes when {@link #look} may find new records, when this broker is about to stop, or after the timeout. A
   * caller that stops waiting must complete the future.
   *
   * @param command with offsets as positions
   */
  CompletableFuture<Object> awaitNews(TopicReadCommand command, long maxWaitMs);

  /** Whether this broker is about to stop, so that clients should wait at another broker. */
  boolean pollsEnded();

  /** Returns the readable ranges of partitions of a topic. A partition whose leader does not respond is left out. */
  Map<Integer, PartitionOffsets> ranges(String topic, List<Integer> partitions, HeldMemory memory);

  /** The readable range of a partition, as its leader knows it. */
  PartitionOffsets offsets(String topic, int partition);

  /**
   * Finds the first committed record at or after a time.
   *
   * @param timestamp milliseconds since 1970, from 0 to {@link
   *     io.ottla.common.wire.replica.ForwardedMessages.ForwardReadRequest#MAX_TIMESTAMP}
   */
  OffsetLookup offsetAt(String topic, int partition, long timestamp);

  /**
   * Deletes the records of a partition below an offset.
   *
   * @param offset the first offset to keep, or -1 to keep nothing of what is committed now
   * @return the first readable offset from now on
   * @throws io.ottla.common.error.OttlaException OFFSET_OUT_OF_RANGE when the offset is beyond the high watermark
   */
  long deleteRecords(String topic, int partition, long offset);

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
