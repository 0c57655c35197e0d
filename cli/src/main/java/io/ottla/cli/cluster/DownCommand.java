package io.ottla.cli.cluster;

import io.ottla.cli.cluster.ClusterStart.ProgressListener;
import io.ottla.cli.command.BaseCommand;
import io.ottla.cli.local.BackgroundTraining;
import io.ottla.cli.local.LocalCluster;
import io.ottla.cli.local.NodeSpec;
import io.ottla.cli.terminal.Console;
import io.ottla.cli.terminal.ExitCode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(name = "down", description = "Stop the local cluster. Its data is kept unless you specify --wipe.",
    footer = {"", "Examples:", "  ottla down", "  ottla down --wipe --data-dir /tmp/second"})
public final class DownCommand extends BaseCommand implements Callable<Integer> {
  @Mixin
  private LocalOptions options = new LocalOptions();
  @Option(names = "--wipe", description = "Remove the data directory afterwards.")
  private boolean wipe;
  @Mixin
  private GracefulStop stop = new GracefulStop();

  /** Stops nodes, and kills those that exceed the grace period. */
  static final class GracefulStop {
    @Option(names = "--grace", paramLabel = "SECONDS", defaultValue = "30",
        description = "How long to wait for a node to stop before killing it (default: ${DEFAULT-VALUE}).")
    private int graceSeconds;

    void apply(Console console, LocalCluster cluster, List<NodeSpec> nodes) throws InterruptedException {
      cluster.stop(nodes, Duration.ofSeconds(graceSeconds), new ProgressListener(console, 0));
    }
  }

  @Override
  public Integer call() throws InterruptedException {
    for (LocalCluster cluster : options.clusters(context())) {
      cluster.directory().exclusively(() -> {
        new BackgroundTraining(cluster.directory()).stop();
        stop.apply(console(), cluster, cluster.spec().nodes());
        if (wipe)
          cluster.directory().wipe();
      });
      console().printErr(wipe ? "stopped, " + cluster.directory().root() + " removed"
          : "stopped; the data stays in " + cluster.directory().root());
    }
    return ExitCode.OK;
  }
}
