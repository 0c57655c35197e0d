package io.ottla.cluster.stored;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cli.client.Reply;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Http;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.Operator;
import io.ottla.cluster.kit.Waiting;
import io.ottla.common.metadata.MetadataLevel;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/**
 * Mixes nodes of the last release and of this build. {@code cluster-tests/rolling-upgrade.sh} builds the release, and
 * also tests the upgrade and the downgrade under load.
 */
@Tag("upgrade")
class LastReleaseIT {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final int RELEASED_LEVEL = MetadataLevel.RELEASE_0_4;
  private static final int NEWEST_LEVEL = MetadataLevel.SUPPORTED.max();
  private static final String REMEDY = "ottla features upgrade";

  private final Path current = ClusterHarness.projectRoot();
  private final Path released = Path.of(Objects.requireNonNull(System.getProperty("ottla.released"),
      "The property ottla.released must name a built checkout of the last release. Run: .ci/run upgrade"));

  /** In {@code format-2}, the broker is also a voter. */
  @ParameterizedTest
  @ValueSource(strings = {"format-5-level-4", "format-2"})
  void aBrokerThatIsUpgradedAtALowerLevelNamesTheRemedyAndCanReturn(String sample) throws Throwable {
    StoredCluster.test(sample, stored -> {
      ClusterHarness cluster = stored.cluster();
      ContentsCheck check = new ContentsCheck(stored);
      cluster.useBuildOf(released);
      stored.start();
      check.checkReplicas();
      Node broker = cluster.brokers().getLast();

      cluster.restartWithBuildOf(current, broker);
      Waiting.until(broker + " logs the remedy", LIMIT, () -> broker.logTail(1_000).lines()
          .anyMatch(line -> line.contains("event=metadata_level_too_low") && line.contains(REMEDY)));
      assertThatItServesNothing(stored, broker);
      check.checkReads();

      restart(cluster, released, broker);
      check.checkReplicas();

      cluster.restartWithBuildOf(current, broker);
      assertThatItServesNothing(stored, broker);
      assertThat(stored.raiseLevel().out()).contains("metadata.level is " + RELEASED_LEVEL);
      cluster.awaitReady(broker);
      assertThat(broker.endedByItself()).isFalse();
      check.checkReplicas();
      check.checkReads();
      check.checkWrites();
    });
  }

  @Test
  void theLevelRisesOnlyWhenEveryNodeSupportsItAndThenExcludesTheRelease() throws Exception {
    ClusterHarness cluster = ClusterHarness.of(1, 2);
    Operator operator = new Operator(cluster, Map.of());
    Path home = ClusterHarness.place("LastReleaseIT");
    ClusterHarness.deleteTree(home);
    boolean failed = true;
    try {
      cluster.useBuildOf(released);
      cluster.start(home);
      Node controller = cluster.controllers().getFirst();
      Node broker = cluster.brokers().getLast();
      String supported = " supports metadata.level 1 to " + RELEASED_LEVEL;
      createTopic(cluster, "early");
      List<Integer> placement = partitionsOfKeys(cluster, broker, "early");

      restart(cluster, current, cluster.brokers().getFirst());
      assertThatKeysGoTo(placement, cluster, "early");
      operator.await("features upgrade", "controller " + controller.id() + supported);
      restart(cluster, current, controller);
      operator.await("features upgrade", "broker " + broker.id() + supported);
      createTopic(cluster, "late");
      assertThatKeysGoTo(placement, cluster, "early", "late");
      restart(cluster, current, broker);
      operator.await("features upgrade", "metadata.level is " + NEWEST_LEVEL);
      assertThatKeysGoTo(placement, cluster, "early", "late");
      createTopic(cluster, "text");
      assertThat(partitionsOfKeys(cluster, broker, "text")).isNotEqualTo(placement);

      assertThatTheReleaseExits(cluster, broker, supported + ", and the cluster has " + NEWEST_LEVEL + ": start");
      assertThatTheReleaseExits(cluster, controller, "The cluster has metadata.level " + NEWEST_LEVEL
          + ", and this version supports 1 to " + RELEASED_LEVEL + ": start a newer version.");
      cluster.useBuildOf(current);
      cluster.startAll(cluster.nodes());
      cluster.awaitReady();
      failed = false;
    } finally {
      cluster.stop(failed);
    }
  }

  /** The text has characters and numbers that JSON writers encode in different ways. */
  @Test
  void bothVersionsComputeTheSameDigestAndRecognizeEachOthersRequests() throws Exception {
    ClusterHarness cluster = ClusterHarness.of(3, 2);
    Path home = ClusterHarness.place("LastReleaseIT-mixed");
    ClusterHarness.deleteTree(home);
    boolean failed = true;
    try {
      cluster.useBuildOf(released);
      cluster.start(home);
      restart(cluster, current, cluster.brokers().getFirst());
      restart(cluster, current, cluster.controllers().getFirst());
      createTopic(cluster, "mixed");
      Map<String, Object> value = Map.of("text", "é/\u2028😀", "price", new BigDecimal("100.0"), "tiny", 1e-7);
      Map<String, Object> requests = Map.of("/topics/mixed/records", value,
          "/topics/mixed", Map.of("records", List.of(Map.of("key", value, "value", value))),
          "/transactions", Map.of("records", List.of(Map.of("topic", "mixed", "key", value, "value", value))));
      for (List<Node> brokers : List.of(cluster.brokers(), cluster.brokers().reversed())) {
        requests.forEach((path, body) -> {
          Map<String, String> key = Map.of("Idempotency-Key", path + brokers.getFirst().id());
          Reply first = post(cluster, brokers.getFirst(), path, body, key);
          Reply retry = post(cluster, brokers.getLast(), path, body, key);
          assertThat(retry.headers().firstValue("Idempotency-Replayed")).as(path).contains("true");
          assertThat(retry.json()).isEqualTo(first.json());
        });
      }
      Map<String, Object> schema = Map.of("schema",
          "{\"type\":\"enum\",\"name\":\"A\",\"doc\":\"é😀\",\"symbols\":[]}",
          "metadata", Map.of("properties", value));
      assertThat(cluster.brokers().stream()
          .map(broker -> post(cluster, broker, "/subjects/of-" + broker.id() + "/versions", schema, Map.of()).json()
              .path("id").intValue()))
          .containsOnly(1);
      cluster.awaitEqualMetadata(LIMIT);
      failed = false;
    } finally {
      cluster.stop(failed);
    }
  }

  private static Reply post(ClusterHarness cluster, Node broker, String path, Object body,
      Map<String, String> headers) {
    String url = broker.clientUrl() + path;
    return Http.answered(url, cluster.http().send("POST", url, body, headers, LIMIT));
  }

  private static void createTopic(ClusterHarness cluster, String topic) {
    cluster.api(cluster.brokers().getFirst()).administer("POST", "/topics",
        Map.of("topic_name", topic, "partitions_count", 12, "replication_factor", 1), LIMIT);
  }

  private static void assertThatKeysGoTo(List<Integer> placement, ClusterHarness cluster, String... topics) {
    for (Node broker : cluster.brokers()) {
      for (String topic : topics) {
        assertThat(partitionsOfKeys(cluster, broker, topic)).as(topic + " through " + broker).isEqualTo(placement);
      }
    }
  }

  /** Produces with {@code application/json}, whose keys depend on the topic's {@code key.format}. */
  private static List<Integer> partitionsOfKeys(ClusterHarness cluster, Node broker, String topic) {
    String body = IntStream.range(0, 10).mapToObj("{\"key\":\"order-%d\",\"value\":1}"::formatted)
        .collect(Collectors.joining(",", "{\"records\":[", "]}"));
    String url = broker.clientUrl() + "/topics/" + topic;
    JsonNode offsets = Http.answered(url, cluster.http().post(url, "application/json", body, LIMIT)).json()
        .path("offsets");
    assertThat(offsets).hasSize(10).allMatch(one -> one.path("error_code").isNull());
    return offsets.valueStream().map(one -> one.path("partition").intValue()).toList();
  }

  private static void restart(ClusterHarness cluster, Path checkout, Node node) {
    cluster.restartWithBuildOf(checkout, node);
    cluster.awaitReady(node);
  }

  private static void assertThatItServesNothing(StoredCluster stored, Node broker) {
    ClusterHarness cluster = stored.cluster();
    Supplier<String> topics = () -> Http.text(cluster.http().get(broker.clientUrl() + "/topics", "*/*", LIMIT));
    Waiting.until(broker + " returns the remedy", LIMIT, () -> topics.get().contains(REMEDY), topics);
    assertThat(topics.get()).startsWith("503");
    assertThat(cluster.internal().isReady(broker)).isFalse();
    assertThat(stored.read("/brokers").findValuesAsString("broker_id")).as("the unfenced brokers").hasSize(2)
        .doesNotContain(Integer.toString(broker.id()));
    assertThat(stored.level()).isEqualTo(stored.contents().level());
  }

  private void assertThatTheReleaseExits(ClusterHarness cluster, Node node, String reason) {
    cluster.restartWithBuildOf(released, node);
    node.mayEnd();
    Waiting.until(node + " has exited", LIMIT, () -> !node.isRunning(), () -> node.logTail(20));
    assertThat(node.logTail(10).lines().filter(line -> line.contains("ERROR"))).singleElement().asString()
        .contains(reason);
  }
}
