package io.ottla.broker.queue;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/** Runs a task on demand, never concurrently. Requests that arrive during a run are coalesced into one more run. */
final class SingleTask {
  private final Executor executor;
  private final Runnable task;
  private final AtomicInteger requests = new AtomicInteger();

  SingleTask(Executor executor, Runnable task) {
    this.executor = executor;
    this.task = task;
  }

  void request() {
    if (requests.getAndIncrement() == 0) {
      executor.execute(() -> {
        for (int served = requests.get(); served > 0; served = requests.addAndGet(-served)) {
          task.run();
        }
      });
    }
  }
}
