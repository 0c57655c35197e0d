package io.ottla.cluster.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.kit.Account;
import io.ottla.formats.json.JsonDefaults;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * An application that uses only HTTP, at random brokers. Tellers write each transfer as a debit and a credit to two
 * topics. Bookkeepers copy the credits to a third topic, and compete for the same partitions. Thread-safe.
 */
final class Bank implements AutoCloseable {
  static final List<String> TOPICS = List.of("debits", "credits", "booked", "archive");
  static final String JSON_RECORDS = "application/vnd.kafka.json.v2+json";
  static final int PARTITIONS = 3;

  private static final ObjectMapper JSON = JsonDefaults.mapper().build();
  private static final int ACCOUNTS = 20;

  /** What the tellers know about a transfer. */
  enum Fate {
    COMMITTED,
    REJECTED,
    UNKNOWN
  }

  /** @param status 0 if no response has arrived */
  record Response(int status, JsonNode body, HttpHeaders headers) {
    boolean isRejection() {
      return body.path("outcome").asString().equals("refused");
    }

    boolean isReplay() {
      return headers.firstValue("Idempotency-Replayed").isPresent();
    }
  }

  final Map<Integer, Fate> fates = new ConcurrentHashMap<>();
  /** The {@code offsets} of each committed transfer's first response. */
  final Map<Integer, JsonNode> offsets = new ConcurrentHashMap<>();
  /** Counts the responses to atomic writes by error code. */
  final Map<String, Integer> responses = new ConcurrentSkipListMap<>();

  private final HttpClient client;
  private final List<String> brokers;
  private final Account account;
  private final Duration patience;

  Bank(List<String> brokers, Account account, Duration patience) {
    this.brokers = brokers;
    this.account = account;
    this.client = account.httpClient();
    this.patience = patience;
  }

  /** Sends a GET request if the body is empty, and otherwise a POST request. Single quotes stand for double quotes. */
  Response send(Random random, String path, String body, String... headers) throws InterruptedException {
    return send(anyBroker(random) + path, body, patience, headers);
  }

  private Response send(String url, String body, Duration timeout, String... headers) throws InterruptedException {
    HttpRequest.Builder request =
        account.request(url).timeout(timeout).header("Content-Type", "application/json");
    if (headers.length > 0) {
      request.headers(headers);
    }
    try {
      HttpResponse<String> response = client.send(
          request.method(body.isEmpty() ? "GET" : "POST", HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
              .build(),
          HttpResponse.BodyHandlers.ofString());
      return new Response(response.statusCode(), JSON.readTree(response.body()), response.headers());
    } catch (IOException e) {
      return new Response(0, JSON.missingNode(), HttpHeaders.of(Map.of(), (_, _) -> true));
    }
  }

  private String anyBroker(Random random) {
    return brokers.get(random.nextInt(brokers.size()));
  }

  /** Sends an atomic write. Some requests time out at the broker or at the client while they are in progress. */
  Response write(String body, Random random, String... headers) throws InterruptedException {
    int fault = random.nextInt(12);
    Response response =
        send(anyBroker(random) + "/transactions?timeout=" + (fault == 0 ? 1 + random.nextInt(30) : 5_000), body,
            fault == 1 ? Duration.ofMillis(1 + random.nextInt(40)) : patience, headers);
    responses.merge(response.isReplay() ? "replayed"
        : (response.body().path("error_code").asInt(response.status()) + " "
            + response.body().path("outcome").asString())
            .strip(),
        1, Integer::sum);
    assertThat(response.status()).as(response.toString()).isIn(0, 200, 409, 429, 503);
    return response;
  }

  /** Pauses before a retry, which leaves CPU time to the nodes that are starting. */
  static void backOff(Random random) throws InterruptedException {
    Thread.sleep(random.nextInt(600));
  }

  static boolean hasKey(int transfer) {
    return transfer % 4 != 0;
  }

  /**
   * Retries a transfer with a key until it commits. Sends any other transfer once, some with a false expected offset.
   */
  void transfer(int number, Random random) throws InterruptedException {
    int amount = 1 + number % 97;
    String records =
        "'records':[{'topic':'debits','key':" + number % ACCOUNTS + ",'value':{'id':" + number + ",'amount':" + -amount
            + "}},{'topic':'credits','key':" + number / 3 % ACCOUNTS + ",'value':{'id':" + number + ",'amount':"
            + amount + "}}]";
    Response response;
    if (hasKey(number)) {
      long deadline = System.nanoTime() + patience.toNanos();
      for (response = write("{" + records + "}", random, "Idempotency-Key", "t" + number); response.status() != 200;
          response = write("{" + records + "}", random, "Idempotency-Key", "t" + number)) {
        assertThat(System.nanoTime() - deadline).as("transfer %d: %s", number, response).isNegative();
        if (!offsets.containsKey(number)) {
          backOff(random);
        }
      }
    } else if (number % 8 == 0) {
      response = write("{" + records
          + ",'commit':{'group':'never',"
          + "'offsets':[{'topic':'debits','partition':0,'next_offset':9,'expected_offset':7}]}}",
          random);
      assertThat(response.status()).isNotEqualTo(200);
      fates.put(number, Fate.REJECTED);
      return;
    } else {
      response = write("{" + records + "}", random);
    }
    fates.put(number,
        response.status() == 200 ? Fate.COMMITTED : response.isRejection() ? Fate.REJECTED : Fate.UNKNOWN);
    if (response.status() == 200) {
      JsonNode first = offsets.putIfAbsent(number, response.body().path("offsets"));
      assertThat(first == null || (response.isReplay() && first.equals(response.body().path("offsets"))))
          .as("transfer %d: %s after %s", number, response, first).isTrue();
    }
  }

  /** Books the next credits of a partition, without an idempotency key. */
  void book(int partition, Random random) throws InterruptedException {
    Response committed =
        send(random, "/consumers/books/offsets?topic=credits&partition=" + partition, "");
    if (committed.status() != 200) {
      return;
    }
    long from = committed.body().path("offsets").path(0).path("offset").asLong(-1);
    Response page =
        send(random, "/topics/credits/partitions/" + partition + "/records?max_records=50&offset="
            + Math.max(0, from), "", "Accept", JSON_RECORDS);
    long next = page.headers().firstValueAsLong("Next-Offset").orElse(-1);
    if (page.status() != 200 || next == Math.max(0, from)) {
      return;
    }
    write("{" + copies(page.body(), "booked") + ",'commit':{'group':'books','offsets':[{'topic':'credits','partition':"
        + partition + ",'next_offset':" + next
        + ",'expected_offset':" + from + "}]}}", random);
  }

  /** Returns the field {@code records} of a write that copies records to a topic. */
  static String copies(JsonNode records, String topic) {
    return "'records':" + records.valueStream()
        .map(
            record -> "{'topic':'" + topic + "','key':" + record.path("key") + ",'value':" + record.path("value") + "}")
        .toList();
  }

  @Override
  public void close() {
    client.shutdownNow();
  }
}
