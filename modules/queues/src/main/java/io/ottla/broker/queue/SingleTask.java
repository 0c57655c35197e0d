package io.ottla.broker.queue;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** Runs a task on demand, never concurrently. Requests that arrive during a run are coalesced into one more run. */
final class SingleTask {
  private final Executor executor;
  private final Consumer<Runnable> task;
  private final AtomicInteger requests = new AtomicInteger();

  /** @param task starts a run, which lasts until the task calls its argument, on any thread */
  SingleTask(Executor executor, Consumer<Runnable> task) {
    this.executor = executor;
    this.task = task;
  }

  void request() {
    if (requests.getAndIncrement() == 0) {
      executor.execute(this::run);
    }
  }

  private void run() {
    int served = requests.get();
    task.accept(() -> {
      if (requests.addAndGet(-served) > 0) {
        executor.execute(this::run);
      }
    });
  }
}
