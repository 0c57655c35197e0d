package io.ottla.broker.gateway;

import io.ottla.broker.partition.PartitionService;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Produce and read from any broker. Calls block; callers run on virtual threads. Failures of a whole call are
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

  /** As the other form, where memory is bounded otherwise. */
  default List<RecordResult> produce(ProduceCommand command) {
    return produce(command, HeldMemory.unlimited());
  }

  /**
   * Reads committed records, waiting for the first as long as the command allows; an empty result is not an error.
   *
   * @param memory holds the records afterwards; with little room there are fewer of them
   */
  ReadResult read(ReadCommand command, HeldMemory memory);

  /** As the other form, where memory is bounded otherwise. */
  default ReadResult read(ReadCommand command) {
    return read(command, HeldMemory.unlimited());
  }

  /** As {@link #read}, but the batches are not taken apart; the command's bytes are theirs. */
  BatchPage readBatches(ReadCommand command, HeldMemory memory);

  /**
   * Reads committed records of all partitions of a topic, waiting for the first as long as the command allows.
   *
   * @param memory holds the records afterwards; with little room there are fewer of them
   */
  TopicReadResult readTopic(TopicReadCommand command, HeldMemory memory);

  /**
   * Looks once for records at the positions of the command, and at no others. What cannot be read now is told by the
   * result, or, when that is all of it, by an exception; nothing waits for a leader.
   */
  TopicReadResult look(TopicReadCommand command, HeldMemory memory);

  /**
   * Completes when {@link #look} may find more, when this broker is about to stop, or at the latest after that time.
   * Whoever waits no longer completes it. The default looks again soon.
   *
   * @param command with offsets as positions
   */
  default CompletableFuture<Object> awaitNews(TopicReadCommand command, long maxWaitMs) {
    return new CompletableFuture<>().completeOnTimeout(true, Math.min(maxWaitMs, PartitionService.LOOK_AGAIN_MS),
        TimeUnit.MILLISECONDS);
  }

  /** Whether this broker is about to stop, so that clients should rather wait elsewhere. */
  default boolean pollsEnded() {
    return false;
  }

  /** Returns the readable ranges of partitions of a topic. A partition whose leader does not respond is left out. */
  default Map<Integer, PartitionOffsets> ranges(String topic, List<Integer> partitions, HeldMemory memory) {
    Map<Integer, PartitionOffsets> ranges = new HashMap<>();
    for (int partition : partitions) {
      try {
        ranges.put(partition, offsets(topic, partition));
      } catch (OttlaException e) {
        // left out
      }
    }
    return ranges;
  }

  /** The readable range of a partition, as its leader knows it. */
  PartitionOffsets offsets(String topic, int partition);

  /**
   * Finds the first committed record at or after a time.
   *
   * @param timestamp milliseconds since 1970, from 0 to {@link io.ottla.common.wire.ForwardReadRequest#MAX_TIMESTAMP}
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
