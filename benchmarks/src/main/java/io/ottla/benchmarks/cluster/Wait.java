package io.ottla.benchmarks.cluster;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.common.errors.RetriableException;

/** Waits for conditions, futures and time. Every failure is a {@link BenchmarkFailure}. */
public final class Wait {
  static final Duration TIMEOUT = Duration.ofMinutes(3);

  private Wait() {
  }

  /** Polls a condition. A retriable error from Kafka's admin client counts as false. */
  public static void until(String description, Callable<Boolean> condition) {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    Throwable last = null;
    while (System.nanoTime() < deadline) {
      try {
        if (condition.call()) {
          return;
        }
      } catch (Exception e) {
        if (!(e.getCause() instanceof RetriableException)) {
          throw new BenchmarkFailure("Failed while waiting until " + description, e);
        }
        last = e.getCause();
      }
      millis(50);
    }
    throw new BenchmarkFailure("Timed out after " + TIMEOUT.toSeconds() + " s waiting until " + description
        + (last == null ? "" : "; the last error was " + last));
  }

  public static <T> T result(Future<T> future) {
    try {
      return future.get();
    } catch (ExecutionException e) {
      throw new BenchmarkFailure("A request or task failed", Objects.requireNonNullElse(e.getCause(), e));
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  public static void millis(long milliseconds) {
    try {
      Thread.sleep(milliseconds);
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  public static void seconds(double seconds) {
    millis(Math.round(seconds * 1_000));
  }

  /** Returns the value of {@link System#nanoTime} after the given time. */
  public static long deadline(double seconds) {
    return System.nanoTime() + (long) (seconds * 1e9);
  }

  public static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }

  private static BenchmarkFailure interrupted(InterruptedException e) {
    Thread.currentThread().interrupt();
    return new BenchmarkFailure("The thread was interrupted", e);
  }
}
