package io.ottla.cluster.retries;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cli.client.HttpTransport.Result;
import io.ottla.cli.client.Reply;
import io.ottla.cluster.faults.CheckedRun;
import io.ottla.cluster.faults.Workload;
import io.ottla.cluster.faults.WorkloadContext;
import io.ottla.cluster.kit.Waiting;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/**
 * Clients retry requests with idempotency keys at random brokers while responses are dropped and the topic grows. After
 * the last fault, every request is repeated. Each record must be stored exactly once, at the offset that every response
 * has reported.
 */
final class SafeRetriesWorkload implements Workload {
  private static final String TOPIC = "payments";
  private static final int FIRST_PARTITIONS = 3;
  private static final int PARTITIONS = 5;
  private static final int REQUESTS_BEFORE_GROWTH = 200;

  private final WorkloadContext context;
  private final RetryingClient client;
  private final AtomicInteger started = new AtomicInteger();
  private final AtomicInteger finished = new AtomicInteger();

  SafeRetriesWorkload(WorkloadContext context) {
    this.context = context;
    client = new RetryingClient(context.brokerUrls(), context.account(), TOPIC, CheckedRun.RETRY_DEADLINE);
    context.createTopic(TOPIC, FIRST_PARTITIONS);
    context.allow("TOPIC", TOPIC, "ALTER");
  }

  @Override
  public void start() {
    for (int i = 0; i < context.run().options().workers; i++) {
      context.threads().startProducer("retries-" + i, random -> {
        client.produceWithFaults(started.getAndIncrement(), random);
        if (finished.incrementAndGet() == REQUESTS_BEFORE_GROWTH) {
          growTopic(random);
        }
        context.threads().pace(random, 2_500);
      });
    }
  }

  private void growTopic(Random random) {
    Waiting.until("the topic has grown", CheckedRun.RETRY_DEADLINE, () -> {
      Result result = context.http().send("PATCH", context.api(random).clusterUrl() + "/topics/" + TOPIC,
          Map.of("partitions_count", PARTITIONS), Map.of(), context.run().options().requestTimeout());
      if (!(result instanceof Result.Responded(Reply reply))) {
        return false;
      }
      assertThat(reply.status()).as(reply.text()).isIn(200, 400, 503);
      return reply.ok() || reply.text().contains("has " + PARTITIONS + " partitions");
    });
  }

  @Override
  public BooleanSupplier progress() {
    return Workload.growth(finished::get, 10);
  }

  @Override
  public String check() throws InterruptedException {
    int requests = finished.get();
    int replays = client.replays();
    assertThat(replays).as("replayed responses").isPositive();
    Random random = new Random(context.run().options().seed);
    for (int number = 0; number < requests; number++) {
      client.complete(number, random);
    }
    assertThat(client.replays() - replays).as("replays after the last fault").isGreaterThan(requests / 2);

    Map<String, String> stored = new HashMap<>();
    context.api().readAll(TOPIC, requests < REQUESTS_BEFORE_GROWTH ? FIRST_PARTITIONS : PARTITIONS, CheckedRun.DEADLINE)
        .values().stream().flatMap(List::stream)
        .forEach(record -> assertThat(stored.put(record.value(), record.partition() + "@" + record.offset()))
            .as("an earlier copy of %s", record).isNull());
    assertThat(stored).hasSizeGreaterThanOrEqualTo(requests).isEqualTo(client.reported());
    return requests + " requests, " + client.statistics();
  }

  @Override
  public void close() {
    client.close();
  }
}
