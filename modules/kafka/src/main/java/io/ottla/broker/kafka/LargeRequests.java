package io.ottla.broker.kafka;

import io.ottla.common.security.Caller;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * A bulkhead for the requests that put many keys into the library's hash tables. Growing such a table takes cubic time
 * if the keys collide, and cannot be interrupted. On a virtual thread, it would hold one of the few carrier threads
 * that all clients share. These requests therefore run on platform threads, one at a time for each user and API.
 * Thread-safe.
 */
final class LargeRequests {
  static final long MAX_WAIT_MS = 60_000;
  private static final int MAX_THREADS = 64;

  /** Decodes a request, or builds its response. */
  interface Task<T> {
    T run() throws CloseException;
  }

  private record Owner(String principal, ApiKeys key) {}

  private final Map<Owner, CountDownLatch> running = new ConcurrentHashMap<>();
  private final ThreadPoolExecutor threads = new ThreadPoolExecutor(MAX_THREADS, MAX_THREADS, 10, TimeUnit.SECONDS,
      new LinkedBlockingQueue<>(),
      Thread.ofPlatform().name("ottla-kafka-large-request").daemon().inheritInheritableThreadLocals(false).factory());
  private final long maxWaitMs;

  /** @param maxWaitMs how long a task waits for an earlier task of its user and API */
  LargeRequests(long maxWaitMs) {
    this.maxWaitMs = maxWaitMs;
    threads.allowCoreThreadTimeOut(true);
  }

  /** Runs the task on a platform thread, and waits for its result. */
  <T> T run(Caller caller, ApiKeys key, Task<T> task) throws CloseException {
    Owner owner = new Owner(caller.principal(), key);
    CountDownLatch done = new CountDownLatch(1);
    acquire(owner, done);
    try {
      return CompletableFuture.supplyAsync(() -> {
        try {
          return task.run();
        } catch (CloseException e) {
          throw new CompletionException(e);
        }
      }, threads).join();
    } catch (CompletionException e) {
      switch (e.getCause()) {
        case CloseException cause -> throw cause;
        case RuntimeException cause -> throw cause;
        case Error cause -> throw cause;
        case null, default -> throw e;
      }
    } finally {
      running.remove(owner);
      done.countDown();
    }
  }

  private void acquire(Owner owner, CountDownLatch done) throws CloseException {
    CountDownLatch other = running.putIfAbsent(owner, done);
    try {
      while (other != null && other.await(maxWaitMs, TimeUnit.MILLISECONDS)) {
        other = running.putIfAbsent(owner, done);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    if (other != null) {
      throw CloseReason.REQUEST_TOO_LARGE.because("another large " + owner.key().name
          + " request of the same user did not complete within " + maxWaitMs + " ms");
    }
  }
}
