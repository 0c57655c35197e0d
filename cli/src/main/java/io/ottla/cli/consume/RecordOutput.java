package io.ottla.cli.consume;

import io.ottla.cli.terminal.Console;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** Prints consumed records to standard output, until the record limit is reached or the output pipe is closed. */
final class RecordOutput {
  private static final int WAIT_INTERVAL_MS = 20;
  /** The number of wait intervals between two checks for a closed output, which amounts to half a second. */
  private static final int WAITS_PER_CHECK = 25;
  private final Console console;
  private final boolean values;
  private final Predicate<String> textKeys;
  private final AtomicLong left;
  private final AtomicBoolean over = new AtomicBoolean();

  /**
   * @param max the maximum total number of records; negative for no limit
   * @param values whether to print only the raw values
   * @param textKeys returns whether the fetched keys of a topic are text, see {@link ReadFormat#fetchesTextKeys}
   */
  RecordOutput(Console console, long max, boolean values, Predicate<String> textKeys) {
    this.textKeys = textKeys;
    this.console = console;
    this.values = values;
    this.left = new AtomicLong(max < 0 ? Long.MAX_VALUE : max);
  }

  /** Prints a record, or returns false if the run has ended. Only one thread may call this method at a time. */
  boolean print(FetchedRecord fetched) {
    if (over.get())
      return false;
    if (left.decrementAndGet() <= 0)
      end();
    if (values) {
      if (fetched.valueDecoding() instanceof Decoding.Failed)
        console.warnOnce("some values of " + fetched.topic() + " cannot be decoded and are printed as stored; without "
            + "--values, value_decode_error has the reason");
      byte[] value = fetched.value();
      if (value != null)
        console.out().writeBytes(value);
      console.out().write('\n');
    } else {
      console.out().writeBytes(RecordLine.of(fetched, textKeys.test(fetched.topic())));
    }
    return true;
  }

  /** Flushes the printed records. If the output has been closed, ends the run and returns false. */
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

  /** Waits until {@code done} reaches zero, {@code wanted} returns false, or the output is closed by its reader. */
  void await(CountDownLatch done, BooleanSupplier wanted) throws InterruptedException {
    for (int iteration = 1; done.getCount() > 0 && wanted.getAsBoolean(); iteration++) {
      done.await(WAIT_INTERVAL_MS, TimeUnit.MILLISECONDS);
      if (iteration % WAITS_PER_CHECK == 0 && console.readerGone()) {
        end();
        return;
      }
    }
  }
}
