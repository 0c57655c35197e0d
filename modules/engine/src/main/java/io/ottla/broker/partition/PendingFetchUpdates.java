package io.ottla.broker.partition;

import io.ottla.common.process.EventLoop;
import io.ottla.common.process.EventLoop.Phase;
import io.ottla.common.process.NodeThreads;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Collects the partitions that have an update for one follower, and decides when the follower's delayed fetch
 * completes. New records and role changes complete the fetch immediately. A new high watermark completes it after a
 * short delay, so that new records can share the response, unless consumers read from the follower. Thread-safe.
 */
public final class PendingFetchUpdates {
  private static final long SOON_NANOS = 50_000_000L;
  private static final long NEVER = Long.MAX_VALUE;
  private static final long NOW = Long.MIN_VALUE;
  private static final ScheduledThreadPoolExecutor TIMER = NodeThreads.timer("ottla-fetch-timer");

  private final EventLoop loop;
  private List<DelayedFetch> fetches = new ArrayList<>();
  private long dueNanos = NEVER;
  /** When the timer fires next. Almost all waits end early, so the timer is not set and cancelled for each wait. */
  private long alarmNanos = NEVER;
  private @Nullable CompletableFuture<Boolean> waiting;
  private volatile long lastRequestMs;

  /**
   * @param loop the event loop that builds the fetch response if the wait ends while the loop is running tasks
   */
  public PendingFetchUpdates(EventLoop loop) {
    this.loop = loop;
  }

  /** Records the time of the follower's latest request, when it was still waiting on all of its delayed partitions. */
  public void onRequest(long nowMs) {
    lastRequestMs = nowMs;
  }

  long lastRequestMs() {
    return lastRequestMs;
  }

  synchronized void add(DelayedFetch fetch, boolean now) {
    if (!fetch.queued) {
      fetch.queued = true;
      fetches.add(fetch);
    }
    completeBy(now ? NOW : System.nanoTime() + SOON_NANOS);
  }

  /** Ends the current wait. Later waits also end immediately, until the next call of {@link #take}. */
  public synchronized void wake() {
    completeBy(NOW);
  }

  private void completeBy(long nanos) {
    dueNanos = Math.min(dueNanos, nanos);
    if (dueNanos == NOW) {
      endWait();
    } else if (waiting != null) {
      setAlarm();
    }
  }

  /**
   * Completes the wait asynchronously, because the caller holds a partition's lock and because batches that are
   * appended together should share one response.
   */
  private void endWait() {
    CompletableFuture<Boolean> ended = waiting;
    waiting = null;
    if (ended != null) {
      Runnable completion = () -> ended.complete(true);
      if (!loop.defer(Phase.TASK, completion)) {
        loop.workers().execute(completion);
      }
    }
  }

  private void setAlarm() {
    long due = dueNanos;
    if (due < alarmNanos) {
      alarmNanos = due;
      TIMER.schedule(() -> onAlarm(due), due - System.nanoTime(), TimeUnit.NANOSECONDS);
    }
  }

  private synchronized void onAlarm(long alarm) {
    if (alarm == alarmNanos) {
      alarmNanos = NEVER;
      completeBy(isDue() ? NOW : NEVER);
    }
  }

  private boolean isDue() {
    return dueNanos <= System.nanoTime();
  }

  /**
   * Returns a future that completes when a response is due or the deadline has passed. The future completes on a thread
   * that may read files. Any earlier wait is ended.
   */
  public synchronized CompletableFuture<Boolean> dueBy(long deadlineNanos) {
    endWait();
    dueNanos = Math.min(dueNanos, deadlineNanos);
    if (isDue() && !loop.inEventLoop()) {
      return CompletableFuture.completedFuture(true);
    }
    CompletableFuture<Boolean> due = new CompletableFuture<>();
    waiting = due;
    completeBy(isDue() ? NOW : NEVER);
    return due;
  }

  /** Removes and returns the fetches that have an update. */
  public synchronized List<DelayedFetch> take() {
    List<DelayedFetch> taken = fetches;
    fetches = new ArrayList<>();
    dueNanos = NEVER;
    return taken;
  }
}
