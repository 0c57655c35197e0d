package io.ottla.broker.coordinator;

import io.ottla.common.process.NodeThreads;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** Runs the tasks of coordinators, which may block on a disk or a lock. A simulation supplies its event queue. */
@FunctionalInterface
public interface Scheduler extends Executor {
  /** Runs each task on a new virtual thread. */
  Scheduler THREADS = (delayMs, task) -> {
    Executor threads = one -> NodeThreads.startVirtual("ottla-coordinator-task", one);
    (delayMs == 0 ? threads : CompletableFuture.delayedExecutor(delayMs, TimeUnit.MILLISECONDS, threads)).execute(task);
  };

  void schedule(long delayMs, Runnable task);

  @Override
  default void execute(Runnable task) {
    schedule(0, task);
  }
}
