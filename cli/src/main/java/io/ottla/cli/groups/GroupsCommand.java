package io.ottla.cli.groups;

import io.ottla.cli.client.Concurrently;
import io.ottla.cli.client.Groups;
import io.ottla.cli.client.HeldBack;
import io.ottla.cli.command.ClientCommand;
import io.ottla.cli.command.CommandGroup;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.Confirmation;
import io.ottla.cli.terminal.Console;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import io.ottla.cli.terminal.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

@Command(name = "groups", description = "Inspect consumer groups, reset their offsets, and delete them.",
    subcommands = {GroupsCommand.ListGroups.class, GroupsCommand.Describe.class, GroupsResetOffsetsCommand.class,
        GroupsCommand.DeleteOffsets.class, GroupsCommand.Delete.class},
    footer = {"", "Examples:", "  ottla groups list", "  ottla groups describe billing", "",
        "To consume as a member of a group, use `ottla consume TOPIC --group GROUP`."})
public final class GroupsCommand extends CommandGroup {
  private static String state(JsonNode group) {
    return group.path("state").asString().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  /** Replaces the control characters in a name that a client has chosen, such as the client id in a member id. */
  private static String printable(String name) {
    return name.replaceAll("\\p{Cc}", "?");
  }

  @Command(name = "list", description = "List consumer groups with their state, member count and total lag.",
      footer = {"", "Examples:", "  ottla groups list",
          "  ottla groups list --json | jq -r '.[] | select(.members == 0) | .group'", "",
          "A lag such as >=5 excludes partitions whose lag is unknown. - means unknown."})
  static final class ListGroups extends ClientCommand {
    @Option(names = "--json", description = "Print a JSON array.")
    private boolean json;

    private record Row(String group, String state, @Nullable Integer members, Lag lag) {}

    @Override
    public Integer call() {
      Groups groups = new Groups(client());
      List<Row> rows = Concurrently.map(groups.list().valueStream(), one -> row(groups, one)).stream()
          .flatMap(Optional::stream).toList();
      if (json) {
        ArrayNode array = Json.array();
        rows.forEach(row -> row.lag()
            .addTo(
                array.addObject().put("group", row.group()).put("state", row.state()).put("members", row.members())));
        console().print(Json.compact(array));
        return ExitCode.OK;
      }
      Table table = new Table("GROUP", "STATE", "MEMBERS", "LAG");
      rows.forEach(row -> table.row(printable(row.group()), row.state(), row.members() == null ? "-" : row.members(),
          row.lag()));
      table.printTo(console());
      return ExitCode.OK;
    }

    /**
     * Returns a group's row, or empty if the group has been deleted. A failure is reported and yields a row with
     * unknown values, so that the other groups are still listed.
     */
    private Optional<Row> row(Groups groups, JsonNode group) {
      String name = group.path("consumer_group_id").asString();
      String state = state(group);
      try {
        return groups.members(name).flatMap(
            members -> groups.lags(name).map(lags -> new Row(name, state, members.size(), Lag.of(lags))));
      } catch (CommandFailure failure) {
        console().printErr(name + ": " + failure.text());
        return Optional.of(new Row(name, state, null, Lag.UNKNOWN));
      }
    }
  }

  @Command(name = "describe",
      description = "Show a consumer group's members, and its offset and lag in each partition.",
      footer = {"", "Examples:", "  ottla groups describe billing",
          "  ottla groups describe billing --json | jq '[.partitions[].lag] | max'", "",
          "COMMITTED is the offset at which the group resumes: its commit, or else the offset at which it started. "
              + "LAG does not count deleted records, or records that an open transaction holds back. "
              + "- means unknown."})
  static final class Describe extends ClientCommand {
    private static final String UNKNOWN = "-";
    @Parameters(paramLabel = "GROUP")
    private String group = "";
    @Option(names = "--json", description = "Print JSON.")
    private boolean json;

    @Override
    public Integer call() {
      Groups groups = new Groups(client());
      JsonNode found = groups.find(group).orElseThrow(() -> Groups.notFound(group));
      JsonNode members = groups.members(group).orElseThrow(() -> Groups.notFound(group));
      JsonNode lags = groups.lags(group).orElseThrow(() -> Groups.notFound(group));
      if (json) {
        console().print(Json.pretty(json(found, members, lags)));
      } else {
        print(found, members, lags);
        HeldBack.report(console(), lags.valueStream().flatMap(lag -> HeldBack.ofLag(lag).stream()).toList());
      }
      return ExitCode.OK;
    }

    private JsonNode json(JsonNode found, JsonNode members, JsonNode lags) {
      ObjectNode described = Json.object().put("group", group).put("state", state(found));
      Lag.of(lags).addTo(described);
      ArrayNode names = described.putArray("members");
      members.forEach(member -> names.add(member.path("consumer_id").asString()));
      ArrayNode partitions = described.putArray("partitions");
      for (JsonNode lag : lags) {
        ObjectNode partition = partitions.addObject().put("topic", lag.path("topic_name").asString()).put("partition",
            lag.path("partition_id").asInt());
        partition.set("committed", lag.path("current_offset"));
        partition.set("end", lag.path("log_end_offset"));
        partition.set("lag", lag.path("lag"));
        partition.put("member", member(lag).isEmpty() ? null : member(lag));
        HeldBack.ofLag(lag).ifPresent(held -> held.addTo(partition));
      }
      return described;
    }

    private static String member(JsonNode lag) {
      return lag.path("consumer_id").asString();
    }

    private void print(JsonNode found, JsonNode members, JsonNode lags) {
      Console console = console();
      console.print(group + ": " + state(found) + ", " + members.size() + (members.size() == 1 ? " member" : " members")
          + ", lag " + Lag.of(lags));
      if (!members.isEmpty()) {
        console.print("");
        Table table = new Table("MEMBER", "PARTITIONS");
        members.forEach(member -> table.row(printable(member.path("consumer_id").asString()),
            partitions(lags, member.path("consumer_id").asString())));
        table.printTo(console);
      }
      if (!lags.isEmpty()) {
        console.print("");
        Table table = new Table("TOPIC", "PARTITION", "COMMITTED", "END", "LAG", "MEMBER");
        lags.forEach(lag -> table.row(lag.path("topic_name").asString(), lag.path("partition_id").asInt(),
            lag.path("current_offset").asString("none"), lag.path("log_end_offset").asString(UNKNOWN),
            lag.path("lag").asString(UNKNOWN), member(lag).isEmpty() ? UNKNOWN : printable(member(lag))));
        table.printTo(console);
      }
    }

    private static String partitions(JsonNode lags, String member) {
      Map<String, List<String>> numbers = new TreeMap<>();
      lags.forEach(lag -> {
        if (member(lag).equals(member)) {
          numbers.computeIfAbsent(lag.path("topic_name").asString(), topic -> new ArrayList<>())
              .add(lag.path("partition_id").asString());
        }
      });
      List<String> topics = new ArrayList<>();
      numbers.forEach((topic, some) -> topics.add(topic + ":" + String.join(",", some)));
      return topics.isEmpty() ? UNKNOWN : String.join(" ", topics);
    }
  }

  @Command(name = "delete-offsets",
      description = "Delete a consumer group's offsets in one topic. Asks for the topic's name unless --yes is given.",
      footer = {"", "Examples:", "  ottla groups delete-offsets billing --topic refunds",
          "  ottla groups delete-offsets billing --topic refunds --yes", "",
          "The command fails while a member of the group reads the topic. Offsets in other topics are kept."})
  static final class DeleteOffsets extends ClientCommand {
    @Parameters(paramLabel = "GROUP")
    private String group = "";
    @Option(names = "--topic", required = true, paramLabel = "TOPIC",
        description = "The topic that the group no longer reads.")
    private String topic = "";
    @Option(names = {"-y", "--yes"}, description = "Do not prompt for confirmation.")
    private boolean yes;

    @Override
    public Integer call() {
      String offsets = "the offsets of " + group + " in " + topic;
      if (!yes) {
        Confirmation.require(console(), topic, "not deleting " + offsets,
            "This permanently deletes " + offsets + ". A later consumer starts where its auto.offset.reset specifies.");
      }
      new Groups(client()).deleteOffsets(group, topic);
      console().print("deleted " + offsets);
      return ExitCode.OK;
    }
  }

  @Command(name = "delete",
      description = "Delete a consumer group with its offsets. Asks for the name unless --yes is given.",
      footer = {"", "Examples:", "  ottla groups delete billing", "  ottla groups delete billing --yes", "",
          "The command fails while the group has active members."})
  static final class Delete extends ClientCommand {
    @Parameters(paramLabel = "GROUP")
    private String group = "";
    @Option(names = {"-y", "--yes"}, description = "Do not prompt for confirmation.")
    private boolean yes;

    @Override
    public Integer call() {
      if (!yes) {
        Confirmation.require(console(), group, "not deleting " + group,
            "This permanently deletes group " + group + " and its offsets. The next consumer starts without offsets.");
      }
      new Groups(client()).delete(group);
      console().print("deleted " + group);
      return ExitCode.OK;
    }
  }

  /**
   * The total lag of a group.
   *
   * @param known the sum of the lags of the partitions whose lag is known
   * @param unknown the number of other partitions that may have records; their lag is unknown because the group has
   *     never committed or started to consume there, or because they have no leader
   */
  record Lag(long known, int partitions, int unknown) {
    static final Lag UNKNOWN = new Lag(0, 0, 0);

    static Lag of(JsonNode lags) {
      long known = 0;
      int unknown = 0;
      for (JsonNode one : lags) {
        known += one.path("lag").asLong();
        boolean isEmpty = one.path("log_end_offset").isNumber() && one.path("log_end_offset").asLong() == 0;
        unknown += isEmpty || one.path("lag").isNumber() ? 0 : 1;
      }
      return new Lag(known, lags.size(), unknown);
    }

    private boolean isUnknown() {
      return partitions == unknown;
    }

    void addTo(ObjectNode json) {
      json.put("lag", isUnknown() ? null : (Long) known).put("partitionsWithoutLag", unknown);
    }

    @Override
    public String toString() {
      if (isUnknown()) {
        return "-";
      }
      return (unknown > 0 ? ">=" : "") + known;
    }
  }
}
