package io.ottla.benchmarks.tiered;

import io.ottla.benchmarks.Api;
import io.ottla.benchmarks.BenchmarkFailure;
import io.ottla.benchmarks.Cluster;
import io.ottla.cli.local.ClusterSpec;
import io.ottla.cli.local.NodeSpec;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.springframework.util.FileSystemUtils;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code tiered} benchmark. Each topic has one partition with three replicas, and segments of 64 MiB. */
@Command(name = "tiered", mixinStandardHelpOptions = true,
    description = "Measure uploads, cold reads and the replacement of a broker with tiered storage.")
public final class TieredCommand implements Callable<Integer> {
  private static final Duration LIMIT = Duration.ofMinutes(5);
  private static final long MIB = 1 << 20;
  private static final int LARGE_RECORD_BYTES = 1_024;
  private static final long TAIL_RECORDS = 16 * MIB / LARGE_RECORD_BYTES;
  private static final String HISTORY = "history";

  enum Part {
    PRODUCE,
    HISTORY
  }

  @Option(names = "--root", required = true, description = "The checkout whose packaged services are run.")
  private Path root = Path.of("");
  @Option(names = "--data-dir", required = true, description = "The directory for the nodes and the bucket.")
  private Path dataDir = Path.of("");
  @Option(names = "--base-port", defaultValue = "28000", description = "The first of 108 ports.")
  private int basePort;
  @Option(names = "--parts", split = ",", defaultValue = "PRODUCE,HISTORY", description = "The parts to run.")
  private List<Part> parts = List.of();
  @Option(names = "--history-mib", defaultValue = "128", description = "The size of the shorter history.")
  private int historyMib;
  @Option(names = "--seconds", defaultValue = "10", description = "The duration of one produce run.")
  private int seconds;
  @Option(names = "--rounds", defaultValue = "3", description = "The number of runs of each comparison.")
  private int rounds;

  private final Api api = new Api();
  private String broker = "";
  private String clusterUrl = "";

  /** Measures one side of a comparison, in units per second. */
  private interface Rate {
    double measure() throws IOException;
  }

  @Override
  public Integer call() throws IOException {
    try (ObjectServer server = new ObjectServer(dataDir.resolve("bucket"), basePort + 100)) {
      Map<String, String> settings = new HashMap<>(server.settings());
      // The cache is smaller than the history, so each pass is cold. Uploads start as soon as they are due.
      settings.put("remote.storage.cache.bytes", Long.toString(historyMib * MIB));
      settings.put("remote.log.manager.task.interval.ms", "500");
      try (
          Cluster cluster = new Cluster(root, dataDir, ClusterSpec.cluster(3, 3, basePort, settings), _ -> List.of())) {
        Runtime.getRuntime().addShutdownHook(new Thread(cluster::close));
        cluster.start(cluster.nodes(), LIMIT);
        broker = cluster.brokers().getFirst().clientUrl();
        clusterUrl = broker + "/v3/clusters/" + api.clusterId(broker);
        if (parts.contains(Part.HISTORY)) {
          measureHistory(cluster, server);
        }
        if (parts.contains(Part.PRODUCE)) {
          measureProduce();
        }
      }
    }
    return 0;
  }

  private void measureProduce() throws IOException {
    // Without a short flush interval, a run could end before its first segment is uploaded.
    create("uploaded", Map.of("remote.storage.enable", "true", "remote.flush.ms", "1000"));
    create("local", Map.of());
    for (int recordBytes : new int[] {100, LARGE_RECORD_BYTES}) {
      compare("Produce " + recordBytes + "-byte records per second, with and without uploads", () -> {
        double rate = produceRate("uploaded", recordBytes);
        long start = System.nanoTime();
        sync();
        System.err.printf(Locale.ROOT, "the uploads ended %.1f s after the producers%n", secondsSince(start));
        return rate;
      }, () -> produceRate("local", recordBytes));
    }
  }

  private double produceRate(String topic, int recordBytes) {
    long start = System.nanoTime();
    return new TopicLoad(broker, topic).produce(recordBytes, _ -> secondsSince(start) > seconds) / secondsSince(start);
  }

  private void measureHistory(Cluster cluster, ObjectServer server) throws IOException {
    create(HISTORY, Map.of("remote.storage.enable", "true", "local.retention.ms", "1", "file.delete.delay.ms", "0"));
    TopicLoad load = new TopicLoad(broker, HISTORY);
    long end = 0;
    for (int factor : new int[] {1, 10}) {
      long missing = MIB * historyMib * factor / LARGE_RECORD_BYTES - end;
      end += load.produce(LARGE_RECORD_BYTES, produced -> produced >= missing);
      sync();
      awaitEmptyDisk(cluster);
      long bytes = load.read(end);
      long heap = Cluster.liveHeapBytes(cluster.process(cluster.brokers().getFirst()));
      if (factor > 1) {
        measureReads(server, load, end);
      }
      end += load.produce(LARGE_RECORD_BYTES, produced -> produced >= TAIL_RECORDS);
      System.out.printf(Locale.ROOT, "History of %d MiB: the leader's live heap is %d MiB; %s%n", bytes / MIB,
          heap / MIB, replace(cluster, cluster.brokers().getLast()));
    }
  }

  private void measureReads(ObjectServer server, TopicLoad load, long end) throws IOException {
    List<String> objects = server.logs();
    for (int latencyMs : new int[] {0, 100}) {
      server.setLatencyMs(latencyMs);
      compare("MiB per second of a cold read and of a download, with " + latencyMs + " ms of latency", () -> {
        long start = System.nanoTime();
        return load.read(end) / (double) MIB / secondsSince(start);
      }, () -> {
        long start = System.nanoTime();
        return server.download(objects) / (double) MIB / secondsSince(start);
      });
    }
    server.setLatencyMs(0);
  }

  /** Starts a follower again with an empty disk, and reports when it is in sync and how much it has copied. */
  private String replace(Cluster cluster, NodeSpec node) throws IOException {
    cluster.kill(node);
    FileSystemUtils.deleteRecursively(cluster.directory().nodeData(node));
    long start = System.nanoTime();
    cluster.start(List.of(node), LIMIT);
    api.awaitInSync(node.clientUrl(), HISTORY, 1, 3, LIMIT);
    return String.format(Locale.ROOT, "a replaced broker is in sync %.1f s after its start, and has copied %d MiB",
        secondsSince(start), logBytes(cluster.directory().nodeData(node).toFile()) / MIB);
  }

  /** Alternates between two measurements, and prints their medians. The first round warms up the brokers. */
  private void compare(String title, Rate rate, Rate baseline) throws IOException {
    double[][] results = new double[3][rounds + 1];
    for (int round = 0; round <= rounds; round++) {
      results[0][round] = rate.measure();
      results[1][round] = baseline.measure();
      results[2][round] = results[0][round] / results[1][round];
    }
    List<double[]> sorted = Stream.of(results).map(all -> Arrays.stream(all).skip(1).sorted().toArray()).toList();
    double[] ratios = sorted.getLast();
    System.out.printf(Locale.ROOT, "%s: %,.0f and %,.0f; ratio %.2f (%.2f to %.2f)%n", title, sorted.get(0)[rounds / 2],
        sorted.get(1)[rounds / 2], ratios[rounds / 2], ratios[0], ratios[rounds - 1]);
  }

  private void awaitEmptyDisk(Cluster cluster) {
    long start = System.nanoTime();
    while (logBytes(cluster.directory().nodeData(cluster.brokers().getFirst()).toFile()) > MIB) {
      if (secondsSince(start) > LIMIT.toSeconds()) {
        throw new BenchmarkFailure("the leader does not delete its uploaded segments");
      }
      Api.pause(200);
    }
  }

  private static long logBytes(File file) {
    File[] children = file.listFiles();
    return children != null ? Stream.of(children).mapToLong(TieredCommand::logBytes).sum()
        : file.getName().endsWith(".log") ? file.length() : 0;
  }

  private static double secondsSince(long startNanos) {
    return (System.nanoTime() - startNanos) / 1e9;
  }

  /** Creates a topic that the first broker leads. */
  private void create(String topic, Map<String, String> configs) throws IOException {
    List<String> entries = Stream.concat(configs.entrySet().stream(), Stream.of(Map.entry("segment.bytes", 64 * MIB)))
        .map(one -> "{\"name\":\"" + one.getKey() + "\",\"value\":\"" + one.getValue() + "\"}").toList();
    int first = ClusterSpec.FIRST_BROKER_ID;
    post(clusterUrl + "/topics", "{\"topic_name\":\"" + topic + "\",\"replicas_assignments\":{\"0\":"
        + List.of(first, first + 1, first + 2) + "},\"configs\":" + entries + "}");
    api.awaitInSync(broker, topic, 1, 3, LIMIT);
  }

  private void sync() throws IOException {
    post(clusterUrl + "/storage/sync", "");
  }

  private void post(String url, String body) throws IOException {
    Api.Response response = api.post(url, "application/json", body, LIMIT);
    if (response.status() >= 300) {
      throw new BenchmarkFailure("POST " + url + ": " + response);
    }
  }
}
