package io.ottla.benchmarks.harness;

import io.ottla.benchmarks.cluster.Cluster;
import io.ottla.benchmarks.cluster.KafkaCluster;
import io.ottla.benchmarks.cluster.OttlaCluster;
import io.ottla.benchmarks.cluster.Processes;
import io.ottla.benchmarks.cluster.Wait;
import io.ottla.benchmarks.load.KafkaLoad;
import io.ottla.cli.local.ClusterSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The test fixture of all workloads. It starts and warms up the shared clusters on first use, and runs trials in
 * alternating rounds. At most one cluster of each system runs at a time, because they use fixed ports.
 */
public final class Lab {
  private static final int KAFKA_PORT_OFFSET = 100;
  private static final double QUIET_SAMPLE_SECONDS = 0.25;
  /** Two idle clusters use less than this share of one core. */
  private static final double QUIET_CPU = 0.6;
  private static final double SETTLE_SECONDS = 2;

  private final Options options;
  private final Path root;
  private final Path data;
  private final List<Cluster> clusters = new ArrayList<>();
  private @Nullable OttlaCluster ottla;
  private @Nullable KafkaCluster kafka;

  public Lab(Options options, Path root, Path data) {
    this.options = options;
    this.root = root;
    this.data = data;
  }

  public Options options() {
    return options;
  }

  /** Returns the shared Ottla cluster. */
  public OttlaCluster ottla() throws Exception {
    if (ottla == null) {
      ottla = startWarm(newOttla(Map.of()));
    }
    return ottla;
  }

  /** Returns the shared Kafka cluster, which has the heap of Kafka's start script. */
  public KafkaCluster kafka() throws Exception {
    if (kafka == null) {
      kafka = startWarm(newKafka("-Xmx1g", "-Xms1g"));
    }
    return kafka;
  }

  /** Prepares three controllers and three brokers. Call {@link #stopClusters} first. */
  public OttlaCluster newOttla(Map<String, String> settings) throws IOException {
    Map<String, String> all = new HashMap<>(settings);
    all.put("group.initial.rebalance.delay.ms", "0");
    return newOttla(ClusterSpec.cluster(3, 3, options.basePort(), all), List.of()).withSecrets();
  }

  public OttlaCluster newOttla(ClusterSpec spec, List<String> flags) throws IOException {
    return track(OttlaCluster.create(root, newDirectory("ottla"), spec, flags));
  }

  public KafkaCluster newKafka(String... heap) throws Exception {
    return track(new KafkaCluster(KafkaCluster.jars(root, options.kafkaVersion()), newDirectory("kafka"),
        data.resolve("kafka-formatted"), options.basePort() + KAFKA_PORT_OFFSET, List.of(heap)));
  }

  public Path newDirectory(String name) throws IOException {
    return Files.createTempDirectory(data, name + "-");
  }

  private <C extends Cluster> C track(C cluster) {
    clusters.add(cluster);
    return cluster;
  }

  /** Stops all clusters. The next workload that needs a shared cluster gets a new one. */
  public void stopClusters() {
    clusters.forEach(Cluster::close);
    clusters.clear();
    ottla = null;
    kafka = null;
  }

  /** Starts a cluster, and runs the produce and fetch paths until the JIT compiler has compiled them. */
  private <C extends Cluster> C startWarm(C cluster) throws Exception {
    System.err.println("Starting and warming up " + cluster.name());
    cluster.start();
    try (KafkaLoad batches = KafkaLoad.unkeyed(cluster.createTopic(), Map.of(), 100);
        KafkaLoad singles = KafkaLoad.keyed(cluster.createTopic(), Map.of("linger.ms", 0), 100)) {
      for (long deadline = Wait.deadline(options.warmup()); System.nanoTime() < deadline;) {
        batches.stream(Math.min(2, options.warmup()));
        singles.closedLoop(16, 1, Math.min(4, options.warmup()));
      }
    }
    return cluster;
  }

  /** Runs a trial for a share of {@code --warmup}, and discards its results. */
  public void warmUp(double share, Trial<?> trial) throws Exception {
    for (long deadline = Wait.deadline(share * options.warmup()); System.nanoTime() < deadline;) {
      trial.run(options.seconds());
    }
  }

  /** Runs the trials with the usual warm-up. */
  public <T> Rounds<T> alternate(String title, List<Trial<T>> sides) throws Exception {
    return alternate(title, 0.1, sides);
  }

  /**
   * Warms up each side, and then runs all sides in each round. The order is reversed in every second round, so that a
   * drift in the machine's speed favors no side.
   *
   * @param warmupShare the warm-up of each side, as a share of {@code --warmup}
   */
  public <T> Rounds<T> alternate(String title, double warmupShare, List<Trial<T>> sides) throws Exception {
    System.err.println(title);
    for (Trial<T> side : sides) {
      warmUp(warmupShare, side);
    }
    List<List<T>> results = Stream.<List<T>>generate(ArrayList::new).limit(sides.size()).toList();
    List<Integer> order = IntStream.range(0, sides.size()).boxed().toList();
    for (int round = 0; round < options.rounds(); round++) {
      for (int side : round % 2 == 0 ? order : order.reversed()) {
        settle(SETTLE_SECONDS);
        T result = sides.get(side).run(options.seconds());
        results.get(side).add(result);
        System.err.println("  round " + (round + 1) + ", side " + (side + 1) + ": " + result);
      }
    }
    return new Rounds<>(results);
  }

  /**
   * Keeps the deferred work of one run out of the next: writes the page cache to disk, which Kafka leaves to the
   * kernel, and waits at most the given time until the clusters use little CPU time.
   */
  public void settle(double maxSeconds) throws Exception {
    if (options.smoke()) {
      return;
    }
    Processes.run("sync");
    for (long deadline = Wait.deadline(maxSeconds); System.nanoTime() < deadline;) {
      long before = cpuNanos();
      Wait.seconds(QUIET_SAMPLE_SECONDS);
      if (cpuNanos() - before <= QUIET_CPU * QUIET_SAMPLE_SECONDS * 1e9) {
        return;
      }
    }
  }

  private long cpuNanos() {
    return clusters.stream().mapToLong(Cluster::cpuNanos).sum();
  }
}
