package io.ottla.broker.group;

import java.util.concurrent.CompletableFuture;

/** Sends requests to the group coordinators on one broker. Thread-safe; the calling thread may block briefly. */
@FunctionalInterface
public interface GroupCalls {
  /**
   * Sends a request to a group's coordinator, without retries. The future fails only with an
   * {@link io.ottla.common.error.OttlaException}. NOT_COORDINATOR means that the request must go to another broker, and
   * COORDINATOR_LOAD_IN_PROGRESS that it must be retried later. Callbacks on the future must be short.
   *
   * @param timeoutMs how long to wait for a remote broker, in addition to the request's own wait time
   */
  <A> CompletableFuture<A> call(GroupCall<A> call, long timeoutMs);
}
