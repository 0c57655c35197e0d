package io.ottla.cluster;

import static io.ottla.cluster.kit.JsonAssertions.assertIncludes;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.remote.bucket.Content;
import io.ottla.broker.remote.s3.S3Bucket;
import io.ottla.cli.terminal.Json;
import io.ottla.cluster.kit.SeaweedFs;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Restores the backup and the bucket that {@link SampleWriterIT} has written with each release. */
@Tag("recovery")
class StoredSamplesIT {
  private final String prefix = "samples-" + UUID.randomUUID();
  @TempDir
  private Path home = Path.of(".");

  static List<Path> releases() throws IOException {
    try (Stream<Path> all = Files.list(SampleCluster.SAMPLES)) {
      return all.sorted().toList();
    }
  }

  @ParameterizedTest
  @MethodSource("releases")
  void aReleasedBackupIsRestored(Path release) throws IOException {
    Path backup = home.resolve("backup");
    Files.createDirectories(backup.resolve("topics"));
    for (Path file : files(release.resolve("backup"))) {
      Files.copy(release.resolve("backup").resolve(file), backup.resolve(file));
    }
    // The stored delay has ended, and only a pending delay is visible after a restore.
    long dueAt = Instant.now().plus(Duration.ofDays(1)).toEpochMilli();
    ObjectNode stored = cluster(backup);
    stored.findParent("due_at").put("due_at", dueAt);
    Files.writeString(backup.resolve("cluster.json"), stored.toString());

    try (SampleCluster target = new SampleCluster("backup", home, prefix)) {
      target.ottla("restore", backup.toString());
      assertThat(target.api().get("/queues/later/checkpoint").at("/unsettled/0/due_at").asLong()).isEqualTo(dueAt);
      checkContents(target, release);
      checkJobs(target, 0);
    }
  }

  @ParameterizedTest
  @MethodSource("releases")
  void aReleasedCheckpointIsRestored(Path release) throws IOException {
    Path objects = release.resolve("bucket");
    try (S3Bucket bucket = SeaweedFs.shared().open(prefix)) {
      for (Path key : files(objects)) {
        bucket.put(key.toString(), Content.of(Files.readAllBytes(objects.resolve(key))));
      }
    }
    try (SampleCluster target = new SampleCluster("checkpoint", home, prefix)) {
      target.ottla("restore", SeaweedFs.url(prefix));
      checkContents(target, release);
      checkJobs(target, 1);
    }
  }

  /** Both samples are of the same cluster, so a backup of either restore must have the stored backup's values. */
  private void checkContents(SampleCluster target, Path release) throws IOException {
    Path stored = release.resolve("backup");
    Path again = home.resolve("again");
    target.ottla("backup", again.toString());
    ObjectNode expected = cluster(stored).without(List.of("format", "cluster_id", "begun_at"));
    expected.findParent("due_at").remove("due_at");
    for (JsonNode queue : expected.path("queues")) {
      if (queue.path("name").asString().equals("work")) { // a restore changes its offsets and signers
        for (String field : List.of("copies", "dead_letters/windows", "dead_letters/redrive_offsets")) {
          assertIncludes(target.api().get("/queues/work/checkpoint").at("/" + field),
              queue.requiredAt("/checkpoint/" + field), field);
        }
        ((ObjectNode) queue).remove(List.of("positions", "checkpoint"));
      }
    }
    assertIncludes(cluster(again), expected, "");
    assertThat(cluster(again).path("topics").findValuesAsString("key.format"))
        .hasSize(expected.path("topics").size()).containsOnly("json");
    for (String topic : List.of("orders", "prices", "dead", "empty")) {
      assertThat(records(again, topic)).as(topic).containsExactlyInAnyOrderElementsOf(records(stored, topic));
    }
    assertThat(target.ottla("topics", "list", "--user", "fake-alice", "--password-file", target.passwordFile()))
        .contains("orders").doesNotContain("prices");
  }

  /** @param firstOffset the restored offset of job 1, which is the first record that the source has not deleted */
  private static void checkJobs(SampleCluster target, long firstOffset) {
    JsonNode offsets = target.api().get("/topics/jobs/partitions/0/offsets");
    assertThat(offsets.path("beginning_offset").asLong(-1)).isEqualTo(firstOffset);
    assertThat(offsets.path("end_offset").asLong()).isEqualTo(firstOffset + 4);
    assertThat(target.api().get("/queues/work/checkpoint").at("/unsettled/0/copy/offset").asLong()).isEqualTo(1);
    target.ottla("queues", "resume", "work");
    assertThat(Stream.generate(() -> target.receive("work").path("value").asString()).limit(3))
        .containsExactlyInAnyOrder("0", "1", "4");
    assertThat(target.ottla("queues", "redrive", "work")).contains("1 redriven");
    assertThat(target.receive("work").path("value").asString()).isEqualTo("2");
  }

  private static ObjectNode cluster(Path backup) throws IOException {
    return (ObjectNode) Json.parse(Files.readAllBytes(backup.resolve("cluster.json")));
  }

  private static List<String> records(Path backup, String topic) throws IOException {
    try (InputStream in = new GZIPInputStream(Files.newInputStream(backup.resolve("topics/" + topic + ".ndjson.gz")))) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
    }
  }

  /** Returns the relative paths of all files below a directory. */
  private static List<Path> files(Path directory) throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      return all.filter(Files::isRegularFile).map(directory::relativize).toList();
    }
  }
}
