package io.ottla.broker.partition;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Indicates that a read needs a download that is in progress. The download continues whether or not the reader waits
 * for it. The code is REMOTE_READ_PENDING, or REMOTE_STORAGE_UNAVAILABLE if the download is overdue.
 */
public final class RemotePending extends OttlaException {
  private static final long serialVersionUID = 1L;
  private static final long MOVED_RETRY_MS = 5;

  private final transient CompletableFuture<?> ended;

  /** @param ended completes normally when the download has succeeded or failed */
  public RemotePending(ErrorCode code, String message, CompletableFuture<?> ended) {
    super(code, message);
    this.ended = ended;
  }

  /** Returns the error for a read during which the start of the local log has moved. */
  static RemotePending moved() {
    return new RemotePending(ErrorCode.REMOTE_READ_PENDING,
        "The start of the local log changed during the read. Retry the request.",
        new CompletableFuture<Boolean>().completeOnTimeout(true, MOVED_RETRY_MS, TimeUnit.MILLISECONDS));
  }

  CompletableFuture<?> ended() {
    return ended;
  }

  public boolean isOverdue() {
    return code() != ErrorCode.REMOTE_READ_PENDING;
  }

  /** Repeats an attempt after each download that it needs, and throws the last exception when the time is up. */
  public static <T> T retry(long maxWaitMs, Supplier<T> attempt) {
    long deadlineNanos = deadline(maxWaitMs);
    while (true) {
      try {
        return attempt.get();
      } catch (RemotePending pending) {
        if (!pending.await(deadlineNanos)) {
          throw pending;
        }
      }
    }
  }

  /** Returns the deadline for {@link #awaitAny}. */
  public static long deadline(long maxWaitMs) {
    return System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(maxWaitMs);
  }

  /** Waits until the download ends, and returns whether it did so before the deadline. */
  public boolean await(long deadlineNanos) {
    return awaitAny(List.of(this), deadlineNanos);
  }

  /** Waits until one of the downloads ends, and returns whether one did so before the deadline. */
  public static boolean awaitAny(List<RemotePending> downloads, long deadlineNanos) {
    long leftNanos = deadlineNanos - System.nanoTime();
    if (downloads.isEmpty() || leftNanos <= 0) {
      return false;
    }
    CompletableFuture<Object> any =
        CompletableFuture.anyOf(downloads.stream().map(RemotePending::ended).toArray(CompletableFuture[]::new));
    try {
      any.get(leftNanos, TimeUnit.NANOSECONDS);
      return true;
    } catch (TimeoutException | ExecutionException e) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    } finally {
      any.complete(true); // unregisters the wait from the downloads
    }
  }
}
