package io.ottla.benchmarks.tiered;

import io.ottla.benchmarks.cluster.BenchmarkFailure;
import io.ottla.benchmarks.cluster.HttpConnection;
import io.ottla.benchmarks.cluster.OttlaCluster;
import io.ottla.benchmarks.cluster.Rate;
import io.ottla.benchmarks.cluster.Topic;
import io.ottla.benchmarks.cluster.Wait;
import io.ottla.benchmarks.harness.Lab;
import io.ottla.benchmarks.harness.Rounds;
import io.ottla.benchmarks.harness.Trial;
import io.ottla.benchmarks.load.HttpLoad;
import io.ottla.benchmarks.report.Table;
import io.ottla.cli.bench.BenchOptions.Shape;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/** Uploads and cold reads with a local SeaweedFS. Each topic has one partition, and segments of 64 MiB. */
public final class TieredStorage {
  private static final int PORT_OFFSET = 110;
  private static final int MIB = 1 << 20;
  private static final int KB = 1_024;
  private static final int CACHE_MIB = 128;
  private static final int RECORDS_PER_REQUEST = 100;
  private static final String ACCEPT_BATCHES = "Accept: application/vnd.kafka.records.v1+octet-stream";

  private final Lab lab;
  private final OttlaCluster cluster;
  private final ObjectServer server;
  private final Table table = new Table("Workload", "Tiered", "Baseline", "Ratio");

  private TieredStorage(Lab lab, OttlaCluster cluster, ObjectServer server) {
    this.lab = lab;
    this.cluster = cluster;
    this.server = server;
  }

  public static boolean isAvailable() {
    return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
        .anyMatch(directory -> Files.isExecutable(Path.of(directory, "weed")));
  }

  public static Table measure(Lab lab) throws Exception {
    lab.stopClusters();
    try (ObjectServer server = new ObjectServer(lab.newDirectory("bucket"), lab.options().basePort() + PORT_OFFSET)) {
      Map<String, String> settings = new HashMap<>(server.settings());
      // The cache is smaller than the history, so each pass is cold. Uploads start as soon as they are due.
      settings.put("remote.storage.cache.bytes", Integer.toString(CACHE_MIB * MIB));
      settings.put("remote.log.manager.task.interval.ms", "500");
      TieredStorage storage = new TieredStorage(lab, lab.newOttla(settings), server);
      storage.cluster.start();
      storage.measureColdReads();
      storage.measureProduce();
      lab.stopClusters();
      return storage.table;
    }
  }

  private void measureColdReads() throws Exception {
    Topic topic =
        create(Map.of("remote.storage.enable", "true", "local.retention.ms", "1", "file.delete.delay.ms", "0"));
    long records = lab.options().size(5 * CACHE_MIB * MIB / KB);
    long end = produce(topic, KB, sent -> sent < records);
    awaitUploads();
    File leaderData = cluster.nodeData(topic.leader()).toFile();
    Wait.until("the leader has deleted its uploaded segments", () -> logBytes(leaderData) < MIB);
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
    // Without a short flush interval, a run could end before its first segment is uploaded.
    Topic uploaded = create(Map.of("remote.storage.enable", "true", "remote.flush.ms", "1000"));
    Topic local = create(Map.of());
    for (int recordBytes : List.of(100, KB)) {
      String title = "HTTP produce " + HttpLoad.describe(new Shape(RECORDS_PER_REQUEST, recordBytes, 8));
      // This cluster has not had the shared warm-up, so the first shape has a longer one.
      Rounds<Rate> rounds = lab.alternate(title, recordBytes == KB ? 0.1 : 0.5,
          List.of(trial(uploaded, recordBytes), trial(local, recordBytes)));
      table.compare(title + " (records/s)", rounds.higherIsBetter(Rate::perSecond));
    }
  }

  /** A run lasts twice the usual time, so that it overlaps with several uploads. */
  private Trial<Rate> trial(Topic topic, int recordBytes) {
    return seconds -> {
      long deadline = Wait.deadline(2 * seconds);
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
        offset = Long.parseLong(Objects.requireNonNull(page.headers().get("next-offset")));
      }
    }
    if (bytes < end * KB) {
      throw new BenchmarkFailure("The cold read returned only " + bytes + " bytes for " + end + " records.");
    }
    return bytes;
  }

  private void awaitUploads() throws IOException {
    try (HttpConnection connection = new HttpConnection(cluster.urls().getFirst())) {
      String id = connection.request("GET", "/v3/clusters", "").json().path("data").path(0).path("cluster_id").asText();
      connection.request("POST", "/v3/clusters/" + id + "/storage/sync", "");
    }
  }

  private static long logBytes(File file) {
    File[] children = file.listFiles();
    return children != null ? Stream.of(children).mapToLong(TieredStorage::logBytes).sum()
        : file.getName().endsWith(".log") ? file.length() : 0;
  }
}
