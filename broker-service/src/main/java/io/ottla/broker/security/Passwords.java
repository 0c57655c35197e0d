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
 * Checks passwords, which takes a processor for some tenths of a second each: on threads of its own, half as many as
 * there are processors, so that requests that need none are not slowed. After a wrong one its thread rests: who guesses
 * gets less of the processors than who works. Any thread.
 */
final class Passwords implements AutoCloseable {
  /** Checked for users that do not exist, so that nobody learns from the time whether they do. */
  private static final String NOBODY = "pbkdf2-sha256$600000$" + Base64.getEncoder().encodeToString(new byte[16]) + "$"
      + Base64.getEncoder().encodeToString(new byte[32]);
  private static final int WAITING_PER_THREAD = 8;
  /** How many times as long as the check took. */
  private static final int REST_AFTER_A_WRONG_ONE = 2;

  private final ExecutorService threads;

  Passwords(int processors) {
    this(pool(Math.max(1, processors / 2)));
  }

  Passwords(ExecutorService threads) {
    this.threads = threads;
  }

  private static ExecutorService pool(int places) {
    ThreadPoolExecutor threads = new ThreadPoolExecutor(places, places, 10, TimeUnit.SECONDS,
        new ArrayBlockingQueue<>(places * WAITING_PER_THREAD), NodeThreads.daemons("ottla-passwords"));
    threads.allowCoreThreadTimeOut(true);
    return threads;
  }

  /**
   * Whether it is the user's password.
   *
   * @param user null for one that does not exist
   * @throws OttlaException BUSY when too many wait already
   */
  CompletableFuture<Boolean> matches(@Nullable User user, String password) {
    String verifier = user == null ? NOBODY : user.verifier();
    CompletableFuture<Boolean> answer = new CompletableFuture<>();
    try {
      threads.execute(() -> check(verifier, password, user != null, answer));
    } catch (RejectedExecutionException e) {
      throw new OttlaException(ErrorCode.BUSY, "Too many logins are being checked; try again.");
    }
    return answer;
  }

  private static void check(String verifier, String password, boolean exists, CompletableFuture<Boolean> answer) {
    long startNanos = System.nanoTime();
    boolean right;
    try {
      right = PasswordVerifier.matches(verifier, password) && exists;
    } catch (RuntimeException e) {
      answer.completeExceptionally(e);
      return;
    }
    answer.complete(right);
    if (!right) {
      LockSupport.parkNanos(REST_AFTER_A_WRONG_ONE * (System.nanoTime() - startNanos));
    }
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
