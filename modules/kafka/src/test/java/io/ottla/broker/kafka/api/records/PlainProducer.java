package io.ottla.broker.kafka.api.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.record.BatchBuilder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.Errors;

/** Simulates a producer without idempotence, its connection and a series of outages, in virtual time. */
final class PlainProducer {
  private static final int STEP_MS = 10;
  private static final int RECORDS = 120;
  private static final int MAX_READ_AHEAD = 64;
  private static final long GIVE_UP_MS = 600_000;
  private static final List<Outage> OUTAGES = List.of(Outage.values());

  /** How a client retries. */
  enum Style {
    /** Five requests in flight. A failed batch returns to the head of the queue, which reverses several of them. */
    UNIDENTIFIED_JAVA,
    /** The same, but the client identifies itself, and reads the responses before it sends each next batch. */
    JAVA,
    /** No limit on requests in flight. Failed records return to a sorted queue, and are combined into new batches. */
    LIBRDKAFKA
  }

  private record Unsent(List<Integer> records, long notBeforeMs) {}

  private record Event(long atMs, long serial, Runnable action) {}

  private final TestBroker broker;
  private final String topic;
  private final Style style;
  private final Random random;
  private final int latencyMs;
  private final int maxBatch;
  private final Queue<Event> events =
      new PriorityQueue<>(Comparator.comparingLong(Event::atMs).thenComparingLong(Event::serial));
  private final List<Unsent> unsent = new ArrayList<>();
  private final Deque<List<Integer>> inFlight = new ArrayDeque<>();
  private final Deque<List<Integer>> unread = new ArrayDeque<>();
  private final Deque<CompletableFuture<Errors>> inProgress = new ArrayDeque<>();
  private TestClient connection;
  private boolean closed;
  private long nowMs;
  private long serial;
  private int acknowledged;

  PlainProducer(TestBroker broker, String topic, Style style, long seed) {
    this.broker = broker;
    this.topic = topic;
    this.style = style;
    this.random = new Random(seed * 7919L);
    this.latencyMs = List.of(0, 10, 50, 150).get(random.nextInt(4));
    this.maxBatch = List.of(3, 20, 1_000).get(random.nextInt(3));
    this.connection = connect(broker, style);
  }

  private static TestClient connect(TestBroker broker, Style style) {
    TestClient client = new TestClient(broker);
    client.retriesUnchanged = style == Style.JAVA;
    return client;
  }

  static ByteBuffer batch(List<?> values) {
    BatchBuilder builder = new BatchBuilder(100);
    values
        .forEach(one -> builder.add(TestBroker.NOW, null, one.toString().getBytes(StandardCharsets.UTF_8), List.of()));
    return builder.build();
  }

  /** Runs until all records are acknowledged and all outages have ended, and returns the values of the records. */
  List<String> run() {
    broker.timer = (task, delayMs) -> after(delayMs, task);
    long recordMs = 0;
    for (int record = 0; record < RECORDS; record++) {
      recordMs += random.nextInt(10) == 0 ? random.nextInt(5_000) : random.nextInt(50);
      Unsent one = new Unsent(List.of(record), 0);
      after(recordMs, () -> unsent.add(one));
    }
    for (long startMs = random.nextInt(2_000); startMs < recordMs;) {
      Outage outage = OUTAGES.get(random.nextInt(OUTAGES.size()));
      long endMs = startMs + random.nextInt(random.nextBoolean() ? 25_000 : 7_000);
      after(startMs, () -> outage.begin(broker, topic));
      after(endMs, () -> outage.end(broker, topic));
      startMs = endMs + random.nextInt(5_000);
    }
    while (acknowledged < RECORDS || !events.isEmpty()) {
      assertThat(nowMs).as("the producer of %s makes progress", topic).isLessThan(GIVE_UP_MS);
      while (!events.isEmpty() && events.element().atMs() <= nowMs) {
        events.remove().action().run();
      }
      send();
      serve();
      nowMs += STEP_MS;
      broker.ticks.addAndGet(STEP_MS);
    }
    return IntStream.range(0, RECORDS).mapToObj(Integer::toString).toList();
  }

  private void after(long delayMs, Runnable action) {
    events.add(new Event(nowMs + delayMs, serial++, action));
  }

  private boolean hasReadyRecords() {
    return !unsent.isEmpty() && unsent.getFirst().notBeforeMs() <= nowMs;
  }

  private void send() {
    while (hasReadyRecords() && (style == Style.LIBRDKAFKA || inFlight.size() < 5)) {
      List<Integer> records = new ArrayList<>(unsent.removeFirst().records());
      while (style == Style.LIBRDKAFKA && records.size() < maxBatch && hasReadyRecords()) {
        records.addAll(unsent.removeFirst().records());
      }
      inFlight.add(records);
      TestClient sentOn = connection;
      after(latencyMs, () -> {
        if (sentOn.equals(connection)) {
          unread.add(records);
        }
      });
      if (style == Style.JAVA) {
        return;
      }
    }
  }

  /** Does the work of the broker's side of the connection. */
  private void serve() {
    while (!unread.isEmpty() && inProgress.size() < MAX_READ_AHEAD && !connection.closing) {
      inProgress.add(connection.begin(TestClient.request(topic, batch(unread.remove())).setTimeoutMs(30_000))
          .thenApply(response -> TestClient.error(response.getFirst())).thenCompose(this::replicated));
      broker.runLoop();
    }
    connection.idleMs += inProgress.isEmpty() ? STEP_MS : 0;
    while (!inProgress.isEmpty() && inProgress.element().isDone()) {
      Errors error = inProgress.remove().join();
      after(latencyMs, () -> onResponse(error));
    }
    if (connection.closing && inProgress.isEmpty() && !closed) {
      closed = true;
      after(latencyMs, this::reconnect);
    }
  }

  /** Delays some acknowledgements, as a slow follower does. */
  private CompletableFuture<Errors> replicated(Errors error) {
    CompletableFuture<Errors> response = new CompletableFuture<>();
    after(error == Errors.NONE && random.nextInt(10) == 0 ? random.nextInt(5_000) : 0, () -> response.complete(error));
    return response;
  }

  private void onResponse(Errors error) {
    List<Integer> records = inFlight.remove();
    long retryMs = nowMs + 80 + random.nextInt(random.nextBoolean() ? 40 : 400);
    if (error == Errors.NONE) {
      acknowledged += records.size();
    } else if (style != Style.LIBRDKAFKA) {
      unsent.addFirst(new Unsent(records, retryMs));
    } else {
      records.forEach(record -> unsent.add(new Unsent(List.of(record), retryMs)));
      unsent.sort(Comparator.comparing(one -> one.records().getFirst()));
    }
  }

  private void reconnect() {
    while (!inFlight.isEmpty()) {
      onResponse(Errors.NETWORK_EXCEPTION);
    }
    unread.clear();
    connection = connect(broker, style);
    closed = false;
  }
}
