package io.ottla.cli.cluster;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.DivergedReplicas;
import io.ottla.cli.client.HttpTransport;
import io.ottla.cli.client.HttpTransport.Call;
import io.ottla.cli.client.HttpTransport.Result;
import io.ottla.cli.client.Maintenance;
import io.ottla.cli.client.Reply;
import io.ottla.cli.command.Context;
import io.ottla.cli.command.ControllerOptions;
import io.ottla.cli.command.ServerOptions;
import io.ottla.cli.local.LocalCluster;
import io.ottla.cli.terminal.Console;
import io.ottla.cli.terminal.Json;
import io.ottla.cli.terminal.Table;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The status of a cluster that was not started locally, as reported by its controllers and brokers. */
final class RemoteStatus {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /** One node of the cluster. Its state is the Raft role for a controller, and the registration state for a broker. */
  private record Node(int id, String role, @Nullable String address, String state, boolean inService) {}

  private final List<Node> nodes = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();
  private int replicas;
  private int inSync;

  private RemoteStatus() {
  }

  /** Queries the controllers directly if their addresses are known, and otherwise through a broker. */
  static RemoteStatus query(Context context, ServerOptions server) throws InterruptedException {
    RemoteStatus status = new RemoteStatus();
    Map<String, String> environment = context.environment();
    boolean throughBroker = server.namesServer() || (server.dataDirectory() == null
        && environment.containsKey("OTTLA_SERVER") && environment.getOrDefault("OTTLA_CONTROLLERS", "").isBlank()
        && context.localClusters(null).noneMatch(LocalCluster::isRunning));
    ClusterClient client = server.clientForUpgrade(context);
    if (throughBroker) {
      client.get("/ottla/v1/quorum").path("nodes").forEach(status::addReportedController);
    } else {
      for (URI controller : new ControllerOptions(server.dataDirectory()).urls(context)) {
        status.addController(context.internalTransport(server.dataDirectory()), controller);
      }
    }
    new Maintenance(client).brokers().forEach(status::addBroker);
    if (status.inSync < status.replicas) {
      status.addDivergedReplicas(client.read("/ottla/v1/brokers", ClusterClient.JSON));
    }
    return status;
  }

  /** Adds nothing if the request has failed, because the warnings only supplement the status. */
  private void addDivergedReplicas(Reply brokers) {
    if (brokers.ok()) {
      brokers.json().path("brokers").valueStream()
          .flatMap(broker -> DivergedReplicas.warning(broker.path("broker_id").asInt(),
              broker.path("diverged_replicas")))
          .forEach(warnings::add);
    }
  }

  /** Adds a controller by the rules of {@link #isInService}. A broker does not disclose its internal address. */
  private void addReportedController(JsonNode node) {
    String state = node.path("role").asString(node.path("state").asString("unreachable")).toLowerCase(Locale.ROOT);
    boolean observes =
        state.equals("observer") && !node.path("voter").asBoolean() && node.hasNonNull("last_contact_ms");
    nodes.add(new Node(node.path("node_id").asInt(), "controller", null, state,
        observes || state.equals("leader") || state.equals("follower")));
  }

  private void addController(HttpTransport transport, URI url) throws InterruptedException {
    Result result = transport.exchange(url, Call.get("/raft/v1/status", "application/json"), TIMEOUT);
    JsonNode report = result instanceof Result.Responded(var reply) && reply.ok() ? reply.json() : Json.object();
    nodes.add(new Node(report.path("nodeId").asInt(-1), "controller", url.getAuthority(),
        report.path("role").asString(report.path("state").asString("unreachable")).toLowerCase(Locale.ROOT),
        isInService(report)));
  }

  /**
   * Returns whether a controller is in service according to its status report. An observer that is waiting to become a
   * voter is in service. An observer that has the node id of a voter is not: it has lost its disk, and the quorum lacks
   * that vote.
   */
  static boolean isInService(JsonNode report) {
    return switch (report.path("role").asString()) {
      case "LEADER", "FOLLOWER" -> true;
      case "OBSERVER" -> report.path("leader").isObject() && !report.path("voters").isEmpty()
          && report.path("voters").valueStream().noneMatch(voter -> voter.path("nodeId").equals(report.path("nodeId")));
      default -> false;
    };
  }

  private void addBroker(JsonNode broker) {
    String state = broker.path("state").asString().toLowerCase(Locale.ROOT).replace('_', ' ');
    nodes.add(new Node(broker.path("broker_id").asInt(), "broker",
        broker.path("host").asString("?") + ":" + broker.path("port").asString("?"),
        state, state.equals("active")));
    warnings.addAll(Maintenance.warnings(broker));
    replicas += broker.path("replicas").asInt();
    inSync += broker.path("in_sync").asInt();
  }

  /** Returns whether all nodes are in service and all replicas are in sync, which makes it safe to stop one node. */
  boolean inSync() {
    return replicas == inSync && nodes.stream().anyMatch(node -> node.state().equals("leader"))
        && nodes.stream().allMatch(Node::inService);
  }

  void print(Console console, boolean json) {
    if (json) {
      ObjectNode status = Json.object();
      ArrayNode rows = status.putArray("nodes");
      for (Node node : nodes) {
        ObjectNode row = rows.addObject();
        row.set("id", node.id() < 0 ? row.nullNode() : row.numberNode(node.id()));
        row.putArray("roles").add(node.role());
        row.put("state", node.state()).put("address", node.address());
      }
      warnings.forEach(warning -> status.withArray("warnings").add(warning));
      console.print(Json.pretty(status.put("replicas", replicas).put("inSync", inSync)));
      return;
    }
    Table table = new Table("ID", "ROLES", "STATE", "ADDRESS");
    nodes.forEach(node -> table.row(node.id() < 0 ? "?" : node.id(), node.role(), node.state(),
        Objects.requireNonNullElse(node.address(), "-")));
    table.printTo(console);
    console.print("");
    console.print(inSync + " of " + replicas + " replicas are in sync");
    warnings.forEach(console::printErr);
  }
}
