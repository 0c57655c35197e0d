package io.ottla.cli.command;

import picocli.CommandLine.Command;
import picocli.CommandLine.ParameterException;

/** A command that only contains subcommands. */
@Command(synopsisSubcommandLabel = "COMMAND")
public abstract class CommandGroup extends BaseCommand implements Runnable {
  @Override
  public final void run() {
    throw new ParameterException(spec().commandLine(),
        "missing command: specify one of " + String.join(", ", spec().subcommands().keySet()));
  }
}
