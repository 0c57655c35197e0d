package io.ottla.cluster.stored;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.ottla.broker.remote.bucket.Content;
import io.ottla.broker.remote.s3.S3Bucket;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.SeaweedFs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An unpacked copy of a sample in {@code stored-clusters}. Its nodes get new ports, and its bucket a new prefix. */
final class StoredCluster {
  private static final Path SAMPLES =
      ClusterHarness.projectRoot().resolve("cluster-tests/src/test/resources/stored-clusters");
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

  /** Unpacks a sample, without starting its nodes. */
  StoredCluster(String name) throws IOException, InterruptedException {
    home = ClusterHarness.place("stored-" + name);
    ClusterHarness.deleteTree(home);
    Files.createDirectories(home);
    assertThat(new ProcessBuilder("tar", "xzf", SAMPLES.resolve(name + ARCHIVE).toString(), "-C", home.toString())
        .inheritIO().start().waitFor()).as("the exit status of tar").isZero();
    contents = new ObjectMapper().readValue(SAMPLES.resolve(name + ".json").toFile(), Contents.class);
    cluster = (Files.exists(home.resolve("data/node-101")) ? ClusterHarness.of(3, 3) : ClusterHarness.combined(3))
        .withKafka().with("authentication.mechanisms", "basic").with("allow.anonymous", "true");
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
    if (source != null) {
      source.start(home.resolve("source"));
      Path sources = Files.createDirectories(home.resolve("sources"));
      Files.writeString(sources.resolve("origin.properties"), "bootstrap.servers=" + source.bootstrapServers());
      cluster.with("mirror.sources.dir", sources.toString());
    }
    cluster.start(home.resolve("data"));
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

  /** Stops all nodes. After a failure, keeps their directories and logs. */
  void stop(boolean failed) throws IOException {
    cluster.stop(failed);
    if (source != null) {
      source.stop(failed);
    }
    if (!failed) {
      ClusterHarness.deleteTree(home);
    }
  }
}
