package io.ottla.broker.coordinator;

import java.util.concurrent.CompletableFuture;

/** Lets a partition leader or a group coordinator check that it takes part in a transaction. Thread-safe. */
@FunctionalInterface
public interface TransactionVerifier {
  /**
   * Sends the request to the transaction's coordinator without blocking, and retries it during a failover. The future
   * fails only with an {@link io.ottla.common.error.OttlaException}.
   */
  CompletableFuture<Long> join(TransactionCall.Join call);
}
