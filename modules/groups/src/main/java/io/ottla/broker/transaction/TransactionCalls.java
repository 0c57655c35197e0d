package io.ottla.broker.transaction;

import java.util.concurrent.CompletableFuture;

/** Sends requests to the transaction coordinators on one broker. Thread-safe; the calling thread may block. */
@FunctionalInterface
public interface TransactionCalls {
  /**
   * Sends a request without retries. The future fails only with an {@link io.ottla.common.error.OttlaException}.
   *
   * @param timeoutMs how long to wait for a remote broker
   */
  <A> CompletableFuture<A> call(TransactionCall<A> call, long timeoutMs);

  /** The body of a request to another broker. */
  record Request(String clusterId, TransactionCall<?> call) {}
}
