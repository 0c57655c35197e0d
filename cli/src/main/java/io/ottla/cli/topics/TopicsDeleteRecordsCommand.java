package io.ottla.cli.topics;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.Maintenance;
import io.ottla.cli.client.Maintenance.Partition;
import io.ottla.cli.client.Topics;
import io.ottla.cli.client.Topics.Offsets;
import io.ottla.cli.command.ClientCommand;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.Confirmation;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import io.ottla.cli.terminal.Table;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;

@Command(name = "delete-records",
    description = "Delete a topic's oldest records, up to an offset. Asks for the topic's name unless --yes is given.",
    footer = {"", "Examples:", "  ottla topics delete-records orders --before-offset 5000",
        "  ottla topics delete-records orders --partition 0:5000 --partition 3:4800 --yes"})
final class TopicsDeleteRecordsCommand extends ClientCommand {
  private static final Pattern PARTITION_AND_OFFSET = Pattern.compile("(\\d{1,9}):(\\d{1,18})");
  @Parameters(paramLabel = "TOPIC")
  private String topic = "";
  @ArgGroup(multiplicity = "1")
  private Limit limit = new Limit();
  @Option(names = {"-y", "--yes"}, description = "Do not prompt for confirmation.")
  private boolean yes;
  @Option(names = "--json", description = "Print a JSON array.")
  private boolean json;

  private static final class Limit {
    @Option(names = "--before-offset", paramLabel = "N",
        description = "Delete the records before this offset in every partition.")
    private @Nullable Long all;
    @Option(names = {"-p",
        "--partition"}, paramLabel = "P:N",
        description = "Delete the records before offset N in partition P; repeatable.")
    private List<String> partitions = new ArrayList<>();
  }

  private record Deletion(Partition partition, long before, long records, boolean empties) {}

  @Override
  public Integer call() {
    ClusterClient client = client();
    Topics topics = new Topics(client);
    Map<Integer, Long> named = named();
    Topics.Identified found = topics.identify(topic);
    List<Deletion> deletions = deletions(topics, found.json(), named);
    if (deletions.isEmpty()) {
      if (json) {
        console().print("[]");
      }
      console().printErr("there are no records before that offset");
      return ExitCode.OK;
    }
    if (!yes) {
      long emptied = deletions.stream().filter(Deletion::empties).count();
      Confirmation.require(console(), topic, "not deleting records of " + topic,
          "This permanently deletes the " + deletions.stream().mapToLong(Deletion::records).sum()
              + " oldest records of " + topic
              + "."
              + (emptied == 0 ? "" : " It empties " + console().count(emptied, "partition") + "."));
    }
    return delete(new Maintenance(client), found.id(), deletions);
  }

  private List<Deletion> deletions(Topics topics, JsonNode description, Map<Integer, Long> named) {
    List<Deletion> deletions = new ArrayList<>();
    for (JsonNode one : description.path("partitions")) {
      Partition partition = new Partition(topic, one.path("partition").asInt());
      Long before = limit.all == null ? named.remove(partition.number()) : limit.all;
      if (before != null) {
        Offsets range = topics.offsets(topic, partition.number());
        long reached = Math.clamp(before, range.beginning(), range.end());
        // Clamp --before-offset, which may exceed some end offsets. The broker validates per-partition offsets.
        if (limit.all == null || reached > range.beginning()) {
          deletions.add(new Deletion(partition, limit.all == null ? before : reached, reached - range.beginning(),
              reached == range.end()));
        }
      }
    }
    if (!named.isEmpty()) {
      throw new CommandFailure(ExitCode.NOT_FOUND, topic + " has no partition " + named.keySet().iterator().next());
    }
    return deletions;
  }

  private Map<Integer, Long> named() {
    Map<Integer, Long> named = new HashMap<>();
    for (String text : limit.partitions) {
      Matcher parts = PARTITION_AND_OFFSET.matcher(text);
      if (!parts.matches()) {
        throw new IllegalArgumentException("invalid partition and offset: " + text + " (expected PARTITION:OFFSET, "
            + "such as 0:5000)");
      }
      named.put(Integer.valueOf(parts.group(1)), Long.valueOf(parts.group(2)));
    }
    return named;
  }

  private int delete(Maintenance maintenance, @Nullable String topicId, List<Deletion> deletions) {
    Table table = new Table("PARTITION", "BEGINNING");
    ArrayNode array = Json.array();
    int worst = ExitCode.OK;
    for (Deletion deletion : deletions) {
      try {
        long beginning = maintenance.deleteRecords(deletion.partition(), topicId, deletion.before());
        table.row(deletion.partition().number(), beginning);
        array.addObject().put("partition", deletion.partition().number()).put("beginning", beginning);
      } catch (CommandFailure failure) {
        if (deletions.size() == 1) {
          throw failure;
        }
        worst = worst == ExitCode.UNKNOWN_OUTCOME ? worst : failure.exitCode();
        console().printErr(deletion.partition() + ": " + failure.text());
      }
    }
    if (json) {
      console().print(Json.compact(array));
    } else if (!array.isEmpty()) {
      table.printTo(console());
    }
    int failed = deletions.size() - array.size();
    return failed == 0 ? ExitCode.OK : failed == deletions.size() ? worst : ExitCode.PARTLY_DONE;
  }
}
