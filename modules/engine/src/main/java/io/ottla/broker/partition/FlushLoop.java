package io.ottla.broker.partition;

import io.ottla.broker.log.port.LogDirectory;
import io.ottla.common.process.EventLoop;
import io.ottla.common.process.EventLoop.Phase;
import io.ottla.common.process.NodeThreads;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Schedules the flushes of one log directory, for leaders and followers. Small appends use group commit: all that
 * arrive during a flush of the journal share the next one. While the disk is fast, the {@link EventLoop} flushes its
 * own appends, and otherwise this class's thread does. A log with large appends flushes its segment on a further
 * thread, and waits for no other file.
 */
public final class FlushLoop implements AutoCloseable {
  /** The longest flush to run in the event loop. A slower one would delay socket I/O more than a thread switch does. */
  private static final long QUICK_NANOS = 1_500_000;
  /** The approximate number of flushes that the moving average of the flush time covers. */
  private static final int WINDOW = 16;
  private static final long CLOSE_SECONDS = 10;
  private static final Executor SEGMENT_THREADS = Executors.newCachedThreadPool(NodeThreads.daemons("ottla-flush"));

  private final Runnable wake = this::wake;
  private Set<LocalReplica> queued = new LinkedHashSet<>();
  private Set<LocalReplica> inline = new LinkedHashSet<>();
  /** The replicas that flush their own segments, each with whether it has requested another flush. */
  private final Map<LocalReplica, Boolean> alone = new HashMap<>();
  /** Those of {@link #alone} that have no thread yet. */
  private List<LocalReplica> starting = new ArrayList<>();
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
    boolean awaited = replica.context().flushBeforeAck();
    synchronized (this) {
      if (alone.containsKey(replica)) {
        alone.put(replica, true);
      } else if (awaited && isQuick() && loop.defer(Phase.FLUSH, new InlineFlush(this, loop))) {
        inline.add(replica);
        return;
      } else if (awaited && !stopping && alone.size() < LogDirectory.CONCURRENCY && replica.log().hasLargeTail()) {
        queued.remove(replica);
        alone.put(replica, false);
        starting.add(replica);
      } else {
        queued.add(replica);
      }
    }
    loop.coalesce(wake);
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

  private void wake() {
    List<LocalReplica> next = List.of();
    synchronized (this) {
      if (!queued.isEmpty()) {
        notifyAll();
      }
      if (!starting.isEmpty()) {
        next = starting;
        starting = new ArrayList<>();
      }
    }
    next.forEach(replica -> SEGMENT_THREADS.execute(() -> flushAlone(replica)));
  }

  private void flushAlone(LocalReplica replica) {
    do {
      replica.flusher().flush();
    } while (continuesAlone(replica));
  }

  /** Returns whether the replica needs another flush of its segment. A small append joins the next group instead. */
  private synchronized boolean continuesAlone(LocalReplica replica) {
    boolean requested = Boolean.TRUE.equals(alone.remove(replica));
    if (requested && (stopping || replica.log().hasLargeTail())) {
      alone.put(replica, false);
      return true;
    }
    if (requested) {
      queued.add(replica);
    }
    if (requested || stopping) {
      notifyAll();
    }
    return false;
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
    wake();
    NodeThreads.join(thread);
    awaitOtherFlushes();
  }

  /** Waits for the flushes on other threads to finish before the logs are closed. Times out if the disk hangs. */
  private void awaitOtherFlushes() {
    try {
      long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(CLOSE_SECONDS);
      synchronized (this) {
        while (!alone.isEmpty() && endNanos - System.nanoTime() > 0) {
          TimeUnit.NANOSECONDS.timedWait(this, endNanos - System.nanoTime());
        }
      }
      if (inlineFlush.tryLock(CLOSE_SECONDS, TimeUnit.SECONDS)) {
        inlineFlush.unlock();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
