package io.ottla.broker.remote.read;

import io.ottla.common.time.MonotonicClock;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** The executors, timers and clock of the reads from the bucket. A test supplies a scheduler without threads. */
interface DownloadScheduler {
  /** A thread pool with an unbounded queue. It never runs a task within {@link #execute}. */
  interface Pool extends Executor, AutoCloseable {
    /** Discards queued and later tasks, and interrupts the running ones. */
    @Override
    void close();
  }

  Pool newPool(String name, int threads);

  /** Returns a future that completes after a delay. */
  CompletableFuture<Boolean> after(long delayMs);

  MonotonicClock clock();
}
