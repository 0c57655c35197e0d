package io.ottla.broker.coordinator;

import io.ottla.broker.coordinator.core.Participants;
import io.ottla.broker.coordinator.core.Producer;
import io.ottla.broker.partition.TransactionCheck;
import io.ottla.common.id.TopicIdPartition;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Lets a partition leader or a group coordinator check that it takes part in a transaction. Thread-safe. */
@FunctionalInterface
public interface TransactionVerifier extends TransactionCheck {
  /**
   * A request for the serial number of the producer's ongoing transaction, which must have these participants.
   *
   * @param add whether to add the missing participants, and to start a transaction if none is ongoing
   */
  record Join(String id, Producer producer, Participants participants, boolean add) {}

  /**
   * Sends the request to the transaction's coordinator without blocking, and retries it during a failover. The future
   * fails only with an {@link io.ottla.common.error.OttlaException}.
   */
  CompletableFuture<Long> join(Join request);

  @Override
  default CompletableFuture<Long> verify(String transactionalId, long producerId, short producerEpoch,
      List<TopicIdPartition> partitions) {
    return join(new Join(transactionalId, new Producer(producerId, producerEpoch),
        Participants.of(partitions, List.of()), false));
  }
}
