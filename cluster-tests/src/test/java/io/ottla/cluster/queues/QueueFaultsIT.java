package io.ottla.cluster.queues;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ottla.broker.group.GroupCoordinator;
import io.ottla.cluster.kit.BrokerApi;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Http;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.TopicOutcome;
import io.ottla.cluster.kit.Waiting;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Workers process a queue while they are killed at random points, and while brokers are killed with SIGKILL: in turn
 * the queue's coordinator and a random broker. The full size is {@code -Dottla.queues.workers=20
 * -Dottla.queues.messages=100000 -Dottla.queues.kills=10}.
 */
class QueueFaultsIT {
  private static final int WORKERS = Integer.getInteger("ottla.queues.workers", 8);
  private static final int MESSAGES = Integer.getInteger("ottla.queues.messages", 3_000);
  private static final int KILLS = Integer.getInteger("ottla.queues.kills", 1);
  private static final int PARTITIONS = 3;
  private static final int LEASE_MS = 4_000;
  private static final int MAX_DELIVERIES = 4;
  /**
   * Brokers measure a lease on the monotonic clock and report its end on the wall clock, each in whole milliseconds.
   */
  private static final int ROUNDING_MS = 5;
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  @RegisterExtension
  final ClusterHarness cluster = ClusterHarness.combined(3).with("replica.lag.time.max.ms", "4000");

  private final long seed = Long.getLong("ottla.cluster.seed", 1);
  private final Random random = new Random(seed);

  @Test
  void everyMessageHasOneHolderAtATimeAndIsAcknowledgedOrDeadLetteredOnce() throws Exception {
    createAndFill();
    List<String> urls = cluster.brokers().stream().map(broker -> broker.clientUrl() + "/queues/jobs").toList();
    try (QueueWorkers workers = new QueueWorkers(urls, WORKERS, seed)) {
      for (int kill = 0; kill < KILLS; kill++) {
        killUnderLoad(workers, kill % 2 == 0 ? coordinator() : cluster.brokers().get(random.nextInt(3)));
      }
      workers.allowed.release(MESSAGES * MAX_DELIVERIES);
      JsonNode counts = Waiting.until("the queue is empty", PATIENCE, this::countsIfEmpty,
          () -> workers.received + " deliveries");
      Map<Integer, Map<String, String>> dead = Waiting.until("all dead letters are written", PATIENCE, () -> {
        Map<Integer, Map<String, String>> letters = deadLetters();
        return letters.size() >= counts.path("dead").asInt() ? letters : null;
      }, counts::toString);

      assertThat(workers.unexpected).isEmpty();
      assertThat(dead).hasSize(counts.path("dead").asInt());
      for (int number = 0; number < MESSAGES; number++) {
        check(number, workers.deliveries.getOrDefault(number, new ArrayDeque<>()).stream()
            .sorted(Comparator.comparingInt(delivery -> delivery.count)).toList(), dead.get(number));
      }
      System.out.println("seed " + seed + ": " + MESSAGES + " messages, " + workers.received + " deliveries, "
          + dead.size() + " dead letters, " + KILLS + " brokers killed");
    }
  }

  private static void check(int number, List<QueueWorkers.Delivery> deliveries, @Nullable Map<String, String> letter) {
    QueueWorkers.Treatment treatment = QueueWorkers.Treatment.of(number);
    for (int i = 1; i < deliveries.size(); i++) {
      QueueWorkers.Delivery earlier = deliveries.get(i - 1);
      long leasedMs = deliveries.get(i).leaseEndMs - LEASE_MS + ROUNDING_MS;
      assertThat(deliveries.get(i).count).as("a delivery count of message %d", number)
          .isBetween(earlier.count + 1, MAX_DELIVERIES);
      assertThat(leasedMs).as("the start of a second lease of message %d", number).isGreaterThanOrEqualTo(
          Math.min(earlier.leaseEndMs,
              treatment == QueueWorkers.Treatment.RELEASE ? earlier.settleSentMs : Long.MAX_VALUE));
    }
    Optional<QueueWorkers.Delivery> settled =
        deliveries.stream().filter(one -> one.settledMs < one.leaseEndMs).findFirst();
    if (settled.isPresent() && treatment != QueueWorkers.Treatment.RELEASE) {
      assertThat(deliveries.getLast()).as("the last delivery of message %d", number).isSameAs(settled.get());
      assertThat(letter == null ? null : letter.get("cause")).as("the dead letter of message %d", number)
          .isEqualTo(treatment == QueueWorkers.Treatment.REJECT ? "rejected" : null);
    }
    if (letter == null) {
      assertThat(treatment).as("message %d has no dead letter", number).isEqualTo(QueueWorkers.Treatment.ACK);
      assertThat(deliveries).as("an acknowledgement of message %d", number)
          .anyMatch(delivery -> delivery.settleSentMs != Long.MAX_VALUE);
    } else if ("rejected".equals(letter.get("cause"))) {
      assertThat(treatment).as("message %d is rejected", number).isEqualTo(QueueWorkers.Treatment.REJECT);
    } else {
      assertThat(letter).containsEntry("cause", "max_deliveries").containsEntry("delivery.count", "" + MAX_DELIVERIES);
    }
  }

  private String url() {
    return cluster.brokers().getFirst().clientUrl();
  }

  private void createAndFill() throws IOException, InterruptedException {
    BrokerApi api = cluster.api(cluster.brokers().getFirst());
    assertThat(api.createTopic("work", PARTITIONS, 3, PATIENCE).kind()).isEqualTo(TopicOutcome.Kind.ACKNOWLEDGED);
    assertThat(api.createTopic("dead", 1, 3, PATIENCE).kind()).isEqualTo(TopicOutcome.Kind.ACKNOWLEDGED);
    for (int first = 0; first < MESSAGES; first += 500) {
      String lines = IntStream.range(first, Math.min(MESSAGES, first + 500)).mapToObj(Integer::toString)
          .collect(Collectors.joining("\n"));
      String target = url() + "/topics/work/partitions/" + first / 500 % PARTITIONS + "/records";
      Http.answered(target, cluster.http().post(target, "application/x-ndjson", lines, PATIENCE));
    }
    try (HttpClient client = HttpClient.newHttpClient()) {
      HttpResponse<String> created = client.send(HttpRequest.newBuilder(URI.create(url() + "/queues/jobs"))
          .header("Content-Type", "application/json")
          .PUT(HttpRequest.BodyPublishers.ofString("{\"topic\":\"work\",\"dead_letter_topic\":\"dead\",\"lease_ms\":"
              + LEASE_MS + ",\"max_deliveries\":" + MAX_DELIVERIES + "}"))
          .build(), HttpResponse.BodyHandlers.ofString());
      assertThat(created.statusCode()).as(created.body()).isEqualTo(201);
    }
  }

  private Node coordinator() {
    return Waiting.until("the queue has a coordinator", PATIENCE,
        () -> cluster.leader("__queue_state", GroupCoordinator.partitionOf("jobs", 12)), () -> "");
  }

  /** Lets the workers receive their share of the messages, and kills workers and a broker while they do. */
  private void killUnderLoad(QueueWorkers workers, Node victim) {
    int share = MESSAGES / (KILLS + 1);
    int before = workers.received.get();
    workers.allowed.release(share);
    killWorkersUntil(workers, before + share / 4);
    victim.kill();
    killWorkersUntil(workers, before + share * 3 / 4);
    victim.start();
    cluster.awaitReady(victim);
    Waiting.until("all replicas are in sync", PATIENCE,
        () -> Stream.of("work", "dead", "__queue_state").allMatch(cluster::isInSync));
  }

  private void killWorkersUntil(QueueWorkers workers, int received) {
    Waiting.until(received + " deliveries", PATIENCE, () -> {
      if (random.nextInt(4) == 0) {
        workers.killOne();
      }
      return workers.received.get() >= received;
    });
  }

  private @Nullable JsonNode countsIfEmpty() {
    JsonNode queue = cluster.http().getJson(url() + "/queues/jobs", PATIENCE);
    JsonNode counts = queue.path("counts");
    return queue.has("unavailable_partitions")
        || Stream.of("available", "leased", "delayed").anyMatch(state -> counts.path(state).asLong() > 0) ? null
            : counts;
  }

  /** Returns the headers of each message's dead letter, without their common prefix. */
  private Map<Integer, Map<String, String>> deadLetters() {
    Map<Integer, Map<String, String>> letters = new HashMap<>();
    while (true) {
      String page = url() + "/topics/dead/partitions/0/records?offset=" + letters.size();
      JsonNode records =
          Http.answered(page, cluster.http().get(page, "application/vnd.kafka.json.v2+json", PATIENCE)).json();
      if (records.isEmpty()) {
        return letters;
      }
      for (JsonNode record : records) {
        Map<String, String> headers = new HashMap<>();
        record.path("headers").forEach(header -> headers.put(header.path("key").asText().replace("__dlq.errors.", ""),
            new String(Base64.getDecoder().decode(header.path("value").asText()), UTF_8)));
        assertThat(letters.put(record.path("value").asInt(), headers)).as("an earlier copy of %s", record).isNull();
      }
    }
  }
}
