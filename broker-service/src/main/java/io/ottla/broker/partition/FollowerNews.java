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
 * The partitions of which there is something to say to one follower. Its answer is due when one has records or another
 * role, or, after a short while that lets records travel along, a high watermark the follower does not know. Any
 * thread.
 */
public final class FollowerNews {
  private static final long SOON_NANOS = 50_000_000L;
  private static final long NEVER = Long.MAX_VALUE;
  private static final long NOW = Long.MIN_VALUE;
  private static final ScheduledThreadPoolExecutor TIMER = NodeThreads.timer("ottla-fetch-timer");

  private final EventLoop loop;
  private List<DelayedFetch> fetches = new ArrayList<>();
  private long dueNanos = NEVER;
  /** When the timer looks next. Nearly all waits end before their time, so it is not set and cancelled for each. */
  private long alarmNanos = NEVER;
  private @Nullable CompletableFuture<Boolean> waiting;
  private volatile long heardMs;

  /** @param loop builds the response if the wait ends during one of its iterations */
  public FollowerNews(EventLoop loop) {
    this.loop = loop;
  }

  /** The follower has asked again, so it still waits for all that it was not told yet. */
  public void heard(long nowMs) {
    heardMs = nowMs;
  }

  long heardMs() {
    return heardMs;
  }

  synchronized void add(DelayedFetch fetch, boolean now) {
    if (!fetch.isNews) {
      fetch.isNews = true;
      fetches.add(fetch);
    }
    tellBy(now ? NOW : System.nanoTime() + SOON_NANOS);
  }

  /** Ends the wait, and lets none begin before the next {@link #take}. */
  public synchronized void wake() {
    tellBy(NOW);
  }

  private void tellBy(long nanos) {
    dueNanos = Math.min(dueNanos, nanos);
    if (dueNanos == NOW) {
      endWait();
    } else if (waiting != null) {
      setAlarm();
    }
  }

  /** Not at once: the caller holds a partition's lock, and batches that are appended together go in one answer. */
  private void endWait() {
    CompletableFuture<Boolean> ended = waiting;
    waiting = null;
    if (ended != null) {
      Runnable answer = () -> ended.complete(true);
      if (!loop.defer(Phase.TASK, answer)) {
        loop.workers().execute(answer);
      }
    }
  }

  private void setAlarm() {
    long due = dueNanos;
    if (due < alarmNanos) {
      alarmNanos = due;
      TIMER.schedule(() -> ring(due), due - System.nanoTime(), TimeUnit.NANOSECONDS);
    }
  }

  private synchronized void ring(long alarm) {
    if (alarm == alarmNanos) {
      alarmNanos = NEVER;
      tellBy(isDue() ? NOW : NEVER);
    }
  }

  private boolean isDue() {
    return dueNanos <= System.nanoTime();
  }

  /**
   * Completes when there is a reason to answer, or the time is up, on a thread that may read files. A wait that came
   * before is over.
   */
  public synchronized CompletableFuture<Boolean> dueBy(long deadlineNanos) {
    endWait();
    dueNanos = Math.min(dueNanos, deadlineNanos);
    if (isDue() && !loop.inEventLoop()) {
      return CompletableFuture.completedFuture(true);
    }
    CompletableFuture<Boolean> due = new CompletableFuture<>();
    waiting = due;
    tellBy(isDue() ? NOW : NEVER);
    return due;
  }

  /** What there was so far. */
  public synchronized List<DelayedFetch> take() {
    List<DelayedFetch> taken = fetches;
    fetches = new ArrayList<>();
    dueNanos = NEVER;
    return taken;
  }
}
