package io.ottla.cli;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code ottla groups}. */
@Command(name = "groups", description = "Look at consumer groups, move them to other offsets, delete them.",
    synopsisSubcommandLabel = "COMMAND", subcommands = {
        GroupsListCommand.class, GroupsDescribeCommand.class, GroupsResetOffsetsCommand.class,
        GroupsDeleteOffsetsCommand.class,
        GroupsDeleteCommand.class},
    footer = {"", "Examples:", "  ottla groups list", "  ottla groups describe billing", "",
        "`ottla consume TOPIC --group GROUP` reads as a member of one."})
final class GroupsCommand implements Runnable {
  @Spec
  private @Nullable CommandSpec command;

  @Override
  public void run() {
    if (command != null) {
      throw new ParameterException(command.commandLine(),
          "which of list, describe, reset-offsets, delete-offsets, delete?");
    }
  }
}
