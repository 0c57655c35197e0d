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
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;

/**
 * A local cluster, started in the same way as by {@code ottla up}, whose nodes a benchmark can kill, suspend and
 * restart. This class is not thread-safe, except for {@link #close}.
 */
public final class Cluster implements AutoCloseable {
  private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(40);

  private final LocalCluster cluster;
  private final Function<NodeSpec, List<String>> flags;
  private final String java = ProcessHandle.current().info().command().orElseThrow();
  private final Distribution distribution;

  /**
   * Creates a cluster without starting it.
   *
   * @param root the source checkout whose packaged services are run
   * @param flags returns the JVM flags for a node, which override the default flags
   */
  public Cluster(Path root, Path dataDir, ClusterSpec spec, Function<NodeSpec, List<String>> flags) {
    this.cluster = new LocalCluster(new DataDirectory(dataDir), spec);
    this.flags = flags;
    this.distribution = new Distribution(new Installation(root.toAbsolutePath()), java);
  }

  /** Returns the cluster that {@code ottla up} has started in {@code dataDir}. */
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

  /** Returns the node's process, which must be running. */
  public ProcessHandle process(NodeSpec node) {
    return cluster.process(node).running().orElseThrow(
        () -> new BenchmarkFailure(node.title() + " is not running; see " + directory().logFile(node)));
  }

  /** Starts the nodes and waits until they are ready. */
  public void start(List<NodeSpec> nodes, Duration limit) {
    launch(nodes);
    awaitReady(nodes, limit);
  }

  /** Starts the nodes without waiting for them. */
  public void launch(List<NodeSpec> nodes) {
    cluster.start(nodes, (node, marker) -> new NodeCommandLine(java).of(directory(), cluster.spec(), node,
        distribution.unpacked(node.app()), marker, flags.apply(node)), Listener.SILENT);
  }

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

  /** Sends SIGKILL to the node and waits until its process has exited. */
  public void kill(NodeSpec node) {
    ProcessHandle victim = process(node);
    victim.destroyForcibly();
    awaitExit(node, victim);
  }

  /** Waits until a process that has been signalled to terminate has exited. */
  public static void awaitExit(NodeSpec node, ProcessHandle victim) {
    try {
      if (!NodeProcess.awaitExit(victim, EXIT_TIMEOUT)) {
        throw new BenchmarkFailure(node.title() + " did not exit within " + EXIT_TIMEOUT.toSeconds() + " s");
      }
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  /** Returns the size of the reachable objects. The histogram runs a full garbage collection. */
  public static long liveHeapBytes(ProcessHandle process) throws IOException {
    Process jcmd = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(),
        Long.toString(process.pid()), "GC.class_histogram").redirectErrorStream(true).start();
    String histogram = new String(jcmd.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return histogram.lines().filter(line -> line.startsWith("Total"))
        .map(line -> Long.parseLong(line.split("\\s+")[2])).findFirst()
        .orElseThrow(() -> new BenchmarkFailure("jcmd printed no histogram: " + histogram));
  }

  private static BenchmarkFailure interrupted(InterruptedException e) {
    Thread.currentThread().interrupt();
    return new BenchmarkFailure("interrupted", e);
  }

  /** Kills all running nodes. */
  @Override
  public void close() {
    nodes().forEach(node -> cluster.process(node).running().ifPresent(ProcessHandle::destroyForcibly));
  }
}
