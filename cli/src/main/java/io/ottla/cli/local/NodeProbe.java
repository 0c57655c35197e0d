package io.ottla.cli.local;

import io.ottla.cli.client.DivergedReplicas;
import io.ottla.cli.client.HttpTransport;
import io.ottla.cli.client.HttpTransport.Call;
import io.ottla.cli.client.HttpTransport.Result;
import io.ottla.cli.client.Maintenance;
import io.ottla.cli.terminal.Json;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Determines a node's state from its process and its readiness endpoint. */
public final class NodeProbe {
  private final HttpTransport transport = new HttpTransport();
  private final Duration timeout;

  public NodeProbe(Duration timeout) {
    this.timeout = timeout;
  }

  /** @param warnings the problems that the node reports with its readiness */
  public record NodeStatus(NodeSpec node, NodeState state, Optional<ProcessHandle> process, List<String> warnings) {}

  public NodeStatus inspect(NodeProcess process) throws InterruptedException {
    Optional<ProcessHandle> handle = process.running();
    NodeSpec node = process.node();
    if (handle.isEmpty()) {
      return new NodeStatus(node, NodeState.STOPPED, handle, List.of());
    }
    Result result = transport.exchange(URI.create(node.managementUrl()),
        Call.get("/actuator/health/readiness", "application/json"), timeout);
    return new NodeStatus(node, state(result), handle, warnings(node, result));
  }

  private static List<String> warnings(NodeSpec node, Result result) {
    if (!(result instanceof Result.Responded(var reply))) {
      return List.of();
    }
    JsonNode details;
    try {
      details = Json.parse(reply.body()).at("/components/broker/details");
    } catch (IOException notJson) {
      return List.of();
    }
    return Stream.concat(
        Maintenance.warnings(node.id(), details.path("degraded"), details.path("fullLogDirs")).stream(),
        Stream.concat(Stream.ofNullable(details.path("addressProblem").stringValue(null)),
            DivergedReplicas.warning(node.id(), details.path("divergedReplicas"))))
        .toList();
  }

  private static NodeState state(Result result) {
    return switch (result) {
      case Result.Responded responded -> responded.reply().ok() ? NodeState.READY : NodeState.NOT_READY;
      case Result.NotSent notSent -> NodeState.STARTING;
      case Result.NoResponse noResponse -> NodeState.UNRESPONSIVE;
    };
  }
}
