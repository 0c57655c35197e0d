package io.ottla.broker.maintenance;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

import io.ottla.common.process.NodeThreads;

/**
 * A background thread that alternates between work and pauses until it is closed. It is never interrupted, because it
 * may be in file I/O.
 */
final class LoopThread implements AutoCloseable {
  private final CountDownLatch stop = new CountDownLatch(1);
  private final Thread thread;

  /**
   * @param work the loop to run after {@link #start}; it must exit when {@link #pause} returns false
   */
  LoopThread(Function<Runnable, Thread> threadFactory, Runnable work) {
    thread = threadFactory.apply(work);
  }

  void start() {
    thread.start();
  }

  /** Sleeps for up to {@code ms} milliseconds. Returns false if the loop must exit. */
  boolean pause(long ms) {
    try {
      return !stop.await(ms, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      return false;
    }
  }

  @Override
  public void close() {
    stop.countDown();
    NodeThreads.join(thread);
  }
}
