package io.ottla.broker.records.direct;

import io.ottla.broker.partition.DecompressionLimit;
import io.ottla.common.process.EventLoop;
import io.ottla.common.time.MonotonicClock;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * A serial executor for the produce requests of one connection. It appends them in the order of arrival, without
 * waiting for their acknowledgements, so requests that arrive together share a flush. Small requests run on the event
 * loop, like the batches of the REST API, and all others on a worker. While a request waits for its {@link
 * Verification} or is held (see {@link ProduceOrder}), the later requests wait too. Thread-safe.
 */
public final class ProduceQueue {
  private static final long MIN_RETRY_DELAY_MS = 10;
  private static final long MAX_RETRY_DELAY_MS = 500;
  /** A longer attempt probably includes a pause of the process, which must not use up the time for holding. */
  private static final long MAX_ATTEMPT_MS = 2_000;

  private final Threads threads;
  private final DecompressionLimit decompression;
  private final MonotonicClock clock;
  /** Except for its request counts, used only by the running task. */
  private final ProduceOrder order;
  private final Deque<Entry> queued = new ArrayDeque<>();
  private long queuedCost;
  /** The total time for which requests have been held. Requests that wait together use up their time together. */
  private long heldMs;
  /** Whether a task is scheduled, running or suspended. There is never more than one, which preserves the order. */
  private boolean active;

  /** Runs tasks after a delay, on a thread that may block. */
  public interface Timer {
    void schedule(Runnable task, long delayMs);
  }

  /** The threads that all queues share. */
  record Threads(EventLoop loop, Executor workers, Timer timer) {}

  private record Entry(QueuedProduce request, long heldMsAtArrival) {}

  ProduceQueue(Threads threads, DecompressionLimit decompression, MonotonicClock clock, ProduceOrder order) {
    this.threads = threads;
    this.decompression = decompression;
    this.clock = clock;
    this.order = order;
  }

  void add(QueuedProduce request) {
    synchronized (this) {
      order.requests().onArrived();
      queued.add(new Entry(request, heldMs));
      queuedCost += request.cost();
      if (active) {
        return;
      }
      active = true;
    }
    schedule(request.cost());
  }

  private void schedule(long cost) {
    if (cost > EventLoop.MAX_BYTES || !threads.loop().offer(() -> run(EventLoop.MAX_BYTES))) {
      threads.workers().execute(() -> run(Long.MAX_VALUE));
    }
  }

  private void run(long maxCost) {
    long left = maxCost;
    while (true) {
      Entry next;
      long remainingCost;
      long nextHeldMs;
      synchronized (this) {
        if (queued.isEmpty()) {
          active = false;
          return;
        }
        remainingCost = queuedCost;
        nextHeldMs = heldMs - queued.element().heldMsAtArrival();
        next = queued.element().request().cost() <= left ? queued.remove() : null;
        queuedCost -= next == null ? 0 : next.request().cost();
      }
      if (next == null) {
        schedule(remainingCost);
        return;
      }
      QueuedProduce request = next.request();
      CompletableFuture<?> verified = request.verify();
      if (verified != null) {
        putBack(next);
        verified.thenRun(() -> schedule(request.cost()));
        return;
      }
      left -= request.cost();
      long startMs = clock.millis();
      if (!request.append(order, decompression, nextHeldMs)) {
        long delayMs = Math.clamp(nextHeldMs / 2, MIN_RETRY_DELAY_MS, MAX_RETRY_DELAY_MS);
        long holdMs = delayMs + Math.min(clock.millis() - startMs, MAX_ATTEMPT_MS);
        putBack(next);
        threads.timer().schedule(() -> resume(holdMs), delayMs);
        return;
      }
      order.requests().onProcessed();
    }
  }

  /** Counts a delay at its end, so that the requests that arrived during it count as held too. */
  private void resume(long holdMs) {
    synchronized (this) {
      heldMs += holdMs;
    }
    run(Long.MAX_VALUE);
  }

  private synchronized void putBack(Entry entry) {
    queued.addFirst(entry);
    queuedCost += entry.request().cost();
  }
}
