package io.ottla.cluster.retries;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.kit.Account;
import io.ottla.formats.json.JsonDefaults;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * A client that sends each request with an idempotency key to random brokers until all its records have offsets. It
 * checks that all responses agree on the offsets. The content of a request follows from its number. Thread-safe.
 */
final class RetryingClient implements AutoCloseable {
  private static final ObjectMapper JSON = JsonDefaults.mapper().build();
  private static final Duration ATTEMPT = Duration.ofSeconds(8);
  private static final int RETRY_PAUSE_MS = 300;

  private final HttpClient http;
  private final List<String> brokers;
  private final Account account;
  private final String topic;
  private final Duration patience;
  private final Map<String, String> reported = new ConcurrentHashMap<>();
  private final AtomicInteger abandoned = new AtomicInteger();
  private final AtomicInteger repeated = new AtomicInteger();
  private final AtomicInteger failed = new AtomicInteger();
  private final AtomicInteger replays = new AtomicInteger();

  RetryingClient(List<String> brokers, Account account, String topic, Duration patience) {
    this.brokers = brokers;
    this.account = account;
    this.http = account.httpClient();
    this.topic = topic;
    this.patience = patience;
  }

  /** Produces a request, but loses about a fifth of the responses, before or after they have arrived. */
  void produceWithFaults(int number, Random random) throws InterruptedException {
    if (random.nextInt(10) == 0) {
      abandon(number, broker(random));
    }
    complete(number, random);
    if (random.nextInt(10) == 0) {
      repeated.incrementAndGet();
      complete(number, random);
    }
  }

  /** Retries a request until one response has the offsets of all its records. */
  void complete(int number, Random random) throws InterruptedException {
    long deadline = System.nanoTime() + patience.toNanos();
    while (!attempt(number, broker(random))) {
      failed.incrementAndGet();
      assertThat(deadline - System.nanoTime()).as("time left for request %s", number).isPositive();
      Thread.sleep(random.nextInt(2 * RETRY_PAUSE_MS));
    }
  }

  private String broker(Random random) {
    return brokers.get(random.nextInt(brokers.size()));
  }

  /** Sends the request and closes the connection without reading the response, so that the retry races with it. */
  private void abandon(int number, String broker) {
    URI uri = URI.create(broker);
    String body = body(number);
    String credentials = account.httpHeaders().entrySet().stream()
        .map(header -> "\r\n" + header.getKey() + ": " + header.getValue()).collect(Collectors.joining());
    String request = "POST " + path(number) + " HTTP/1.1\r\nHost: " + uri.getAuthority() + "\r\nIdempotency-Key: r"
        + number + credentials + "\r\nContent-Type: application/json\r\nContent-Length: " + body.length() + "\r\n\r\n"
        + body;
    try (Socket socket = account.connect(uri)) {
      socket.setSoTimeout((int) ATTEMPT.toMillis()); // limits the TLS handshake
      socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      abandoned.incrementAndGet();
    } catch (IOException e) {
      failed.incrementAndGet();
    }
  }

  private boolean attempt(int number, String broker) throws InterruptedException {
    HttpRequest request = account.request(broker + path(number)).timeout(ATTEMPT)
        .header("Idempotency-Key", "r" + number).header("Content-Type", "application/json")
        .POST(HttpRequest.BodyPublishers.ofString(body(number))).build();
    HttpResponse<String> response;
    JsonNode offsets;
    try {
      response = http.send(request, HttpResponse.BodyHandlers.ofString());
      offsets = JSON.readTree(response.body()).path("offsets");
    } catch (IOException e) {
      return false;
    }
    // A broker that has just started may not know the topic yet.
    assertThat(response.statusCode()).as("request %s: %s", number, response.body()).isIn(200, 404, 409, 429, 503);
    List<String> values = values(number);
    int written = 0;
    for (int i = 0; i < offsets.size(); i++) {
      if (offsets.get(i).path("offset").isIntegralNumber()) {
        String place = offsets.get(i).path("partition") + "@" + offsets.get(i).path("offset");
        assertThat(place).as("the place of %s", values.get(i))
            .isEqualTo(reported.computeIfAbsent(values.get(i), _ -> place));
        written++;
      }
    }
    response.headers().firstValue("Idempotency-Replayed").ifPresent(_ -> replays.incrementAndGet());
    return written == values.size();
  }

  /** Returns the values of a request's one to four records, as JSON. */
  private static List<String> values(int number) {
    return IntStream.rangeClosed(0, number % 4).mapToObj(i -> "\"" + number + "-" + i + "\"").toList();
  }

  /** The requests alternate between records with keys, records without keys, and a body without an envelope. */
  private static String body(int number) {
    return switch (number % 3) {
      case 0 -> values(number).stream().map(value -> "{\"key\":[" + value + "],\"value\":" + value + "}")
          .collect(Collectors.joining(",", "{\"records\":[", "]}"));
      case 1 -> values(number).stream().map(value -> "{\"value\":" + value + "}")
          .collect(Collectors.joining(",", "{\"records\":[", "]}"));
      default -> "[" + String.join(",", values(number)) + "]";
    };
  }

  private String path(int number) {
    return "/topics/" + topic + (number % 3 == 2 ? "/records" : "");
  }

  /** Returns {@code partition@offset} for each value that a response has reported as written. */
  Map<String, String> reported() {
    return reported;
  }

  int replays() {
    return replays.get();
  }

  String statistics() {
    return reported.size() + " records, " + abandoned + " abandoned requests, " + repeated + " dropped responses, "
        + failed + " failed attempts, " + replays + " replays";
  }

  @Override
  public void close() {
    http.shutdownNow();
  }
}
