package io.ottla.cli.cluster;

import io.ottla.cli.cluster.DownCommand.GracefulStop;
import io.ottla.cli.command.BaseCommand;
import io.ottla.cli.command.CommandGroup;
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

@Command(name = "node", description = "Start, stop or restart one node of the local cluster.",
    subcommands = {NodeCommand.Start.class, NodeCommand.Stop.class, NodeCommand.Restart.class},
    footer = {"", "Examples:", "  ottla node stop 101", "  ottla node restart 1"})
public final class NodeCommand extends CommandGroup {
  private static final Duration LOCK_WAIT = Duration.ofMinutes(5);

  /** A command that acts on one node while it holds the lock of the node's cluster. */
  abstract static class Action extends BaseCommand implements Callable<Integer> {
    @Mixin
    private LocalOptions options = new LocalOptions();
    @Parameters(paramLabel = "ID", description = "The node ID, as shown by `ottla status`.")
    private int id;

    abstract void apply(LocalCluster cluster, NodeSpec node) throws InterruptedException;

    @Override
    public Integer call() throws InterruptedException {
      LocalCluster cluster = options.clusters(context()).stream().filter(one -> one.spec().node(id).isPresent())
          .findFirst().orElseThrow(() -> new CommandFailure(ExitCode.NOT_FOUND,
              "no node " + id + " in the local cluster", "`ottla status` shows the ids"));
      NodeSpec node = cluster.spec().node(id).orElseThrow();
      cluster.directory().exclusively(LOCK_WAIT,
          () -> console().printErr("waiting for another ottla command on this cluster"), () -> apply(cluster, node));
      afterUnlock(cluster, node);
      return ExitCode.OK;
    }

    void afterUnlock(LocalCluster cluster, NodeSpec node) throws InterruptedException {
    }

    /** Starts the node unless it is running. With a timeout of 0, it does not wait until the node is ready. */
    void start(LocalCluster cluster, NodeSpec node, int waitSeconds) throws InterruptedException {
      if (cluster.process(node).running().isPresent()) {
        console().printErr(node.title() + " is already running");
        return;
      }
      ClusterStart starter = new ClusterStart(context());
      starter.start(starter.assignKafkaPorts(cluster.directory()), List.of(node),
          waitSeconds == 0 ? List.of() : List.of(node),
          Duration.ofSeconds(waitSeconds));
    }
  }

  @Command(name = "start", description = "Start one stopped node and wait until it is ready.",
      footer = {"", "Examples:", "  ottla node start 101", "  ottla node start 1 --no-wait"})
  static final class Start extends Action {
    @Option(names = "--wait", paramLabel = "SECONDS", defaultValue = "60",
        description = "How long to wait until the node is ready (default: ${DEFAULT-VALUE}).")
    private int waitSeconds;
    @Option(names = "--no-wait",
        description = "Return as soon as the process starts. Use this if the cluster is broken and the node cannot "
            + "become ready.")
    private boolean noWait;
    private boolean wasRunning;

    @Override
    void apply(LocalCluster cluster, NodeSpec node) throws InterruptedException {
      wasRunning = cluster.process(node).running().isPresent();
      start(cluster, node, 0);
    }

    /** The node may not become ready until a concurrent command has started another node, which needs the lock. */
    @Override
    void afterUnlock(LocalCluster cluster, NodeSpec node) throws InterruptedException {
      if (!wasRunning && !noWait && waitSeconds != 0) {
        cluster.awaitReady(List.of(node), Duration.ofSeconds(waitSeconds),
            new ClusterStart.ProgressListener(console(), 1));
      }
    }
  }

  @Command(name = "stop", description = "Stop one node gracefully, or immediately with --kill.",
      footer = {"", "Examples:", "  ottla node stop 101", "  ottla node stop 101 --kill    # simulate a crash"})
  static final class Stop extends Action {
    @Option(names = "--kill", description = "Send SIGKILL to simulate a crash.")
    private boolean kill;
    @Mixin
    private GracefulStop stop = new GracefulStop();

    @Override
    void apply(LocalCluster cluster, NodeSpec node) throws InterruptedException {
      var running = cluster.process(node).running();
      if (running.isEmpty()) {
        console().printErr(node.title() + " is not running");
      } else if (kill) {
        running.get().destroyForcibly();
      }
      stop.apply(console(), cluster, List.of(node));
    }
  }

  @Command(name = "restart", description = "Stop one node gracefully, start it again and wait until it is ready.",
      footer = {"", "Examples:", "  ottla node restart 101", "  ottla node restart 1 --wait 120"})
  static final class Restart extends Action {
    @Mixin
    private GracefulStop stop = new GracefulStop();
    @Option(names = "--wait", paramLabel = "SECONDS", defaultValue = "60",
        description = "How long to wait until the node is ready (default: ${DEFAULT-VALUE}).")
    private int waitSeconds;

    @Override
    void apply(LocalCluster cluster, NodeSpec node) throws InterruptedException {
      stop.apply(console(), cluster, List.of(node));
      start(cluster, node, waitSeconds);
    }
  }
}
