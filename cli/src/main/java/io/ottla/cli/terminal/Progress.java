package io.ottla.cli.terminal;

import java.util.function.Supplier;

/**
 * A progress line on standard error. On a terminal it is redrawn in place; otherwise a new line is printed every ten
 * seconds. Not thread-safe.
 */
public final class Progress {
  private static final long REDRAW_MS = 200;
  private static final long PLAIN_MS = 10_000;
  private final Console console;
  private long lastMs;
  private boolean drawn;

  public Progress(Console console) {
    this.console = console;
    this.lastMs = nowMs();
  }

  /** Returns the time of a monotonic clock in milliseconds. */
  public static long nowMs() {
    return System.nanoTime() / 1_000_000;
  }

  /** Draws the line if enough time has passed since the last update. */
  public void update(Supplier<String> line) {
    long nowMs = nowMs();
    long pauseMs = console.terminals().err() ? REDRAW_MS : PLAIN_MS;
    if (nowMs - lastMs < pauseMs)
      return;
    lastMs = nowMs;
    if (console.terminals().err()) {
      console.err().print("\r\u001b[K" + line.get());
      console.err().flush();
      drawn = true;
    } else {
      console.printErr(line.get());
    }
  }

  /** Erases a line that was drawn in place, so that the next message starts on an empty line. */
  public void clear() {
    if (drawn) {
      console.err().print("\r\u001b[K");
      console.err().flush();
      drawn = false;
    }
  }
}
