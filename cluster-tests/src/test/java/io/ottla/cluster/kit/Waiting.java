package io.ottla.cluster.kit;

import io.ottla.cli.terminal.CommandFailure;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Polling waits with timeouts, for the black-box tests. */
public final class Waiting {
  private static final long STEP_MS = 50;

  private Waiting() {
  }

  /** Waits until the condition holds. On a timeout, fails with the description and the last exception. */
  public static void until(String description, Duration limit, BooleanSupplier condition) {
    until(description, limit, () -> condition.getAsBoolean() ? Boolean.TRUE : null, () -> "");
  }

  /** Waits until the supplier returns a value other than null or false, and returns that value. */
  public static <T> T until(String description, Duration limit, Supplier<@Nullable T> value,
      Supplier<String> lastSeen) {
    long deadline = System.nanoTime() + limit.toNanos();
    RuntimeException last = null;
    do {
      try {
        T found = value.get();
        if (found != null && !Boolean.FALSE.equals(found)) {
          return found;
        }
        last = null;
      } catch (UnansweredException | CommandFailure e) {
        last = e;
      }
      pause(STEP_MS);
    } while (System.nanoTime() < deadline);
    throw new AssertionError("not within " + limit.toSeconds() + " s: " + description + "; " + lastSeen.get(), last);
  }

  /** Waits until the condition holds. Returns false if the wait times out. */
  public static boolean holdsWithin(Duration limit, BooleanSupplier condition) {
    long deadline = System.nanoTime() + limit.toNanos();
    while (System.nanoTime() < deadline) {
      try {
        if (condition.getAsBoolean()) {
          return true;
        }
      } catch (UnansweredException | CommandFailure e) {
        // Retry after the pause.
      }
      pause(STEP_MS);
    }
    return false;
  }

  public static void pause(long milliseconds) {
    try {
      Thread.sleep(milliseconds);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while waiting", e);
    }
  }
}
