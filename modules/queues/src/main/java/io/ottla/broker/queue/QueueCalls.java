package io.ottla.broker.queue;

import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import java.util.concurrent.CompletableFuture;

/** Sends requests to the queue coordinators on one broker. Thread-safe; the calling thread may block briefly. */
@FunctionalInterface
public interface QueueCalls {
  /**
   * Sends a request without retries. The future fails only with an {@link OttlaException}, and its callbacks must be
   * short.
   *
   * @param timeoutMs how long to wait for a remote broker
   * @param memory is charged with the response of a remote broker
   */
  <A> CompletableFuture<A> call(QueueCall<A> call, long timeoutMs, HeldMemory memory);
}
