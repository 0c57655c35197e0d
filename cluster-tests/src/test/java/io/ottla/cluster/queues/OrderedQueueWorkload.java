package io.ottla.cluster.queues;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cli.client.HttpTransport.Result;
import io.ottla.cluster.faults.CheckedRun;
import io.ottla.cluster.faults.Workload;
import io.ottla.cluster.faults.WorkloadContext;
import io.ottla.cluster.kit.Http;
import io.ottla.cluster.kit.Waiting;
import io.ottla.cluster.queues.KeyOrderChecker.Produced;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * HTTP workers and share consumers process one ordered queue with 1,000 keys, and fail at random.
 * {@link KeyOrderChecker} is their checker.
 */
@Workload.Requires(kafka = true)
final class OrderedQueueWorkload implements Workload {
  private static final String NAME = "ordered";
  private static final int KEYS = 1_000;
  private static final int PARTITIONS = 4;
  private static final int KEYS_PER_BATCH = 10;
  /** A batch has several records of each key, so that most records must wait for an earlier one. */
  private static final int BATCH = 3 * KEYS_PER_BATCH;
  private static final int LEASE_MS = 4_000;
  /** Brokers and clients round their times to milliseconds. */
  private static final int ROUNDING_MS = 5;
  private static final int MIN_SETTLED = 10;

  private final WorkloadContext context;
  private final OrderedWorkers workers;
  private final List<Produced> produced = new ArrayList<>();

  OrderedQueueWorkload(WorkloadContext context) {
    this.context = context;
    context.createTopic(NAME, PARTITIONS);
    context.allow("GROUP", NAME, "READ");
    Result created = context.http().send("PUT", context.api().base() + "/queues/" + NAME,
        Map.of("topic", NAME, "ordering", "key", "lease_ms", LEASE_MS, "max_deliveries", 1_000, "retry_delay_ms", 0),
        Map.of(), CheckedRun.DEADLINE);
    assertThat(Http.text(created)).startsWith("201 ");
    workers = new OrderedWorkers(context, NAME, LEASE_MS);
  }

  @Override
  public void start() {
    context.threads().startProducer("ordered-producer", this::produce);
    IntStream.range(0, 2).forEach(i -> context.threads().start("ordered-http-" + i, workers::workOverHttp));
    for (String mode : List.of("batch_optimized", "record_limit")) {
      context.threads().start("ordered-" + mode, random -> workers.runShareConsumer(random, mode));
    }
  }

  /** Uses the partitions and their keys in rotation. The idempotency key ensures that each record is written once. */
  private void produce(Random random) {
    int first = produced.size();
    int batch = first / BATCH;
    int partition = batch % PARTITIONS;
    long sentMs = OrderedWorkers.nowMs();
    List<Produced> records = IntStream.range(0, BATCH).mapToObj(i -> new Produced(
        ((batch / PARTITIONS * KEYS_PER_BATCH + i % KEYS_PER_BATCH) * PARTITIONS + partition) % KEYS, first + i,
        sentMs))
        .toList();
    Map<String, ?> body =
        Map.of("records", records.stream().map(one -> Map.of("key", one.key(), "value", one.number())).toList());
    String path = "/topics/" + NAME + "/partitions/" + partition;
    Waiting.until("record " + first + " is written", CheckedRun.RETRY_DEADLINE,
        () -> Http.answered(path, context.http().send("POST", context.api(random).base() + path, body,
            Map.of("Idempotency-Key", "o" + first), context.run().options().requestTimeout()))
            .json().path("offsets").valueStream().allMatch(one -> one.path("offset").isIntegralNumber()));
    produced.addAll(records);
    context.threads().pace(random, 2_000);
  }

  @Override
  public BooleanSupplier progress() {
    BooleanSupplier http = Workload.growth(workers.settledOverHttp::get, MIN_SETTLED);
    BooleanSupplier share = Workload.growth(workers.settledByShareConsumers::get, MIN_SETTLED);
    return () -> http.getAsBoolean() && share.getAsBoolean();
  }

  @Override
  public void drain() {
    String url = context.api().base();
    context.run().await(() -> "the ordered queue is empty: " + describe(url), () -> isEmpty(describe(url)));
  }

  @Override
  public String check() {
    assertThat(workers.unexpected).isEmpty();
    assertThat(KeyOrderChecker.check(produced, workers.deliveries, LEASE_MS - ROUNDING_MS).stream().limit(10))
        .isEmpty();
    assertThat(List.of(workers.settledOverHttp.get(), workers.settledByShareConsumers.get()))
        .as("the records that HTTP workers and share consumers settled, of %d", produced.size())
        .allMatch(settled -> settled >= produced.size() / 20);
    return "%d records with %d keys, %d deliveries, %s settled over HTTP and %s by share consumers".formatted(
        produced.size(), produced.stream().map(Produced::key).distinct().count(), workers.deliveries.size(),
        workers.settledOverHttp, workers.settledByShareConsumers);
  }

  private JsonNode describe(String url) {
    return context.http().getJson(url + "/queues/" + NAME, context.run().options().requestTimeout());
  }

  private static boolean isEmpty(JsonNode queue) {
    return !queue.has("unavailable_partitions") && Stream.of("available", "leased", "delayed", "waiting_for_key")
        .allMatch(state -> queue.path("counts").path(state).asLong(-1) == 0);
  }
}
