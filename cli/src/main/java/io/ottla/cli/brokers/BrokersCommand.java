package io.ottla.cli.brokers;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ottla.cli.client.Maintenance;
import io.ottla.cli.client.Maintenance.Partition;
import io.ottla.cli.client.ServerUnreachable;
import io.ottla.cli.command.ClientCommand;
import io.ottla.cli.command.CommandGroup;
import io.ottla.cli.partitions.MoveWatch;
import io.ottla.cli.quorum.QuorumStatusCommand;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.Console;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import io.ottla.cli.terminal.Table;
import java.net.URI;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "brokers",
    description = "Look at brokers, restart them safely, and take them out of the cluster for good.", subcommands = {
        BrokersCommand.ListBrokers.class, BrokersCommand.RestartCheck.class, BrokersCommand.Decommission.class,
        BrokersCommand.Unregister.class},
    footer = {"",
        "Examples:", "  ottla brokers list", "  ottla brokers restart-check 102",
        "  ottla brokers decommission 103 --wait"})
public final class BrokersCommand extends CommandGroup {
  @Command(name = "list", description = "List all registered brokers, in service or not.", footer = {"", "Examples:",
      "  ottla brokers list", "  ottla brokers list --json | jq '.[] | select(.state != \"ACTIVE\")'"})
  static final class ListBrokers extends ClientCommand {
    @Option(names = "--json", description = "Print a JSON array.")
    private boolean json;

    @Override
    public Integer call() {
      JsonNode brokers = new Maintenance(client()).brokers();
      if (json) {
        console().print(Json.compact(brokers));
        return ExitCode.OK;
      }
      Table table = new Table("ID", "ADDRESS", "RACK", "STATE", "LEADERS", "REPLICAS");
      for (JsonNode broker : brokers) {
        String state = broker.path("state").asText().toLowerCase(Locale.ROOT).replace('_', ' ');
        String leaving = broker.path("decommission").asText("").toLowerCase(Locale.ROOT);
        table.row(broker.path("broker_id").asInt(),
            broker.path("host").asText("?") + ":" + broker.path("port").asText("?"),
            broker.path("rack").asText("-").replace("null", "-"),
            state + (broker.path("decommission").isTextual() ? ", " + leaving : ""), broker.path("leaders").asInt(),
            broker.path("replicas").asInt());
      }
      table.printTo(console());
      return ExitCode.OK;
    }
  }

  @Command(name = "restart-check", description = "Tell whether a node may be restarted now, and what that would cost.",
      footer = {
          "", "Examples:", "  ottla brokers restart-check 102",
          "  until ottla brokers restart-check 102; do sleep 5; done", "",
          "Exit code 1 while it is better to wait: a partition would be without a leader, or have too few replicas in "
              + "sync",
          "for acks=all, or the controllers would be no majority. What no waiting can spare, such as a topic with a "
              + "single",
          "replica, is listed only. Controllers can be named as well, where OTTLA_CONTROLLERS or a local cluster tells "
              + "theirs."})
  static final class RestartCheck extends ClientCommand {
    /** A voter that was not heard for so long does not count, nor does one that lacks so many entries. */
    private static final long MAX_SILENCE_MS = 2_000;
    private static final long MAX_LAG = 1_000;

    @Parameters(paramLabel = "NODE", description = "Its node id.")
    private int node;
    @Option(names = "--json", description = "Print what was found as JSON.")
    private boolean json;

    /** @param others voters beside this one that are up to date, of which {@code needed} make a majority */
    private record Quorum(int voters, int others, int needed) {
      boolean isSafe() {
        return others >= needed || voters - 1 < needed;
      }
    }

    @Override
    public Integer call() throws InterruptedException {
      Optional<JsonNode> broker = new Maintenance(client()).restartCheck(node);
      List<URI> controllers = server.controllers(context());
      @Nullable
      Quorum quorum = controllers.isEmpty() ? null : quorum(QuorumStatusCommand
          .leader(context().internalCalls(server.dataDirectory()), controllers)
          .orElseThrow(() -> new ServerUnreachable("no controller leads", "`ottla quorum status` shows each of them")));
      if (broker.isEmpty() && quorum == null) {
        throw new CommandFailure(ExitCode.NOT_FOUND,
            "node " + node + " is neither a broker nor a controller that is known here",
            "`ottla brokers list` and `ottla quorum status` show what there is");
      }
      boolean safe = broker.map(found -> found.path("is_safe").asBoolean()).orElse(true)
          && (quorum == null || quorum.isSafe());
      if (json) {
        ObjectNode found = Json.object().put("node_id", node).put("is_safe", safe);
        found.set("broker", broker.orElse(found.nullNode()));
        found.set("quorum", quorum == null ? found.nullNode()
            : Json.object().put("voters", quorum.voters()).put("others_up_to_date", quorum.others())
                .put("majority", quorum.needed()));
        console().print(Json.compact(found));
      } else {
        print(safe, broker, quorum);
      }
      return safe ? ExitCode.OK : ExitCode.FAILED;
    }

    /** Null when the node is none of the controllers. */
    private @Nullable Quorum quorum(JsonNode leader) {
      int voters = leader.path("voters").size();
      boolean member = Stream.of("voters", "observers").flatMap(kind -> leader.path(kind).findValues("nodeId").stream())
          .anyMatch(id -> id.asInt() == node);
      int others = leader.path("nodeId").asInt() == node ? 0 : 1;
      for (JsonNode follower : leader.path("followers")) {
        long silence = follower.path("lastAckAgeMs").asLong(-1);
        others += follower.path("voter").asBoolean() && follower.path("nodeId").asInt() != node && silence >= 0
            && silence <= MAX_SILENCE_MS && follower.path("lag").asLong() <= MAX_LAG ? 1 : 0;
      }
      return member ? new Quorum(voters, others, voters / 2 + 1) : null;
    }

    private void print(boolean safe, Optional<JsonNode> broker, @Nullable Quorum quorum) {
      Console console = console();
      console.print("node " + node + (safe ? " can be restarted" : " must not be restarted now"));
      if (quorum != null && quorum.others() < quorum.needed()) {
        console.print("the quorum would stop: " + quorum.others() + " of " + quorum.voters()
            + " voters would be left, and it needs " + quorum.needed());
      }
      JsonNode costs = broker.map(found -> found.path("partitions")).orElse(Json.array());
      if (!costs.isEmpty()) {
        Table table = new Table("PARTITION", "WOULD LOSE", "IN SYNC", "NEEDS", "WAITING HELPS");
        for (JsonNode cost : costs) {
          table.row(Partition.of(cost),
              cost.path("loss").asText().equals("LEADER") ? "its leader" : "acks=all",
              cost.path("replicas_in_sync").asInt(), cost.path("min_isr").asInt(),
              cost.path("is_avoidable").asBoolean() ? "yes" : "no");
        }
        table.printTo(console);
        int more = broker.map(found -> found.path("avoidable_count").asInt() + found.path("unavoidable_count").asInt())
            .orElse(0) - costs.size();
        if (more > 0) {
          console.print("and " + more + " more");
        }
      }
    }
  }

  @Command(name = "decommission", description = "Move everything from a broker to others, then let it go for good.",
      footer = {
          "", "Examples:", "  ottla brokers decommission 103 --wait", "  ottla brokers decommission 103 --cancel", "",
          "From then on the broker gets no new partitions. When it holds none any more, stop its process, and it is",
          "unregistered. A broker that is gone for good can be decommissioned too: others copy what it held.",
          "Exit code 1 when it cannot be done, with what is missing."})
  static final class Decommission extends ClientCommand {
    @Parameters(paramLabel = "BROKER", description = "Its node id.")
    private int broker;
    @Option(names = "--wait", description = "Wait until it holds nothing any more.")
    private boolean wait;
    @Option(names = "--cancel", description = "Let it stay after all; partitions that are moving go on.")
    private boolean cancel;
    @Option(names = "--json", description = "Print the state as JSON.")
    private boolean json;

    @Override
    public Integer call() throws InterruptedException {
      if (cancel && wait) {
        throw new CommandFailure(ExitCode.USAGE, "--cancel has nothing to wait for; leave --wait out");
      }
      Maintenance maintenance = new Maintenance(client());
      if (cancel) {
        maintenance.cancelDecommission(broker);
        report(Optional.empty(), "broker " + broker + " stays");
        return ExitCode.OK;
      }
      JsonNode begun = maintenance.decommission(broker);
      Optional<JsonNode> state = wait ? drained(maintenance, begun.path("replicas_left").asInt()) : Optional.of(begun);
      report(state, state.map(one -> one.path("message").asText())
          .orElse("broker " + broker + " is not part of the cluster any more"));
      return ExitCode.OK;
    }

    private Optional<JsonNode> drained(Maintenance maintenance, int before) throws InterruptedException {
      return new MoveWatch(console(), maintenance, server.timeout()).until(
          () -> maintenance.decommissionProgress(broker),
          state -> state.map(one -> one.path("replicas_left").asInt() == 0).orElse(true),
          state -> state.map(one -> line(one, before)).orElse(""));
    }

    private String line(JsonNode state, int before) {
      int left = state.path("replicas_left").asInt();
      JsonNode blocked = state.path("blocked").path(0);
      return "broker " + broker + ": " + Math.max(0, before - left) + " of " + Math.max(before, left)
          + " replicas moved, " + state.path("replicas_moving").asInt() + " are moving"
          + (blocked.isMissingNode() ? ""
              : "; " + Partition.of(blocked) + " is blocked: "
                  + blocked.path("reason").asText());
    }

    private void report(Optional<JsonNode> state, String text) {
      Console console = console();
      if (json) {
        console.print(Json.compact(state.orElseGet(() -> Json.object().put("broker_id", broker)
            .put("state", cancel ? "ACTIVE" : "UNREGISTERED"))));
        return;
      }
      console.print(text);
      state.ifPresent(one -> one.path("blocked")
          .forEach(blocked -> console.say(Partition.of(blocked) + " is blocked: " + blocked.path("reason").asText())));
    }
  }

  @Command(name = "unregister", description = "Forget a broker that has stopped and holds nothing.", footer = {"",
      "Examples:", "  ottla brokers unregister 103", "  ottla brokers unregister 103 --server 127.0.0.1:8081", "",
      "A broker that still holds partitions is to be decommissioned instead."})
  static final class Unregister extends ClientCommand {
    @Parameters(paramLabel = "BROKER", description = "Its node id.")
    private int broker;

    @Override
    public Integer call() {
      new Maintenance(client()).unregister(broker);
      console().print("broker " + broker + " is not part of the cluster any more");
      return ExitCode.OK;
    }
  }
}
