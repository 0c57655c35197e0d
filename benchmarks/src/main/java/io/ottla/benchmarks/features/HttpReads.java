package io.ottla.benchmarks.features;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ottla.benchmarks.cluster.HttpConnection;
import io.ottla.benchmarks.cluster.Rate;
import io.ottla.benchmarks.cluster.Topic;
import io.ottla.benchmarks.cluster.Wait;
import io.ottla.benchmarks.harness.Lab;
import io.ottla.benchmarks.harness.Rounds;
import io.ottla.benchmarks.load.KafkaLoad;
import io.ottla.benchmarks.report.Table;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * One HTTP client that reads all {@link Orders} of a topic as JSON, with one request at a time and the default page
 * size. It only looks for each order's number, so that the broker's work determines the rate.
 */
public record HttpReads(URI url, Topic topic, int records) {
  private static final Map<String, String> HEADERS = Map.of("Content-Type", "application/vnd.kafka.v2+json", "Accept",
      "application/vnd.kafka.json.v2+json");
  private static final int MAX_EMPTY_POLLS = 30;
  private static final int WARMUP_POLLS_PER_GROUP = 100;

  public static Table measure(Lab lab) throws Exception {
    int records = lab.options().size(200_000);
    Topic topic = lab.ottla().createTopic();
    try (KafkaLoad load = new KafkaLoad(topic, KafkaLoad.LARGE_BATCHES, Orders.values(records)
        .map(value -> new ProducerRecord<byte[], byte[]>(topic.name(), value.getBytes(UTF_8))).toList())) {
      HttpReads reads = new HttpReads(lab.ottla().urls().getFirst(), topic, Math.toIntExact(load.fill(records)));
      reads.warmUp(lab.options().warmup() / 4);
      Rounds<Rate> rounds = lab.alternate("HTTP consumer group", 0.05, List.of(
          seconds -> Rate.repeat(seconds, () -> Rate.of(topic.cluster(), reads::inGroup)),
          seconds -> Rate.repeat(seconds, () -> Rate.of(topic.cluster(), reads::byOffset))));
      return new Table("Workload", "In a group", "By offset", "Ratio")
          .compare("HTTP consume 420 B as JSON (records/s)", rounds.higherIsBetter(Rate::perSecond));
    }
  }

  /**
   * Alternates between small reads and small polls for at most the given time. The JIT compiler optimizes the code that
   * runs once per request only after thousands of requests, which would take gigabytes of full pages.
   */
  private void warmUp(double seconds) throws IOException {
    long deadline = Wait.deadline(seconds);
    try (HttpConnection http = new HttpConnection(url)) {
      while (System.nanoTime() < deadline) {
        String instance = join(http);
        for (int i = 0; i < WARMUP_POLLS_PER_GROUP && System.nanoTime() < deadline; i++) {
          get(http,
              "/topics/" + topic.name() + "/partitions/" + i % Topic.PARTITIONS + "/records?offset=0&max_bytes=1000");
          get(http, instance + "/records?timeout=0&max_bytes=1000");
        }
        http.request("DELETE", instance, "");
      }
    }
  }

  /** Reads one partition after the other. */
  private long byOffset() throws IOException {
    Orders.Tally tally = new Orders.Tally(records);
    try (HttpConnection http = new HttpConnection(url)) {
      for (int partition = 0; partition < Topic.PARTITIONS; partition++) {
        String path = "/topics/" + topic.name() + "/partitions/" + partition + "/records?timeout=0&offset=";
        int offset = 0;
        for (int found; (found = tally.add(get(http, path + offset))) > 0;) {
          offset += found;
        }
      }
      tally.verify("The reads by offset");
      return records;
    }
  }

  /** Joins a new group with auto commit, reads the topic, and leaves the group. */
  private long inGroup() throws IOException {
    Orders.Tally tally = new Orders.Tally(records);
    try (HttpConnection http = new HttpConnection(url)) {
      String instance = join(http);
      for (int empty = 0; !tally.isComplete() && empty < MAX_EMPTY_POLLS;) {
        empty += tally.add(get(http, instance + "/records")) == 0 ? 1 : 0;
      }
      http.request("DELETE", instance, "");
      tally.verify("The group polls");
      return records;
    }
  }

  /** Creates a consumer in a new group, subscribes it, and returns its path. */
  private String join(HttpConnection http) throws IOException {
    String group = "/consumers/" + UUID.randomUUID();
    String instance = group + "/instances/bench";
    http.request("POST", group, "{\"name\":\"bench\",\"format\":\"json\",\"auto.offset.reset\":\"earliest\"}");
    http.request("POST", instance + "/subscription", "{\"topics\":[\"" + topic.name() + "\"]}");
    return instance;
  }

  private static String get(HttpConnection http, String path) throws IOException {
    return new String(http.exchange("GET", path, HEADERS, "").ok().body(), StandardCharsets.ISO_8859_1);
  }
}
