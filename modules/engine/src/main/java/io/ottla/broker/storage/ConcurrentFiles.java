package io.ottla.broker.storage;

import io.ottla.broker.log.port.LogDirectory;
import io.ottla.common.process.NodeThreads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.stream.Stream;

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
    try {
      each(directories.entrySet(), LogDirectory.CONCURRENCY, one -> {
        try {
          step.at(one.getKey(), one.getValue());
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
    if (items.size() <= 1 || limit <= 1) {
      items.forEach(task);
      return;
    }
    Queue<T> left = new ConcurrentLinkedQueue<>(items);
    Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
    CompletableFuture.allOf(Stream.generate(() -> CompletableFuture.runAsync(() -> run(task, left, failures), THREADS))
        .limit(Math.min(items.size(), limit)).toArray(CompletableFuture[]::new)).join();
    if (failures.peek() instanceof RuntimeException first) {
      throw first;
    }
    if (failures.peek() instanceof Error first) {
      throw first;
    }
  }

  private static <T> void run(Consumer<T> task, Queue<T> left, Queue<Throwable> failures) {
    try {
      for (T one = left.poll(); one != null; one = left.poll()) {
        task.accept(one);
      }
    } catch (RuntimeException | Error e) {
      left.clear(); // stops the other threads
      failures.add(e);
    }
  }
}
