package io.ottla.broker.coordinator;

import io.ottla.broker.partition.TransactionCheck;
import io.ottla.broker.transaction.TransactionCall;
import io.ottla.broker.transaction.core.Participants;
import io.ottla.broker.transaction.core.Producer;
import io.ottla.common.id.TopicIdPartition;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Lets a partition leader or a group coordinator check that it takes part in a transaction. Thread-safe. */
@FunctionalInterface
public interface TransactionVerifier extends TransactionCheck {
  /**
   * Sends the request to the transaction's coordinator without blocking, and retries it during a failover. The future
   * fails only with an {@link io.ottla.common.error.OttlaException}.
   */
  CompletableFuture<Long> join(TransactionCall.Join call);

  @Override
  default CompletableFuture<Long> verify(String transactionalId, long producerId, short producerEpoch,
      List<TopicIdPartition> partitions) {
    return join(new TransactionCall.Join(transactionalId, new Producer(producerId, producerEpoch),
        Participants.of(partitions, List.of()), false));
  }
}
