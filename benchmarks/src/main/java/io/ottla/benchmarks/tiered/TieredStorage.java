package io.ottla.benchmarks.tiered;

import io.ottla.benchmarks.cluster.BenchmarkFailure;
import io.ottla.benchmarks.cluster.HttpConnection;
import io.ottla.benchmarks.cluster.OttlaCluster;
import io.ottla.benchmarks.cluster.Processes;
import io.ottla.benchmarks.cluster.Rate;
import io.ottla.benchmarks.cluster.Topic;
import io.ottla.benchmarks.cluster.Wait;
import io.ottla.benchmarks.harness.Lab;
import io.ottla.benchmarks.harness.Rounds;
import io.ottla.benchmarks.harness.Trial;
import io.ottla.benchmarks.load.HttpLoad;
import io.ottla.benchmarks.report.Table;
import io.ottla.cli.bench.BenchOptions.Shape;
import io.ottla.cli.local.NodeSpec;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.springframework.util.FileSystemUtils;

/** Tiered storage with a local SeaweedFS. Each topic has one partition, and segments of 64 MiB. */
public final class TieredStorage {
  private static final int PORT_OFFSET = 110;
  private static final int MIB = 1 << 20;
  private static final int KB = 1_024;
  private static final int CACHE_MIB = 128;
  private static final int TAIL_MIB = 16;
  private static final int RECORDS_PER_REQUEST = 100;
  private static final Map<String, String> ACCEPT_BATCHES =
      Map.of("Accept", "application/vnd.kafka.records.v1+octet-stream");

  private final Lab lab;
  private final OttlaCluster cluster;
  private final ObjectServer server;
  private final Table table;

  private interface Measurements {
    void run(TieredStorage storage) throws Exception;
  }

  private record Replacement(double leaderHeapMib, double seconds, double copiedMib) {}

  private TieredStorage(Lab lab, OttlaCluster cluster, ObjectServer server, Table table) {
    this.lab = lab;
    this.cluster = cluster;
    this.server = server;
    this.table = table;
  }

  public static boolean isAvailable() {
    return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
        .anyMatch(directory -> Files.isExecutable(Path.of(directory, "weed")));
  }

  public static Table measure(Lab lab) throws Exception {
    return withCluster(lab, new Table("Workload", "Tiered", "Baseline", "Ratio"), storage -> {
      storage.measureColdReads();
      storage.measureProduce();
    });
  }

  public static Table history(Lab lab) throws Exception {
    return withCluster(lab, new Table("Workload", "Tenfold history", "Short history", "Ratio"),
        TieredStorage::measureHistory);
  }

  private static Table withCluster(Lab lab, Table table, Measurements measurements) throws Exception {
    lab.stopClusters();
    try (ObjectServer server = new ObjectServer(lab.newDirectory("bucket"), lab.options().basePort() + PORT_OFFSET,
        lab.options().bucketHttps())) {
      Map<String, String> settings = new HashMap<>(server.settings());
      // The cache is smaller than the history, so each pass is cold. Uploads start as soon as they are due.
      settings.put("remote.storage.cache.bytes", Integer.toString(CACHE_MIB * MIB));
      settings.put("remote.log.manager.task.interval.ms", "500");
      TieredStorage storage = new TieredStorage(lab, lab.newOttla(settings), server, table);
      storage.cluster.start();
      measurements.run(storage);
      lab.stopClusters();
      return table;
    }
  }

  private Topic createWithoutLocalRetention() {
    return create(Map.of("remote.storage.enable", "true", "local.retention.ms", "1", "file.delete.delay.ms", "0"));
  }

  private long produceMib(Topic topic, int mib) {
    long records = lab.options().size(mib * (MIB / KB));
    return produce(topic, KB, sent -> sent < records);
  }

  private void moveToBucket(Topic topic) throws IOException {
    awaitUploads();
    File leaderData = cluster.nodeData(topic.leader()).toFile();
    Wait.until("the leader has deleted its uploaded segments", () -> logBytes(leaderData) < MIB);
  }

  /** The history only grows, so the two sides cannot alternate. */
  private void measureHistory() throws Exception {
    Topic topic = createWithoutLocalRetention();
    List<List<Replacement>> sides = new ArrayList<>();
    long end = 0;
    for (int addedMib : List.of(CACHE_MIB, 9 * CACHE_MIB - TAIL_MIB)) {
      end += produceMib(topic, addedMib);
      moveToBucket(topic);
      read(topic, end); // fills the leader's caches
      end += produceMib(topic, TAIL_MIB);
      sides.addFirst(
          lab.<Replacement>alternate("Replace a broker", 0, List.of(_ -> replaceFollower(topic))).sides().getFirst());
    }
    Rounds<Replacement> rounds = new Rounds<>(sides);
    table.compare("Live heap of the leader (MiB)", rounds.lowerIsBetter(Replacement::leaderHeapMib));
    table.compare("Time until a replaced broker is in sync (s)", rounds.lowerIsBetter(Replacement::seconds));
    table.compare("Records that the broker has copied (MiB)", rounds.lowerIsBetter(Replacement::copiedMib));
  }

  /** Restarts a follower with an empty disk. */
  private Replacement replaceFollower(Topic topic) throws Exception {
    int leader = topic.leader();
    double heapMib = Processes.liveHeapMib(cluster.process(leader));
    int follower = cluster.spec().brokers().stream().map(NodeSpec::id).filter(id -> id != leader).toList().getFirst();
    cluster.kill(follower);
    FileSystemUtils.deleteRecursively(cluster.nodeData(follower));
    long start = System.nanoTime();
    cluster.launch(follower);
    cluster.awaitReady();
    cluster.awaitInSync(List.of(topic.name()));
    return new Replacement(heapMib, Wait.secondsSince(start),
        logBytes(cluster.nodeData(follower).toFile()) / (double) MIB);
  }

  private void measureColdReads() throws Exception {
    Topic topic = createWithoutLocalRetention();
    long end = produceMib(topic, 5 * CACHE_MIB);
    moveToBucket(topic);
    List<String> objects = server.logs();
    for (int latencyMs : List.of(0, 100)) {
      server.setLatencyMs(latencyMs);
      String title = "Cold read" + (latencyMs == 0 ? "" : " with " + latencyMs + " ms of latency") + " (MiB/s)";
      Rounds<Rate> rounds = lab.alternate(title, latencyMs == 0 ? 0.1 : 0, List.of(
          _ -> Rate.of(cluster, () -> read(topic, end)), _ -> Rate.of(cluster, () -> server.download(objects))));
      table.compare(title, rounds.higherIsBetter(bytes -> bytes.perSecond() / MIB));
    }
    server.setLatencyMs(0);
  }

  private void measureProduce() throws Exception {
    Topic uploaded = create(Map.of("remote.storage.enable", "true"));
    Topic local = create(Map.of());
    lab.warmUp(0.5, trial(uploaded, 100)); // This cluster has not had the shared warm-up.
    for (int recordBytes : List.of(100, KB)) {
      String title = "HTTP produce " + HttpLoad.describe(new Shape(RECORDS_PER_REQUEST, recordBytes, 8));
      Rounds<Rate> rounds = lab.alternate(title, List.of(trial(uploaded, recordBytes), trial(local, recordBytes)));
      table.compare(title + " (records/s)", rounds.higherIsBetter(Rate::perSecond));
    }
  }

  /** A run lasts four times the usual time, so that it fills several segments, whose uploads overlap with it. */
  private Trial<Rate> trial(Topic topic, int recordBytes) {
    return seconds -> {
      long deadline = Wait.deadline(4 * seconds);
      Rate rate = topic.measure(() -> produce(topic, recordBytes, _ -> System.nanoTime() < deadline));
      awaitUploads();
      return rate;
    };
  }

  private Topic create(Map<String, String> settings) {
    Map<String, String> all = new HashMap<>(settings);
    all.put("segment.bytes", Integer.toString(64 * MIB));
    return cluster.createTopic(1, all);
  }

  private URI leaderUrl(Topic topic) {
    return URI.create(cluster.node(topic.leader()).clientUrl());
  }

  private static String path(Topic topic) {
    return "/topics/" + topic.name() + "/partitions/0/records";
  }

  private long produce(Topic topic, int recordBytes, LongPredicate more) {
    return HttpLoad.post(List.of(leaderUrl(topic)), path(topic),
        Collections.nCopies(RECORDS_PER_REQUEST, '"' + "x".repeat(recordBytes - 2) + '"'), more);
  }

  /** Reads whole batches up to the end offset with one request at a time, and returns their size. */
  private long read(Topic topic, long end) throws IOException {
    long bytes = 0;
    try (HttpConnection connection = new HttpConnection(leaderUrl(topic))) {
      long deadline = Wait.deadline(300);
      for (long offset = 0; offset < end;) {
        if (System.nanoTime() > deadline) {
          throw new BenchmarkFailure("The cold read reached only offset " + offset + " of " + end + ".");
        }
        HttpConnection.Response page = connection
            .exchange("GET", path(topic) + "?offset=" + offset + "&max_bytes=" + 4 * MIB, ACCEPT_BATCHES, "").ok();
        bytes += page.body().length;
        offset = Long.parseLong(Objects.requireNonNull(page.headers().getFirstHeader("Next-Offset")).getValue());
      }
    }
    if (bytes < end * KB) {
      throw new BenchmarkFailure("The cold read returned only " + bytes + " bytes for " + end + " records.");
    }
    return bytes;
  }

  private void awaitUploads() throws IOException {
    try (HttpConnection connection = new HttpConnection(cluster.urls().getFirst())) {
      String id =
          connection.request("GET", "/v3/clusters", "").json().path("data").path(0).path("cluster_id").asString();
      connection.request("POST", "/v3/clusters/" + id + "/storage/sync", "");
    }
  }

  private static long logBytes(File file) {
    File[] children = file.listFiles();
    return children != null ? Stream.of(children).mapToLong(TieredStorage::logBytes).sum()
        : file.getName().endsWith(".log") ? file.length() : 0;
  }
}
