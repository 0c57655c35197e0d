package io.ottla.broker.storage;

import io.ottla.broker.log.port.LogDirectory;
import io.ottla.common.disk.DirectoryIo;
import io.ottla.common.process.NodeThreads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs the file operations of many directories concurrently, so that their waits for the disk overlap. */
final class ConcurrentFiles {
  /** Uses platform threads, because file I/O would block the carrier threads of virtual threads. */
  private static final Executor THREADS = Executors.newCachedThreadPool(NodeThreads.daemons("ottla-io-bulk"));

  @FunctionalInterface
  interface Step<T> {
    void at(Path directory, T content) throws IOException;
  }

  private ConcurrentFiles() {
  }

  /** Runs a step for all directories, and waits for every thread. No further step starts after a failure. */
  static <T> void each(Map<Path, T> directories, Step<T> step) throws IOException {
    Runnable progress = DirectoryIo.progress();
    try {
      each(directories.entrySet(), LogDirectory.CONCURRENCY, one -> {
        try {
          step.at(one.getKey(), one.getValue());
          progress.run();
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      });
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  /** Implements {@link LogDirectory#concurrently}. */
  static <T> void each(Collection<T> items, int limit, Consumer<T> task) {
    each(items, limit, task, THREADS);
  }

  /**
   * A platform thread takes a share of the items, so that it does not wait for other threads to wake up if the disk is
   * fast. If no further thread can be started, any caller takes a share.
   */
  static <T> void each(Collection<T> items, int limit, Consumer<T> task, Executor threads) {
    if (items.size() <= 1 || limit <= 1) {
      items.forEach(task);
      return;
    }
    Batch<T> batch = new Batch<>(items, task);
    boolean callerWorks = !Thread.currentThread().isVirtual();
    int others = Math.min(items.size(), limit) - (callerWorks ? 1 : 0);
    try {
      for (int i = 0; i < others && batch.hasWork(); i++) {
        threads.execute(batch);
      }
    } catch (RuntimeException | Error noThread) {
      callerWorks = true;
    }
    if (callerWorks) {
      batch.run();
    }
    batch.await();
  }

  /** A work queue that counts its running tasks. A thread that starts after the last task finds no work. */
  private static final class Batch<T> implements Runnable {
    private final Consumer<T> task;
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
    /** This field and the following fields are guarded by {@code this} until the batch has ended. */
    private final Iterator<T> left;
    private final List<Throwable> failures = new ArrayList<>();
    private int running;

    Batch(Collection<T> items, Consumer<T> task) {
      this.left = List.copyOf(items).iterator();
      this.task = task;
    }

    @Override
    public void run() {
      for (T item = take(); item != null; item = take()) {
        Throwable failure = null;
        try {
          task.accept(item);
        } catch (Throwable e) {
          failure = e;
        }
        finish(failure);
      }
    }

    synchronized boolean hasWork() {
      return failures.isEmpty() && left.hasNext();
    }

    private synchronized @Nullable T take() {
      if (!hasWork()) {
        return null;
      }
      running++;
      return left.next();
    }

    private synchronized void finish(@Nullable Throwable failure) {
      if (failure != null && !failures.contains(failure)) {
        failures.add(failure);
      }
      running--;
      if (running == 0 && !hasWork()) {
        ended.complete(true);
      }
    }

    /** Waits uninterruptibly, and throws the first failure. An error takes precedence, because it stops the node. */
    void await() {
      if (hasRemainingTasks()) {
        ended.join();
      }
      if (failures.isEmpty()) {
        return;
      }
      Throwable first = failures.stream().filter(Error.class::isInstance).findFirst().orElse(failures.getFirst());
      failures.stream().filter(other -> !other.equals(first)).forEach(first::addSuppressed);
      switch (first) {
        case RuntimeException e -> throw e;
        case Error e -> throw e;
        default -> throw new IllegalStateException("a task threw a checked exception", first);
      }
    }

    private synchronized boolean hasRemainingTasks() {
      return running > 0 || hasWork();
    }
  }
}
