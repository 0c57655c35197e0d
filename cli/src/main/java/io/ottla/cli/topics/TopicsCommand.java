package io.ottla.cli.topics;

import io.ottla.cli.client.Concurrently;
import io.ottla.cli.client.HeldBack;
import io.ottla.cli.client.Maintenance;
import io.ottla.cli.client.Topics;
import io.ottla.cli.client.Topics.NewTopic;
import io.ottla.cli.client.Topics.Offsets;
import io.ottla.cli.client.Topics.Summary;
import io.ottla.cli.command.ClientCommand;
import io.ottla.cli.command.CommandGroup;
import io.ottla.cli.configs.ConfigChanges;
import io.ottla.cli.configs.ConfigReport;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.Confirmation;
import io.ottla.cli.terminal.Console;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import io.ottla.cli.terminal.Table;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

@Command(name = "topics", description = "Create, list, describe, change and delete topics.",
    subcommands = {TopicsCommand.Create.class, TopicsCommand.ListTopics.class, TopicsCommand.Describe.class,
        TopicsCommand.Alter.class, TopicsCommand.Config.class, TopicsCommand.Delete.class,
        TopicsDeleteRecordsCommand.class, TopicsSchemaCommand.class},
    footer = {"", "Examples:", "  ottla topics create orders --partitions 6", "  ottla topics describe orders"})
public final class TopicsCommand extends CommandGroup {
  @Command(name = "create", description = "Create a topic.",
      footer = {"", "Examples:", "  ottla topics create orders --partitions 6 --replication-factor 3",
          "  ottla topics create audit --config min.insync.replicas=2 --if-not-exists"})
  static final class Create extends ClientCommand {
    @Parameters(paramLabel = "TOPIC", description = "1 to 249 characters from A-Z a-z 0-9 . _ -")
    private String topic = "";
    @Option(names = "--partitions", paramLabel = "N", description = "Default: the cluster's num.partitions.")
    private @Nullable Integer partitions;
    @Option(names = {"--replication-factor",
        "--rf"}, paramLabel = "N", description = "Default: the cluster's default.replication.factor.")
    private @Nullable Integer replicationFactor;
    @Option(names = "--config", paramLabel = "KEY=VALUE", description = "A topic setting; repeatable.")
    private Map<String, String> configs = new LinkedHashMap<>();
    @Option(names = "--if-not-exists", description = "Succeed if the topic already exists.")
    private boolean ifNotExists;
    @Option(names = "--json", description = "Print the created topic as JSON.")
    private boolean json;

    @Override
    public Integer call() {
      Topics topics = new Topics(client());
      JsonNode created;
      try {
        created = topics.create(new NewTopic(topic, optional(partitions), optional(replicationFactor), configs));
      } catch (CommandFailure failure) {
        if (!ifNotExists || failure.exitCode() != ExitCode.CONFLICT)
          throw failure;
        console().printErr("topic " + topic + " already exists");
        return ExitCode.OK;
      }
      console().print(json ? Json.compact(created)
          : "created " + topic + ": " + console().count(created.path("partitions_count").asInt(), "partition")
              + ", replication factor "
              + created.path("replication_factor").asInt());
      return ExitCode.OK;
    }

    private static OptionalInt optional(@Nullable Integer value) {
      return value == null ? OptionalInt.empty() : OptionalInt.of(value);
    }
  }

  @Command(name = "list", description = "List topics by name.",
      footer = {"", "Examples:", "  ottla topics list", "  ottla topics list --json | jq -r '.[].topic'"})
  static final class ListTopics extends ClientCommand {
    @Option(names = "--json", description = "Print a JSON array.")
    private boolean json;

    @Override
    public Integer call() {
      List<Summary> topics = new Topics(client()).list();
      if (json) {
        ArrayNode array = Json.array();
        topics.forEach(topic -> array.addObject().put("topic", topic.name()).put("partitions", topic.partitions())
            .put("replicationFactor", topic.replicationFactor()));
        console().print(Json.compact(array));
        return ExitCode.OK;
      }
      Table table = new Table("TOPIC", "PARTITIONS", "REPLICATION");
      topics.forEach(topic -> table.row(topic.name(), topic.partitions(), topic.replicationFactor()));
      table.printTo(console());
      return ExitCode.OK;
    }
  }

  @Command(name = "describe", description = "Show a topic's health, partitions and settings.",
      footer = {"", "Examples:", "  ottla topics describe orders",
          "  ottla topics describe orders --json | jq '.partitions[].leader'"})
  static final class Describe extends ClientCommand {
    @Parameters(paramLabel = "TOPIC")
    private String topic = "";
    @Option(names = "--json", description = "Print JSON.")
    private boolean json;

    /** The displayed state of one partition. The offsets are absent while the partition has no leader. */
    private record Partition(int id, int leader, List<Integer> replicas, List<Integer> inSync,
        Optional<Offsets> offsets) {
      boolean healthy() {
        return leader >= 0 && inSync.size() == replicas.size();
      }

      Optional<HeldBack> heldBack(String topic) {
        return offsets.flatMap(known -> HeldBack.of(topic, id, known));
      }
    }

    @Override
    public Integer call() {
      Topics topics = new Topics(client());
      JsonNode described = topics.describe(topic);
      List<Partition> partitions =
          Concurrently.map(described.path("partitions").valueStream(), partition -> partition(topics, partition));
      if (json) {
        console().print(Json.pretty(withOffsets(described, partitions)));
      } else {
        print(described, partitions);
        HeldBack.report(console(), partitions.stream().flatMap(one -> one.heldBack(topic).stream()).toList());
      }
      return ExitCode.OK;
    }

    private Partition partition(Topics topics, JsonNode partition) {
      List<Integer> replicas = new ArrayList<>();
      List<Integer> inSync = new ArrayList<>();
      for (JsonNode replica : partition.path("replicas")) {
        replicas.add(replica.path("broker").asInt());
        if (replica.path("in_sync").asBoolean())
          inSync.add(replica.path("broker").asInt());
      }
      int id = partition.path("partition").asInt();
      int leader = partition.path("leader").asInt(-1);
      return new Partition(id, leader, replicas, inSync, leader < 0 ? Optional.empty() : offsets(topics, id));
    }

    private Optional<Offsets> offsets(Topics topics, int partition) {
      try {
        return Optional.of(topics.offsets(topic, partition));
      } catch (CommandFailure failure) {
        // The leader may be changing. The rest of the description is still useful.
        return Optional.empty();
      }
    }

    private JsonNode withOffsets(JsonNode described, List<Partition> partitions) {
      ObjectNode copy = described.asObject().deepCopy();
      for (JsonNode partition : copy.path("partitions")) {
        partitions.stream().filter(shown -> shown.id() == partition.path("partition").asInt())
            .flatMap(shown -> shown.offsets().stream()).forEach(offsets -> {
              ObjectNode entry = (ObjectNode) partition;
              entry.put("beginning_offset", offsets.beginning()).put("end_offset", offsets.end());
              HeldBack.of(topic, entry.path("partition").asInt(), offsets).ifPresent(held -> held.addTo(entry));
            });
      }
      return copy;
    }

    private void print(JsonNode described, List<Partition> partitions) {
      Console console = console();
      long leaderless = partitions.stream().filter(partition -> partition.leader() < 0).count();
      long unhealthy = partitions.stream().filter(partition -> !partition.healthy()).count();
      String health = unhealthy == 0 ? console.coloured(Console.Colour.GOOD, "healthy")
          : console.coloured(Console.Colour.BAD, console.count(leaderless, "partition")
              + " without leader, " + (unhealthy - leaderless)
              + " with replicas out of sync");
      console.print(topic + ": " + health);
      console.print("");
      Table table = new Table("PARTITION", "LEADER", "REPLICAS", "IN SYNC", "BEGINNING", "END");
      for (Partition partition : partitions) {
        table.row(partition.id(), partition.leader() < 0 ? "none" : partition.leader(), numbers(partition.replicas()),
            numbers(partition.inSync()), partition.offsets().map(offsets -> "" + offsets.beginning()).orElse("-"),
            partition.offsets().map(offsets -> "" + offsets.end()).orElse("-"));
      }
      table.printTo(console);
      console.print("");
      if (console.terminals().out() && !described.path("configs").isEmpty()) {
        ConfigReport.print(console, new Maintenance(client()).configs(topic), "topic"::equals, false);
        console.print("");
        console.print("All other settings have their defaults, which `ottla topics config " + topic + "` shows.");
        return;
      }
      Table settings = new Table("SETTING", "VALUE");
      described.path("configs").properties()
          .forEach(config -> settings.row(config.getKey(), config.getValue().asString()));
      settings.printTo(console);
    }

    private static String numbers(List<Integer> ids) {
      return String.join(",", ids.stream().map(String::valueOf).toList());
    }
  }

  @Command(name = "alter", description = "Add partitions or replicas to a topic, or change its settings.",
      footer = {"", "Examples:", "  ottla topics alter orders --partitions 12",
          "  ottla topics alter orders --replication-factor 3",
          "  ottla topics alter orders --config retention.ms=86400000 --reset cleanup.policy", "",
          "Settings are changed atomically. After you add partitions, a key may map to a different partition."})
  static final class Alter extends ClientCommand {
    @Parameters(paramLabel = "TOPIC")
    private String topic = "";
    @Option(names = "--partitions", paramLabel = "N", description = "The new total number of partitions.")
    private @Nullable Integer partitions;

    @Option(names = {"--replication-factor", "--rf"}, paramLabel = "N",
        description = "A higher number of replicas, which the cluster adds in the background.")
    private @Nullable Integer replicationFactor;
    @Mixin
    private ConfigChanges changes = new ConfigChanges();
    @Option(names = "--json", description = "Print the changes as JSON.")
    private boolean json;
    @Option(names = {"-y", "--yes"},
        description = "On a terminal, do not prompt before adding partitions to the topic of an ordered queue.")
    private boolean yes;
    @Option(names = "--force",
        description = "Add partitions although an ordered queue has unsettled records, which new records can overtake.")
    private boolean force;

    @Override
    public Integer call() {
      boolean settings = !changes.isEmpty();
      boolean grows = partitions != null || replicationFactor != null;
      if (!settings && !grows) {
        throw new CommandFailure(ExitCode.USAGE,
            "nothing to change: specify --partitions, --replication-factor, --config or --reset");
      }
      if (changes.isDryRun() && grows) {
        throw new CommandFailure(ExitCode.USAGE, "--dry-run applies only to settings and cannot be combined with "
            + (partitions == null ? "--replication-factor" : "--partitions"));
      }
      if (partitions != null && !yes && !force && console().terminals().in() && console().terminals().err()) {
        String reordering = DependentQueues.describeReordering(client(), topic);
        if (!reordering.isEmpty()) {
          Confirmation.require(console(), topic, "not changing " + topic, reordering);
        }
      }
      Maintenance maintenance = new Maintenance(client());
      if (settings) {
        alterSettings(maintenance);
      }
      if (grows) {
        grow(maintenance, settings);
      }
      report(settings);
      return ExitCode.OK;
    }

    private void alterSettings(Maintenance maintenance) {
      try {
        maintenance.alterConfigs(topic, changes.get());
      } catch (CommandFailure failure) {
        if (replicationFactor == null || !failure.text().contains("min.insync.replicas")) {
          throw failure;
        }
        throw new CommandFailure(failure.exitCode(), failure.text(),
            "raise the factor first, and change the setting once `ottla partitions reassignments` lists nothing");
      }
    }

    private void grow(Maintenance maintenance, boolean settings) {
      try {
        maintenance.grow(topic, partitions, replicationFactor, force);
      } catch (CommandFailure failure) {
        if (!settings) {
          throw failure;
        }
        throw new CommandFailure(ExitCode.PARTLY_DONE,
            "the settings were changed, but adding " + (partitions == null ? "replicas" : "partitions") + " failed: "
                + failure.text(),
            failure.hint());
      }
    }

    private void report(boolean settings) {
      if (json) {
        var changed = Json.object().put("topic", topic);
        changes.report(changed);
        if (partitions != null) {
          changed.put("partitions", partitions);
        }
        if (replicationFactor != null) {
          changed.put("replicationFactor", replicationFactor);
        }
        console().print(Json.compact(changed));
        return;
      }
      String what = changes.isDryRun() ? "could be changed: " : "changed ";
      List<String> parts = new ArrayList<>();
      if (settings) {
        parts.add(changes.toString());
      }
      if (partitions != null) {
        parts.add(partitions + " partitions");
      }
      if (replicationFactor != null) {
        parts.add("replication factor " + replicationFactor);
      }
      console().print(what + topic + ": " + String.join(", ", parts));
    }
  }

  @Command(name = "config", description = "Show a topic's effective settings and their sources.",
      footer = {"", "Examples:", "  ottla topics config orders --changed",
          "  ottla topics config orders --json | jq -r '.[] | select(.name == \"retention.ms\") | .value'", "",
          "Use `ottla topics alter` to change settings."})
  static final class Config extends ClientCommand {
    @Parameters(paramLabel = "TOPIC")
    private String topic = "";
    @Option(names = "--changed", description = "Show only the settings that the topic overrides.")
    private boolean changed;
    @Option(names = "--json", description = "Print a JSON array.")
    private boolean json;

    @Override
    public Integer call() {
      ConfigReport.print(console(), new Maintenance(client()).configs(topic),
          from -> !changed || from.equals("topic"), json);
      return ExitCode.OK;
    }
  }

  @Command(name = "delete", description = "Delete a topic and its records. Asks for the name unless --yes is given.",
      footer = {"", "Examples:", "  ottla topics delete orders", "  ottla topics delete orders --yes"})
  static final class Delete extends ClientCommand {
    @Parameters(paramLabel = "TOPIC")
    private String topic = "";
    @Option(names = {"-y", "--yes"}, description = "Do not prompt for confirmation.")
    private boolean yes;

    @Override
    public Integer call() {
      // The topic may be re-created while the prompt waits.
      String id = !yes && console().terminals().in() ? new Topics(client()).identify(topic).id() : null;
      if (!yes) {
        Confirmation.require(console(), topic, "not deleting " + topic,
            "This permanently deletes " + topic + " and its records."
                + (console().terminals().in() ? DependentQueues.describe(client(), topic) : ""));
      }
      new Topics(client()).delete(topic, id);
      console().print("deleted " + topic);
      return ExitCode.OK;
    }
  }
}
