package io.ottla.cli.consume;

import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import picocli.CommandLine.Option;

/** The option {@code --isolation}, which the commands that print records share. */
final class IsolationOption {
  @Option(names = "--isolation", paramLabel = "LEVEL", defaultValue = "read_committed",
      description = "read_committed (default), or read_uncommitted to also print the records of open and aborted "
          + "transactions.")
  private String level = "";

  /** Throws a usage error if the level is unknown. */
  boolean isUncommitted() {
    return switch (level) {
      case "read_committed" -> false;
      case "read_uncommitted" -> true;
      default -> throw new CommandFailure(ExitCode.USAGE,
          "--isolation must be read_committed or read_uncommitted, not " + level);
    };
  }
}
