package io.ottla.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.HttpTransport.Call;
import io.ottla.cli.client.HttpTransport.Result;
import io.ottla.cli.client.Maintenance;
import io.ottla.cli.client.Maintenance.Changes;
import io.ottla.cli.client.Topics;
import io.ottla.cli.client.Topics.NewTopic;
import io.ottla.cli.terminal.Json;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Applies a random history to one new topic: changes of settings, records, deletions, more partitions, commits and
 * start positions. Keys are unique and retention is unlimited, so the topic stays unchanged after its history ends.
 */
final class TopicHistory {
  static final String BINARY = "application/vnd.kafka.binary.v2+json";
  static final List<String> GROUPS = List.of("billing", "audit");
  private static final int STEPS = 24;
  private static final long YEAR_MS = Duration.ofDays(365).toMillis();
  private static final String UNLIMITED = Long.toString(Long.MAX_VALUE);
  /** Each entry is the name of a setting, followed by values for it. */
  private static final List<List<String>> SETTINGS = List.of(
      List.of("cleanup.policy", "delete", "compact", "compact,delete"), List.of("max.message.bytes", "300", "3000000"),
      List.of("message.timestamp.type", "CreateTime", "LogAppendTime"),
      List.of("message.timestamp.before.max.ms", "60000", UNLIMITED),
      List.of("message.timestamp.after.max.ms", "0", UNLIMITED), List.of("compression.type", "lz4", "zstd", "producer"),
      List.of("segment.bytes", "1024", "100000"), List.of("segment.ms", "1000"), List.of("min.insync.replicas", "1"));
  private static final List<String> TEXTS = List.of("", "null", "plain é\n", " 1 ", "{\"a\": 1.50}",
      "{\"a\":1,\"a\":2}",
      "1e99999999999", "\"\\ud800\"", "\uFEFF{}", "\0", "[".repeat(1000) + "]".repeat(1000));

  private final ClusterClient client;
  private final Topics topics;
  private final Maintenance maintenance;
  private final String topic;
  private final Random random;
  private int partitions;
  private int keys;

  TopicHistory(ClusterClient client, String topic, Random random) {
    this.client = client;
    this.topics = new Topics(client);
    this.maintenance = new Maintenance(client);
    this.topic = topic;
    this.random = random;
  }

  /** @param withLargeRecord whether the topic also gets a record above the default size limit */
  void run(boolean withLargeRecord) {
    partitions = 1 + random.nextInt(3);
    topics.create(new NewTopic(topic, OptionalInt.of(partitions), OptionalInt.of(1), Map.of()));
    assertThat(produce(6)).as("the first records are accepted").isEqualTo(200);
    for (int step = 0; step < STEPS; step++) {
      switch (random.nextInt(12)) {
        case 0, 1, 2, 3 -> changeSetting();
        case 4 -> deleteRecords();
        case 5 -> maintenance.grow(topic, ++partitions, null, false);
        case 6, 7 -> moveGroup();
        default -> produce(1 + random.nextInt(8)); // The current settings may reject some of the records.
      }
    }
    if (withLargeRecord) {
      maintenance.alterConfigs(topic, new Changes(Map.of("max.message.bytes", "3000000"), List.of(), false));
      ObjectNode body = Json.object();
      body.putArray("records").addObject().put("key", key()).put("value", bytes(2_000_000));
      assertThat(post(body)).as("the large record is accepted").isEqualTo(200);
      maintenance.alterConfigs(topic, new Changes(Map.of(), List.of("max.message.bytes"), false));
    }
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private void changeSetting() {
    List<String> setting = pick(SETTINGS);
    int choice = random.nextInt(setting.size());
    maintenance.alterConfigs(topic, choice == 0
        ? new Changes(Map.of(), List.of(setting.getFirst()), false)
        : new Changes(Map.of(setting.getFirst(), setting.get(choice)), List.of(), false));
  }

  private long anyOffset(int partition) {
    return random.nextLong(topics.offsets(topic, partition).end() + 1);
  }

  /** A topic that is only compacted rejects the request, which is part of the history too. */
  private void deleteRecords() {
    int partition = random.nextInt(partitions);
    client.write("POST", client.cluster() + "/topics/" + topic + "/partitions/" + partition + "/records:delete",
        Json.object().put("before_offset", anyOffset(partition)));
  }

  private void moveGroup() {
    int partition = random.nextInt(partitions);
    boolean start = random.nextBoolean();
    ObjectNode body = Json.object();
    body.putArray("offsets").addObject().put("topic_name", topic).put("partition_id", partition)
        .put("offset", anyOffset(partition)).put("is_start", start)
        .put("commit_metadata", start ? "" : pick(List.of("", "note")));
    ClusterClient
        .checked(client.write("PUT", client.cluster() + "/consumer-groups/" + pick(GROUPS) + "/offsets", body));
  }

  private int produce(int count) {
    ObjectNode body = Json.object();
    ArrayNode records = body.putArray("records");
    for (int i = 0; i < count; i++) {
      ObjectNode one = records.addObject().put("partition", random.nextInt(partitions))
          .put("key", random.nextInt(4) == 0 ? null : key()).put("value", value());
      if (random.nextBoolean()) {
        one.put("timestamp", pick(List.of(0L, 1_500_000_000L, 50 * YEAR_MS, keys < 6 ? 1L : 200 * YEAR_MS)));
      }
      for (int headers = random.nextInt(3); headers > 0; headers--) {
        one.withArrayProperty("headers").addObject().put("key", pick(List.of("h", "", "ü\""))).put("value", value());
      }
    }
    return post(body);
  }

  private int post(ObjectNode body) {
    Call call = new Call("POST", "/topics/" + topic, ClusterClient.V2, BINARY,
        Json.compact(body).getBytes(StandardCharsets.UTF_8));
    try {
      return client.attempt(call, 0, client.timeout()) instanceof Result.Responded(var reply) ? reply.status() : -1;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  private byte[] key() {
    return (pick(List.of("", "key ", "\0")) + keys++).getBytes(StandardCharsets.UTF_8);
  }

  private byte @Nullable [] value() {
    return switch (random.nextInt(4)) {
      case 0 -> null;
      case 1 -> bytes(random.nextInt(400));
      default -> pick(TEXTS).getBytes(StandardCharsets.UTF_8);
    };
  }

  private byte[] bytes(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }
}
