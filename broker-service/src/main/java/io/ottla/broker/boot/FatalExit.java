package io.ottla.broker.boot;

import java.util.function.Consumer;

/**
 * Halts the process after a storage failure or a violated invariant. It is then unknown which data is durable, and only
 * a restart with log recovery can determine that. The orderly shutdown is skipped because it would access the failed
 * storage again.
 */
final class FatalExit implements Consumer<Throwable> {
  /** The exit status after a failure that a restart may fix. */
  static final int STATUS = 2;

  @Override
  public void accept(Throwable cause) {
    System.err.println("ottla: broker exiting after a fatal error: " + cause.getMessage());
    Runtime.getRuntime().halt(STATUS);
  }
}
