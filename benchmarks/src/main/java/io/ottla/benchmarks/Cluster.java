package io.ottla.benchmarks;

import io.ottla.cli.local.ClusterSpec;
import io.ottla.cli.local.DataDirectory;
import io.ottla.cli.local.Distribution;
import io.ottla.cli.local.Installation;
import io.ottla.cli.local.LocalCluster.Listener;
import io.ottla.cli.local.LocalCluster;
import io.ottla.cli.local.NodeCommandLine;
import io.ottla.cli.local.NodeProcess;
import io.ottla.cli.local.NodeSpec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;

/**
 * A cluster on this machine as {@code ottla up} starts it, whose nodes are killed, stopped and started again. One
 * thread, but for {@link #close}.
 */
public final class Cluster implements AutoCloseable {
  private static final Duration END_LIMIT = Duration.ofSeconds(40);

  private final LocalCluster cluster;
  private final Function<NodeSpec, List<String>> flags;
  private final String java = ProcessHandle.current().info().command().orElseThrow();
  private final Distribution distribution;

  /**
   * A cluster that is to be started.
   *
   * @param root the checkout whose packaged services are run
   * @param flags of each node's JVM, laid over the usual ones
   */
  public Cluster(Path root, Path dataDir, ClusterSpec spec, Function<NodeSpec, List<String>> flags) {
    this.cluster = new LocalCluster(new DataDirectory(dataDir), spec);
    this.flags = flags;
    this.distribution = new Distribution(new Installation(root.toAbsolutePath()), java);
  }

  /** The one that {@code ottla up} has started there. */
  public static Cluster running(Path root, Path dataDir) {
    return new Cluster(root, dataDir, new DataDirectory(dataDir).require(), _ -> List.of());
  }

  public DataDirectory directory() {
    return cluster.directory();
  }

  public List<NodeSpec> nodes() {
    return cluster.spec().nodes();
  }

  public List<NodeSpec> brokers() {
    return cluster.spec().brokers();
  }

  public List<NodeSpec> controllers() {
    return cluster.spec().controllers();
  }

  public NodeSpec node(int id) {
    return cluster.spec().node(id).orElseThrow(() -> new BenchmarkFailure("no node " + id + " in the cluster"));
  }

  /** Its process, which must run. */
  public ProcessHandle process(NodeSpec node) {
    return cluster.process(node).running().orElseThrow(
        () -> new BenchmarkFailure(node.title() + " does not run; see " + directory().logFile(node)));
  }

  /** Starts these and waits until they are ready. */
  public void start(List<NodeSpec> nodes, Duration limit) {
    launch(nodes);
    awaitReady(nodes, limit);
  }

  /** Starts these, without waiting. */
  public void launch(List<NodeSpec> nodes) {
    cluster.start(nodes, (node, marker) -> new NodeCommandLine(java).of(directory(), cluster.spec(), node,
        distribution.unpacked(node.app()), marker, flags.apply(node)), Listener.SILENT);
  }

  /** Waits until these are ready. */
  public void awaitReady(List<NodeSpec> nodes, Duration limit) {
    try {
      cluster.awaitReady(nodes, limit, Listener.SILENT);
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  /** Sends a signal: {@code KILL}, {@code TERM}, {@code STOP} or {@code CONT}. */
  public void signal(NodeSpec node, String name) {
    NodeProcess.signal(process(node), name);
  }

  /** SIGKILL; returns when it is gone. */
  public void kill(NodeSpec node) {
    ProcessHandle victim = process(node);
    victim.destroyForcibly();
    awaitEnd(node, victim);
  }

  /** Waits until a process that was told to end is gone. */
  public static void awaitEnd(NodeSpec node, ProcessHandle victim) {
    try {
      if (!NodeProcess.awaitExit(victim, END_LIMIT)) {
        throw new BenchmarkFailure(node.title() + " does not end");
      }
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  private static BenchmarkFailure interrupted(InterruptedException e) {
    Thread.currentThread().interrupt();
    return new BenchmarkFailure("interrupted", e);
  }

  /** Kills what runs. */
  @Override
  public void close() {
    nodes().forEach(node -> cluster.process(node).running().ifPresent(ProcessHandle::destroyForcibly));
  }
}
