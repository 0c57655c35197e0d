package io.ottla.broker.gateway.consumer;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Waits of polls. They end with an answer, or all together when this broker is about to stop. A wait that has ended
 * leaves nothing here: thousands of polls come back again and again. Any thread.
 */
public final class PollWaits {
  private final Map<Long, CompletableFuture<Object>> waits = new ConcurrentHashMap<>();
  private final AtomicLong numbers = new AtomicLong();
  private volatile boolean ended;

  /**
   * Completes with the first of these answers, even a failure, or when polls end. Whoever waits no longer completes it.
   */
  public CompletableFuture<Object> any(List<? extends CompletableFuture<?>> answers) {
    CompletableFuture<Object> any = new CompletableFuture<>();
    Long number = numbers.incrementAndGet();
    waits.put(number, any);
    any.thenRun(() -> waits.remove(number));
    answers.forEach(answer -> answer.whenComplete((_, _) -> any.complete(true)));
    if (ended) {
      any.complete(true);
    }
    return any;
  }

  /** No poll waits from now on. */
  public void end() {
    ended = true;
    waits.values().forEach(wait -> wait.complete(true));
  }

  public boolean ended() {
    return ended;
  }

  /** Number of waits; for tests. */
  int size() {
    return waits.size();
  }
}
