package io.ottla.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ottla.cli.client.Maintenance;
import io.ottla.cli.client.ServerUnreachable;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.Console;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import io.ottla.cli.terminal.Table;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ottla brokers restart-check}. */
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
final class BrokersRestartCheckCommand implements Callable<Integer> {
  /** A voter that was not heard for so long does not count, nor does one that lacks so many entries. */
  private static final long MAX_SILENCE_MS = 2_000;
  private static final long MAX_LAG = 1_000;

  private final Context context;
  @Mixin
  private ServerOptions server = new ServerOptions();
  @Parameters(paramLabel = "NODE", description = "Its node id.")
  private int node;
  @Option(names = "--json", description = "Print what was found as JSON.")
  private boolean json;

  BrokersRestartCheckCommand(Context context) {
    this.context = context;
  }

  /** @param others voters beside this one that are up to date, of which {@code needed} make a majority */
  private record Quorum(int voters, int others, int needed) {
    boolean isSafe() {
      return others >= needed || voters - 1 < needed;
    }
  }

  @Override
  public Integer call() throws InterruptedException {
    Optional<JsonNode> broker = new Maintenance(server.client(context)).restartCheck(node);
    List<URI> controllers = server.controllers(context);
    @Nullable
    Quorum quorum = controllers.isEmpty() ? null : quorum(QuorumStatusCommand
        .leader(context.internalCalls(server.dataDirectory()), controllers)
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
      context.console().print(Json.compact(found));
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
    Console console = context.console();
    console.print("node " + node + (safe ? " can be restarted" : " must not be restarted now"));
    if (quorum != null && quorum.others() < quorum.needed()) {
      console.print("the quorum would stop: " + quorum.others() + " of " + quorum.voters()
          + " voters would be left, and it needs " + quorum.needed());
    }
    JsonNode costs = broker.map(found -> found.path("partitions")).orElse(Json.mapper().createArrayNode());
    if (!costs.isEmpty()) {
      Table table = new Table("PARTITION", "WOULD LOSE", "IN SYNC", "NEEDS", "WAITING HELPS");
      for (JsonNode cost : costs) {
        table.row(cost.path("topic_name").asText() + ":" + cost.path("partition_id").asInt(),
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
