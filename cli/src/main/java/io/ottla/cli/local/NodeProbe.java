package io.ottla.cli.local;

import io.ottla.cli.client.HttpTransport;
import io.ottla.cli.client.HttpTransport.Call;
import io.ottla.cli.client.HttpTransport.Result;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;

/** Determines a node's state from its process and its readiness endpoint. */
public final class NodeProbe {
  private final HttpTransport transport = new HttpTransport();
  private final Duration timeout;

  public NodeProbe(Duration timeout) {
    this.timeout = timeout;
  }

  public record NodeStatus(NodeSpec node, NodeState state, Optional<ProcessHandle> process) {}

  public NodeStatus inspect(NodeProcess process) throws InterruptedException {
    Optional<ProcessHandle> handle = process.running();
    NodeState state = handle.isEmpty() ? NodeState.STOPPED : probe(process.node());
    return new NodeStatus(process.node(), state, handle);
  }

  private NodeState probe(NodeSpec node) throws InterruptedException {
    Result result = transport.exchange(URI.create(node.managementUrl()),
        Call.get("/actuator/health/readiness", "application/json"), timeout);
    return switch (result) {
      case Result.Responded responded -> responded.reply().ok() ? NodeState.READY : NodeState.NOT_READY;
      case Result.NotSent notSent -> NodeState.STARTING;
      case Result.NoResponse noResponse -> NodeState.UNRESPONSIVE;
    };
  }
}
