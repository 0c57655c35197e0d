package io.ottla.broker.remote.read;

import io.ottla.common.process.NodeThreads;
import io.ottla.common.time.MonotonicClock;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Runs downloads on daemon threads, which exit when they are idle. */
record DownloadThreads(MonotonicClock clock) implements DownloadScheduler {
  private static final long IDLE_THREAD_SECONDS = 60;
  private static final long CLOSE_WAIT_MS = 1_000;

  @Override
  public Pool newPool(String name, int threads) {
    ThreadPoolExecutor executor = new ThreadPoolExecutor(threads, threads, IDLE_THREAD_SECONDS, TimeUnit.SECONDS,
        new LinkedBlockingQueue<>(), NodeThreads.daemons(name), new ThreadPoolExecutor.DiscardPolicy());
    executor.allowCoreThreadTimeOut(true);
    return new Pool() {
      @Override
      public void execute(Runnable task) {
        executor.execute(task);
      }

      @Override
      public void close() {
        executor.shutdownNow();
        // The interrupted downloads could otherwise still create files in the cache.
        try {
          var _ = executor.awaitTermination(CLOSE_WAIT_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
        }
      }
    };
  }

  @Override
  public CompletableFuture<Boolean> after(long delayMs) {
    return new CompletableFuture<Boolean>().completeOnTimeout(true, delayMs, TimeUnit.MILLISECONDS);
  }
}
