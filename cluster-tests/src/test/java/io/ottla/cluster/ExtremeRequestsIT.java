package io.ottla.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.ExtremeRequests.Request;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.TopicOutcome;
import io.ottla.cluster.kit.Waiting;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A property test on real processes with the default heaps: requests of extreme but legal sizes stop no process, and
 * one broker restarts with all that they stored. {@code -Dottla.extreme.seed} and {@code -Dottla.extreme.rounds} choose
 * other and more requests.
 */
@Tag("faults")
class ExtremeRequestsIT {
  private static final long SEED = Long.getLong("ottla.extreme.seed", 1);
  private static final int ROUNDS = Integer.getInteger("ottla.extreme.rounds", 40);
  private static final int CLIENTS = 4;
  private static final Duration LIMIT = Duration.ofMinutes(2);
  /** The status of a request whose connection failed, as it may when the broker rejects a body without reading it. */
  private static final int NO_RESPONSE = 0;

  @RegisterExtension
  final ClusterHarness cluster = ClusterHarness.of(1, 2).with("min.insync.replicas", "1");

  private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final Map<String, Integer> outcomes = new ConcurrentSkipListMap<>();

  @Test
  void noProcessExitsAndOneBrokerRestartsWithAllTheState() throws Exception {
    Node first = cluster.brokers().getFirst();
    String clusterId = cluster.http().getJson(first.clientUrl() + "/v3/clusters", LIMIT).at("/data/0/cluster_id")
        .asString();
    assertThat(cluster.api(first).createTopic(ExtremeRequests.TOPIC, ExtremeRequests.PARTITIONS, 2, LIMIT).kind())
        .isEqualTo(TopicOutcome.Kind.ACKNOWLEDGED);
    awaitCommit(first, 7);

    sendExtremeRequests(clusterId);

    System.out.println("[ExtremeRequests] seed " + SEED + ": " + outcomes);
    assertThat(cluster.nodes()).as("seed %d", SEED).allMatch(Node::isRunning);
    assertThat(outcomes.keySet()).as("seed %d", SEED).noneMatch(outcome -> outcome.endsWith(" 500"))
        .contains("commit 204", "subscribe 204", "topic 201", "topic 400", "list 200")
        .containsAnyOf("acls 201", "quotas 204"); // they share a limit, and the clients race for it

    cluster.killTogether(cluster.nodes());
    cluster.startAll(List.of(cluster.controllers().getFirst(), first));
    String groups = "/v3/clusters/" + clusterId + "/consumer-groups";
    Waiting.until("one broker coordinates all groups", LIMIT.multipliedBy(2),
        () -> send(first, new Request("list", "GET", groups, null)) == 200);
    assertThat(
        cluster.http().getJson(first.clientUrl() + "/consumers/small/offsets", LIMIT).at("/offsets/0/offset").asLong())
        .isEqualTo(7);
    awaitCommit(first, 8);
    assertThat(List.of(cluster.controllers().getFirst(), first)).allMatch(Node::isRunning);
  }

  private void awaitCommit(Node broker, long offset) {
    Request commit = new Request("commit", "PUT", "/consumers/small/offsets",
        Map.of("offsets", List.of(Map.of("topic", ExtremeRequests.TOPIC, "partition", 0, "offset", offset))));
    Waiting.until("a small commit succeeds", LIMIT, () -> send(broker, commit) == 204);
  }

  private void sendExtremeRequests(String clusterId) throws Exception {
    List<Callable<Boolean>> clients = new ArrayList<>();
    for (int i = 0; i < CLIENTS; i++) {
      ExtremeRequests requests = new ExtremeRequests(SEED * CLIENTS + i, clusterId);
      Node broker = cluster.brokers().get(i % 2);
      clients.add(() -> {
        for (int round = 0; round < ROUNDS; round++) {
          requests.next().forEach(one -> outcomes.merge(one.kind() + " " + send(broker, one), 1, Integer::sum));
        }
        return true;
      });
    }
    try (ExecutorService threads = Executors.newFixedThreadPool(CLIENTS)) {
      for (Future<Boolean> client : threads.invokeAll(clients)) {
        client.get();
      }
    }
  }

  private int send(Node broker, Request request) {
    try {
      return http.send(HttpRequest.newBuilder(URI.create(broker.clientUrl() + request.path())).timeout(LIMIT)
          .header("Content-Type", "application/json").method(request.method(), BodyPublishers.ofString(request.json()))
          .build(), BodyHandlers.discarding()).statusCode();
    } catch (IOException e) {
      return NO_RESPONSE;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }
}
