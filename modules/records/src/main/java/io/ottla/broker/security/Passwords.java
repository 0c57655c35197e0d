package io.ottla.broker.security;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.process.NodeThreads;
import io.ottla.common.security.User;
import io.ottla.formats.security.PasswordVerifier;
import java.util.Base64;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * A bounded thread pool that verifies passwords. Each verification takes several hundred milliseconds of CPU time, so
 * the pool has half as many threads as there are CPUs, and other requests are not slowed down. A thread pauses after a
 * wrong password, which limits the CPU share of a guessing attack. Thread-safe.
 */
final class Passwords implements AutoCloseable {
  /** A dummy hash to check for unknown users, so that the response time does not reveal whether a user exists. */
  private static final String DUMMY_VERIFIER =
      "pbkdf2-sha256$" + PasswordVerifier.ROUNDS + "$" + Base64.getEncoder().encodeToString(new byte[16]) + "$"
          + Base64.getEncoder().encodeToString(new byte[32]);
  private static final int WAITING_PER_THREAD = 8;
  /** The pause after a wrong password, as a multiple of the time that the check took. */
  private static final int FAILURE_PAUSE_FACTOR = 2;

  private final ExecutorService threads;

  Passwords(int cpus) {
    this(pool(Math.max(1, cpus / 2)));
  }

  Passwords(ExecutorService threads) {
    this.threads = threads;
  }

  private static ExecutorService pool(int size) {
    ThreadPoolExecutor threads = new ThreadPoolExecutor(size, size, 10, TimeUnit.SECONDS,
        new ArrayBlockingQueue<>(size * WAITING_PER_THREAD), NodeThreads.daemons("ottla-passwords"));
    threads.allowCoreThreadTimeOut(true);
    return threads;
  }

  /**
   * Checks asynchronously whether the password is the user's.
   *
   * @param user null if the user does not exist
   * @throws OttlaException BUSY if the queue of pending checks is full
   */
  CompletableFuture<Boolean> matches(@Nullable User user, String password) {
    boolean exists = user != null && user.hasPassword();
    String verifier = user != null && exists ? user.verifier() : DUMMY_VERIFIER;
    CompletableFuture<Boolean> result = new CompletableFuture<>();
    try {
      threads.execute(() -> check(verifier, password, exists, result));
    } catch (RejectedExecutionException e) {
      throw new OttlaException(ErrorCode.BUSY, "Too many passwords are waiting to be verified. Retry the request.");
    }
    return result;
  }

  private static void check(String verifier, String password, boolean exists, CompletableFuture<Boolean> result) {
    long startNanos = System.nanoTime();
    boolean correct;
    try {
      correct = PasswordVerifier.matches(verifier, password) && exists;
    } catch (RuntimeException e) {
      result.completeExceptionally(e);
      return;
    }
    result.complete(correct);
    if (!correct) {
      LockSupport.parkNanos(FAILURE_PAUSE_FACTOR * (System.nanoTime() - startNanos));
    }
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
