package io.ottla.broker.admin.monitor;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Bounds the wait for a node's response. */
final class Responses {
  /** Leaves time to respond to the client within a second. */
  static final long WAIT_MS = 850;

  private Responses() {
  }

  /** Returns a future that never fails, and that is empty if the query fails or takes longer than {@code waitMs}. */
  static <T> CompletableFuture<Optional<T>> within(long waitMs, CompletableFuture<T> query) {
    return query.handle((value, _) -> Optional.ofNullable(value)).completeOnTimeout(Optional.empty(), waitMs,
        TimeUnit.MILLISECONDS);
  }
}
