package io.ottla.broker.partition;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Deadlines and number of the requests that wait on any partition; their memory is counted where they came in. A
 * request is admitted before anything is appended for it, and released exactly once, when it is answered. Any thread.
 */
public class Purgatory implements AutoCloseable {
  private static final int MAX_WAITS = 50_000;
  /**
   * The timer's thread wakes for every wait that is to end before all others; there is one so long that is never
   * cancelled.
   */
  private static final long QUIET_MS = 500;

  private final ScheduledThreadPoolExecutor timer;
  private final AtomicInteger waits = new AtomicInteger();
  private final AtomicInteger reads = new AtomicInteger();
  private final AtomicBoolean isQuiet = new AtomicBoolean();

  /** Has a timer thread of its own. */
  public Purgatory() {
    timer = new ScheduledThreadPoolExecutor(1, task -> new Thread(task, "ottla-purgatory"));
    timer.setRemoveOnCancelPolicy(true);
    timer.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
  }

  /** Takes room for one wait; false when there is none. */
  boolean admit() {
    boolean room = waits.incrementAndGet() <= MAX_WAITS;
    if (!room) {
      release();
    }
    return room;
  }

  /** Gives the room back. */
  void release() {
    waits.decrementAndGet();
  }

  /** Counts a wait among the reads until its answer. */
  void countRead(CompletableFuture<?> answer) {
    reads.incrementAndGet();
    answer.whenComplete((_, _) -> reads.decrementAndGet());
  }

  /** Runs something short once the time is up, unless it is cancelled before. */
  public Future<?> after(long delayMs, Runnable expire) {
    if (delayMs > QUIET_MS && !isQuiet.getAndSet(true)) {
      timer.schedule(() -> isQuiet.set(false), QUIET_MS, TimeUnit.MILLISECONDS);
    }
    return timer.schedule(expire, delayMs, TimeUnit.MILLISECONDS);
  }

  public int waiting() {
    return waits.get();
  }

  public int waitingReads() {
    return reads.get();
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
