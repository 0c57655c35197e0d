package io.ottla.cluster.queues;

import static io.ottla.cluster.queues.KeyOrderChecker.NEVER;

import io.ottla.cli.client.HttpTransport.Result;
import io.ottla.cli.client.Reply;
import io.ottla.cluster.faults.ClientThreads;
import io.ottla.cluster.faults.WorkloadContext;
import io.ottla.cluster.kit.Waiting;
import io.ottla.cluster.queues.KeyOrderChecker.Action;
import io.ottla.cluster.queues.KeyOrderChecker.Delivery;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.ShareConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.StringDeserializer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** HTTP workers and share consumers that fail at random while the producers run, and record every delivery. */
final class OrderedWorkers {
  private static final Duration POLL = Duration.ofMillis(500);
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);
  private static final int MAX_WORK_MS = 300;

  final Queue<Delivery> deliveries = new ConcurrentLinkedQueue<>();
  /** Errors that no fault of the cluster may cause. */
  final Queue<String> unexpected = new ConcurrentLinkedQueue<>();
  final AtomicLong settledOverHttp = new AtomicLong();
  final AtomicLong settledByShareConsumers = new AtomicLong();
  private final AtomicLong holders = new AtomicLong();
  private final WorkloadContext context;
  private final ClientThreads threads;
  private final String name;
  private final int leaseMs;

  /** @param name the name of the queue and of its topic */
  OrderedWorkers(WorkloadContext context, String name, int leaseMs) {
    this.context = context;
    this.threads = context.threads();
    this.name = name;
    this.leaseMs = leaseMs;
  }

  static long nowMs() {
    return Math.floorDiv(System.nanoTime(), 1_000_000);
  }

  /** Receives and settles one batch over HTTP. */
  void workOverHttp(Random random) {
    String holder = "http-" + holders.incrementAndGet();
    long requestedMs = nowMs();
    List<JsonNode> records =
        post(random, "receive?timeout=1000&max_records=" + (1 + random.nextInt(15)), Map.of()).valueStream().toList();
    long receivedMs = nowMs();
    process(random);
    records.stream().collect(Collectors.groupingBy(_ -> choose(random, true))).forEach((action, some) -> {
      long sentMs = action == Action.NONE ? NEVER : nowMs();
      Set<String> confirmed = action == Action.NONE ? Set.of() : settle(random, action, some);
      for (JsonNode record : some) {
        add(new Delivery(record.path("value").asInt(), record.path("delivery_count").asInt(), holder, requestedMs,
            receivedMs, action, sentMs, confirmed.contains(record.path("receipt").asString()) ? nowMs() : NEVER),
            settledOverHttp);
      }
    });
  }

  /** Returns the receipts that the broker has accepted. */
  private Set<String> settle(Random random, Action action, List<JsonNode> records) {
    return post(random, action.name().toLowerCase(Locale.ROOT),
        Map.of("receipts", records.stream().map(record -> record.path("receipt").asString()).toList())).path("results")
        .valueStream().filter(result -> result.path("error_code").isNull())
        .map(result -> result.path("receipt").asString()).collect(Collectors.toSet());
  }

  /** Returns the body of a successful response, or else a missing node. */
  private JsonNode post(Random random, String path, Map<String, ?> body) {
    Result result = context.http().send("POST", context.api(random).base() + "/queues/" + name + "/" + path, body,
        Map.of(), context.run().options().requestTimeout());
    if (result instanceof Result.Responded(Reply reply)) {
      if (reply.ok()) {
        return reply.json();
      }
      if (reply.status() != 409 && reply.status() != 503) {
        unexpected.add(path + ": " + reply.status() + " " + reply.text());
      }
    }
    Waiting.pause(random.nextInt(600));
    return MissingNode.getInstance();
  }

  /** Runs one share consumer until it closes at random with unacknowledged records, or until the run ends. */
  void runShareConsumer(Random random, String acquireMode) {
    String holder = "share-" + holders.incrementAndGet();
    long createdMs = nowMs();
    ShareConsumer<String, String> consumer = new KafkaShareConsumer<>(
        context.kafkaSettings(Map.of("group.id", name, "client.id", holder, "share.acknowledgement.mode", "explicit",
            "share.acquire.mode", acquireMode, "max.poll.records", 10, "request.timeout.ms", 10_000)),
        new StringDeserializer(), new StringDeserializer());
    try {
      consumer.subscribe(List.of(name));
      boolean open = true;
      while (open && threads.isRunning()) {
        open = poll(consumer, holder, createdMs, random);
      }
    } catch (KafkaException | IllegalStateException e) {
      if (!context.isTimeoutOfOutage(e)) {
        unexpected.add(holder + ": " + e + ", cause: " + e.getCause());
      }
      Waiting.pause(1_000);
    } finally {
      consumer.close(CLOSE_TIMEOUT);
    }
  }

  /**
   * Returns false if the consumer is to close. A poll may return records that an earlier poll requested, so only the
   * consumer's creation is certain to precede their leases.
   */
  private boolean poll(ShareConsumer<String, String> consumer, String holder, long createdMs, Random random) {
    List<ConsumerRecord<String, String>> records = new ArrayList<>();
    consumer.poll(POLL).forEach(records::add);
    long receivedMs = nowMs();
    if (records.isEmpty()) {
      return true;
    }
    process(random);
    boolean closes = fails(random, 2);
    List<Action> actions = records.stream().map(_ -> closes ? Action.RELEASE : choose(random, false)).toList();
    long sentMs = nowMs();
    Set<Integer> confirmed = closes ? Set.of() : commit(consumer, records, actions);
    for (int i = 0; i < records.size(); i++) {
      ConsumerRecord<String, String> record = records.get(i);
      add(new Delivery(Integer.parseInt(record.value()), record.deliveryCount().orElseThrow(), holder, createdMs,
          receivedMs, actions.get(i), sentMs, confirmed.contains(record.partition()) ? nowMs() : NEVER),
          settledByShareConsumers);
    }
    return !closes;
  }

  /** Returns the partitions whose acknowledgements the brokers have confirmed. */
  private Set<Integer> commit(ShareConsumer<String, String> consumer, List<ConsumerRecord<String, String>> records,
      List<Action> actions) {
    for (int i = 0; i < records.size(); i++) {
      consumer.acknowledge(records.get(i), switch (actions.get(i)) {
        case ACK -> AcknowledgeType.ACCEPT;
        case REJECT -> AcknowledgeType.REJECT;
        case RELEASE, NONE -> AcknowledgeType.RELEASE;
      });
    }
    try {
      return consumer.commitSync(context.run().options().requestTimeout()).entrySet().stream()
          .filter(result -> result.getValue().isEmpty()).map(result -> result.getKey().partition())
          .collect(Collectors.toSet());
    } catch (TimeoutException e) {
      return Set.of();
    }
  }

  /** Holds the leases for a moment, and sometimes until about their end. */
  private void process(Random random) {
    threads.pace(random, MAX_WORK_MS);
    if (fails(random, 1)) {
      Waiting.pause(leaseMs - 500 + random.nextInt(1_000));
    }
  }

  private Action choose(Random random, boolean mayForget) {
    if (mayForget && fails(random, 2)) {
      return Action.NONE;
    }
    return fails(random, 10) ? Action.RELEASE : fails(random, 3) ? Action.REJECT : Action.ACK;
  }

  private boolean fails(Random random, int percent) {
    return threads.isProducing() && random.nextInt(100) < percent;
  }

  private void add(Delivery delivery, AtomicLong settled) {
    deliveries.add(delivery);
    if (delivery.settles() && delivery.confirmedMs() != NEVER) {
      settled.incrementAndGet();
    }
  }
}
