package io.ottla.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ottla.cli.client.Groups;
import io.ottla.cli.terminal.Console;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import io.ottla.cli.terminal.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ottla groups describe}. */
@Command(name = "describe", description = "Show a consumer group: its members, and how far it is in each partition.",
    footer = {
        "", "Examples:", "  ottla groups describe billing",
        "  ottla groups describe billing --json | jq '[.partitions[].lag] | max'", "",
        "COMMITTED is the offset at which the group resumes: its commit, or else the offset at which it started. LAG "
            + "does not count deleted records. - means unknown."})
final class GroupsDescribeCommand implements Callable<Integer> {
  private static final String UNKNOWN = "-";
  private final Context context;
  @Mixin
  private ServerOptions server = new ServerOptions();
  @Parameters(paramLabel = "GROUP")
  private String group = "";
  @Option(names = "--json", description = "Print JSON.")
  private boolean json;

  GroupsDescribeCommand(Context context) {
    this.context = context;
  }

  @Override
  public Integer call() {
    Groups groups = new Groups(server.client(context));
    JsonNode found = groups.find(group).orElseThrow(() -> Groups.notFound(group));
    JsonNode members = groups.members(group).orElseThrow(() -> Groups.notFound(group));
    JsonNode lags = groups.lags(group).orElseThrow(() -> Groups.notFound(group));
    if (json) {
      context.console().print(Json.pretty(json(found, members, lags)));
    } else {
      print(found, members, lags);
    }
    return ExitCode.OK;
  }

  /** The state as people read it. */
  static String state(JsonNode group) {
    return group.path("state").asText().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  private JsonNode json(JsonNode found, JsonNode members, JsonNode lags) {
    ObjectNode described = Json.object().put("group", group).put("state", state(found));
    GroupLag.of(lags).addTo(described);
    ArrayNode names = described.putArray("members");
    members.forEach(member -> names.add(member.path("consumer_id").asText()));
    ArrayNode partitions = described.putArray("partitions");
    for (JsonNode lag : lags) {
      ObjectNode partition = partitions.addObject().put("topic", lag.path("topic_name").asText()).put("partition",
          lag.path("partition_id").asInt());
      partition.set("committed", lag.path("current_offset"));
      partition.set("end", lag.path("log_end_offset"));
      partition.set("lag", lag.path("lag"));
      partition.put("member", member(lag).isEmpty() ? null : member(lag));
    }
    return described;
  }

  private static String member(JsonNode lag) {
    return lag.path("consumer_id").asText();
  }

  private void print(JsonNode found, JsonNode members, JsonNode lags) {
    Console console = context.console();
    console.print(group + ": " + state(found) + ", " + members.size() + (members.size() == 1 ? " member" : " members")
        + ", lag " + GroupLag.of(lags));
    if (!members.isEmpty()) {
      console.print("");
      Table table = new Table("MEMBER", "PARTITIONS");
      members.forEach(member -> table.row(member.path("consumer_id").asText(),
          partitions(lags, member.path("consumer_id").asText())));
      table.printTo(console);
    }
    if (!lags.isEmpty()) {
      console.print("");
      Table table = new Table("TOPIC", "PARTITION", "COMMITTED", "END", "LAG", "MEMBER");
      lags.forEach(lag -> table.row(lag.path("topic_name").asText(), lag.path("partition_id").asInt(),
          lag.path("current_offset").asText("none"), lag.path("log_end_offset").asText(UNKNOWN),
          lag.path("lag").asText(UNKNOWN), member(lag).isEmpty() ? UNKNOWN : member(lag)));
      table.printTo(console);
    }
  }

  private static String partitions(JsonNode lags, String member) {
    Map<String, List<String>> numbers = new TreeMap<>();
    lags.forEach(lag -> {
      if (member(lag).equals(member)) {
        numbers.computeIfAbsent(lag.path("topic_name").asText(), topic -> new ArrayList<>())
            .add(lag.path("partition_id").asText());
      }
    });
    List<String> topics = new ArrayList<>();
    numbers.forEach((topic, some) -> topics.add(topic + ":" + String.join(",", some)));
    return topics.isEmpty() ? UNKNOWN : String.join(" ", topics);
  }
}
