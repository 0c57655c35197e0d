package io.ottla.cli.partitions;

import io.ottla.cli.client.Maintenance;
import io.ottla.cli.client.Maintenance.Move;
import io.ottla.cli.client.Maintenance.Partition;
import io.ottla.cli.command.ClientCommand;
import io.ottla.cli.command.CommandGroup;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.Confirmation;
import io.ottla.cli.terminal.Console;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import io.ottla.cli.terminal.Table;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

@Command(name = "partitions",
    description = "Reassign and balance partitions, elect leaders, and compare replicas.",
    subcommands = {PartitionsCommand.Reassign.class, PartitionsCommand.Reassignments.class,
        PartitionsCommand.Cancel.class, PartitionsCommand.Elect.class, PartitionsDescribeCommand.class,
        BalanceCommand.class},
    footer = {"", "Examples:", "  ottla partitions reassign orders:0=101,102,103 --wait",
        "  ottla partitions reassignments", "  ottla partitions elect orders",
        "  ottla partitions describe orders --digests"})
public final class PartitionsCommand extends CommandGroup {
  @Command(name = "reassign", description = "Reassign partition replicas to other brokers.",
      footer = {"", "Examples:", "  ottla partitions reassign orders:0=101,102,103 orders:1=102,103,101 --wait",
          "  ottla partitions reassign --plan plan.json", "",
          "The first broker is the preferred leader. The old replicas are removed when the new replicas have copied "
              + "the data and are in sync. A plan has the format of Kafka's tools:",
          "{\"version\":1,\"partitions\":[{\"topic\":\"orders\",\"partition\":0,\"replicas\":[101,102,103]}]}"})
  static final class Reassign extends ClientCommand {
    @Parameters(paramLabel = "TOPIC:PARTITION=BROKER,...", arity = "0..*",
        description = "A partition and its new replicas.")
    private List<String> moves = new ArrayList<>();
    @Option(names = "--plan", paramLabel = "FILE", description = "Read the reassignments from a JSON file.")
    private @Nullable Path plan;
    @Option(names = "--wait", description = "Wait until all reassignments are complete.")
    private boolean wait;
    @Option(names = "--json", description = "Print the response as JSON.")
    private boolean json;

    @Override
    public Integer call() throws InterruptedException {
      List<Move> wanted = new ArrayList<>();
      moves.forEach(text -> wanted.add(move(text)));
      Path file = plan;
      if (file != null) {
        wanted.addAll(read(file));
      }
      if (wanted.isEmpty()) {
        throw new CommandFailure(ExitCode.USAGE, "nothing to reassign: specify partitions, or a file with --plan");
      }
      Maintenance maintenance = new Maintenance(client());
      JsonNode response = maintenance.reassign(wanted);
      int exitCode = report(console(), response, "successes");
      if (wait) {
        new MoveWatch(console(), maintenance, server.timeout()).await(partitionsIn(response.path("successes")));
      }
      if (json) {
        console().print(Json.compact(response));
      } else {
        console().print(
            console().count(response.path("successes").size(), "partition")
                + (wait ? console().wording(" reassigned", " moved")
                    : console().wording(" accepted for reassignment", " are moving or moved already")));
      }
      return exitCode;
    }

    private static Move move(String text) {
      int equals = text.lastIndexOf('=');
      if (equals < 0) {
        throw new IllegalArgumentException("invalid reassignment: " + text + " (expected TOPIC:PARTITION=BROKER,"
            + "BROKER)");
      }
      try {
        List<Integer> brokers = Arrays.stream(text.substring(equals + 1).split(",", -1)).map(Integer::valueOf).toList();
        return new Move(Partition.parse(text.substring(0, equals)), Optional.of(brokers));
      } catch (NumberFormatException e) {
        throw new IllegalArgumentException("not a list of broker ids: " + text.substring(equals + 1));
      }
    }

    private static List<Move> read(Path file) {
      JsonNode read;
      try {
        read = Json.parse(Files.readAllBytes(file));
      } catch (IOException e) {
        throw new CommandFailure(ExitCode.USAGE, "cannot read " + file + ": " + e.getMessage());
      }
      List<Move> moves = new ArrayList<>();
      for (JsonNode entry : read.path("partitions")) {
        if (!entry.path("topic").isString() || !entry.path("partition").isInt() || !entry.path("replicas").isArray()) {
          throw new CommandFailure(ExitCode.USAGE,
              file + ": an entry of `partitions` needs topic, partition and replicas: " + Json.compact(entry));
        }
        List<Integer> replicas = new ArrayList<>();
        entry.path("replicas").forEach(id -> replicas.add(id.asInt(-1)));
        moves.add(new Move(new Partition(entry.path("topic").asString(), entry.path("partition").asInt()),
            Optional.of(replicas)));
      }
      return moves;
    }
  }

  @Command(name = "reassignments", description = "Show the reassignments in progress, with their estimated time.",
      footer = {"", "Examples:", "  ottla partitions reassignments", "  ottla partitions reassignments orders --json"})
  static final class Reassignments extends ClientCommand {
    @Parameters(paramLabel = "TOPIC", arity = "0..1", description = "Show only this topic.")
    private @Nullable String topic;
    @Option(names = "--json", description = "Print a JSON array.")
    private boolean json;

    @Override
    public Integer call() {
      JsonNode moving = new Maintenance(client()).reassignments(Optional.ofNullable(topic));
      if (json) {
        console().print(Json.compact(moving));
        return ExitCode.OK;
      }
      Table table = new Table(columns(List.of("PARTITION", "TARGET", "ADDING", "REMOVING"),
          List.of("COPIED", "RATE", "LEFT"), "STATUS"));
      for (JsonNode one : moving) {
        table.row((Object[]) columns(
            List.of(Partition.of(one).toString(), ids(one.path("target_replicas")), ids(one.path("adding_replicas")),
                ids(one.path("removing_replicas"))),
            CopyProgress.of(List.of(one)).map(copy -> List.of(copy.copied(), copy.rate(), copy.timeLeft().orElse("-")))
                .orElse(List.of("-", "-", "-")),
            one.path("status").asString()));
      }
      table.printTo(console());
      CopyProgress.of(moving.valueStream().toList()).ifPresent(sum -> console().printErr(sum.text()));
      moving.forEach(one -> CopyProgress.stalledReason(one)
          .ifPresent(reason -> console().printErr(Partition.of(one) + " is stalled: " + reason)));
      return ExitCode.OK;
    }

    /** Only a terminal gets the progress, because scripts rely on the positions of the columns. */
    private String[] columns(List<String> first, List<String> progress, String last) {
      List<String> all = new ArrayList<>(first);
      all.addAll(console().terminals().out() ? progress : List.of());
      all.add(last);
      return all.toArray(String[]::new);
    }
  }

  static String ids(JsonNode brokers) {
    return brokers.isEmpty() ? "-" : brokers.valueStream().map(JsonNode::asString).collect(Collectors.joining(","));
  }

  @Command(name = "cancel", description = "Cancel reassignments. The partitions keep their original replicas.",
      footer = {"", "Examples:", "  ottla partitions cancel orders:0 orders:1", "  ottla partitions cancel --all", "",
          "The command fails while the only complete replicas are those that it would remove."})
  static final class Cancel extends ClientCommand {
    @Parameters(paramLabel = "TOPIC:PARTITION", arity = "0..*")
    private List<String> partitions = new ArrayList<>();
    @Option(names = "--all", description = "Cancel all reassignments.")
    private boolean all;
    @Option(names = "--json", description = "Print the response as JSON.")
    private boolean json;

    @Override
    public Integer call() {
      if (all == !partitions.isEmpty()) {
        throw new CommandFailure(ExitCode.USAGE, "specify either the partitions whose reassignment to cancel or --all");
      }
      Maintenance maintenance = new Maintenance(client());
      List<Partition> chosen = all ? partitionsIn(maintenance.reassignments(Optional.empty()))
          : partitions.stream().map(Partition::parse).toList();
      if (chosen.isEmpty()) {
        console().printErr("no reassignment is in progress");
        return ExitCode.OK;
      }
      JsonNode response = maintenance.reassign(chosen.stream().map(one -> new Move(one, Optional.empty())).toList());
      int exitCode = report(console(), response, "successes");
      console()
          .print(json ? Json.compact(response)
              : console().wording("cancelled " + console().count(response.path("successes").size(), "reassignment"),
                  response.path("successes").size() + " partitions stay where they were"));
      return exitCode;
    }

  }

  @Command(name = "elect", description = "Elect preferred leaders, or the best log for partitions without a leader.",
      footer = {"", "Examples:", "  ottla partitions elect", "  ottla partitions elect orders:3",
          "  ottla partitions elect orders --unclean", "",
          "Without --unclean, no records can be lost. With --unclean, a partition without a leader gets a leader that "
              + "may lack acknowledged records. If possible, start the brokers that have those records instead."})
  static final class Elect extends ClientCommand {
    @Parameters(paramLabel = "TOPIC[:PARTITION]", arity = "0..1",
        description = "Default: all partitions of all topics.")
    private @Nullable String where;
    @Option(names = "--unclean", description = "Elect the best log if there is no leader. Records may be lost.")
    private boolean unclean;

    @Option(names = "--force",
        description = "With --unclean, ignore a better copy on a broker that is running but not in service.")
    private boolean force;
    @Option(names = {"-y", "--yes"}, description = "Do not prompt before an unclean election.")
    private boolean yes;
    @Option(names = "--json", description = "Print the response as JSON.")
    private boolean json;

    @Override
    public Integer call() {
      Optional<String> chosen = Optional.ofNullable(where);
      Optional<Partition> partition = chosen.filter(text -> text.contains(":")).map(Partition::parse);
      Optional<String> topic = partition.map(Partition::topic).or(() -> chosen);
      if (unclean) {
        confirm(topic, partition);
      } else if (force) {
        throw new CommandFailure(ExitCode.USAGE, "--force applies only to --unclean");
      }
      JsonNode response = new Maintenance(client()).elect(topic, partition.map(Partition::number), unclean, force);
      int exitCode = report(console(), response, "elected");
      if (json) {
        console().print(Json.compact(response));
        return exitCode;
      }
      for (JsonNode one : response.path("elected")) {
        console().print(Partition.of(one) + " is led by "
            + one.path("leader_id").asInt() + (one.path("is_unclean").asBoolean() ? ", records may be lost" : ""));
      }
      if (response.path("elected").isEmpty() && response.path("failures").isEmpty()) {
        console().printErr("no partition needs a leader election");
      }
      return exitCode;
    }

    private void confirm(Optional<String> topic, Optional<Partition> partition) {
      String name = topic.orElseThrow(() -> new CommandFailure(ExitCode.USAGE,
          "an unclean election may lose records: specify the topic"));
      if (!yes) {
        if (console().terminals().in()) {
          CandidateTable.print(console(), new Maintenance(client()).leaderCandidates(name),
              number -> partition.isEmpty() || partition.get().number() == number);
        }
        Confirmation.require(console(), name, "not running an unclean election in " + name,
            "Acknowledged records of " + name + " may be lost permanently.");
      }
    }
  }

  private static List<Partition> partitionsIn(JsonNode elements) {
    return elements.valueStream().map(Partition::of).toList();
  }

  /** Prints the per-partition failures in a response, and returns the exit code. */
  private static int report(Console console, JsonNode response, String done) {
    for (JsonNode failure : response.path("failures")) {
      console.printErr(Partition.of(failure) + ": " + failure.path("message").asString() + " (error_code "
          + failure.path("error_code").asInt() + ")");
    }
    if (response.path("failures").isEmpty()) {
      return ExitCode.OK;
    }
    return response.path(done).isEmpty() ? ExitCode.FAILED : ExitCode.PARTLY_DONE;
  }
}
