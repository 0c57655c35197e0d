package io.ottla.broker.records.routing;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Tracks the waits of long polls, so that all of them can be ended when this broker is about to stop. A completed wait
 * is removed, because thousands of repeated polls would otherwise leak memory. Thread-safe.
 */
public final class PollWaits {
  private final Map<Long, CompletableFuture<Object>> waits = new ConcurrentHashMap<>();
  private final AtomicLong numbers = new AtomicLong();
  private volatile boolean ended;

  /**
   * Returns a future that completes when any of these futures completes, even exceptionally, or when {@link #end} is
   * called. A caller that stops waiting must complete the returned future.
   */
  public CompletableFuture<Object> any(List<? extends CompletableFuture<?>> responses) {
    CompletableFuture<Object> any = new CompletableFuture<>();
    Long number = numbers.incrementAndGet();
    waits.put(number, any);
    any.thenRun(() -> waits.remove(number));
    responses.forEach(response -> response.whenComplete((_, _) -> any.complete(true)));
    if (ended) {
      any.complete(true);
    }
    return any;
  }

  /** Ends all current and future waits. */
  public void end() {
    ended = true;
    waits.values().forEach(wait -> wait.complete(true));
  }

  public boolean ended() {
    return ended;
  }

  /** Returns the number of outstanding waits. Visible for testing. */
  int size() {
    return waits.size();
  }
}
