package io.ottla.cli.local;

import io.ottla.cli.client.HttpTransport;
import io.ottla.cli.client.HttpTransport.Call;
import io.ottla.cli.client.HttpTransport.Result;
import io.ottla.cli.local.NodeProbe.NodeStatus;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Starts the processes of one local cluster, waits until they are ready, and stops them. Not thread-safe. */
public final class LocalCluster {
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);
  private static final long POLL_MS = 150;
  private static final int LOG_TAIL_LINES = 25;
  private final DataDirectory directory;
  private final ClusterSpec spec;
  private final NodeProbe probe = new NodeProbe(PROBE_TIMEOUT);
  private final HttpTransport transport = new HttpTransport();

  public LocalCluster(DataDirectory directory, ClusterSpec spec) {
    this.directory = directory;
    this.spec = spec;
  }

  /** Receives events while nodes start and stop. */
  public interface Listener {
    Listener SILENT = new Listener() {};

    default void started(NodeSpec node, long pid) {
    }

    default void changed(NodeSpec node, NodeState state) {
    }

    default void stopped(NodeSpec node) {
    }

    /** Called when a node was killed because it did not stop within the grace period. */
    default void killed(NodeSpec node, Duration waited) {
    }
  }

  /** Builds the complete command line that starts a node. */
  public interface Starter {
    List<String> command(NodeSpec node, String marker);
  }

  public DataDirectory directory() {
    return directory;
  }

  public ClusterSpec spec() {
    return spec;
  }

  public NodeProcess process(NodeSpec node) {
    return new NodeProcess(directory, node);
  }

  public List<NodeStatus> probeNodes() throws InterruptedException {
    List<NodeStatus> seen = new ArrayList<>();
    for (NodeSpec node : spec.nodes()) {
      seen.add(probe.inspect(process(node)));
    }
    return seen;
  }

  /** Returns whether at least one node is running. */
  public boolean isRunning() {
    return stopped().size() < spec.nodes().size();
  }

  /** Returns the nodes that have no running process. */
  public List<NodeSpec> stopped() {
    return spec.nodes().stream().filter(node -> process(node).running().isEmpty()).toList();
  }

  /** Checks that all ports of these nodes are free, and starts the nodes. None of them may be running. */
  public void start(List<NodeSpec> nodes, Starter starter, Listener listener) {
    Ports.requireFree(nodes);
    for (NodeSpec node : nodes) {
      NodeProcess process = process(node);
      ProcessHandle handle = process.start(starter.command(node, process.marker()));
      listener.started(node, handle.pid());
    }
  }

  /**
   * Waits until these nodes are ready and every broker among them lists all the others, after which the cluster accepts
   * produce requests. A broker that this command is not allowed to query only has to be ready.
   */
  public void awaitReady(List<NodeSpec> nodes, Duration limit, Listener listener) throws InterruptedException {
    long deadline = System.nanoTime() + limit.toNanos();
    Map<NodeSpec, NodeState> last = new HashMap<>();
    Queue<NodeSpec> waiting = new ArrayDeque<>(nodes);
    while (true) {
      // Probes take CPU time from the starting nodes, so each round ends at the first node that is not ready.
      while (!waiting.isEmpty()) {
        NodeSpec node = waiting.remove();
        NodeState state = probe.inspect(process(node)).state();
        if (state == NodeState.STOPPED)
          throw died(node);
        if (last.put(node, state) != state)
          listener.changed(node, state);
        if (state != NodeState.READY) {
          waiting.add(node);
          break;
        }
      }
      if (waiting.isEmpty() && brokersSeeEachOther(nodes))
        return;
      if (System.nanoTime() > deadline && last.size() == nodes.size())
        throw late(nodes, last, limit);
      Thread.sleep(POLL_MS);
    }
  }

  private boolean brokersSeeEachOther(List<NodeSpec> nodes) throws InterruptedException {
    Set<Integer> wanted = nodes.stream().filter(node -> node.app().isBroker()).map(NodeSpec::id)
        .collect(Collectors.toSet());
    for (NodeSpec node : nodes) {
      if (node.app().isBroker() && !sees(node, wanted))
        return false;
    }
    return true;
  }

  /**
   * Returns whether a broker lists all wanted brokers. Also returns true if the broker cannot be queried because it
   * requires authentication or has an untrusted certificate; its readiness then suffices.
   */
  private boolean sees(NodeSpec node, Set<Integer> wanted) throws InterruptedException {
    URI url = URI.create(spec.clientUrl(node));
    Result result = transport.exchange(url, Call.get("/brokers", "*/*"), PROBE_TIMEOUT);
    if (!(result instanceof Result.Responded(var reply)))
      return url.getScheme().equals("https");
    if (reply.status() == 401 || reply.status() == 403)
      return true;
    Set<Integer> seen = new HashSet<>();
    if (reply.ok()) {
      reply.json().path("brokers").forEach(id -> seen.add(id.asInt()));
    }
    return seen.containsAll(wanted);
  }

  private CommandFailure died(NodeSpec node) {
    return new CommandFailure(ExitCode.FAILED, node.title() + " exited during startup; the end of its log:\n"
        + indented(process(node).logTail(LOG_TAIL_LINES)), "the whole log: " + directory.logFile(node));
  }

  private CommandFailure late(List<NodeSpec> nodes, Map<NodeSpec, NodeState> states, Duration limit) {
    Function<NodeSpec, String> word = node -> states.getOrDefault(node, NodeState.STARTING).word();
    List<NodeSpec> missing = nodes.stream().filter(node -> states.get(node) != NodeState.READY).toList();
    if (missing.isEmpty()) {
      return new CommandFailure(ExitCode.UNREACHABLE,
          "all nodes are ready, but after " + limit.toSeconds() + " s the brokers do not all see each other",
          "for details, see `ottla quorum status` and the logs in " + directory.root().resolve("logs"));
    }
    NodeSpec first = missing.getFirst();
    String names = missing.stream().map(node -> node.title() + " (" + word.apply(node) + ")")
        .collect(Collectors.joining(", "));
    return new CommandFailure(ExitCode.UNREACHABLE,
        "not ready after " + limit.toSeconds() + " s: " + names + "; the end of " + first.title() + "'s log:\n"
            + indented(process(first).logTail(LOG_TAIL_LINES)),
        "the processes are still running: `ottla status` shows them, `ottla down` stops them; the whole log: "
            + directory.logFile(first));
  }

  private static String indented(List<String> lines) {
    return lines.isEmpty() ? "    (empty)"
        : lines.stream().map(line -> "    " + line).collect(Collectors.joining("\n"));
  }

  /**
   * Stops these nodes gracefully, and kills any node that is still running after {@code grace}. All brokers are stopped
   * concurrently, and then all controllers, because a broker needs the controllers to transfer its leaderships.
   */
  public void stop(List<NodeSpec> nodes, Duration grace, Listener listener) throws InterruptedException {
    for (Set<App> apps : List.of(EnumSet.of(App.BROKER, App.COMBINED), EnumSet.of(App.CONTROLLER))) {
      stopTogether(nodes.stream().filter(node -> apps.contains(node.app())).toList(), grace, listener);
    }
  }

  private void stopTogether(List<NodeSpec> nodes, Duration grace, Listener listener) throws InterruptedException {
    Map<NodeSpec, ProcessHandle> terminating = new HashMap<>();
    for (NodeSpec node : nodes) {
      process(node).running().ifPresent(handle -> {
        NodeProcess.terminate(handle);
        terminating.put(node, handle);
      });
    }
    long deadline = System.nanoTime() + grace.toNanos();
    for (NodeSpec node : nodes) {
      ProcessHandle handle = terminating.get(node);
      if (handle == null) {
        process(node).clearPid();
        continue;
      }
      Duration left = Duration.ofNanos(Math.max(0, deadline - System.nanoTime()));
      if (NodeProcess.awaitExit(handle, left)) {
        listener.stopped(node);
      } else {
        handle.destroyForcibly();
        NodeProcess.awaitExit(handle, grace);
        listener.killed(node, grace);
      }
      process(node).clearPid();
    }
  }
}
