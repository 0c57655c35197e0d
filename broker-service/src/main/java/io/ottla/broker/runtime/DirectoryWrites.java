package io.ottla.broker.runtime;

import io.ottla.broker.partition.LogDir;
import io.ottla.common.disk.DirectoryIo;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The writes that one fetcher has in flight, at most one for each log directory. Each write runs on a thread of its
 * directory, and the fetcher waits only briefly, so a hung disk does not stop replication to the other directories. One
 * thread at a time.
 */
final class DirectoryWrites {
  private final Map<LogDir, CompletableFuture<Boolean>> inFlight = new HashMap<>();

  /**
   * Starts the writes and waits until they are done or the short stall limit has passed. No directory may be
   * {@link #isWriting}.
   */
  void run(Map<LogDir, Runnable> writes) {
    CompletableFuture<?>[] started = writes.entrySet().stream().map(write -> start(write.getKey(), write.getValue()))
        .toArray(CompletableFuture[]::new);
    CompletableFuture.allOf(started).thenApply(_ -> true)
        .completeOnTimeout(false, DirectoryIo.SHORT_STALL_MS, TimeUnit.MILLISECONDS).join();
  }

  private CompletableFuture<Boolean> start(LogDir dir, Runnable write) {
    CompletableFuture<Boolean> done = dir.io().start(() -> {
      write.run();
      return true;
    });
    inFlight.put(dir, done);
    return done;
  }

  /**
   * Whether the last write to the directory is still running. Throws the exception of a write that failed after the
   * wait.
   */
  boolean isWriting(LogDir dir) {
    CompletableFuture<Boolean> write = inFlight.get(dir);
    if (write == null) {
      return false;
    }
    if (!write.isDone()) {
      return true;
    }
    inFlight.remove(dir);
    write.join();
    return false;
  }
}
