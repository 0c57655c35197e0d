package io.ottla.cli.mirrors;

import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Progress;
import io.ottla.formats.Backoff;
import java.time.Duration;
import java.util.function.Supplier;

/** Retries the reads of a long-running command with exponential backoff, so that a leader change does not end it. */
final class Retries {
  private static final Backoff BACKOFF = new Backoff(50, 2_000);

  private Retries() {
  }

  /** Retries while no broker is reachable or able to serve the request, for at most the given time. */
  static <T> T read(Duration retryFor, Supplier<T> request) throws InterruptedException {
    long startMs = Progress.nowMs();
    for (long pauseMs = BACKOFF.firstMs();; pauseMs = BACKOFF.nextMs(pauseMs)) {
      try {
        return request.get();
      } catch (CommandFailure failure) {
        if (!isUnavailable(failure) || Progress.nowMs() - startMs >= retryFor.toMillis()) {
          throw failure;
        }
      }
      Thread.sleep(pauseMs);
    }
  }

  /** A read changes nothing, so an unknown outcome is only a timeout. */
  static boolean isUnavailable(CommandFailure failure) {
    return failure.exitCode() == ExitCode.UNREACHABLE || failure.exitCode() == ExitCode.UNKNOWN_OUTCOME;
  }
}
