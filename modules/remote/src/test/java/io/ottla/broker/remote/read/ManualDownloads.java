package io.ottla.broker.remote.read;

import io.ottla.common.time.MonotonicClock;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

/** A scheduler whose tasks run on the test's thread, and whose time passes only when the test advances it. */
final class ManualDownloads implements DownloadScheduler {
  private record Timer(long atMs, CompletableFuture<Boolean> due) {}

  private final Map<String, ManualPool> pools = new LinkedHashMap<>();
  private final Queue<Timer> timers = new PriorityQueue<>(Comparator.comparingLong(Timer::atMs));
  private long nowMs;

  static final class ManualPool implements Pool {
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final int threads;
    private boolean closed;

    private ManualPool(int threads) {
      this.threads = threads;
    }

    @Override
    public void execute(Runnable task) {
      if (!closed) {
        tasks.add(task);
      }
    }

    /** Returns how many of the queued tasks a real pool would run concurrently. */
    int overlapping() {
      return Math.min(threads, tasks.size());
    }

    /** Runs the oldest task, if there is one. */
    void runNext() {
      if (!tasks.isEmpty()) {
        tasks.remove().run();
      }
    }

    void runAll() {
      while (!tasks.isEmpty()) {
        runNext();
      }
    }

    @Override
    public void close() {
      closed = true;
      tasks.clear();
    }
  }

  @Override
  public Pool newPool(String name, int threads) {
    pools.put(name, new ManualPool(threads));
    return pool(name);
  }

  @Override
  public CompletableFuture<Boolean> after(long delayMs) {
    Timer timer = new Timer(nowMs + delayMs, new CompletableFuture<>());
    timers.add(timer);
    return timer.due();
  }

  @Override
  public MonotonicClock clock() {
    return () -> nowMs;
  }

  ManualPool pool(String name) {
    return Objects.requireNonNull(pools.get(name), name);
  }

  void runAll() {
    pools.values().forEach(ManualPool::runAll);
  }

  /** Advances the clock and completes the timers that are due. It runs no tasks. */
  void advance(long ms) {
    nowMs += ms;
    while (!timers.isEmpty() && timers.element().atMs() <= nowMs) {
      timers.remove().due().complete(true);
    }
  }
}
