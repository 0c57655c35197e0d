package io.ottla.broker.coordinator;

import java.util.concurrent.CompletableFuture;

/** Takes calls to the coordinators of one broker. Any thread that may wait a moment. */
@FunctionalInterface
public interface GroupCalls {
  /**
   * Calls a group's coordinator once. The answer fails with an {@link io.ottla.common.error.OttlaException} only:
   * NOT_COORDINATOR or COORDINATOR_LOAD_IN_PROGRESS when another broker, or another moment, is the right one. Its
   * dependents must be short.
   *
   * @param timeoutMs when to give up on another broker, beside what the call itself waits for
   */
  <A> CompletableFuture<A> call(GroupCall<A> call, long timeoutMs);
}
