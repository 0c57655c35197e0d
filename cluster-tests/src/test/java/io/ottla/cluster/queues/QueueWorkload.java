package io.ottla.cluster.queues;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cli.client.HttpTransport.Result;
import io.ottla.cluster.faults.CheckedRun;
import io.ottla.cluster.faults.Workload;
import io.ottla.cluster.faults.WorkloadContext;
import io.ottla.cluster.kit.Http;
import io.ottla.cluster.kit.Waiting;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Workers process a queue and are killed at random points. Every message must have one holder at a time, and must be
 * acknowledged or dead-lettered once.
 */
final class QueueWorkload implements Workload {
  private static final int BATCH = 15;
  private static final int PARTITIONS = 3;
  private static final int LEASE_MS = 4_000;
  private static final int MAX_DELIVERIES = 4;
  /**
   * Brokers measure a lease on the monotonic clock and report its end on the wall clock, each in whole milliseconds.
   */
  private static final int ROUNDING_MS = 5;

  private final WorkloadContext context;
  private final QueueWorkers workers;
  private final AtomicInteger messages = new AtomicInteger();

  QueueWorkload(WorkloadContext context) {
    this.context = context;
    context.createTopic("work", PARTITIONS);
    context.createTopic("dead", 1);
    context.allow("GROUP", "jobs", "READ");
    Result created = context.http().send("PUT", url() + "/queues/jobs",
        Map.of("topic", "work", "dead_letter_topic", "dead", "lease_ms", LEASE_MS, "max_deliveries", MAX_DELIVERIES),
        Map.of(), CheckedRun.DEADLINE);
    assertThat(Http.text(created)).startsWith("201 ");
    workers = new QueueWorkers(context.brokerUrls().stream().map(url -> url + "/queues/jobs").toList(),
        context.account(), context.run().options().workers, context.run().options().seed);
  }

  @Override
  public void start() {
    workers.startAll();
    context.threads().startProducer("queue-producer", this::produce);
    context.threads().startProducer("queue-worker-kills", random -> {
      Waiting.pause(random.nextInt(1_000));
      workers.killOne();
    });
  }

  /** The idempotency key ensures that the topic contains each number once. */
  private void produce(Random random) {
    int first = messages.get();
    String path = "/topics/work/partitions/" + random.nextInt(PARTITIONS) + "/records";
    Waiting.until("message " + first + " is written", CheckedRun.RETRY_DEADLINE,
        () -> Http.answered(path,
            context.http().send("POST", context.api(random).base() + path,
                IntStream.range(first, first + BATCH).toArray(), Map.of("Idempotency-Key", "m" + first),
                context.run().options().requestTimeout()))
            .json().path("offsets").valueStream().allMatch(one -> one.path("offset").isIntegralNumber()));
    messages.addAndGet(BATCH);
    context.threads().pace(random, 800);
  }

  @Override
  public BooleanSupplier progress() {
    return Workload.growth(workers.received::get, 3 * BATCH);
  }

  @Override
  public String check() {
    JsonNode counts =
        Waiting.until("the queue is empty", CheckedRun.DEADLINE, this::countsIfEmpty,
            () -> workers.received + " deliveries");
    Map<Integer, Map<String, String>> dead = Waiting.until("all dead letters are written", CheckedRun.DEADLINE, () -> {
      Map<Integer, Map<String, String>> letters = deadLetters();
      return letters.size() >= counts.path("dead").asInt() ? letters : null;
    }, counts::toString);

    assertThat(workers.unexpected).isEmpty();
    assertThat(dead).hasSize(counts.path("dead").asInt());
    for (int number = 0; number < messages.get(); number++) {
      check(number, workers.deliveries.getOrDefault(number, new ArrayDeque<>()).stream()
          .sorted(Comparator.comparingInt(delivery -> delivery.count)).toList(), dead.get(number));
    }
    return messages + " messages, " + workers.received + " deliveries, " + dead.size() + " dead letters";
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

  @Override
  public void close() {
    workers.close();
  }

  private String url() {
    return context.api().base();
  }

  private @Nullable JsonNode countsIfEmpty() {
    JsonNode queue = context.http().getJson(url() + "/queues/jobs", CheckedRun.DEADLINE);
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
          Http.answered(page, context.http().get(page, "application/vnd.kafka.json.v2+json", CheckedRun.DEADLINE))
              .json();
      if (records.isEmpty()) {
        return letters;
      }
      for (JsonNode record : records) {
        Map<String, String> headers = new HashMap<>();
        record.path("headers").forEach(header -> headers.put(header.path("key").asString().replace("__dlq.errors.", ""),
            new String(Base64.getDecoder().decode(header.path("value").asString()), UTF_8)));
        assertThat(letters.put(record.path("value").asInt(), headers)).as("an earlier copy of %s", record).isNull();
      }
    }
  }
}
