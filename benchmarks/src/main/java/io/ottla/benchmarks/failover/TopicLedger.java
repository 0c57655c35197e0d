package io.ottla.benchmarks.failover;

import com.fasterxml.jackson.databind.JsonNode;
import io.ottla.benchmarks.Api;
import io.ottla.benchmarks.BenchmarkFailure;
import io.ottla.benchmarks.gaps.SequentialClient.Result;
import io.ottla.benchmarks.gaps.SequentialClient.Outcome;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Records the outcome that a client received for each topic creation, and checks the outcomes against the cluster.
 * Acknowledged topics must exist, rejected topics must not exist, and topics with an unknown outcome may exist. Every
 * existing topic must have all of its partitions. Only one thread may use this class at a time.
 *
 * <p>Each topic is deleted after two failovers (the one during its creation and the next), so that thousands of topics
 * do not slow down the measurement. A deleted topic must not reappear.
 */
final class TopicLedger {
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(20);
  private static final long VISIBLE_SECONDS = 15;
  private static final int INDETERMINATE_FROM = 500;
  private static final int RETRIABLE_REJECTION_CODE = 50_302;

  private final Api api;
  private final int partitions;
  private final Map<String, Outcome> outcomes = new TreeMap<>();
  private final Set<String> kept = new HashSet<>();
  private final Set<String> deleted = new HashSet<>();
  private final Map<Outcome, Integer> totals = new HashMap<>();
  private int unknownFound;

  /**
   * @param partitions the number of partitions of each topic
   */
  TopicLedger(Api api, int partitions) {
    this.api = api;
    this.partitions = partitions;
  }

  /** Sends a request to create a topic and records the outcome. */
  Result create(String broker, String clusterId, String topic, Duration limit) throws IOException {
    recordOutcome(topic, Outcome.UNKNOWN); // The outcome is unknown until the response arrives.
    Result response = meaning(api.createTopic(broker, clusterId, topic, partitions, 1, limit));
    recordOutcome(topic, response.meaning());
    return response;
  }

  private synchronized void recordOutcome(String topic, Outcome meaning) {
    Outcome before = outcomes.put(topic, meaning);
    if (before != null) {
      totals.merge(before, -1, Integer::sum);
    }
    totals.merge(meaning, 1, Integer::sum);
  }

  private static Result meaning(Api.Response response) {
    if (response.status() == 201) {
      return Result.acknowledged();
    }
    JsonNode error = response.json();
    int code = error.path("error_code").intValue();
    boolean rejected = response.status() < INDETERMINATE_FROM || code == RETRIABLE_REJECTION_CODE;
    String what = code + " " + error.path("message").asText().replaceAll("[0-9]+", "#");
    return new Result(rejected ? Outcome.REFUSED : Outcome.UNKNOWN, what);
  }

  synchronized int total(Outcome meaning) {
    return totals.getOrDefault(meaning, 0);
  }

  /** Returns the number of topics whose creation had an unknown outcome and that were later found to exist. */
  synchronized int unknownFound() {
    return unknownFound;
  }

  synchronized int deletedCount() {
    return deleted.size();
  }

  /**
   * Checks the recorded outcomes against the topics that the broker lists. Waits a short time for acknowledged topics
   * to become visible on that broker.
   */
  synchronized void verify(String broker) {
    long deadline = System.nanoTime() + Duration.ofSeconds(VISIBLE_SECONDS).toNanos();
    Map<String, Integer> existing = existing(broker);
    List<String> missing = missing(existing);
    while (!missing.isEmpty() && System.nanoTime() < deadline) {
      Api.pause(100);
      existing = existing(broker);
      missing = missing(existing);
    }
    List<String> wrong = new ArrayList<>();
    missing.forEach(topic -> wrong.add(topic + " was acknowledged but does not exist"));
    existing.forEach((topic, count) -> {
      if (outcomes.get(topic) == Outcome.REFUSED) {
        wrong.add(topic + " was rejected but exists");
      }
      if (deleted.contains(topic)) {
        wrong.add(topic + " was deleted but exists");
      }
      if (outcomes.containsKey(topic) && count != partitions) {
        wrong.add(topic + " has " + count + " of " + partitions + " partitions");
      }
    });
    if (!wrong.isEmpty()) {
      throw new BenchmarkFailure(wrong.size() + " topics contradict the responses that clients received: "
          + wrong.subList(0, Math.min(10, wrong.size())));
    }
  }

  private List<String> missing(Map<String, Integer> existing) {
    List<String> missing = new ArrayList<>();
    outcomes.forEach((topic, meaning) -> {
      if (meaning == Outcome.ACKNOWLEDGED && !existing.containsKey(topic)) {
        missing.add(topic);
      }
    });
    return missing;
  }

  private Map<String, Integer> existing(String broker) {
    try {
      JsonNode topics = api.get(broker + "/v3/clusters/" + api.clusterId(broker) + "/topics", REQUEST_TIMEOUT).json();
      if (!topics.path("data").isArray()) {
        throw new BenchmarkFailure("cannot list the topics on " + broker + ": " + topics);
      }
      Map<String, Integer> partitionCounts = new HashMap<>();
      topics.path("data").forEach(
          topic -> partitionCounts.put(topic.path("topic_name").asText(), topic.path("partitions_count").asInt(-1)));
      return partitionCounts;
    } catch (IOException e) {
      throw new BenchmarkFailure("cannot list the topics on " + broker, e);
    }
  }

  /** Deletes the topics that already existed at the previous call. Newer topics are kept for one more failover. */
  synchronized void deleteSettled(String broker) {
    Map<String, Integer> existing = existing(broker);
    String clusterId = api.clusterId(broker);
    for (String topic : List.copyOf(outcomes.keySet())) {
      boolean exists = existing.containsKey(topic);
      if (exists && kept.add(topic)) {
        unknownFound += outcomes.get(topic) == Outcome.UNKNOWN ? 1 : 0;
      } else if (exists) {
        delete(broker, clusterId, topic);
        outcomes.remove(topic);
        kept.remove(topic);
        deleted.add(topic);
      }
    }
  }

  private void delete(String broker, String clusterId, String topic) {
    try {
      Api.Response response = api.delete(broker + "/v3/clusters/" + clusterId + "/topics/" + topic, REQUEST_TIMEOUT);
      if (response.status() != 204) {
        throw new BenchmarkFailure("deleting " + topic + ": " + response);
      }
    } catch (IOException e) {
      throw new BenchmarkFailure("deleting " + topic, e);
    }
  }
}
