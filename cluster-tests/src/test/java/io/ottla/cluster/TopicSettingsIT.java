package io.ottla.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cli.client.HttpTransport.Result;
import io.ottla.cli.client.Reply;
import io.ottla.cluster.kit.BrokerApi.KeyedValue;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Http;
import io.ottla.cluster.kit.MetadataFiles;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.Ottla;
import io.ottla.cluster.kit.SharedCluster;
import io.ottla.cluster.kit.TopicOutcome;
import io.ottla.cluster.kit.Waiting;
import io.ottla.cluster.kit.WriteOutcome;
import io.ottla.common.fault.NodeFaults;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataRecord.ConfigRecord;
import io.ottla.common.metadata.json.MetadataJson;
import io.ottla.controller.raft.EntryType;
import io.ottla.controller.raft.LogEntry;
import io.ottla.controller.storage.ControllerDirectory;
import io.ottla.controller.storage.FileRaftLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/**
 * Settings of topics are in force. One that an earlier version committed and no log can apply stops no node: nodes
 * start and serve with it, say so, and the command line replaces it (M7).
 */
@Tag("operations")
class TopicSettingsIT {
  private static final String TOPIC = "orders";
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @RegisterExtension
  static final SharedCluster SHARED = new SharedCluster(ClusterHarness.of(1, 1));
  private final ClusterHarness cluster = SHARED.cluster();

  @Test
  void aCommittedSettingThatNoLogCanApplyStopsNobody() {
    Node broker = cluster.brokers().getFirst();
    Node controller = cluster.controllers().getFirst();
    assertThat(cluster.api(broker).createTopic(TOPIC, 1, 1, LIMIT).kind()).isEqualTo(TopicOutcome.Kind.ACKNOWLEDGED);
    controller.kill();
    commit(controller, new ConfigRecord(ConfigResource.topic(TOPIC), "max.message.bytes", "0"));
    controller.start();
    Waiting.until("the broker has the setting", LIMIT, () -> health(broker).contains("max.message.bytes"));
    broker.kill();
    broker.start();
    cluster.awaitReady(broker);
    Waiting.until("a record is written", LIMIT, () -> writes(broker));
    assertThat(health(broker)).contains("topicProblems", "Invalid value '0' for configuration max.message.bytes");

    Ottla.run(List.of("topics", "alter", TOPIC, "--config", "max.message.bytes=2000", "--server", broker.clientUrl()));
    Waiting.until("nothing is wrong any more", LIMIT, () -> !health(broker).contains("topicProblems"));
    assertThat(writes(broker)).isTrue();
  }

  @Test
  void settingsOfTopicsAreInForce() throws IOException {
    Node broker = cluster.brokers().getFirst();
    create("stamped", Map.of("message.timestamp.type", "LogAppendTime"));
    create("young", Map.of("message.timestamp.before.max.ms", "1000"));
    create("dense", Map.of("index.interval.bytes", "0"));
    create("sparse", Map.of());
    create("compacted", Map.of("cleanup.policy", "compact", "max.compaction.lag.ms", "1", "min.cleanable.dirty.ratio",
        "1", "segment.bytes", "1024"));

    assertThat(produce(broker, "stamped", "1").status()).isEqualTo(200);
    assertThat(records(broker, "stamped").get(0).path("timestamp").asLong()).isGreaterThan(1_700_000_000_000L);
    assertThat(produce(broker, "young", "1").json().path("message").asString())
        .contains("message.timestamp.before.max.ms allows 1000");
    String value = "\"" + "x".repeat(400) + "\"";
    for (int i = 0; i < 12; i++) {
      for (String topic : List.of("dense", "sparse", "compacted")) {
        assertThat(cluster.api(broker).produce(topic, List.of(new KeyedValue("a", value)), LIMIT))
            .hasOnlyElementsOfType(WriteOutcome.Acknowledged.class);
      }
    }
    // The broker writes its buffered index entries when it indexes the batch after a large one.
    for (String last : List.of("\"" + "x".repeat(140_000) + "\"", value)) {
      for (String topic : List.of("dense", "sparse")) {
        assertThat(cluster.api(broker).produce(topic, List.of(new KeyedValue("a", last)), LIMIT))
            .hasOnlyElementsOfType(WriteOutcome.Acknowledged.class);
      }
    }
    List<Long> indexes = indexBytes(broker);
    assertThat(indexes.removeLast()).as("an entry for each batch but the first").isEqualTo(8 * 13);
    assertThat(indexes.getLast()).as("an entry for every 4 KiB").isBetween(16L, 24L);
    Waiting.until("only the newest record of the key is left", LIMIT, () -> records(broker, "compacted").size() <= 2);
  }

  private void create(String topic, Map<String, String> settings) {
    assertThat(cluster.api(cluster.brokers().getFirst()).createTopic(topic, 1, 1, settings, LIMIT).kind())
        .isEqualTo(TopicOutcome.Kind.ACKNOWLEDGED);
  }

  private Reply produce(Node broker, String topic, String timestamp) {
    String body = "{\"records\":[{\"value\":1,\"timestamp\":" + timestamp + "}]}";
    return ((Result.Responded) cluster.http().post(broker.clientUrl() + "/topics/" + topic,
        "application/vnd.kafka.json.v2+json", body, LIMIT)).reply();
  }

  private JsonNode records(Node broker, String topic) {
    return cluster.http().getJson(broker.clientUrl() + "/topics/" + topic + "/partitions/0/records?offset=0", LIMIT);
  }

  /** Lengths of all offset indexes, in order. */
  private static List<Long> indexBytes(Node broker) throws IOException {
    try (Stream<Path> files = Files.walk(broker.data())) {
      return files.filter(file -> file.toString().endsWith(".index")).map(file -> file.toFile().length()).sorted()
          .collect(Collectors.toCollection(ArrayList::new));
    }
  }

  /** As the only voter, the controller commits what its log has. */
  private static void commit(Node controller, ConfigRecord setting) {
    try (ControllerDirectory directory = ControllerDirectory.open(new MetadataFiles(controller).directory(),
        controller.id(), null, 1 << 26, NodeFaults.OFF); FileRaftLog log = directory.openLog()) {
      long last = log.lastIndex();
      log.append(
          List.of(new LogEntry(last + 1, log.termAt(last), EntryType.DATA, MetadataJson.encode(List.of(setting)))));
      log.flush();
    }
  }

  private String health(Node broker) {
    String url = broker.managementUrl() + "/actuator/health";
    return Http.answered(url, cluster.http().get(url, "application/json", LIMIT)).json().toString();
  }

  private boolean writes(Node broker) {
    return cluster.api(broker).produce(TOPIC, List.of(new KeyedValue("a", "1")), LIMIT)
        .getFirst() instanceof WriteOutcome.Acknowledged;
  }
}
