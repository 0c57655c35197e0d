package io.ottla.broker.coordinator;

import io.ottla.common.disk.DirectoryIo;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;

/**
 * A bulkhead for maintenance tasks on the partitions of the offsets topic, which can block on a hung disk. Each
 * partition has at most one task in flight, and the caller waits only briefly for the tasks. Thread-safe.
 */
public final class PartitionTasks {
  private final Executor executor;
  private final Set<Integer> inFlight = ConcurrentHashMap.newKeySet();

  public PartitionTasks(Executor executor) {
    this.executor = executor;
  }

  /**
   * Runs the task for each given partition that has no task in flight. A task that is still running when the caller
   * stops waiting continues in the background.
   */
  public void run(Collection<Integer> partitions, IntConsumer task) {
    CountDownLatch remaining = new CountDownLatch(partitions.size());
    for (int partition : partitions) {
      if (!inFlight.add(partition)) {
        remaining.countDown();
        continue;
      }
      executor.execute(() -> {
        try {
          task.accept(partition);
        } finally {
          inFlight.remove(partition);
          remaining.countDown();
        }
      });
    }
    try {
      boolean _ = remaining.await(DirectoryIo.SHORT_STALL_MS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
