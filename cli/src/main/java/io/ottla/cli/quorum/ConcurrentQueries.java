package io.ottla.cli.quorum;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * A scatter-gather with a grace period for stragglers. A paused server accepts connections, so a client cannot tell it
 * from a slow handshake. The first response shows how long a handshake currently takes.
 *
 * @param limit the longest total wait
 * @param grace how long the other servers get after the first response, unless that response itself took longer
 */
record ConcurrentQueries(Duration limit, Duration grace) {
  interface Query<S, R> {
    R send(S server) throws InterruptedException;
  }

  /**
   * Returns the results that have arrived in time, and interrupts the other queries.
   *
   * @param isResponse distinguishes a server's response from a failure, which does not start the grace period
   */
  <S, R> Map<S, R> send(Collection<S> servers, Query<S, R> query, Predicate<R> isResponse)
      throws InterruptedException {
    Map<S, R> results = new HashMap<>();
    ExecutorService threads = Executors.newThreadPerTaskExecutor(Thread.ofPlatform().daemon().factory());
    try {
      CompletionService<Map.Entry<S, R>> ended = new ExecutorCompletionService<>(threads);
      for (S server : servers) {
        var _ = ended.submit(() -> Map.entry(server, query.send(server)));
      }
      long startNanos = System.nanoTime();
      long allowedNanos = limit.toNanos();
      for (int i = 0; i < servers.size(); i++) {
        var next = ended.poll(allowedNanos - (System.nanoTime() - startNanos), TimeUnit.NANOSECONDS);
        if (next == null) {
          break;
        }
        Map.Entry<S, R> result = next.get();
        results.put(result.getKey(), result.getValue());
        if (isResponse.test(result.getValue())) {
          long elapsedNanos = System.nanoTime() - startNanos;
          allowedNanos = Math.min(allowedNanos, elapsedNanos + Math.max(elapsedNanos, grace.toNanos()));
        }
      }
      return results;
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
    } finally {
      threads.shutdownNow();
    }
  }
}
