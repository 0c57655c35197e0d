package io.ottla.cli.groups;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.Concurrently;
import io.ottla.cli.client.Groups;
import io.ottla.cli.client.Maintenance.Partition;
import io.ottla.cli.client.Topics;
import io.ottla.cli.client.Topics.Offsets;
import io.ottla.cli.command.ClientCommand;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.Console;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import io.ottla.cli.terminal.Table;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

@Command(name = "reset-offsets",
    description = "Reset a consumer group's committed offsets. Without --execute, only show the changes.",
    footer = {"", "Examples:", "  ottla groups reset-offsets billing --topic orders --to-earliest",
        "  ottla groups reset-offsets billing --topic orders:0,3 --shift-by -100 --execute",
        "  ottla groups reset-offsets billing --all-topics --to-datetime 2026-12-31T08:00:00Z --execute", "",
        "The command fails while the group has active members. An offset outside a partition's range is clamped to "
            + "that range."})
final class GroupsResetOffsetsCommand extends ClientCommand {
  @Parameters(paramLabel = "GROUP")
  private String group = "";
  @ArgGroup(multiplicity = "1")
  private Target target = new Target();
  @ArgGroup(multiplicity = "1")
  private Scope scope = new Scope();
  @Option(names = "--execute", description = "Change the offsets.")
  private boolean execute;
  @Option(names = "--json", description = "Print JSON.")
  private boolean json;

  private static final class Target {
    @Option(names = "--to-earliest", description = "Reset to the earliest offset.")
    private boolean earliest;
    @Option(names = "--to-latest", description = "Reset to the end offset.")
    private boolean latest;
    @Option(names = "--to-offset", paramLabel = "N", description = "Reset to this offset.")
    private @Nullable Long offset;
    @Option(names = "--shift-by", paramLabel = "N", description = "Add N to the current offset. N can be negative.")
    private @Nullable Long shift;
    @Option(names = "--to-datetime", paramLabel = "TIME",
        description = "Reset to the first record at or after this time, such as 2026-12-31T08:00:00Z.")
    private @Nullable String time;
  }

  private static final class Scope {
    @Option(names = "--topic", paramLabel = "TOPIC[:N,N]",
        description = "Reset this topic, or some of its partitions; repeatable.")
    private List<String> topics = new ArrayList<>();
    @Option(names = "--all-topics",
        description = "Reset all topics in which the group has a commit or a start position.")
    private boolean all;
  }

  /** The offset change for one partition. {@code before} is null if the group has not committed an offset there. */
  private record Change(Partition partition, @Nullable Long before, long after) {}

  @Override
  public Integer call() {
    ClusterClient client = client();
    Groups groups = new Groups(client);
    Map<Partition, Long> committed = groups.offsets(group);
    List<Change> changes = changes(new Topics(client), committed,
        scope.all ? groups.startedTopics(group) : List.of());
    if (execute && !changes.isEmpty()) {
      Map<Partition, Long> offsets = new LinkedHashMap<>();
      changes.forEach(change -> offsets.put(change.partition(), change.after()));
      groups.reset(group, offsets);
    }
    print(changes);
    if (!execute) {
      boolean read = groups.find(group).filter(found -> !found.path("state").asString().equals("EMPTY")).isPresent();
      console().printErr("nothing was changed; add --execute to reset the offsets"
          + (read ? " after the members of " + group + " have stopped" : ""));
    }
    return ExitCode.OK;
  }

  private List<Change> changes(Topics topics, Map<Partition, Long> committed, List<String> started) {
    List<Partition> affected = new ArrayList<>();
    for (Partition partition : partitions(topics, committed, started)) {
      if (!committed.containsKey(partition) && target.shift != null) {
        console().printErr(partition + ": skipped, because the group has no committed offset to shift");
      } else {
        affected.add(partition);
      }
    }
    return Concurrently.map(affected.stream(), partition -> change(topics, partition, committed.get(partition)));
  }

  private Change change(Topics topics, Partition partition, @Nullable Long before) {
    Offsets range = topics.offsets(partition.topic(), partition.number());
    long after = Math.clamp(wanted(topics, partition, range, before), range.beginning(), range.highWatermark());
    return new Change(partition, before, after);
  }

  private long wanted(Topics topics, Partition partition, Offsets range, @Nullable Long before) {
    if (target.time != null) {
      return topics.offsetAt(partition.topic(), partition.number(), target.time);
    }
    if (target.shift != null) {
      return Objects.requireNonNull(before) + target.shift;
    }
    if (target.offset != null) {
      return target.offset;
    }
    return target.earliest ? range.beginning() : range.end();
  }

  private List<Partition> partitions(Topics topics, Map<Partition, Long> committed, List<String> started) {
    List<Partition> chosen = new ArrayList<>();
    if (scope.all) {
      Stream.concat(committed.keySet().stream().map(Partition::topic), started.stream()).distinct()
          .forEach(topic -> chosen.addAll(partitions(topics, topic)));
      if (chosen.isEmpty()) {
        throw new CommandFailure(ExitCode.NOT_FOUND, "group " + group + " has no offsets",
            "use --topic to set offsets for the group; `ottla groups list` shows the existing groups");
      }
    }
    for (String text : scope.topics) {
      int colon = text.indexOf(':');
      String topic = colon < 0 ? text : text.substring(0, colon);
      List<Partition> there = partitions(topics, topic);
      if (colon < 0) {
        chosen.addAll(there);
      } else {
        for (String number : text.substring(colon + 1).split(",", -1)) {
          Partition partition = Partition.parse(topic + ":" + number);
          if (!there.contains(partition)) {
            throw new CommandFailure(ExitCode.NOT_FOUND, topic + " has no partition " + number);
          }
          chosen.add(partition);
        }
      }
    }
    return chosen.stream().distinct().toList();
  }

  private static List<Partition> partitions(Topics topics, String topic) {
    return topics.describe(topic).path("partitions").valueStream()
        .map(one -> new Partition(topic, one.path("partition").asInt())).toList();
  }

  private void print(List<Change> changes) {
    Console console = console();
    if (json) {
      console.print(Json.compact(json(changes)));
      return;
    }
    Table table = new Table("TOPIC", "PARTITION", "BEFORE", "AFTER");
    changes.forEach(change -> table.row(change.partition().topic(), change.partition().number(),
        change.before() == null ? "none" : change.before(), change.after()));
    table.printTo(console);
  }

  private JsonNode json(List<Change> changes) {
    ObjectNode result = Json.object().put("group", group).put("dryRun", !execute);
    ArrayNode partitions = result.putArray("partitions");
    changes.forEach(change -> partitions.addObject().put("topic", change.partition().topic())
        .put("partition", change.partition().number()).put("before", change.before()).put("after", change.after()));
    return result;
  }
}
