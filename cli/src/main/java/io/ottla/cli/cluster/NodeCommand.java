package io.ottla.cli.cluster;

import io.ottla.cli.command.BaseCommand;
import io.ottla.cli.command.CommandGroup;
import io.ottla.cli.command.Context;
import io.ottla.cli.local.LocalCluster;
import io.ottla.cli.local.NodeSpec;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ottla node}: one node of the local cluster. */
@Command(name = "node", description = "Start, stop or restart one node of the local cluster.", subcommands = {
    NodeCommand.Start.class, NodeCommand.Stop.class, NodeCommand.Restart.class},
    footer = {"", "Examples:",
        "  ottla node stop 101", "  ottla node restart 1"})
public final class NodeCommand extends CommandGroup {
  /** Names the node a subcommand is about. */
  static final class Target {
    @Mixin
    private LocalOptions options = new LocalOptions();
    @Parameters(paramLabel = "ID", description = "The node's id, as `ottla status` shows it.")
    private int id;

    LocalCluster cluster(Context context) {
      List<LocalCluster> clusters = options.clusters(context);
      return clusters.stream().filter(cluster -> cluster.spec().node(id).isPresent()).findFirst()
          .orElseThrow(() -> new CommandFailure(ExitCode.NOT_FOUND, "no node " + id + " in the local cluster",
              "`ottla status` shows the ids"));
    }

    NodeSpec node(LocalCluster cluster) {
      return cluster.spec().node(id).orElseThrow();
    }
  }

  @Command(name = "start", description = "Start one stopped node and wait until it is ready.",
      footer = {"", "Examples:",
          "  ottla node start 101", "  ottla node start 1 --no-wait"})
  static final class Start extends BaseCommand implements Callable<Integer> {
    @Mixin
    private Target target = new Target();
    @Option(names = "--wait", paramLabel = "SECONDS", defaultValue = "60",
        description = "How long to wait until it is ready (default: ${DEFAULT-VALUE}).")
    private int waitSeconds;
    @Option(names = "--no-wait",
        description = "Return as soon as the process runs: a node of a broken cluster cannot become ready.")
    private boolean noWait;

    @Override
    public Integer call() throws InterruptedException {
      LocalCluster cluster = target.cluster(context());
      NodeSpec node = target.node(cluster);
      cluster.directory().exclusively(() -> {
        start(context(), cluster, node, noWait ? Duration.ZERO : Duration.ofSeconds(waitSeconds));
      });
      return ExitCode.OK;
    }

    /** Starts the node unless it runs; waits up to the limit, not at all when that is zero. */
    static void start(Context context, LocalCluster cluster, NodeSpec node, Duration limit)
        throws InterruptedException {
      if (cluster.process(node).running().isPresent()) {
        context.console().say(node.title() + " runs already");
        return;
      }
      List<NodeSpec> nodes = List.of(node);
      new ClusterStart(context).start(cluster, nodes, limit.isZero() ? List.of() : nodes, limit);
    }
  }

  @Command(name = "stop", description = "Stop one node: gracefully, or at once with --kill.", footer = {"", "Examples:",
      "  ottla node stop 101", "  ottla node stop 101 --kill    # as a crash would"})
  static final class Stop extends BaseCommand implements Callable<Integer> {
    @Mixin
    private Target target = new Target();
    @Option(names = "--kill", description = "SIGKILL at once: see how the cluster takes a crash.")
    private boolean kill;
    @Option(names = "--grace", paramLabel = "SECONDS", defaultValue = "30",
        description = "How long it may take before it is killed (default: ${DEFAULT-VALUE}).")
    private int graceSeconds;

    @Override
    public Integer call() throws InterruptedException {
      LocalCluster cluster = target.cluster(context());
      NodeSpec node = target.node(cluster);
      cluster.directory().exclusively(() -> {
        var running = cluster.process(node).running();
        if (running.isEmpty()) {
          console().say(node.title() + " does not run");
        } else if (kill) {
          running.get().destroyForcibly();
        }
        cluster.stop(List.of(node), Duration.ofSeconds(graceSeconds), new Narrator(console(), 1));
      });
      return ExitCode.OK;
    }
  }

  @Command(name = "restart", description = "Stop one node gracefully, start it again and wait until it is ready.",
      footer = {
          "",
          "Examples:", "  ottla node restart 101", "  ottla node restart 1 --wait 120"})
  static final class Restart extends BaseCommand implements Callable<Integer> {
    @Mixin
    private Target target = new Target();
    @Option(names = "--grace", paramLabel = "SECONDS", defaultValue = "30",
        description = "How long it may take before it is killed (default: ${DEFAULT-VALUE}).")
    private int graceSeconds;
    @Option(names = "--wait", paramLabel = "SECONDS", defaultValue = "60",
        description = "How long to wait until it is ready (default: ${DEFAULT-VALUE}).")
    private int waitSeconds;

    @Override
    public Integer call() throws InterruptedException {
      LocalCluster cluster = target.cluster(context());
      NodeSpec node = target.node(cluster);
      cluster.directory().exclusively(() -> {
        cluster.stop(List.of(node), Duration.ofSeconds(graceSeconds), new Narrator(console(), 1));
        Start.start(context(), cluster, node, Duration.ofSeconds(waitSeconds));
      });
      return ExitCode.OK;
    }
  }
}
