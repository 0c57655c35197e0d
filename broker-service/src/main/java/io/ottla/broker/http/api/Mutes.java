package io.ottla.broker.http.api;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;

/**
 * The connections that an overloaded broker has told to come back later, and does not read until then, as Kafka mutes a
 * throttled client. A refusal costs up to a third of a produce, so clients that come back at once would take the
 * processors from those that are served. One thread at a time.
 */
final class Mutes {
  static final int MAX_SECONDS = 5;
  /** Mutes grow, up to their limit, until about this many requests are served for one that is refused. */
  private static final int SERVED_PER_REFUSED = 8;

  private final PriorityQueue<Mute> mutes = new PriorityQueue<>(Comparator.comparingLong(Mute::endMs));

  /**
   * @param seconds what the client is told as {@code Retry-After}
   * @param end completed when the connection is to be read again
   */
  record Mute(int seconds, long endMs, CompletableFuture<Void> end) {}

  /** @param servedPerSecond about how many requests the broker gets through */
  Mute add(long nowMs, int servedPerSecond) {
    int seconds = Math.min(MAX_SECONDS, 1 + SERVED_PER_REFUSED * mutes.size() / Math.max(1, servedPerSecond));
    Mute mute = new Mute(seconds, nowMs + seconds * 1_000L, new CompletableFuture<>());
    mutes.add(mute);
    return mute;
  }

  /** Forgets those that end by then; the caller completes them. */
  List<Mute> takeUntil(long ms) {
    List<Mute> ended = new ArrayList<>();
    while (!mutes.isEmpty() && mutes.element().endMs() <= ms) {
      ended.add(mutes.remove());
    }
    return ended;
  }

  boolean isEmpty() {
    return mutes.isEmpty();
  }
}
