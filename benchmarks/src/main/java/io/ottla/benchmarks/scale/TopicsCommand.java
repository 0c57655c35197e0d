package io.ottla.benchmarks.scale;

import com.fasterxml.jackson.databind.JsonNode;
import io.ottla.benchmarks.Api;
import io.ottla.benchmarks.BenchmarkFailure;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code topics} benchmark. It measures how long a running cluster takes to create partitions. */
@Command(name = "topics", mixinStandardHelpOptions = true,
    description = "Create 100 topics of 10 partitions, then one topic of 1,000 partitions, and write to each of its "
        + "partitions.")
public final class TopicsCommand implements Callable<Integer> {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final int SMALL_TOPICS = 100;
  private static final int SMALL = 10;
  private static final int LARGE = 1_000;

  @Option(names = "--url", required = true, description = "The URL of a broker.")
  private String url = "";

  @Option(names = "--rounds", defaultValue = "3", description = "Number of rounds (default: ${DEFAULT-VALUE}).")
  private int rounds;

  private final Api api = new Api();
  private final List<String> createdTopics = new ArrayList<>();

  @Override
  public Integer call() throws IOException {
    String cluster = api.clusterId(url);
    System.out
        .println(
            "| topics of 10 partitions a second | 1,000 partitions created, s | each has taken a write, s | changes "
                + "of a setting a second |");
    System.out.println("|---|---|---|---|");
    for (int round = 0; round < rounds; round++) {
      String name = "bench-" + Long.toString(System.currentTimeMillis(), 36);
      long startNanos = System.nanoTime();
      for (int i = 0; i < SMALL_TOPICS; i++) {
        create(cluster, name + "-" + i, SMALL);
      }
      double rate = SMALL_TOPICS / secondsSince(startNanos);
      double changes = changesPerSecond(cluster, createdTopics.getLast());
      deleteAll(cluster);
      startNanos = System.nanoTime();
      create(cluster, name, LARGE);
      double created = secondsSince(startNanos);
      writeToEach(name);
      System.out.printf(Locale.ROOT, "| %.1f | %.2f | %.2f | %.1f |%n", rate, created, secondsSince(startNanos),
          changes);
      deleteAll(cluster);
    }
    return 0;
  }

  /**
   * Measures setting changes per second as a baseline for topic creation. A setting change needs the same requests
   * between nodes, but no work on a broker's disk.
   */
  private double changesPerSecond(String cluster, String topic) throws IOException {
    long startNanos = System.nanoTime();
    for (int i = 0; i < SMALL_TOPICS; i++) {
      require(204, api.post(url + "/v3/clusters/" + cluster + "/topics/" + topic + "/configs:alter", "application/json",
          "{\"data\":[{\"name\":\"retention.ms\",\"value\":\"" + (3_600_000 + i) + "\"}]}", LIMIT));
    }
    return SMALL_TOPICS / secondsSince(startNanos);
  }

  private static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }

  private void create(String cluster, String topic, int partitions) throws IOException {
    require(201, api.createTopic(url, cluster, topic, partitions, 3, LIMIT));
    createdTopics.add(topic);
  }

  private void deleteAll(String cluster) throws IOException {
    while (!createdTopics.isEmpty()) {
      require(204, api.delete(url + "/v3/clusters/" + cluster + "/topics/" + createdTopics.removeLast(), LIMIT));
    }
  }

  /** Produces one record to each partition in a single request, and retries the records that were not acknowledged. */
  private void writeToEach(String topic) throws IOException {
    Set<Integer> left = IntStream.range(0, LARGE).boxed().collect(Collectors.toCollection(TreeSet::new));
    long startNanos = System.nanoTime();
    while (!left.isEmpty()) {
      if (secondsSince(startNanos) > LIMIT.toSeconds()) {
        throw new BenchmarkFailure(left.size() + " partitions did not acknowledge a write in time");
      }
      String body = left.stream().map(partition -> "{\"partition\":" + partition + ",\"value\":1}")
          .collect(Collectors.joining(",", "{\"records\":[", "]}"));
      for (JsonNode one : api.post(url + "/topics/" + topic, "application/json", body, LIMIT).json().path("offsets")) {
        if (one.path("offset").isNumber()) {
          left.remove(one.path("partition").asInt());
        }
      }
    }
  }

  private static void require(int status, Api.Response response) {
    if (response.status() != status) {
      throw new BenchmarkFailure("expected status " + status + ": " + response);
    }
  }
}
