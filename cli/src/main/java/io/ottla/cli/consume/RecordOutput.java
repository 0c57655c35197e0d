package io.ottla.cli.consume;

import com.fasterxml.jackson.databind.JsonNode;
import io.ottla.cli.terminal.Console;
import java.util.Base64;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * Prints the records of a run until it is over: after as many as are wanted, or when the output has no reader any more.
 */
final class RecordOutput {
  private static final int TURN_MS = 20;
  /** How often it is checked whether the reader of the output is still there: every half second. */
  private static final int TURNS_PER_LOOK = 25;
  private final Console console;
  private final boolean values;
  private final AtomicLong left;
  private final AtomicBoolean over = new AtomicBoolean();

  /**
   * @param max    most records in total; negative for no limit
   * @param values print values only, raw
   */
  RecordOutput(Console console, long max, boolean values) {
    this.console = console;
    this.values = values;
    this.left = new AtomicLong(max < 0 ? Long.MAX_VALUE : max);
  }

  /** Prints a record that came in the REST API's binary format, unless the run is over. One thread at a time. */
  boolean print(JsonNode fetched) {
    if (over.get())
      return false;
    if (left.decrementAndGet() <= 0)
      end();
    if (values) {
      byte[] value = Base64.getDecoder().decode(fetched.path("value").asText(""));
      console.out().write(value, 0, value.length);
      console.out().write('\n');
    } else {
      console.print(RecordLine.of(fetched));
    }
    return true;
  }

  /** Hands on what was printed; false when there is nobody to take it, which ends the run. */
  boolean flush() {
    if (console.outputClosed()) {
      end();
      return false;
    }
    return true;
  }

  void end() {
    over.set(true);
  }

  boolean isOver() {
    return over.get();
  }

  /** Waits for that, but no longer than {@code wanted}, nor than the output has a reader. */
  void await(CountDownLatch done, BooleanSupplier wanted) throws InterruptedException {
    for (int turn = 1; done.getCount() > 0 && wanted.getAsBoolean(); turn++) {
      done.await(TURN_MS, TimeUnit.MILLISECONDS);
      if (turn % TURNS_PER_LOOK == 0 && console.readerGone()) {
        end();
        return;
      }
    }
  }
}
