package io.ottla.cluster.stored;

import static io.ottla.cluster.kit.JsonAssertions.assertIncludes;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cli.client.HttpTransport.Result;
import io.ottla.cli.client.Reply;
import io.ottla.cluster.kit.Account;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Http;
import io.ottla.cluster.kit.UnansweredException;
import io.ottla.cluster.kit.Waiting;
import io.ottla.cluster.stored.Contents.Exchange;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.util.RawValue;

/** Compares a running {@link StoredCluster} with its expected {@link Contents}, through the clients' protocols. */
final class ContentsCheck {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final String BINARY = "application/vnd.kafka.binary.v2+json";

  private final StoredCluster stored;
  private final ClusterHarness cluster;

  ContentsCheck(StoredCluster stored) {
    this.stored = stored;
    cluster = stored.cluster();
  }

  /** Checks everything that does not change the cluster. */
  void checkReads() {
    Contents contents = stored.contents();
    contents.records().forEach((partition, expected) -> eventually(
        () -> assertThat(summarize(partition)).as("the records of %s", partition).isEqualTo(expected)));
    contents.reads().forEach(this::check);
    contents.passwords().forEach(this::authenticate);
  }

  /** Waits until every replica of every topic is in sync. */
  void checkReplicas() {
    for (String topic : cluster.api(cluster.brokers().getFirst()).topics()) {
      Waiting.until("all replicas of " + topic + " are in sync", LIMIT, () -> cluster.isInSync(topic));
    }
  }

  /** Checks that the cluster continues from its stored state. The reads have other results afterwards. */
  void checkWrites() {
    stored.contents().writes().forEach(this::check);
    stored.contents().deliveries().forEach(this::checkDeliveries);
  }

  /** Coordinators load their state, and end expired leases and transactions, after the broker has become ready. */
  private static void eventually(ThrowingRunnable assertion) {
    Awaitility.await().pollDelay(Duration.ZERO).pollInSameThread().atMost(LIMIT)
        .ignoreException(UnansweredException.class).untilAsserted(assertion);
  }

  /** Returns the offset range, the number and the digest of the committed records of {@code TOPIC/PARTITION}. */
  private String summarize(String partition) throws NoSuchAlgorithmException {
    String base = url(cluster) + "/topics/";
    String url = base + partition.replace("/", "/partitions/");
    JsonNode configs =
        cluster.http().getJson(base + partition.substring(0, partition.indexOf('/')), LIMIT).path("configs");
    // A broker of the last release has only JSON keys, and lacks the setting.
    assertThat(configs.path("key.format").asString("json")).as("the key format of %s", partition).isEqualTo("json");
    boolean compacted = configs.path("cleanup.policy").asString().contains("compact");
    JsonNode range = cluster.http().getJson(url + "/offsets", LIMIT);
    long start = range.path("beginning_offset").asLong();
    long end = range.path("end_offset").asLong();
    SequencedMap<String, String> lines = new LinkedHashMap<>();
    for (long offset = start; offset < end;) {
      String page = url + "/records?isolation=read_committed&offset=" + offset;
      Reply reply = Http.answered(page, cluster.http().get(page, BINARY, LIMIT));
      // Compaction may remove the earlier records of a key at any time.
      reply.json().forEach(one -> lines.putLast(one.path(compacted ? "key" : "offset").asString(), line(one)));
      long next = reply.headers().firstValueAsLong("Next-Offset").orElseThrow();
      assertThat(next).as("the offset after %s", page).isGreaterThan(offset);
      offset = next;
    }
    byte[] digest = MessageDigest.getInstance("SHA-256").digest(String.join("\n", lines.values()).getBytes(UTF_8));
    return "%d..%d %d %s".formatted(start, end, lines.size(), HexFormat.of().formatHex(digest, 0, 8));
  }

  private static String line(JsonNode record) {
    return List.of("offset", "timestamp", "key", "value").stream().map(field -> record.path(field).asString("null"))
        .collect(Collectors.joining(" "))
        + record.path("headers").valueStream()
            .map(header -> " " + header.path("key").asString() + "=" + header.path("value").asString("null"))
            .collect(Collectors.joining());
  }

  private void check(Exchange exchange) {
    if (exchange.method().equals("GET")) {
      eventually(() -> compare(exchange, send(exchange)));
    } else {
      compare(exchange, send(exchange));
    }
  }

  private static void compare(Exchange exchange, Reply reply) {
    assertThat(reply.status()).as("%s: %s", exchange.request(), reply.text()).isEqualTo(exchange.status());
    if (exchange.response() != null) {
      assertIncludes(reply.json(), exchange.response(), exchange.request() + " ");
    }
  }

  /** Retries a request for as long as it fails without an effect, such as during a leader election. */
  private Reply send(Exchange exchange) {
    String url = url(exchange.atSource() ? stored.source() : cluster) + exchange.path();
    return Waiting.until(exchange.request(), LIMIT, () -> {
      Result result = exchange.method().equals("GET") ? cluster.http().get(url, "*/*", LIMIT)
          : cluster.http().send(exchange.method(), url, new RawValue(Objects.requireNonNullElse(exchange.body(), "{}")),
              Objects.requireNonNullElse(exchange.headers(), Map.of()), LIMIT);
      if (!(result instanceof Result.Responded(Reply reply))) {
        throw new AssertionError(exchange.request() + ": " + result);
      }
      if (reply.status() == 503 && reply.outcome().equals("refused")) {
        throw new UnansweredException(reply.text());
      }
      return reply;
    }, () -> "");
  }

  /** Leases all available records of a queue. A new dead letter of the stored queue must also be redriven. */
  private void checkDeliveries(String queue, List<String> expected) {
    String path = "/queues/" + queue;
    SortedMap<Long, JsonNode> received = new TreeMap<>();
    JsonNode page;
    do {
      int waitMs = received.size() < expected.size() ? 30_000 : 100;
      page = post(path + "/receive?max_records=100&format=binary&timeout=" + waitMs, "{}");
      page.forEach(one -> received.put(one.path("offset").asLong(), one));
    } while (!page.isEmpty());
    assertThat(received.values()).as("the deliveries of %s", queue)
        .map(one -> "offset %s, delivery %s".formatted(one.path("offset"), one.path("delivery_count")))
        .isEqualTo(expected);
    if (cluster.http().getJson(url(cluster) + path, LIMIT).hasNonNull("dead_letter_topic")) {
      post(path + "/reject", "{\"receipts\":[" + received.firstEntry().getValue().path("receipt") + "]}");
      eventually(() -> assertThat(post(path + "/redrive", "{}").path("redriven").asInt()).isOne());
    }
  }

  private JsonNode post(String path, String body) {
    Reply reply = send(new Exchange("POST " + path, false, null, body, 200, null));
    assertThat(reply.ok()).as("POST %s: %s", path, reply.text()).isTrue();
    return reply.json();
  }

  /** Authenticates over HTTP, and with each of the user's SCRAM credentials over the Kafka protocol. */
  private void authenticate(String user, String password) {
    Http http = new Http(new Account(user, password));
    eventually(() -> assertThat(http.getJson(url(cluster) + "/ottla/v1/me", LIMIT).path("principal").asString())
        .isEqualTo("User:" + user));
    cluster.http().getJson(url(cluster) + "/v3/clusters/-/users", LIMIT).path("data").valueStream()
        .filter(one -> one.path("user_name").asString().equals(user))
        .flatMap(one -> one.path("scram_mechanisms").valueStream()).forEach(mechanism -> {
          try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers(), "security.protocol",
              "SASL_PLAINTEXT", "sasl.mechanism", mechanism.asString(), "sasl.jaas.config",
              "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"%s\" password=\"%s\";"
                  .formatted(user, password)))) {
            assertThat(admin.describeCluster().clusterId()).as("%s of %s", mechanism, user).succeedsWithin(LIMIT);
          }
        });
  }

  private static String url(ClusterHarness cluster) {
    return cluster.brokers().getFirst().clientUrl();
  }
}
