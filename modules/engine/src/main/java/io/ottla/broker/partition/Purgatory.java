package io.ottla.broker.partition;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Limits the number of delayed operations across all partitions and expires them on a timer thread. Unlike in Kafka,
 * each partition holds its own delayed operations. Their memory is accounted for where the request was received.
 *
 * <p>A request is admitted before any of its records are appended, and is released exactly once, when it completes.
 * Thread-safe.
 */
public class Purgatory implements AutoCloseable {
  private static final int MIN_CAPACITY = 50_000;
  /**
   * Requests have two fifths of the heap, and a Kafka producer's batch is charged more than 640 bytes, so producers
   * exhaust the memory budget first. The capacity bounds the waits that no open request pays for.
   */
  private static final int HEAP_BYTES_PER_WAIT = 1_600;
  /**
   * The delay of a no-op task that is never cancelled. The timer thread wakes whenever a new task becomes the earliest
   * one; keeping this task at the head of the queue avoids those wake-ups for longer timeouts.
   */
  private static final long QUIET_MS = 500;

  private final long capacity;
  private final ScheduledThreadPoolExecutor timer;
  private final AtomicInteger waits = new AtomicInteger();
  private final AtomicInteger reads = new AtomicInteger();
  private final AtomicBoolean isQuiet = new AtomicBoolean();

  public Purgatory() {
    this(Runtime.getRuntime().maxMemory());
  }

  Purgatory(long heapBytes) {
    capacity = Math.max(MIN_CAPACITY, heapBytes / HEAP_BYTES_PER_WAIT);
    timer = new ScheduledThreadPoolExecutor(1, task -> new Thread(task, "ottla-purgatory"));
    timer.setRemoveOnCancelPolicy(true);
    timer.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
  }

  /** Acquires a slot for one delayed operation. Returns false if the purgatory is full. */
  boolean admit() {
    boolean admitted = waits.incrementAndGet() <= capacity;
    if (!admitted) {
      release();
    }
    return admitted;
  }

  void release() {
    waits.decrementAndGet();
  }

  /** Counts a delayed operation as a waiting read until its future completes. */
  void countRead(CompletableFuture<?> result) {
    reads.incrementAndGet();
    result.whenComplete((_, _) -> reads.decrementAndGet());
  }

  /** Schedules a short task to run after the delay. The returned future can cancel it. */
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
