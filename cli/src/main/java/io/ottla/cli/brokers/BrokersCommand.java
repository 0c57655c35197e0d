package io.ottla.cli.brokers;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.Maintenance;
import io.ottla.cli.client.Maintenance.Partition;
import io.ottla.cli.client.Reply;
import io.ottla.cli.client.ServerUnreachable;
import io.ottla.cli.command.ClientCommand;
import io.ottla.cli.command.CommandGroup;
import io.ottla.cli.partitions.CopyProgress;
import io.ottla.cli.partitions.MoveWatch;
import io.ottla.cli.quorum.QuorumStatusCommand;
import io.ottla.cli.quorum.QuorumWarnings;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.Console;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import io.ottla.cli.terminal.Table;
import java.net.URI;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

@Command(name = "brokers",
    description = "List brokers, check whether a restart is safe, and decommission brokers.",
    subcommands = {BrokersCommand.ListBrokers.class, BrokersCommand.RestartCheck.class,
        BrokersCommand.Decommission.class, BrokersCommand.Unregister.class},
    footer = {"", "Examples:", "  ottla brokers list", "  ottla brokers restart-check 102",
        "  ottla brokers decommission 103 --wait"})
public final class BrokersCommand extends CommandGroup {
  @Command(name = "list", description = "List all registered brokers, whether or not they are in service.",
      footer = {"", "Examples:", "  ottla brokers list",
          "  ottla brokers list --json | jq '.[] | select(.state != \"ACTIVE\")'"})
  static final class ListBrokers extends ClientCommand {
    @Option(names = "--json", description = "Print a JSON array.")
    private boolean json;

    @Override
    public Integer call() {
      ClusterClient client = server.clientForUpgrade(context());
      JsonNode brokers = new Maintenance(client).brokers();
      if (json) {
        console().print(Json.compact(brokers));
        return ExitCode.OK;
      }
      Table table = new Table("ID", "ADDRESS", "RACK", "STATE", "LEADERS", "REPLICAS");
      for (JsonNode broker : brokers) {
        String state = broker.path("state").asString().toLowerCase(Locale.ROOT).replace('_', ' ');
        String leaving = broker.path("decommission").asString("").toLowerCase(Locale.ROOT);
        table.row(broker.path("broker_id").asInt(),
            broker.path("host").asString("?") + ":" + broker.path("port").asString("?"),
            broker.path("rack").asString("-").replace("null", "-"),
            state + (broker.path("decommission").isString() ? ", " + leaving : ""), broker.path("leaders").asInt(),
            broker.path("replicas").asInt());
      }
      table.printTo(console());
      brokers.forEach(broker -> Maintenance.warnings(broker).forEach(console()::printErr));
      if (console().terminals().out())
        printKafkaListeners(client.read("/ottla/v1/brokers", ClusterClient.JSON));
      return ExitCode.OK;
    }

    /** Prints nothing if the request has failed, because the listeners only supplement the list. */
    private void printKafkaListeners(Reply brokers) {
      if (!brokers.ok())
        return;
      brokers.json().findValues("kafka_listeners").stream().flatMap(JsonNode::propertyStream)
          .collect(Collectors.toMap(Map.Entry::getKey, one -> one.getValue().asString(), (a, b) -> a + "," + b,
              TreeMap::new))
          .forEach((name, servers) -> console().print("\nlistener " + name + ": bootstrap.servers=" + servers));
    }
  }

  @Command(name = "restart-check", description = "Check whether a node can be restarted now, and show the impact.",
      footer = {"", "Examples:", "  ottla brokers restart-check 102",
          "  until ottla brokers restart-check 102; do sleep 5; done", "",
          "The exit code is 1 if you should wait: a partition would have no leader or too few in-sync replicas for "
              + "acks=all, or the controllers would lose their majority. Impact that waiting cannot avoid, such as on "
              + "a topic with one replica, is only listed. To check a controller, set OTTLA_CONTROLLERS or use a "
              + "local cluster."})
  static final class RestartCheck extends ClientCommand {
    /** A voter counts as up to date only if the age of its last acknowledgment and its lag are within these limits. */
    private static final long MAX_SILENCE_MS = 2_000;
    private static final long MAX_LAG = 1_000;

    @Parameters(paramLabel = "NODE", description = "The node ID.")
    private int node;
    @Option(names = "--json", description = "Print the result as JSON.")
    private boolean json;

    /**
     * A controller quorum in which {@code others} voters stay up to date during the restart, and {@code needed} voters
     * form a majority.
     */
    private record Quorum(int voters, int others, int needed) {
      boolean isSafe() {
        return others >= needed || voters - 1 < needed;
      }
    }

    @Override
    public Integer call() throws InterruptedException {
      Optional<JsonNode> broker = new Maintenance(server.clientForUpgrade(context())).restartCheck(node);
      List<URI> controllers = server.controllers(context());
      @Nullable
      Quorum quorum = controllers.isEmpty() ? null : quorum(QuorumStatusCommand
          .leader(context().internalTransport(server.dataDirectory()), controllers)
          .orElseThrow(() -> new ServerUnreachable("the controller quorum has no leader", "`ottla quorum status` "
              + "shows the state of each controller")));
      if (broker.isEmpty() && quorum == null) {
        throw new CommandFailure(ExitCode.NOT_FOUND,
            "node " + node + " is not a known broker or controller",
            "`ottla brokers list` and `ottla quorum status` list the nodes");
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

    /** Returns the state of the quorum without the node to restart, or null if that node is not a controller. */
    private @Nullable Quorum quorum(JsonNode leader) {
      QuorumWarnings.ofObservers(leader).ifPresent(console()::printErr);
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
      broker.map(found -> found.path("degraded").stringValue(null)).ifPresent(console::printErr);
      if (quorum != null && quorum.others() < quorum.needed()) {
        console.print("the quorum would stop: " + quorum.others() + " of " + quorum.voters()
            + " voters would be left, and it needs " + quorum.needed());
      }
      JsonNode costs = broker.map(found -> found.path("partitions")).orElse(Json.array());
      if (!costs.isEmpty()) {
        Table table = new Table("PARTITION", "WOULD LOSE", "IN SYNC", "NEEDS", "WAITING HELPS");
        for (JsonNode cost : costs) {
          table.row(Partition.of(cost),
              cost.path("loss").asString().equals("LEADER") ? "its leader" : "acks=all",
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

  @Command(name = "decommission", description = "Move all replicas off a broker and remove it permanently.",
      footer = {"", "Examples:", "  ottla brokers decommission 103 --wait",
          "  ottla brokers decommission 103 --cancel", "",
          "The broker receives no new partitions. When it has no replicas left, stop its process; it is then "
              + "unregistered. You can also decommission a broker that is permanently lost: other brokers "
              + "re-replicate its partitions. If decommissioning is not possible, the command reports why and exits "
              + "with code 1."})
  static final class Decommission extends ClientCommand {
    @Parameters(paramLabel = "BROKER", description = "The node ID.")
    private int broker;
    @Option(names = "--wait", description = "Wait until the broker has no replicas left.")
    private boolean wait;
    @Option(names = "--cancel", description = "Cancel the decommissioning. Reassignments in progress continue.")
    private boolean cancel;
    @Option(names = "--json", description = "Print the state as JSON.")
    private boolean json;

    @Override
    public Integer call() throws InterruptedException {
      if (cancel && wait) {
        throw new CommandFailure(ExitCode.USAGE, "--cancel cannot be combined with --wait");
      }
      Maintenance maintenance = new Maintenance(server.clientForUpgrade(context()));
      if (cancel) {
        maintenance.cancelDecommission(broker);
        report(Optional.empty(), "broker " + broker + " stays");
        return ExitCode.OK;
      }
      JsonNode initialState = maintenance.decommission(broker);
      Optional<JsonNode> state =
          wait ? drained(maintenance, initialState.path("replicas_left").asInt()) : Optional.of(initialState);
      report(state, state.map(one -> one.path("message").asString())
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
          + " replicas moved, " + state.path("replicas_moving").asInt() + console().wording(" moving", " are moving")
          + CopyProgress.of(List.of(state)).map(copy -> "; " + copy.text()).orElse("")
          + (blocked.isMissingNode() ? CopyProgress.stalledReason(state).map(reason -> "; " + reason).orElse("")
              : "; " + Partition.of(blocked) + " is blocked: "
                  + blocked.path("reason").asString());
    }

    private void report(Optional<JsonNode> state, String text) {
      Console console = console();
      if (json) {
        console.print(Json.compact(state.orElseGet(() -> Json.object().put("broker_id", broker)
            .put("state", cancel ? "ACTIVE" : "UNREGISTERED"))));
        return;
      }
      console.print(text);
      state.flatMap(one -> CopyProgress.of(List.of(one))).ifPresent(copy -> console.printErr(copy.text()));
      state.filter(one -> one.path("blocked").isEmpty()).flatMap(CopyProgress::stalledReason)
          .ifPresent(console::printErr);
      state.ifPresent(one -> one.path("blocked")
          .forEach(
              blocked -> console
                  .printErr(Partition.of(blocked) + " is blocked: " + blocked.path("reason").asString())));
    }
  }

  @Command(name = "unregister", description = "Unregister a stopped broker that has no replicas.",
      footer = {"", "Examples:", "  ottla brokers unregister 103",
          "  ottla brokers unregister 103 --server 127.0.0.1:8081", "",
          "If the broker still has replicas, decommission it instead."})
  static final class Unregister extends ClientCommand {
    @Parameters(paramLabel = "BROKER", description = "The node ID.")
    private int broker;

    @Override
    public Integer call() {
      new Maintenance(server.clientForUpgrade(context())).unregister(broker);
      console().print("broker " + broker + " is not part of the cluster any more");
      return ExitCode.OK;
    }
  }
}
