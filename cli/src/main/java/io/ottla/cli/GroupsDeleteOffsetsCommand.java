package io.ottla.cli;

import io.ottla.cli.client.Groups;
import io.ottla.cli.terminal.ExitCode;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ottla groups delete-offsets}. */
@Command(name = "delete-offsets",
    description = "Delete a consumer group's offsets in one topic. Asks for the topic's name unless --yes is given.",
    footer = {
        "", "Examples:", "  ottla groups delete-offsets billing --topic refunds",
        "  ottla groups delete-offsets billing --topic refunds --yes", "",
        "The command fails while a member of the group reads the topic. Offsets in other topics are kept."})
final class GroupsDeleteOffsetsCommand implements Callable<Integer> {
  private final Context context;
  @Mixin
  private ServerOptions server = new ServerOptions();
  @Parameters(paramLabel = "GROUP")
  private String group = "";
  @Option(names = "--topic", required = true, paramLabel = "TOPIC",
      description = "The topic that the group no longer reads.")
  private String topic = "";
  @Option(names = {"-y", "--yes"}, description = "Do not ask.")
  private boolean yes;

  GroupsDeleteOffsetsCommand(Context context) {
    this.context = context;
  }

  @Override
  public Integer call() {
    String offsets = "the offsets of " + group + " in " + topic;
    if (!yes) {
      Confirmation.require(context.console(), topic, "not deleting " + offsets,
          "This permanently deletes " + offsets + ". A later consumer starts where its auto.offset.reset specifies.");
    }
    new Groups(server.client(context)).deleteOffsets(group, topic);
    context.console().print("deleted " + offsets);
    return ExitCode.OK;
  }
}
