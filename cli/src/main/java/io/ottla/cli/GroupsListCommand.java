package io.ottla.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.ottla.cli.client.Groups;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import io.ottla.cli.terminal.Table;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code ottla groups list}. */
@Command(name = "list",
    description = "List consumer groups: their state, how many members they have, and how many records they are "
        + "behind in all.",
    footer = {
        "", "Examples:", "  ottla groups list",
        "  ottla groups list --json | jq -r '.[] | select(.members == 0) | .group'",
        "", "A lag of >=5 leaves out partitions whose lag is not known; - stands for what is not known."})
final class GroupsListCommand implements Callable<Integer> {
  private final Context context;
  @Mixin
  private ServerOptions server = new ServerOptions();
  @Option(names = "--json", description = "Print a JSON array.")
  private boolean json;

  GroupsListCommand(Context context) {
    this.context = context;
  }

  private record Row(String group, String state, @Nullable Integer members, GroupLag lag) {}

  @Override
  public Integer call() {
    Groups groups = new Groups(server.client(context));
    List<Row> rows = StreamSupport.stream(groups.list().spliterator(), true).flatMap(one -> row(groups, one).stream())
        .toList();
    if (json) {
      ArrayNode array = Json.mapper().createArrayNode();
      rows.forEach(row -> row.lag()
          .addTo(array.addObject().put("group", row.group()).put("state", row.state()).put("members", row.members())));
      context.console().print(Json.compact(array));
      return ExitCode.OK;
    }
    Table table = new Table("GROUP", "STATE", "MEMBERS", "LAG");
    rows.forEach(row -> table.row(row.group(), row.state(), row.members() == null ? "-" : row.members(), row.lag()));
    table.printTo(context.console());
    return ExitCode.OK;
  }

  /** Nothing for a group that was deleted meanwhile. One that cannot be asked about does not hide the others. */
  private Optional<Row> row(Groups groups, JsonNode group) {
    String name = group.path("consumer_group_id").asText();
    String state = GroupsDescribeCommand.state(group);
    try {
      return groups.members(name).flatMap(
          members -> groups.lags(name).map(lags -> new Row(name, state, members.size(), GroupLag.of(lags))));
    } catch (CommandFailure failure) {
      context.console().say(name + ": " + failure.text());
      return Optional.of(new Row(name, state, null, GroupLag.UNKNOWN));
    }
  }
}
