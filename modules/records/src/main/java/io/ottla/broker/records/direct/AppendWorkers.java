package io.ottla.broker.records.direct;

import io.ottla.common.process.NodeThreads;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;

/**
 * Runs the appends that are too large for the event loop. A platform thread does its own file I/O, whereas a virtual
 * thread hands each append to an I/O thread. Virtual threads therefore take only the overflow, which keeps a hung disk
 * from blocking the appends to other disks. Idle threads exit, so there is nothing to close.
 */
final class AppendWorkers implements Executor {
  private static final String NAME = "ottla-append";

  private final Executor threads = Executors.newCachedThreadPool(NodeThreads.daemons(NAME));
  private final Semaphore permits;

  AppendWorkers(int platformThreads) {
    permits = new Semaphore(platformThreads);
  }

  @Override
  public void execute(Runnable task) {
    if (!permits.tryAcquire()) {
      NodeThreads.startVirtual(NAME, task);
      return;
    }
    threads.execute(() -> {
      try {
        task.run();
      } finally {
        permits.release();
      }
    });
  }
}
