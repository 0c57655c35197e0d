package io.ottla.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cli.client.HttpTransport.Result;
import io.ottla.cli.client.Reply;
import io.ottla.cluster.kit.BrokerApi.KeyedValue;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Http;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.Waiting;
import io.ottla.cluster.kit.WriteOutcome;
import io.ottla.common.metadata.MetadataLevel;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Nodes of two versions work in one cluster. The older one is this build limited to metadata level 2, so
 * that it does not know the records of SCRAM credentials: they are written only after every node has been replaced and
 * the level was raised.
 */
@Tag("quorum")
class MixedVersionsIT {
  private static final String OLDER = "-Dottla.metadata.level.newest=2";
  private static final int NEWEST = MetadataLevel.SUPPORTED.max();
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final Duration CALL = Duration.ofSeconds(20);
  private static final String USER = "{\"user_name\":\"alice\",\"password\":\"a phrase of words\"}";
  private static final String SCRAM_USER = """
      {"user_name":"bob","password":"a phrase of words","scram_mechanisms":["SCRAM-SHA-256"]}""";

  @RegisterExtension
  final ClusterHarness cluster = ClusterHarness.of(3, 2).with("broker.session.timeout.ms", "9000")
      .with("min.insync.replicas", "1").withFlag(OLDER);

  private Reply post(Node broker, String path, String body) {
    String url = broker.clientUrl() + "/v3/clusters/";
    String id = cluster.http().getJson(broker.clientUrl() + "/v3/clusters", CALL).at("/data/0/cluster_id").asText();
    Result result = cluster.http().post(url + id + path, "application/json", body, CALL);
    assertThat(result).as(Http.text(result)).isInstanceOf(Result.Responded.class);
    return ((Result.Responded) result).reply();
  }

  private void replace(Node node) {
    node.terminate();
    node.flags().remove(OLDER);
    node.start();
    cluster.awaitReady(node);
  }

  private void writes(String value) {
    writes(value, cluster.brokers().toArray(Node[]::new));
  }

  private void writes(String value, Node... brokers) {
    for (Node broker : brokers) {
      Waiting.until("a write through " + broker, LIMIT,
          () -> cluster.api(broker).produce("t", List.of(new KeyedValue("k", "\"" + value + "\"")), CALL)
              .getFirst() instanceof WriteOutcome.Acknowledged,
          () -> "");
    }
  }

  @Test
  void whatIsNewIsUsedOnceEveryNodeKnowsIt() {
    Node first = cluster.brokers().getFirst();
    Node second = cluster.brokers().getLast();
    cluster.api(first).createTopic("t", 1, 2, Map.of(), CALL);
    writes("old");

    replace(cluster.controllers().getFirst());
    replace(first);
    writes("mixed");
    assertThat(post(first, "/users", USER).status()).isEqualTo(201);
    assertThat(post(first, "/api-keys", "{\"user_name\":\"alice\"}").status()).isEqualTo(201);
    assertThat(post(first, "/users", SCRAM_USER).text()).contains("ottla features upgrade");
    Reply tooEarly = post(first, "/features:upgrade", "{}");
    assertThat(tooEarly.status()).as(tooEarly.text()).isEqualTo(409);
    assertThat(tooEarly.text()).contains("supports metadata.level 1 to 2");

    cluster.controllers().stream().skip(1).forEach(this::replace);
    assertThat(post(first, "/features:upgrade", "{}").text()).contains("broker " + second.id() + " supports");
    replace(second);
    cluster.awaitEqualMetadata(LIMIT);
    Reply raised = post(second, "/features:upgrade", "{}");
    assertThat(raised.status()).as(raised.text()).isEqualTo(200);
    assertThat(raised.json().path("level").asInt()).isEqualTo(NEWEST);
    assertThat(post(first, "/users", SCRAM_USER).status()).isEqualTo(201);
    writes("new");
    cluster.awaitEqualMetadata(LIMIT);

    endsAsOlder(second,
        "Broker " + second.id() + " supports metadata.level 1 to 2, and the cluster has " + NEWEST + ": start");
    endsAsOlder(cluster.controllers().getFirst(),
        "The cluster has metadata.level " + NEWEST + ", and this version supports 1 to 2: start a newer version.");
    writes("without them", first);
  }

  /** The older version cannot come back. */
  private static void endsAsOlder(Node node, String reason) {
    node.terminate();
    node.flags().add(OLDER);
    node.start();
    node.mayEnd();
    Waiting.until(node + " has ended", LIMIT, () -> !node.isRunning(), () -> node.logTail(20));
    assertThat(node.logTail(10).lines().filter(line -> line.contains("ERROR"))).singleElement().asString()
        .contains(reason);
  }
}
