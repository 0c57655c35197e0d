package io.ottla.cluster.queues;

import io.ottla.cluster.kit.Account;
import io.ottla.formats.json.JsonDefaults;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * Workers that process a queue through random brokers and record every delivery. A message's value is its number, which
 * determines whether workers acknowledge it, reject it, or always release it.
 */
final class QueueWorkers implements AutoCloseable {
  private static final ObjectMapper JSON = JsonDefaults.mapper().build();
  private static final Duration TIMEOUT = Duration.ofSeconds(40);

  enum Treatment {
    ACK,
    REJECT,
    RELEASE;

    static Treatment of(int number) {
      return number % 97 == 0 ? REJECT : number % 101 == 0 ? RELEASE : ACK;
    }
  }

  /** One delivery to a worker. The times are milliseconds since the epoch, on the clock that the brokers also use. */
  static final class Delivery {
    final int count;
    final long leaseEndMs;
    volatile long settleSentMs = Long.MAX_VALUE;
    volatile long settledMs = Long.MAX_VALUE;

    Delivery(int count, long leaseEndMs) {
      this.count = count;
      this.leaseEndMs = leaseEndMs;
    }
  }

  final Map<Integer, Queue<Delivery>> deliveries = new ConcurrentHashMap<>();
  /** Responses with a status that no worker should get. */
  final Queue<String> unexpected = new ConcurrentLinkedQueue<>();
  final AtomicInteger received = new AtomicInteger();
  private final HttpClient client;
  private final List<String> queueUrls;
  private final Account account;
  private final Thread[] threads;
  private final Random random;

  QueueWorkers(List<String> queueUrls, Account account, int workers, long seed) {
    this.queueUrls = queueUrls;
    this.account = account;
    this.client = account.httpClient();
    this.random = new Random(seed);
    this.threads = new Thread[workers];
  }

  void startAll() {
    Arrays.setAll(threads, _ -> start());
  }

  private Thread start() {
    Random choices = new Random(random.nextLong());
    return Thread.ofVirtual().start(() -> {
      try {
        while (true) {
          work(choices);
        }
      } catch (InterruptedException e) {
        // The worker is killed: its connection closes, and it forgets its messages.
      }
    });
  }

  /** Kills a random worker wherever it is, and starts a new one. */
  void killOne() {
    int victim = random.nextInt(threads.length);
    threads[victim].interrupt();
    threads[victim] = start();
  }

  private void work(Random choices) throws InterruptedException {
    int wanted = 1 + choices.nextInt(20);
    JsonNode messages =
        post(choices, "/receive?timeout=1000&max_records=" + wanted, Map.of()).orElseGet(JSON::createArrayNode);
    received.addAndGet(messages.size());
    Map<Treatment, Map<String, Delivery>> byTreatment = new EnumMap<>(Treatment.class);
    for (JsonNode message : messages) {
      int number = message.path("value").asInt();
      Delivery delivery =
          new Delivery(message.path("delivery_count").asInt(), message.path("lease_expires_at").asLong());
      deliveries.computeIfAbsent(number, _ -> new ConcurrentLinkedQueue<>()).add(delivery);
      byTreatment.computeIfAbsent(Treatment.of(number), _ -> new LinkedHashMap<>())
          .put(message.path("receipt").asString(), delivery);
    }
    for (Map.Entry<Treatment, Map<String, Delivery>> group : byTreatment.entrySet()) {
      settle(choices, "/" + group.getKey().name().toLowerCase(Locale.ROOT), group.getValue());
    }
  }

  private void settle(Random choices, String path, Map<String, Delivery> byReceipt) throws InterruptedException {
    byReceipt.values().forEach(delivery -> delivery.settleSentMs = System.currentTimeMillis());
    Optional<JsonNode> response;
    do {
      response = post(choices, path, Map.of("receipts", byReceipt.keySet()));
    } while (response.isEmpty());
    for (JsonNode result : response.get().path("results")) {
      if (result.path("error_code").isNull()) {
        Objects.requireNonNull(byReceipt.get(result.path("receipt").asString())).settledMs = System.currentTimeMillis();
      }
    }
  }

  /** Returns the body of the response, or empty if the broker is down or unavailable. */
  private Optional<JsonNode> post(Random choices, String path, Map<String, ?> body) throws InterruptedException {
    try {
      HttpResponse<String> response = client.send(
          account.request(queueUrls.get(choices.nextInt(queueUrls.size())) + path).timeout(TIMEOUT)
              .header("Content-Type", "application/json")
              .POST(HttpRequest.BodyPublishers.ofString(body.isEmpty() ? "" : JSON.writeValueAsString(body))).build(),
          HttpResponse.BodyHandlers.ofString());
      if (response.statusCode() == 200 || response.statusCode() == 409) {
        return Optional.of(JSON.readTree(response.body()));
      }
      if (response.statusCode() != 503) {
        unexpected.add(path + ": " + response.statusCode() + " " + response.body());
      }
    } catch (IOException e) {
      // The broker is down.
    }
    Thread.sleep(choices.nextInt(600));
    return Optional.empty();
  }

  @Override
  public void close() {
    Arrays.stream(threads).filter(Objects::nonNull).forEach(Thread::interrupt);
    client.shutdownNow();
  }
}
