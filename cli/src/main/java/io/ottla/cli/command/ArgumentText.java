package io.ottla.cli.command;

import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;

/** Validates an argument that becomes record content, or is compared with it. */
public final class ArgumentText {
  private static final int REPLACEMENT_CHARACTER = 0xFFFD;

  private ArgumentText() {
  }

  /** Rejects a text in which Java has replaced bytes that are invalid in the locale's encoding. */
  public static String requireDecoded(String text) {
    if (text.indexOf(REPLACEMENT_CHARACTER) >= 0) {
      throw new CommandFailure(ExitCode.USAGE, "an argument has characters that the locale cannot decode",
          "set LC_ALL=C.UTF-8, and pass the text in UTF-8");
    }
    return text;
  }
}
