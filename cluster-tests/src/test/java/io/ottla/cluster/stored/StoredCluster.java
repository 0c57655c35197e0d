package io.ottla.cluster.stored;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.remote.bucket.Content;
import io.ottla.broker.remote.s3.S3Bucket;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.InProcessCli;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.Operator;
import io.ottla.cluster.kit.SeaweedFs;
import io.ottla.cluster.kit.Waiting;
import io.ottla.formats.json.JsonDefaults;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.function.ThrowingConsumer;
import tools.jackson.databind.JsonNode;

/** An unpacked copy of a sample in {@code stored-clusters}. Its nodes get new ports, and its bucket a new prefix. */
final class StoredCluster {
  private static final Path SAMPLES =
      ClusterHarness.projectRoot().resolve("cluster-tests/src/test/resources/stored-clusters");
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final String ARCHIVE = ".tar.gz";
  /** The secret that has encrypted the checkpoints in the samples' buckets. */
  private static final String BUCKET_SECRET = "the-secret-of-the-checkpoints-of-a-test-cluster";

  private final Path home;
  private final Contents contents;
  private final ClusterHarness cluster;
  private final @Nullable ClusterHarness source;

  static List<String> names() throws IOException {
    try (Stream<Path> files = Files.list(SAMPLES)) {
      return files.map(file -> file.getFileName().toString()).filter(name -> name.endsWith(ARCHIVE))
          .map(name -> name.replace(ARCHIVE, "")).sorted().toList();
    }
  }

  private StoredCluster(String name) throws IOException, InterruptedException {
    home = ClusterHarness.place("stored-" + name);
    ClusterHarness.deleteTree(home);
    Files.createDirectories(home);
    assertThat(new ProcessBuilder("tar", "xzf", SAMPLES.resolve(name + ARCHIVE).toString(), "-C", home.toString())
        .inheritIO().start().waitFor()).as("the exit status of tar").isZero();
    contents = JsonDefaults.mapper().build().readValue(SAMPLES.resolve(name + ".json").toFile(), Contents.class);
    cluster = (Files.exists(home.resolve("data/node-101")) ? ClusterHarness.of(3, 3) : ClusterHarness.combined(3))
        .withKafka().with("authentication.mechanisms", "basic").with("authorizer", "none")
        .with("allow.anonymous", "true");
    source = Files.exists(home.resolve("source")) ? ClusterHarness.combined(1).withKafka() : null;
    if (Files.exists(home.resolve("bucket"))) {
      uploadBucket("stored-" + UUID.randomUUID());
    }
  }

  private void uploadBucket(String prefix) throws IOException {
    Path objects = home.resolve("bucket");
    try (S3Bucket bucket = SeaweedFs.shared().open(prefix); Stream<Path> files = Files.walk(objects)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        bucket.put(objects.relativize(file).toString(), Content.of(Files.readAllBytes(file)));
      }
    }
    cluster.withBucket(prefix).with("remote.storage.secret.file",
        Files.writeString(home.resolve("bucket.secret"), BUCKET_SECRET).toString());
  }

  /** Starts all nodes, and waits until they are ready. */
  void start() throws IOException {
    startExcept(_ -> false);
  }

  /** Like {@link #start}, but leaves some nodes dead. */
  void startExcept(Predicate<Node> dead) throws IOException {
    if (source != null) {
      source.start(home.resolve("source"));
      Path sources = Files.createDirectories(home.resolve("sources"));
      Files.writeString(sources.resolve("origin.properties"), "bootstrap.servers=" + source.bootstrapServers());
      cluster.with("mirror.sources.dir", sources.toString());
    }
    cluster.prepare(home.resolve("data"));
    List<Node> live = cluster.nodes().stream().filter(dead.negate()).toList();
    cluster.startAll(live);
    live.forEach(cluster::awaitReady);
  }

  Contents contents() {
    return contents;
  }

  ClusterHarness cluster() {
    return cluster;
  }

  /** Returns the source of the cluster's mirrors. */
  ClusterHarness source() {
    return Objects.requireNonNull(source, "the sample has no mirrors");
  }

  /** Returns the cluster's metadata level. */
  int level() {
    return read("/features").at("/data/0/level").asInt();
  }

  /** Returns a resource below the cluster in the v3 API. */
  JsonNode read(String path) {
    return Waiting.until("GET " + path, LIMIT, () -> cluster.http().getJson(url() + "/v3/clusters/-" + path, LIMIT),
        () -> "");
  }

  /** Runs {@code ottla features upgrade}. */
  InProcessCli raiseLevel() {
    return new Operator(cluster, Map.of("OTTLA_SERVER", url())).attempt("features upgrade");
  }

  private String url() {
    return cluster.brokers().getFirst().clientUrl();
  }

  /** Unpacks a sample, runs a test on it, and stops its nodes. After a failure, keeps their directories and logs. */
  static void test(String name, ThrowingConsumer<StoredCluster> test) throws Throwable {
    StoredCluster stored = new StoredCluster(name);
    boolean failed = true;
    try {
      test.accept(stored);
      failed = false;
    } finally {
      stored.stop(failed);
    }
  }

  private void stop(boolean failed) throws IOException {
    cluster.stop(failed);
    if (source != null) {
      source.stop(failed);
    }
    if (!failed) {
      ClusterHarness.deleteTree(home);
    }
  }
}
