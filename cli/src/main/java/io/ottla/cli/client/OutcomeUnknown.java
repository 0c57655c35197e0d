package io.ottla.cli.client;

import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;

/** Thrown when a request was sent but no response arrived, so the request may or may not have taken effect. */
public final class OutcomeUnknown extends CommandFailure {
  private static final long serialVersionUID = 1L;

  public OutcomeUnknown(String message) {
    super(ExitCode.UNKNOWN_OUTCOME, message, "check whether the change took effect before you retry");
  }
}
