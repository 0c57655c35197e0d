package io.ottla.broker.storage;

import io.ottla.common.process.NodeThreads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.stream.Stream;

/** Runs the file operations of many directories concurrently, so that their waits for the disk overlap. */
final class ConcurrentFiles {
  private static final int MAX_THREADS = 32;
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
    Queue<Map.Entry<Path, T>> left = new ConcurrentLinkedQueue<>(directories.entrySet());
    try {
      CompletableFuture.allOf(Stream.generate(() -> CompletableFuture.runAsync(() -> run(step, left), THREADS))
          .limit(Math.min(directories.size(), MAX_THREADS)).toArray(CompletableFuture[]::new)).join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof UncheckedIOException failed) {
        throw failed.getCause();
      }
      throw e;
    }
  }

  private static <T> void run(Step<T> step, Queue<Map.Entry<Path, T>> left) {
    try {
      for (var one = left.poll(); one != null; one = left.poll()) {
        step.at(one.getKey(), one.getValue());
      }
    } catch (IOException e) {
      left.clear(); // stops the other threads
      throw new UncheckedIOException(e);
    }
  }
}
