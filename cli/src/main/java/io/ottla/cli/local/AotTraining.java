package io.ottla.cli.local;

import io.ottla.cli.client.ActiveController;
import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.HttpTransport;
import io.ottla.cli.client.Topics;
import io.ottla.cli.client.Topics.NewTopic;
import io.ottla.cli.local.Distribution.Packaged;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Creates the JVM's ahead-of-time (AOT) cache for each application, once per build. The training run starts a small
 * real cluster that elects leaders, replicates, serves produce and consume requests, and stops. The cache therefore
 * covers the classes and profiles of request handling as well as those of startup.
 *
 * <p>Nodes also start without a cache, only more slowly. A failed training run is therefore reported, but it is not
 * retried and does not fail the command.
 */
public final class AotTraining {
  private static final Duration READY_LIMIT = Duration.ofSeconds(90);
  private static final Duration DUMP_LIMIT = Duration.ofMinutes(3);
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);
  private static final int FIRST_BASE_PORT = 21_000;
  private static final int LAST_BASE_PORT = 31_000;
  private static final int METADATA_CHANGES = 30;
  private final Distribution distribution;
  private final NodeCommandLine commandLine;
  private final Consumer<String> messages;

  /**
   * @param messages receives progress messages and warnings for the user
   */
  public AotTraining(Distribution distribution, NodeCommandLine commandLine, Consumer<String> messages) {
    this.distribution = distribution;
    this.commandLine = commandLine;
    this.messages = messages;
  }

  /**
   * Creates the missing AOT caches of these applications, if possible. A file lock allows only one training run at a
   * time; a concurrent caller waits and then finds the caches already created.
   */
  public void train(Set<App> apps) throws InterruptedException {
    if (untrained(apps).isEmpty())
      return;
    messages.accept("preparing AOT caches, once per build, so that nodes start quickly");
    try (FileChannel channel = FileChannel.open(distribution.trainingLock(), StandardOpenOption.CREATE,
        StandardOpenOption.WRITE)) {
      FileLock lock = channel.lock();
      Set<App> left = untrained(apps);
      if (left.remove(App.COMBINED))
        trainOn(ClusterSpec.combined(freeBasePort(1, 1), Map.of()));
      if (!left.isEmpty())
        trainOn(ClusterSpec.cluster(3, 2, freeBasePort(3, 2), Map.of()));
      lock.release();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Set<App> untrained(Set<App> apps) {
    Set<App> untrained = EnumSet.noneOf(App.class);
    for (App app : apps) {
      Packaged files = distribution.unpacked(app);
      if (!files.isTrained() && !Files.exists(failureMark(files)))
        untrained.add(app);
    }
    return untrained;
  }

  private void trainOn(ClusterSpec layout) throws InterruptedException {
    ClusterSpec spec = KafkaPorts.assign(layout, _ -> false, Ports::isFree);
    Map<App, Packaged> packaged = new EnumMap<>(App.class);
    spec.nodes().forEach(node -> packaged.computeIfAbsent(node.app(), distribution::unpacked));
    Path directory = temporaryDirectory();
    LocalCluster cluster = new LocalCluster(new DataDirectory(directory), spec);
    Thread training = Thread.currentThread();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> abandon(cluster, training), "aot-training-interrupted"));
    try {
      // One node of each application records a cache; the other nodes only act as its peers.
      Map<App, NodeSpec> recorders = new EnumMap<>(App.class);
      spec.nodes().forEach(node -> recorders.putIfAbsent(node.app(), node));
      String problem = "";
      try {
        run(cluster, packaged, recorders);
      } catch (CommandFailure failure) {
        problem = failure.text();
      }
      // Publish the caches even after a failure, because a partial recording is still a valid cache.
      for (App app : recorders.keySet()) {
        publish(required(packaged, app), problem);
      }
    } finally {
      deleteQuietly(directory);
    }
  }

  /**
   * The shutdown hook that kills the training cluster after Ctrl-C. Nodes outlive the command that starts them, and no
   * other command would stop these nodes. After a completed training run, there is nothing left to kill.
   */
  private static void abandon(LocalCluster cluster, Thread training) {
    training.interrupt(); // Otherwise the training thread would mark the training as failed.
    cluster.spec().nodes().forEach(node -> kill(cluster, node));
    deleteQuietly(cluster.directory().root());
  }

  private void run(LocalCluster cluster, Map<App, Packaged> packaged, Map<App, NodeSpec> recorders)
      throws InterruptedException {
    ClusterSpec spec = cluster.spec();
    cluster.directory().createSecrets();
    try {
      cluster.start(spec.nodes(), (node, marker) -> {
        Packaged files = required(packaged, node.app());
        List<String> flags = new ArrayList<>();
        if (node.equals(recorders.get(node.app())))
          flags.add("-XX:AOTCacheOutput=" + draft(files));
        return commandLine.of(cluster.directory(), spec, node, files.untrained(),
            marker, flags);
      }, LocalCluster.Listener.SILENT);
      cluster.awaitReady(spec.nodes(), READY_LIMIT, LocalCluster.Listener.SILENT);
      ClusterClient client = new ClusterClient(spec.clientUrls(), REQUEST_TIMEOUT);
      new TrainingCalls(client).run(spec.brokers().size());
      exerciseKafka(spec, client);
      exercise(cluster, client);
      // Send the failover requests to the first broker, because that broker records the cache.
      ClusterClient recorder = new ClusterClient(spec.clientUrls().subList(0, 1), REQUEST_TIMEOUT);
      if (spec.controllers().size() > 2)
        failOver(cluster, spec.controllers().get(1), recorder);
      if (spec.brokers().size() > 1)
        new TrainingCalls(recorder).produceAcross(() -> kill(cluster, spec.brokers().getLast()));
    } finally {
      // Use a long timeout: the JVM writes the cache on exit, which takes much longer than a normal shutdown.
      cluster.stop(spec.nodes(), DUMP_LIMIT, LocalCluster.Listener.SILENT);
    }
  }

  /**
   * Exercises the code that determines controller failover time, so that the AOT cache covers it. Each controller in
   * turn becomes the leader and processes its first metadata changes.
   */
  private static void exercise(LocalCluster cluster, ClusterClient client) throws InterruptedException {
    Topics topics = new Topics(client);
    ActiveController active = activeOf(cluster);
    for (int round = 0; round < cluster.spec().controllers().size(); round++) {
      changeMetadata(topics, "training-" + round + "-");
      active.post("/raft/v1/transfer", Json.object());
    }
  }

  private static void exerciseKafka(ClusterSpec spec, ClusterClient client) throws InterruptedException {
    Integer port = spec.kafkaPorts().get(spec.brokers().getFirst().id());
    if (port != null) {
      new Topics(client).create(new NewTopic(KafkaTrainingCalls.TOPIC, OptionalInt.of(KafkaTrainingCalls.PARTITIONS),
          OptionalInt.of(spec.brokers().size()), Map.of()));
      KafkaTrainingCalls.run(port);
    }
  }

  private static ActiveController activeOf(LocalCluster cluster) {
    return new ActiveController(
        new HttpTransport(cluster.directory()::secrets),
        cluster.spec().controllers().stream().map(node -> URI.create(node.internalUrl())).toList(),
        Duration.ofSeconds(15));
  }

  private static void changeMetadata(Topics topics, String prefix) throws InterruptedException {
    for (int i = 0; i < METADATA_CHANGES; i++) {
      topics.create(new NewTopic(prefix + i, OptionalInt.of(2), OptionalInt.of(1), Map.of()));
      topics.delete(prefix + i);
    }
  }

  /**
   * Exercises the failover after a crash of the active controller. The controller that records the AOT cache detects
   * the crash and becomes the next leader, because it is the first to stand for election.
   */
  private static void failOver(LocalCluster cluster, NodeSpec victim, ClusterClient client)
      throws InterruptedException {
    activeOf(cluster).post("/raft/v1/transfer", Json.object().put("nodeId", victim.id()));
    kill(cluster, victim);
    changeMetadata(new Topics(client), "training-failover-");
  }

  private static void kill(LocalCluster cluster, NodeSpec node) {
    cluster.process(node).running().ifPresent(ProcessHandle::destroyForcibly);
  }

  private void publish(Packaged files, String problem) {
    try {
      if (Files.exists(draft(files))) {
        Files.move(draft(files), files.cachePath(), StandardCopyOption.ATOMIC_MOVE);
        if (!problem.isEmpty()) {
          messages.accept("the AOT cache for " + files.jar().getFileName() + " is incomplete: " + problem);
        }
      } else {
        String reason = problem.isEmpty() ? "the JVM wrote none" : problem;
        Files.writeString(failureMark(files), reason + "\n");
        messages.accept("no AOT cache for " + files.jar().getFileName() + ", so it will start more slowly: " + reason);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Packaged required(Map<App, Packaged> packaged, App app) {
    Packaged files = packaged.get(app);
    if (files == null)
      throw new IllegalStateException("not packaged: " + app);
    return files;
  }

  private static Path draft(Packaged files) {
    return files.cachePath().resolveSibling(files.cachePath().getFileName() + ".new");
  }

  private static Path failureMark(Packaged files) {
    return files.cachePath().resolveSibling(files.cachePath().getFileName() + ".failed");
  }

  private static int freeBasePort(int controllers, int brokers) {
    for (int port = FIRST_BASE_PORT; port < LAST_BASE_PORT; port += 100) {
      if (Ports.allFree(ClusterSpec.cluster(controllers, brokers, port, Map.of()).nodes())
          && Ports.allFree(ClusterSpec.combined(port, Map.of()).nodes())) {
        return port;
      }
    }
    throw new IllegalStateException("no free ports between " + FIRST_BASE_PORT + " and " + LAST_BASE_PORT);
  }

  private static Path temporaryDirectory() {
    try {
      return Files.createTempDirectory("ottla-training");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void deleteQuietly(Path directory) {
    try {
      Distribution.deleteTree(directory);
    } catch (IOException e) {
      // Ignore the error: the files are in the system's temporary directory, which is cleaned up eventually.
    }
  }
}
