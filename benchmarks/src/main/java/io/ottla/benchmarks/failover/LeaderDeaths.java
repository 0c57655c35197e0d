package io.ottla.benchmarks.failover;

import com.fasterxml.jackson.databind.JsonNode;
import io.ottla.benchmarks.Api;
import io.ottla.benchmarks.Cluster;
import io.ottla.benchmarks.gaps.Gaps;
import io.ottla.benchmarks.gaps.SequentialClient.Result;
import io.ottla.benchmarks.gaps.SequentialClient.Outcome;
import io.ottla.benchmarks.gaps.SequentialClient;
import io.ottla.cli.local.NodeSpec;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;

/**
 * Measures partition leader failover: repeatedly terminates the leader while a client produces with acks=all through a
 * surviving broker, one record after another. This class is not thread-safe.
 */
final class LeaderDeaths {
  private static final int REPLICAS = 3;
  private static final Duration PRODUCE_LIMIT = Duration.ofSeconds(35);
  private static final Duration IN_SYNC_LIMIT = Duration.ofSeconds(60);
  private static final long WAIT_SECONDS = 60;
  private static final int RECORDS_AROUND = 20;
  private static final int MAX_DELAY_MS = 200;
  private static final int RETRIABLE_REJECTION_CODE = 50_302;

  private final Cluster cluster;
  private final Api api;
  private final Random random;
  private final Death death;
  private final String topic;

  /**
   * @param random chooses the time of each failure
   */
  LeaderDeaths(Cluster cluster, Api api, Random random, Death death) {
    this.cluster = cluster;
    this.api = api;
    this.random = random;
    this.death = death;
    this.topic = "failover-" + death.name().toLowerCase(Locale.ROOT);
  }

  FailoverResult measure(int rounds) {
    String kind = "produce acks=all, partition leader " + death.description();
    FailoverResult result = new FailoverResult(kind);
    List<Double> gaps = new ArrayList<>();
    api.createAndAwait(cluster.brokers().getFirst().clientUrl(), topic, 1, REPLICAS);
    for (int round = 0; round < rounds; round++) {
      NodeSpec leader = leader(round);
      NodeSpec survivor = cluster.brokers().stream().filter(node -> node.id() != leader.id()).skip(round % 2)
          .findFirst()
          .orElseThrow();
      try (SequentialClient client = new SequentialClient("producer", number -> produce(survivor, number))) {
        client.await(RECORDS_AROUND, 0, WAIT_SECONDS);
        Api.pause(random.nextInt(MAX_DELAY_MS));
        long since = System.nanoTime();
        ProcessHandle process = cluster.process(leader);
        cluster.signal(leader, death.signal());
        // Wait for the exit, because the broker remains the leader for a short time after SIGTERM.
        Cluster.awaitExit(leader, process);
        client.await(RECORDS_AROUND, System.nanoTime(), WAIT_SECONDS);
        gaps.add(client.timeline().longestGapMs(since));
        result.add(client.timeline());
        System.err.printf("leader %s %d/%d, broker %d: %.0f ms without an acknowledgement; %s%n", death.description(),
            round + 1, rounds, leader.id(), gaps.getLast(), client.timeline().problems());
      }
      cluster.start(List.of(leader), IN_SYNC_LIMIT);
      api.awaitInSync(survivor.clientUrl(), topic, 1, REPLICAS, IN_SYNC_LIMIT);
    }
    result.measured(new Gaps(kind, gaps), List.of());
    return result;
  }

  private NodeSpec leader(int round) {
    NodeSpec anyBroker = cluster.brokers().get(round % cluster.brokers().size());
    JsonNode description = api.awaitInSync(anyBroker.clientUrl(), topic, 1, REPLICAS, IN_SYNC_LIMIT);
    return cluster.node(description.path("partitions").path(0).path("leader").intValue());
  }

  private Result produce(NodeSpec broker, int number) throws IOException {
    String body = "{\"records\":[{\"key\":\"failover\",\"value\":" + number + "}]}";
    Api.Response response = api.post(broker.clientUrl() + "/topics/" + topic + "/partitions/0",
        "application/vnd.kafka.json.v2+json", body, PRODUCE_LIMIT);
    JsonNode entry = response.json().path("offsets").path(0);
    if (response.status() == 200 && entry.path("error_code").isNull()) {
      return Result.acknowledged();
    }
    JsonNode error = response.status() == 200 ? entry : response.json();
    int code = error.path("error_code").intValue();
    String message = error.path("error").asText(error.path("message").asText()).replaceAll("[0-9]+", "#");
    return new Result(code == RETRIABLE_REJECTION_CODE ? Outcome.REFUSED : Outcome.UNKNOWN, code + " " + message);
  }
}
