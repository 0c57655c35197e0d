package io.ottla.broker.gateway.direct;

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
 * Verification}, the later requests wait too, and the queue holds no thread. Thread-safe.
 */
public final class ProduceQueue {
  private final EventLoop loop;
  private final Executor workers;
  private final DecompressionLimit decompression;
  private final MonotonicClock clock;
  /** Used only by the running task. */
  private final RetryDetector retries = new RetryDetector();
  private final Deque<QueuedProduce> queued = new ArrayDeque<>();
  private long queuedCost;
  /** Whether a task is scheduled, running or suspended. There is never more than one, which preserves the order. */
  private boolean active;

  ProduceQueue(EventLoop loop, Executor workers, DecompressionLimit decompression, MonotonicClock clock) {
    this.loop = loop;
    this.workers = workers;
    this.decompression = decompression;
    this.clock = clock;
  }

  void add(QueuedProduce request) {
    synchronized (this) {
      queued.add(request);
      queuedCost += request.cost();
      if (active) {
        return;
      }
      active = true;
    }
    schedule(request.cost());
  }

  private void schedule(long cost) {
    if (cost > EventLoop.MAX_BYTES || !loop.offer(() -> run(EventLoop.MAX_BYTES))) {
      workers.execute(() -> run(Long.MAX_VALUE));
    }
  }

  private void run(long maxCost) {
    long left = maxCost;
    while (true) {
      QueuedProduce next;
      long remainingCost;
      synchronized (this) {
        if (queued.isEmpty()) {
          active = false;
          return;
        }
        remainingCost = queuedCost;
        next = queued.element().cost() <= left ? queued.remove() : null;
        queuedCost -= next == null ? 0 : next.cost();
      }
      if (next == null) {
        schedule(remainingCost);
        return;
      }
      CompletableFuture<?> verified = next.verify();
      if (verified != null) {
        verified.thenRun(() -> resume(next));
        return;
      }
      left -= next.cost();
      next.append(retries, decompression, clock);
    }
  }

  private void resume(QueuedProduce verified) {
    synchronized (this) {
      queued.addFirst(verified);
      queuedCost += verified.cost();
    }
    schedule(verified.cost());
  }
}
