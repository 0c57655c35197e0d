package io.ottla.cli.bench;

import io.ottla.cli.cluster.ClusterStart;
import io.ottla.cli.command.Context;
import io.ottla.cli.local.ClusterSpec;
import io.ottla.cli.local.DataDirectory;
import io.ottla.cli.local.LocalCluster;
import io.ottla.cli.local.NodeSpec;
import io.ottla.cli.local.Ports;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Option;

/** A temporary local cluster for a benchmark, with its own ports and directory. Its nodes never outlive the command. */
final class BenchCluster implements AutoCloseable {
  /** The conventional exit code after SIGINT. */
  private static final int INTERRUPTED = 130;
  private final Context context;
  private final Layout layout;
  private final LocalCluster cluster;
  private final ClusterStart starter;
  private double startSeconds;
  private boolean finished;
  private boolean closed;

  static final class Layout {
    @Option(names = "--controllers", paramLabel = "N", defaultValue = "3",
        description = "Number of controllers to start (default: ${DEFAULT-VALUE}).")
    private int controllers = 3;
    @Option(names = "--brokers", paramLabel = "N", defaultValue = "3",
        description = "Number of brokers to start (default: ${DEFAULT-VALUE}).")
    private int brokers = 3;
    @Option(names = "--base-port", paramLabel = "PORT", defaultValue = "28000",
        description = "The first of the cluster's 100 ports (default: ${DEFAULT-VALUE}).")
    private int basePort = 28_000;
    @Option(names = "--set", paramLabel = "KEY=VALUE", description = "A setting for every node; repeatable.")
    private Map<String, String> settings = new LinkedHashMap<>();
    @Option(names = "--wait", paramLabel = "SECONDS", defaultValue = "120",
        description = "How long to wait until the cluster is ready (default: ${DEFAULT-VALUE}).")
    private int waitSeconds = 120;
  }

  BenchCluster(Context context, Layout layout, Path parent) {
    this.context = context;
    this.layout = layout;
    this.starter = new ClusterStart(context);
    ClusterSpec spec = ClusterSpec.cluster(layout.controllers, layout.brokers, layout.basePort, layout.settings);
    Ports.requireFree(spec.nodes());
    try {
      Files.createDirectories(parent);
      this.cluster = starter.adopt(new DataDirectory(Files.createTempDirectory(parent, "bench-")), spec);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write in " + parent, e);
    }
  }

  void start() throws InterruptedException {
    Runtime.getRuntime().addShutdownHook(new Thread(this::interrupted, "bench-interrupted"));
    List<NodeSpec> nodes = cluster.spec().nodes();
    starter.train(nodes);
    long startedAt = System.nanoTime();
    starter.start(cluster, nodes, nodes, Duration.ofSeconds(layout.waitSeconds));
    startSeconds = (System.nanoTime() - startedAt) / 1e9;
  }

  List<URI> urls() {
    return cluster.spec().clientUrls();
  }

  Map<String, String> described() {
    Map<String, String> lines = new LinkedHashMap<>();
    lines.put("one forced write",
        BenchCommand.flushLatency(cluster.directory().nodeData(cluster.spec().brokers().getFirst())));
    lines.put("cluster", layout.controllers + " controllers, " + layout.brokers + " brokers, all here");
    if (!layout.settings.isEmpty())
      lines.put("its settings", layout.settings.toString());
    lines.put("start", String.format(Locale.ROOT, "%.1f s", startSeconds));
    lines.put("memory after the start", memory());
    return lines;
  }

  /** Returns the total resident memory of all nodes, formatted for the report. */
  String memory() {
    long bytes = running().stream().mapToLong(process -> Machine.residentBytes(process.pid())).sum();
    return (bytes >> 20) + " MiB resident, all nodes together";
  }

  /** Marks the run as successful, so that logs and data are deleted on close. */
  void finished() {
    finished = true;
  }

  /** Kills the nodes. Logs and data are kept after a failure. */
  @Override
  public synchronized void close() {
    closed = true;
    killNodes();
    if (!Files.exists(cluster.directory().root()))
      return;
    if (finished) {
      cluster.directory().wipe();
    } else {
      context.console().printErr("logs and data are in " + cluster.directory().root());
    }
  }

  /** Handles Ctrl-C. Halts the JVM so that the load generator does not report the killed servers. */
  private synchronized void interrupted() {
    if (closed)
      return;
    killNodes();
    cluster.directory().wipe();
    Runtime.getRuntime().halt(INTERRUPTED);
  }

  /** Kills all nodes. Repeats until no node is running, because another thread may still be starting nodes. */
  private void killNodes() {
    for (List<ProcessHandle> running = running(); !running.isEmpty(); running = running()) {
      running.forEach(ProcessHandle::destroyForcibly);
      for (ProcessHandle process : running) {
        process.onExit().join();
      }
    }
  }

  private List<ProcessHandle> running() {
    return cluster.spec().nodes().stream().flatMap(node -> cluster.process(node).running().stream()).toList();
  }
}
