package io.ottla.broker.partition;

import io.ottla.common.id.TopicIdPartition;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The port through which a leader verifies a transaction with its coordinator. Thread-safe. */
@FunctionalInterface
public interface TransactionCheck {
  /**
   * Returns the serial of the producer's ongoing transaction, provided that it has these partitions. Does not block.
   * The future always completes, and fails only with an {@link io.ottla.common.error.OttlaException}.
   */
  CompletableFuture<Long> verify(String transactionalId, long producerId, short producerEpoch,
      List<TopicIdPartition> partitions);
}
