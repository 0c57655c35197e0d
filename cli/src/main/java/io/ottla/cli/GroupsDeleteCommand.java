package io.ottla.cli;

import io.ottla.cli.client.Groups;
import io.ottla.cli.terminal.ExitCode;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ottla groups delete}. */
@Command(name = "delete",
    description = "Delete a consumer group with its offsets. Asks for the name unless --yes is given.", footer = {
        "", "Examples:", "  ottla groups delete billing", "  ottla groups delete billing --yes", "",
        "Refused while members read."})
final class GroupsDeleteCommand implements Callable<Integer> {
  private final Context context;
  @Mixin
  private ServerOptions server = new ServerOptions();
  @Parameters(paramLabel = "GROUP")
  private String group = "";
  @Option(names = {"-y", "--yes"}, description = "Do not ask.")
  private boolean yes;

  GroupsDeleteCommand(Context context) {
    this.context = context;
  }

  @Override
  public Integer call() {
    if (!yes) {
      Confirmation.require(context.console(), group, "not deleting " + group,
          "This removes group " + group + " and its offsets for good: the next reader begins anew.");
    }
    new Groups(server.client(context)).delete(group);
    context.console().print("deleted " + group);
    return ExitCode.OK;
  }
}
