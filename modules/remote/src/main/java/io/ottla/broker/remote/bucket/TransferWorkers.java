package io.ottla.broker.remote.bucket;

import io.ottla.common.process.NodeThreads;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * A fixed thread pool for transfers that use the disks of several log directories. A blocked system call cannot be
 * cancelled, so the pool adds a thread for each task whose disk hangs, and {@link TransferMemory} does not count that
 * task's memory. To bound both, a task must not start using a disk that already hangs. Thread-safe.
 */
public final class TransferWorkers implements Executor {
  private static final ScopedValue<BooleanSupplier> DISK_HANGS = ScopedValue.newInstance();

  private final int threads;
  private final ThreadPoolExecutor pool;
  private final Set<Running> running = ConcurrentHashMap.newKeySet();

  private record Running(Thread thread, BooleanSupplier diskHangs) {}

  public TransferWorkers(String name, int threads) {
    this.threads = threads;
    this.pool = new ThreadPoolExecutor(threads, threads, 1, TimeUnit.MINUTES, new LinkedBlockingQueue<>(),
        NodeThreads.daemons(name));
    pool.allowCoreThreadTimeOut(true);
  }

  /** Returns the check for the disk of the calling thread's task. Any thread may use the result. */
  static BooleanSupplier currentDiskHangs() {
    return DISK_HANGS.orElse(() -> false);
  }

  /** Runs a task that uses no disk. */
  @Override
  public void execute(Runnable task) {
    pool.execute(task);
  }

  /** Returns an executor for the tasks that use one disk. */
  public Executor onDisk(BooleanSupplier diskHangs) {
    return task -> pool.execute(() -> {
      Running current = new Running(Thread.currentThread(), diskHangs);
      running.add(current);
      try {
        ScopedValue.where(DISK_HANGS, diskHangs).run(task);
      } finally {
        running.remove(current);
      }
    });
  }

  /** Adapts the number of threads to the tasks whose disk hangs. The owner must call this method periodically. */
  public synchronized void replaceBlockedThreads() {
    int size = threads + (int) running.stream().filter(task -> task.diskHangs().getAsBoolean()).count();
    if (size > pool.getCorePoolSize()) {
      pool.setMaximumPoolSize(size);
      pool.setCorePoolSize(size);
    } else if (size < pool.getCorePoolSize()) {
      pool.setCorePoolSize(size);
      pool.setMaximumPoolSize(size);
    }
  }

  /** Lets idle threads exit immediately. No task is interrupted, because an interrupt would close a log's files. */
  public void release() {
    pool.setKeepAliveTime(1, TimeUnit.MILLISECONDS);
  }
}
