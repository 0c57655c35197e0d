package io.ottla.broker.partition;

import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Reads the partitions of one broker for consumers. The rules of {@link PartitionService} for threads apply. */
public interface PartitionReader {
  /** The polling interval for cases in which no notification of new records is available. */
  long POLL_INTERVAL_MS = 50;

  /**
   * Reads committed batches. The replica replaces those that the consumer must not see with empty batches.
   *
   * @param from the position at which to start
   * @param maxBytes the size limit for the batches; one whole batch is returned even if it is larger
   * @param minBytes the read completes as soon as this many bytes are committed
   * @param maxWaitMs how long to wait for {@code minBytes}, or 0 not to wait
   * @param memory the reservation to which the batches are charged; low memory reduces the result, and no memory fails
   *     it with BUSY
   */
  CompletableFuture<ReadOutcome> read(TopicIdPartition partition, OffsetSpec from, Isolation isolation, int maxBytes,
      int minBytes,
      long maxWaitMs, HeldMemory memory);

  /**
   * Reads committed batches from several partitions of a topic, without waiting for new records.
   *
   * @param positions the partitions and offsets, in the order in which they are read
   * @param maxBytes the total size limit, shared equally; one whole batch is returned even if it is larger
   * @return the results in the order of the positions; trailing positions are omitted once the size limit is reached
   */
  default CompletableFuture<List<ReadOutcome>> readMany(UUID topicId, List<ReadPosition> positions, Isolation isolation,
      int maxBytes, HeldMemory memory) {
    int share = Math.max(1, maxBytes / Math.max(1, positions.size()));
    List<CompletableFuture<ReadOutcome>> reads = positions.stream()
        .map(one -> read(new TopicIdPartition(topicId, one.partition()), one.from(), isolation, share, 0, 0, memory))
        .toList();
    return CompletableFuture.allOf(reads.toArray(CompletableFuture[]::new))
        .thenApply(_ -> reads.stream().map(CompletableFuture::join).toList());
  }

  /**
   * Returns a future that completes when {@link #readMany} from the same positions may return new records or report a
   * leader change. The default implementation completes after a short polling interval.
   *
   * @param maxWaitMs the maximum time until the future completes
   */
  default CompletableFuture<Boolean> awaitRecords(UUID topicId, List<ReadPosition> positions, Isolation isolation,
      long maxWaitMs) {
    return new CompletableFuture<Boolean>().completeOnTimeout(true, Math.min(maxWaitMs, POLL_INTERVAL_MS),
        TimeUnit.MILLISECONDS);
  }
}
