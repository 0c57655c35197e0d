package io.ottla.cli.cluster;

import io.ottla.cli.command.Context;
import io.ottla.cli.local.AotTraining;
import io.ottla.cli.local.App;
import io.ottla.cli.local.BackgroundTraining;
import io.ottla.cli.local.ClusterSpec;
import io.ottla.cli.local.DataDirectory;
import io.ottla.cli.local.Distribution;
import io.ottla.cli.local.Distribution.Packaged;
import io.ottla.cli.local.KafkaPorts;
import io.ottla.cli.local.LocalCluster;
import io.ottla.cli.local.NodeCommandLine;
import io.ottla.cli.local.NodeSpec;
import io.ottla.cli.local.NodeState;
import io.ottla.cli.local.Ports;
import io.ottla.cli.local.RunningSettings;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.Console;
import io.ottla.cli.terminal.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Starts a local cluster: unpacks the applications, starts processes, waits for readiness and creates AOT caches. */
public final class ClusterStart {
  private static final Duration ABORT_GRACE = Duration.ofSeconds(10);
  private static final Duration RESTART_GRACE = Duration.ofSeconds(30);
  private final Context context;
  private final Distribution distribution;
  private final NodeCommandLine commandLine;

  public ClusterStart(Context context) {
    this.context = context;
    this.distribution = new Distribution(context.installation(), context.java());
    this.commandLine = new NodeCommandLine(context.java(), context.environment());
  }

  /**
   * Stores the requested nodes, ports and settings in the data directory. If the directory already has a cluster, adds
   * the requested settings and brokers to that cluster.
   */
  public LocalCluster adopt(DataDirectory directory, ClusterSpec wanted) {
    return adopt(directory, wanted, List.of());
  }

  /**
   * Stores the requested nodes, ports and settings for {@code up} and {@code dev}. A node reads its settings only at
   * startup, so running nodes with outdated settings are stopped if {@code restart} is true. Otherwise the command
   * fails, but the new settings remain stored so that the user can restart one node at a time. A missing Kafka
   * listener alone does not fail the command, because the user did not request that change.
   */
  public LocalCluster adopt(DataDirectory directory, ClusterSpec wanted, List<String> unset, boolean restart)
      throws InterruptedException {
    LocalCluster cluster = assignKafkaPorts(adopt(directory, wanted, unset).directory());
    List<NodeSpec> outdated = new ArrayList<>();
    Set<String> changed = new TreeSet<>();
    for (NodeSpec node : cluster.spec().nodes()) {
      RunningSettings settings = new RunningSettings(cluster, node);
      List<String> pending = settings.pending();
      if (!pending.isEmpty() && (restart || !settings.lacksOnlyKafkaListener())) {
        outdated.add(node);
        changed.addAll(pending);
      }
    }
    if (!outdated.isEmpty() && !restart) {
      throw new CommandFailure(ExitCode.CONFLICT,
          "the change of " + String.join(", ", changed) + " is stored but not in effect: it needs a restart of "
              + outdated.stream().map(NodeSpec::title).collect(Collectors.joining(", ")),
          "run this command again with --restart, or restart one node at a time with `ottla node restart ID`");
    }
    cluster.stop(outdated, RESTART_GRACE, new ProgressListener(context.console(), 0));
    return cluster;
  }

  private LocalCluster adopt(DataDirectory directory, ClusterSpec wanted, List<String> unset) {
    ClusterSpec stored = directory.load().orElse(wanted);
    if (!wanted.extendsBrokersOf(stored)) {
      throw new CommandFailure(ExitCode.CONFLICT,
          directory.root() + " contains a cluster with a different layout: " + shape(stored),
          "omit the layout options to start that cluster, choose another --data-dir, or run `ottla down --wipe` first");
    }
    for (String name : unset) {
      if (wanted.settings().containsKey(name)) {
        throw new IllegalArgumentException("--set and --unset both name " + name + ": choose one");
      }
      if (!stored.settings().containsKey(name)) {
        context.console().printErr("warning: --unset " + name + " has no effect, because that setting is not stored");
      }
    }
    ClusterSpec spec = new ClusterSpec(stored.version(), stored.basePort(), stored.settings(), wanted.nodes(),
        stored.kafkaPorts())
        .withSettings(wanted.settings()).withoutSettings(unset);
    if (directory.lacksAuthorizer(spec)) {
      throw new CommandFailure(ExitCode.USAGE, "authentication.mechanisms needs authorizer, so nothing was changed",
          "add `--set authorizer=acl --set super.users=User:NAME` to enforce ACLs, or `--set authorizer=none` to let "
              + "every authenticated client perform every operation");
    }
    if (directory.load().isEmpty()) {
      directory.requireNoForeignFiles(spec);
      // Only a new cluster gets secrets. An existing cluster without secrets keeps running without them.
      directory.createSecrets();
    }
    directory.restrict().ifPresent(context.console()::printErr);
    directory.store(spec);
    return new LocalCluster(directory, spec);
  }

  /**
   * Stores a Kafka port for each broker that has none, or whose port another process has taken. Call this method with
   * the directory's lock held, immediately before starting nodes.
   */
  public LocalCluster assignKafkaPorts(DataDirectory directory) {
    LocalCluster stored = new LocalCluster(directory, directory.require());
    ClusterSpec spec = KafkaPorts.assign(stored.spec(), node -> stored.process(node).running().isPresent(),
        Ports::isFreeOnAllAddresses);
    for (NodeSpec broker : spec.brokers()) {
      Integer before = stored.spec().kafkaPorts().get(broker.id());
      Integer now = spec.kafkaPorts().get(broker.id());
      if (before != null && !before.equals(now)) {
        context.console().printErr("warning: the Kafka listener of " + broker.title() + (now == null
            ? " is disabled, because port " + before + " is in use and no other port is free"
            : " moves from port " + before + " to port " + now));
      }
    }
    if (!spec.equals(stored.spec())) {
      directory.store(spec);
    }
    return new LocalCluster(directory, spec);
  }

  private String shape(ClusterSpec spec) {
    String ports = String.join(", ",
        spec.nodes().stream().map(node -> node.title() + " on " + node.internalPort()).toList());
    return context.console().count(spec.controllers().size(), "controller") + ", "
        + context.console().count(spec.brokers().size(), "broker") + " (" + ports + ")";
  }

  /** Builds the missing JVM ahead-of-time (AOT) caches that speed up the start of these nodes. */
  public void train(List<NodeSpec> nodes) throws InterruptedException {
    // Check the ports first, because AOT training takes a while.
    Ports.requireFree(nodes);
    if (isAotEnabled())
      training().train(apps(nodes));
  }

  /** Starts a process that creates the missing AOT caches of a running cluster, for its next start. */
  public void trainInBackground(LocalCluster cluster) throws InterruptedException {
    Path launcher = context.home().resolve("ottla");
    if (!isAotEnabled() || !Files.isExecutable(launcher))
      return;
    Set<App> untrained = training().untrained(apps(cluster.spec().nodes()));
    if (untrained.isEmpty())
      return;
    List<String> train = new ArrayList<>(List.of(launcher.toString(), "train"));
    if (untrained.contains(App.COMBINED))
      train.add("--dev");
    try {
      new BackgroundTraining(cluster.directory()).start(train,
          Map.of("OTTLA_NO_BUILD", "1", "OTTLA_JAVA_HOME", System.getProperty("java.home")));
      context.console().printErr(faint("  creating AOT caches in the background, so that the next start is faster"));
    } catch (IOException e) {
      context.console().printErr("warning: cannot create the AOT caches in the background: " + e.getMessage());
    }
  }

  private boolean isAotEnabled() {
    return !context.environment().containsKey("OTTLA_NO_AOT");
  }

  private AotTraining training() {
    return new AotTraining(distribution, commandLine, message -> context.console().printErr(faint(message)));
  }

  /** Starts {@code nodes} and waits until all {@code awaited} nodes are ready. */
  public void start(LocalCluster cluster, List<NodeSpec> nodes, List<NodeSpec> awaited, Duration limit)
      throws InterruptedException {
    Map<App, Packaged> packaged = new EnumMap<>(App.class);
    apps(nodes).forEach(app -> packaged.put(app, distribution.unpacked(app)));
    ProgressListener narrator = new ProgressListener(context.console(), nodes.size());
    cluster.start(nodes, (node, marker) -> commandLine.of(cluster.directory(), cluster.spec(), node,
        Objects.requireNonNull(packaged.get(node.app())), marker, List.of()), narrator);
    try {
      cluster.awaitReady(awaited, limit, narrator);
    } catch (CommandFailure failure) {
      if (failure.exitCode() == ExitCode.FAILED) {
        // A node that exited will not restart, so do not leave a partly started cluster.
        cluster.stop(nodes, ABORT_GRACE, LocalCluster.Listener.SILENT);
      }
      throw failure;
    }
  }

  private static Set<App> apps(List<NodeSpec> nodes) {
    return nodes.stream().map(NodeSpec::app).collect(Collectors.toCollection(() -> EnumSet.noneOf(App.class)));
  }

  private String faint(String text) {
    return context.console().coloured(Console.Colour.FAINT, text);
  }

  /** Reports the state changes of nodes on standard error. */
  static final class ProgressListener implements LocalCluster.Listener {
    private final Console console;
    private final int count;
    private final long startNs = System.nanoTime();
    private int ready;

    ProgressListener(Console console, int count) {
      this.console = console;
      this.count = count;
    }

    @Override
    public void started(NodeSpec node, long pid) {
      console.printErr(String.format("  %-14s starting, pid %d", node.title(), pid));
    }

    @Override
    public void changed(NodeSpec node, NodeState state) {
      if (state != NodeState.READY)
        return;
      ready++;
      console
          .printErr(
              console.coloured(Console.Colour.GOOD, String.format("  %-14s ready after %.1f s (%d of %d)", node.title(),
                  (System.nanoTime() - startNs) / 1e9, ready, Math.max(ready, count))));
    }

    @Override
    public void stopped(NodeSpec node) {
      console.printErr("  " + node.title() + " stopped");
    }

    @Override
    public void killed(NodeSpec node, Duration waited) {
      console.printErr(console.coloured(Console.Colour.WARN,
          "  " + node.title() + " did not stop within " + waited.toSeconds() + " s and was killed"));
    }
  }
}
