package io.ottla.cli.cluster;

import io.ottla.cli.command.BaseCommand;
import io.ottla.cli.local.ClusterSpec;
import io.ottla.cli.local.DataDirectory;
import io.ottla.cli.local.LocalCluster;
import io.ottla.cli.local.NodeSpec;
import io.ottla.cli.terminal.Console;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Shell;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Starts the stopped nodes of a local cluster, and creates the cluster if it does not exist. */
public abstract class StartCommand extends BaseCommand implements Callable<Integer> {
  @Option(names = "--data-dir", paramLabel = "DIR",
      description = "The directory for one cluster's data, logs and PID files.")
  private @Nullable Path dataDirectory;

  @Option(names = "--base-port", paramLabel = "PORT",
      description = "Use ports from PORT to PORT+99 instead of the default ports, also for Kafka clients.")
  private @Nullable Integer basePort;

  @Option(names = "--set", paramLabel = "KEY=VALUE",
      description = "A setting for every node, such as num.partitions=6; repeatable. It is stored for later starts.")
  Map<String, String> settings = new LinkedHashMap<>();

  @Option(names = "--unset", paramLabel = "KEY",
      description = "Remove a setting that an earlier --set stored; repeatable.")
  private List<String> unset = new ArrayList<>();

  @Option(names = "--restart", description = "Restart the running nodes whose settings have changed.")
  private boolean restart;

  @Option(names = "--wait", paramLabel = "SECONDS", defaultValue = "120",
      description = "How long to wait until the cluster is ready (default: ${DEFAULT-VALUE}).")
  private int waitSeconds;

  @Option(names = "--json", description = "Print the result as JSON.")
  private boolean json;

  abstract Path defaultDirectory();

  /** Returns the nodes and ports to start. Anything that the options do not specify comes from {@code stored}. */
  abstract ClusterSpec wanted(Optional<ClusterSpec> stored, int firstPort);

  abstract void printSummary(ClusterSpec spec, boolean started, double seconds);

  @Override
  public Integer call() throws InterruptedException {
    long startNs = System.nanoTime();
    DataDirectory directory = new DataDirectory(dataDirectory == null ? defaultDirectory() : dataDirectory);
    ClusterStart starter = new ClusterStart(context());
    directory.exclusively(() -> {
      Optional<ClusterSpec> stored = directory.load();
      int firstPort = chosen(basePort, stored.map(ClusterSpec::basePort), 0);
      LocalCluster cluster = starter.adopt(directory, wanted(stored, firstPort), unset, restart);
      List<NodeSpec> missing = cluster.stopped();
      if (missing.isEmpty()) {
        console().printErr("already running");
      } else {
        // Check the Kafka ports again, because nodes may have been stopped.
        cluster = starter.assignKafkaPorts(directory);
        starter.start(cluster, missing, cluster.spec().nodes(), Duration.ofSeconds(waitSeconds));
        starter.trainInBackground(cluster);
      }
      new KafkaSummary(cluster).warnings().forEach(console()::printErr);
      if (json) {
        console().print(StatusJson.of(cluster));
      } else {
        printSummary(cluster.spec(), !missing.isEmpty(), (System.nanoTime() - startNs) / 1e9);
        console().print("");
        printUsage(console(), cluster);
      }
    });
    return ExitCode.OK;
  }

  private static int chosen(@Nullable Integer specified, Optional<Integer> stored, int otherwise) {
    return specified == null ? stored.orElse(otherwise) : specified;
  }

  private static void printUsage(Console console, LocalCluster cluster) {
    ClusterSpec spec = cluster.spec();
    URI first = spec.clientUrls().getFirst();
    console.print("  clients     " + String.join("  ", spec.clientUrls().stream().map(URI::toString).toList()));
    if (!"false".equalsIgnoreCase(spec.settings().get("console.enabled"))) {
      console.print("  console     " + first + "/console");
    }
    console.print("  swagger ui  " + first + "/swagger-ui.html");
    console.print("  data, logs  " + cluster.directory().root());
    new KafkaSummary(cluster).usage().forEach(console::print);
    console.print("");
    console.print(console.wording("Create a topic, produce a record and consume it:",
        "Create a topic, write to it, read it:"));
    console.print("");
    console.print("  ./ottla topics create demo --partitions 6" + dataDirectory(cluster));
    console.print("  curl -s " + first + "/topics/demo/records -H 'Content-Type: application/json' "
        + "-H 'Record-Key: a' -d '{\"hello\":\"world\"}'");
    console.print("  ./ottla consume demo --from-beginning" + dataDirectory(cluster));
  }

  /** Returns the {@code --data-dir} option for the example commands, or an empty string for a default directory. */
  private static String dataDirectory(LocalCluster cluster) {
    boolean standard = cluster.directory().root().getParent() != null
        && cluster.directory().root().getParent().endsWith(".ottla");
    return standard ? "" : " --data-dir " + Shell.quoted(cluster.directory().root().toString());
  }

  @Command(name = "up", description = "Start a local cluster and wait until it accepts produce requests.",
      footer = {"", "Examples:", "  ottla up", "  ottla up --brokers 4    # one more broker, if there are three",
          "  ottla up --set num.partitions=6",
          "  ottla up --unset http.max.records --restart    # change a cluster that is running",
          "  ottla up --data-dir /tmp/second --base-port 20000    # a second cluster"})
  public static final class Up extends StartCommand {
    private static final int DEFAULT_NODES = 3;
    @Option(names = "--controllers", paramLabel = "N", description = "Number of controllers (default: 3).")
    private @Nullable Integer controllers;
    @Option(names = "--brokers", paramLabel = "N", description = "Number of brokers (default: 3).")
    private @Nullable Integer brokers;

    @Override
    Path defaultDirectory() {
      return context().defaultClusterDirectory();
    }

    @Override
    ClusterSpec wanted(Optional<ClusterSpec> stored, int firstPort) {
      return ClusterSpec.cluster(chosen(controllers, stored.map(spec -> spec.controllers().size()), DEFAULT_NODES),
          chosen(brokers, stored.map(spec -> spec.brokers().size()), DEFAULT_NODES), firstPort, settings);
    }

    @Override
    void printSummary(ClusterSpec spec, boolean started, double seconds) {
      if (started) {
        console().print(console().coloured(Console.Colour.STRONG, String.format(
            console().wording("%s and %s are ready after %.1f s", "%s and %s serve, after %.1f s"),
            console().count(spec.controllers().size(), "controller"), console().count(spec.brokers().size(), "broker"),
            seconds)));
      }
    }
  }

  @Command(name = "dev", description = "Start one combined node (controller and broker in one process) on port 8080.",
      footer = {"", "Examples:", "  ottla dev", "  ottla dev --base-port 20000 --data-dir /tmp/dev", "",
          "Kafka clients connect to port 9092, or to the next free port. The node runs in the background. "
              + "Stop it with `ottla down`."})
  public static final class Dev extends StartCommand {
    @Override
    Path defaultDirectory() {
      return context().defaultDevDirectory();
    }

    @Override
    ClusterSpec wanted(Optional<ClusterSpec> stored, int firstPort) {
      return ClusterSpec.combined(firstPort, settings);
    }

    @Override
    void printSummary(ClusterSpec spec, boolean started, double seconds) {
      console().print(String.format(console().wording("ready after %.1f s", "serving after %.1f s"), seconds));
    }
  }
}
