package io.ottla.cli.terminal;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/** Confirms an irreversible operation by having the user type the name of the affected resource. */
public final class Confirmation {
  private Confirmation() {
  }

  /**
   * Prompts the user to type the name, and throws a {@link CommandFailure} unless the input matches.
   *
   * @param errorMessage the error message if standard input is not a terminal
   * @param warning a description of the consequences
   */
  public static void require(Console console, String name, String errorMessage, String warning) {
    if (!console.terminals().in()) {
      throw new CommandFailure(ExitCode.USAGE, errorMessage + ": confirmation is required, but standard input is not "
          + "a terminal", "add --yes to skip the confirmation");
    }
    console.printErr(warning + " Type " + name + " to continue:");
    if (!name.equals(readLine(console))) {
      throw new CommandFailure(ExitCode.FAILED, "the name does not match; nothing was changed");
    }
  }

  private static String readLine(Console console) {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    try {
      for (int c = console.in().read(); c >= 0 && c != '\n'; c = console.in().read()) {
        line.write(c);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return line.toString(StandardCharsets.UTF_8).strip();
  }
}
