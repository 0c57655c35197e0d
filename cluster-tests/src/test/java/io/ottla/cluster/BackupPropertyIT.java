package io.ottla.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.Maintenance;
import io.ottla.cli.client.Maintenance.Changes;
import io.ottla.cli.client.Topics;
import io.ottla.cli.client.Topics.NewTopic;
import io.ottla.cli.terminal.Json;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.InProcessCli;
import io.ottla.cluster.kit.Waiting;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Property: after any history of settings, records and groups, a restore into a cluster with other defaults yields the
 * same records, the same effective settings and the same next record for each group. Each topic has a history of its
 * own; {@code -Dottla.backup.seed=N} selects others.
 */
@Tag("recovery")
class BackupPropertyIT {
  private static final long SEED = Long.getLong("ottla.backup.seed", 1);
  private static final int TOPICS = 8;
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  /** Each of these would reject, rewrite or delete records of the histories. */
  private static final Map<String, String> TARGET_DEFAULTS = Map.of("log.retention.ms", "1000", "log.retention.bytes",
      "1", "log.segment.bytes", "1024", "log.cleanup.policy", "compact,delete", "message.max.bytes", "200",
      "log.message.timestamp.type", "LogAppendTime", "log.message.timestamp.before.max.ms", "1",
      "log.message.timestamp.after.max.ms", "0", "compression.type", "gzip");

  @TempDir
  private Path place;

  @Test
  void everyHistoryIsRestoredIntoAClusterWithOtherDefaults() throws IOException {
    ClusterHarness first = ClusterHarness.combined(1).with("offsets.topic.num.partitions", "2");
    ClusterHarness second = ClusterHarness.combined(1).with("offsets.topic.num.partitions", "2")
        .with("http.max.records", "3");
    boolean failed = true;
    try {
      ClusterHarness.deleteTree(ClusterHarness.place("BackupPropertyIT"));
      first.start(ClusterHarness.place("BackupPropertyIT/source"));
      second.start(ClusterHarness.place("BackupPropertyIT/target"));
      check(new Site(first.brokers().getFirst().clientUrl()), new Site(second.brokers().getFirst().clientUrl()));
      failed = false;
    } finally {
      try {
        first.stop(failed);
      } finally {
        second.stop(failed);
      }
    }
  }

  private void check(Site source, Site target) throws IOException {
    source.setDefaults(Map.of("log.retention.ms", "-1", "log.cleaner.delete.retention.ms", "172800000"));
    List<String> names = IntStream.range(0, TOPICS).mapToObj(number -> "topic-" + number).toList();
    for (int number = 0; number < TOPICS; number++) {
      new TopicHistory(source.client, names.get(number), new Random(SEED * 1000 + number)).run(number == 0);
    }
    Map<String, Object> expected = source.state(names);
    String backup = place.resolve("backup").toString();
    source.ottla("backup", backup);

    target.setDefaults(TARGET_DEFAULTS);
    target.ottla("restore", backup);
    assertSame(target.state(names), expected, "a whole restore");

    names.forEach(target.topics::delete);
    target.setDefaults(TARGET_DEFAULTS);
    for (String name : names) {
      target.ottla("restore", backup, "--topic", name);
    }
    restoreAfterRecordsHaveExpired(source, target);
    target.awaitRetention();
    assertSame(target.state(names), expected, "a restore of single topics, after retention has run");
    assertThat(target.records("expired", 0)).hasSize(1);
  }

  /** Edits the backup, because the source cluster would delete a record that has expired. */
  private void restoreAfterRecordsHaveExpired(Site source, Site target) throws IOException {
    source.createWithOldRecord("expired", Map.of("retention.ms", "123456789012345"));
    Path backup = place.resolve("old");
    source.ottla("backup", backup.toString());
    Path file = backup.resolve("cluster.json");
    Files.writeString(file, Files.readString(file).replace("123456789012345", "60000"));
    assertThat(target.ottla("restore", backup.toString(), "--topic", "expired").err())
        .contains("retention.ms is raised");
  }

  private static void assertSame(Map<String, Object> actual, Map<String, Object> expected, String when) {
    assertThat(actual.keySet().stream().filter(key -> !expected.containsKey(key)))
        .as("seed %d, %s: entries that the source lacks", SEED, when).isEmpty();
    assertThat(expected.keySet().stream().filter(key -> !actual.containsKey(key)))
        .as("seed %d, %s: missing entries", SEED, when).isEmpty();
    expected
        .forEach((key, value) -> assertThat(actual.get(key)).as("seed %d, %s: %s", SEED, when, key).isEqualTo(value));
  }

  /** One of the two clusters. */
  private final class Site {
    private final String url;
    private final ClusterClient client;
    private final Topics topics;
    private final Maintenance maintenance;

    Site(String url) {
      this.url = url;
      this.client = new ClusterClient(List.of(URI.create(url)), PATIENCE);
      this.topics = new Topics(client);
      this.maintenance = new Maintenance(client);
    }

    InProcessCli ottla(String... arguments) {
      InProcessCli outcome = InProcessCli.run(place, Map.of("OTTLA_SERVER", url), arguments);
      assertThat(outcome.exitCode()).as("seed %d: %s", SEED, outcome.err()).isZero();
      return outcome;
    }

    void setDefaults(Map<String, String> defaults) {
      maintenance.alterClusterConfigs(new Changes(defaults, List.of(), false));
    }

    void createWithOldRecord(String topic, Map<String, String> settings) {
      topics.create(new NewTopic(topic, OptionalInt.of(1), OptionalInt.of(1), settings));
      ObjectNode body = Json.object();
      body.putArray("records").addObject().put("key", "k").put("value", 1).put("timestamp", "2020-01-01T00:00:00Z");
      ClusterClient.checked(client.write("POST", "/topics/" + topic, body));
    }

    /** Waits for two deletions in turn, so that a complete pass of retention lies between them. */
    void awaitRetention() {
      for (String canary : List.of("canary-1", "canary-2")) {
        createWithOldRecord(canary, Map.of("retention.ms", "-1"));
        maintenance.alterConfigs(canary, new Changes(Map.of(), List.of("retention.ms"), false));
        Waiting.until("retention empties " + canary, PATIENCE, () -> topics.offsets(canary, 0).beginning() == 1);
      }
    }

    /** The partition's records in the REST API's binary format, read without the code that writes backups. */
    List<JsonNode> records(String topic, int partition) {
      List<JsonNode> records = new ArrayList<>();
      Topics.Offsets range = topics.offsets(topic, partition);
      for (long next = range.beginning(); next < range.end(); next = records.getLast().path("offset").asLong() + 1) {
        ClusterClient.checked(client.read("/topics/" + topic + "/partitions/" + partition + "/records?offset=" + next,
            TopicHistory.BINARY)).json().forEach(records::add);
      }
      return records;
    }

    /**
     * Everything that a restore must preserve. Offsets change, so a group's position is the number of records that it
     * has left.
     */
    Map<String, Object> state(List<String> names) {
      Map<String, Object> state = new TreeMap<>();
      for (String topic : names) {
        maintenance.configs(topic)
            .forEach(one -> state.put(topic + " " + one.path("name").asString(), one.path("value").asString()));
        List<List<JsonNode>> partitions = IntStream.range(0, topics.describe(topic).path("partitions").size())
            .mapToObj(partition -> records(topic, partition)).toList();
        for (String group : TopicHistory.GROUPS) {
          for (JsonNode position : positions(group).filter(one -> one.path("topic_name").asString().equals(topic))
              .toList()) {
            int partition = position.path("partition_id").asInt();
            long left = partitions.get(partition).stream()
                .filter(one -> one.path("offset").asLong() >= position.path("offset").asLong()).count();
            state.put(topic + ":" + partition + " " + group,
                left + " left, " + position.path("commit_metadata") + ", start " + position.path("is_start"));
          }
        }
        for (int partition = 0; partition < partitions.size(); partition++) {
          state.put(topic + ":" + partition,
              partitions.get(partition).stream().map(one -> ((ObjectNode) one).without("offset")).toList());
        }
      }
      return state;
    }

    private Stream<JsonNode> positions(String group) {
      var reply = client.read(client.cluster() + "/consumer-groups/" + group + "/offsets", ClusterClient.JSON);
      return reply.status() == 404 ? Stream.empty() : ClusterClient.checked(reply).json().path("offsets").valueStream();
    }
  }
}
