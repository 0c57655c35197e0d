package io.ottla.broker.partition;

import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The partitions this broker leads, for callers that know the partition's id: the client gateway and calls forwarded by
 * other brokers. Any thread; nothing here blocks longer than a write into the page cache. Futures are completed, never
 * exceptionally, by the broker's own threads: dependents must be short, or run elsewhere.
 */
public interface PartitionService {
  /** How soon to look again where nothing tells of news. */
  long LOOK_AGAIN_MS = 50;

  /**
   * Appends one batch and waits for its acks.
   *
   * @param batch one whole record batch as a producer makes it; handed over: offsets and leader epoch are stamped into
   *     it
   * @param acks 0, 1 or -1 (all)
   * @param timeoutMs how long the acks may take before the outcome is REQUEST_TIMED_OUT
   */
  CompletableFuture<AppendOutcome> append(TopicIdPartition partition, ByteBuffer batch, int acks, long timeoutMs);

  /**
   * Reads committed batches.
   *
   * @param from where to begin
   * @param maxBytes bound on the bytes of batches; one whole batch is returned even if it is larger
   * @param minBytes answer as soon as this much is committed
   * @param maxWaitMs how long to wait for it; 0 does not wait
   * @param memory what the batches are taken from; with little room there are fewer, with none the outcome is BUSY
   */
  CompletableFuture<ReadOutcome> read(TopicIdPartition partition, OffsetSpec from, int maxBytes, int minBytes,
      long maxWaitMs, HeldMemory memory);

  /**
   * Reads committed batches of several partitions of a topic, without waiting for any.
   *
   * @param positions in the order in which they are served
   * @param maxBytes bound for all of them, shared equally; one whole batch is returned even if it is larger
   * @return outcomes in the order of the positions; fewer when the last ones were not read for want of room
   */
  default CompletableFuture<List<ReadOutcome>> readMany(UUID topicId, List<ReadPosition> positions, int maxBytes,
      HeldMemory memory) {
    int share = Math.max(1, maxBytes / Math.max(1, positions.size()));
    List<CompletableFuture<ReadOutcome>> reads = positions.stream()
        .map(one -> read(new TopicIdPartition(topicId, one.partition()), one.from(), share, 0, 0, memory)).toList();
    return CompletableFuture.allOf(reads.toArray(CompletableFuture[]::new))
        .thenApply(_ -> reads.stream().map(CompletableFuture::join).toList());
  }

  /**
   * Deletes the records of a partition below an offset. Blocks until the leader has answered. Done twice it is done
   * once.
   *
   * @param offset the first offset to keep, or {@link
   *     io.ottla.common.wire.replica.ForwardedMessages.ForwardReadRequest#LATEST} for the high watermark
   * @return the first readable offset from now on
   * @throws io.ottla.common.error.OttlaException OFFSET_OUT_OF_RANGE when the offset is beyond the high watermark;
   *     NOT_LEADER, ...
   */
  long deleteRecords(TopicIdPartition partition, long offset);

  /**
   * Waits until {@link #readMany} from the same positions may find something: records, or another leader. The default
   * looks again soon.
   *
   * @param maxWaitMs completes at the latest then
   */
  default CompletableFuture<Boolean> awaitNews(UUID topicId, List<ReadPosition> positions, long maxWaitMs) {
    return new CompletableFuture<Boolean>().completeOnTimeout(true, Math.min(maxWaitMs, LOOK_AGAIN_MS),
        TimeUnit.MILLISECONDS);
  }
}
