package io.ottla.broker.partition;

import io.ottla.common.process.EventLoop;
import io.ottla.common.process.EventLoop.Phase;
import io.ottla.common.process.NodeThreads;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Group commit for one log directory: all appends that arrive during a flush share the next one. While the disk is
 * fast, the {@link EventLoop} flushes its own appends, as leader and as follower. Otherwise this class's platform
 * thread flushes the leaders' appends, and the fetchers flush their own.
 */
public final class FlushLoop implements AutoCloseable {
  /** The longest flush to run in the event loop. A slower one would delay socket I/O more than a thread switch does. */
  private static final long QUICK_NANOS = 1_500_000;
  /** The approximate number of flushes that the moving average of the flush time covers. */
  private static final int WINDOW = 16;
  private static final long CLOSE_SECONDS = 10;

  private final Runnable wake = this::wake;
  private Set<LocalReplica> queued = new LinkedHashSet<>();
  private Set<LocalReplica> inline = new LinkedHashSet<>();
  /** Held by the event loop while it flushes. */
  private final ReentrantLock inlineFlush = new ReentrantLock();
  private final AtomicLong averageNanos = new AtomicLong();
  private final Thread thread;
  private boolean stopping;

  /**
   * The event-loop task that flushes a directory. Tasks for the same directory are equal, so each iteration flushes the
   * directory only once.
   */
  private record InlineFlush(FlushLoop directory, EventLoop loop) implements Runnable {
    @Override
    public void run() {
      directory.flushInline(loop);
    }
  }

  FlushLoop(String directory) {
    this.thread = NodeThreads.loop("ottla-force " + directory, this::run);
  }

  public void start() {
    thread.start();
  }

  /** Requests a flush of all earlier appends to the replica. Thread-safe. */
  public void request(LocalReplica replica, EventLoop loop) {
    boolean inLoop;
    synchronized (this) {
      inLoop = replica.context().flushBeforeAck() && isQuick() && loop.defer(Phase.FLUSH, new InlineFlush(this, loop));
      (inLoop ? inline : queued).add(replica);
    }
    if (!inLoop) {
      loop.coalesce(wake);
    }
  }

  /** Returns whether recent flushes were fast enough to run in the event loop. Thread-safe. */
  public boolean isQuick() {
    return averageNanos.get() < QUICK_NANOS;
  }

  /** Adds the duration of a flush to the moving average. Thread-safe. */
  void recordFlushTime(long nanos) {
    averageNanos.updateAndGet(average -> average + (nanos - average) / WINDOW);
  }

  private void flushInline(EventLoop loop) {
    inlineFlush.lock();
    try {
      GroupCommit.flush(takeInline(loop.inEventLoop()));
    } finally {
      inlineFlush.unlock();
    }
  }

  /**
   * Removes and returns the replicas that the event loop should flush. If the caller is no longer the event-loop thread
   * because it stalled, or during shutdown, passes them to the flush thread instead.
   */
  private synchronized Set<LocalReplica> takeInline(boolean inLoop) {
    Set<LocalReplica> next = inline;
    inline = new LinkedHashSet<>();
    if (inLoop && !stopping) {
      return next;
    }
    queued.addAll(next);
    notifyAll();
    return Set.of();
  }

  private synchronized void wake() {
    notifyAll();
  }

  private void run() {
    for (Set<LocalReplica> next = take(); !next.isEmpty(); next = take()) {
      GroupCommit.flush(next);
    }
  }

  private synchronized Set<LocalReplica> take() {
    while (queued.isEmpty() && !stopping) {
      try {
        wait();
      } catch (InterruptedException e) {
        // Only close() stops this thread, because acknowledgements depend on it.
      }
    }
    Set<LocalReplica> next = queued;
    queued = new LinkedHashSet<>(); // from here on a new append needs a new flush
    return next;
  }

  /** Completes the requested flushes and stops the thread. */
  @Override
  public void close() {
    synchronized (this) {
      stopping = true;
      notifyAll();
    }
    NodeThreads.join(thread);
    awaitInlineFlush();
  }

  /** Waits for a flush in the event loop to finish before the logs are closed. Times out if the disk hangs. */
  private void awaitInlineFlush() {
    try {
      if (inlineFlush.tryLock(CLOSE_SECONDS, TimeUnit.SECONDS)) {
        inlineFlush.unlock();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
