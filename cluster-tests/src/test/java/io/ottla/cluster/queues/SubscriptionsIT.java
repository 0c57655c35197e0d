package io.ottla.cluster.queues;

import static io.ottla.broker.queue.webhook.TestReceiver.respond;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.standardwebhooks.Webhook;
import com.standardwebhooks.exceptions.WebhookVerificationException;
import io.ottla.broker.coordinator.StatePartition;
import io.ottla.broker.queue.webhook.TestReceiver;
import io.ottla.broker.queue.webhook.TestReceiver.Request;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.InProcessCli;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.SharedCluster;
import io.ottla.cluster.kit.TopicOutcome;
import io.ottla.cluster.kit.Waiting;
import io.ottla.formats.json.JsonDefaults;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/**
 * Push subscriptions on three nodes that may post only to this test's receivers. Each test has a topic, a subscription
 * and a request target of the same name.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("queues")
class SubscriptionsIT {
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final String PASSWORD = "changeit";
  private static final Path KEY_STORE = ClusterHarness.place("SubscriptionsIT.p12");
  private static final TestReceiver RECEIVER = new TestReceiver();
  private static final TestReceiver TLS_RECEIVER = tlsReceiver();
  private static final HttpClient HTTP = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private static final ClusterHarness CLUSTER = ClusterHarness.combined(3).with("replica.lag.time.max.ms", "4000")
      .with("webhook.allowed.destinations",
          "127.0.0.1:" + RECEIVER.port() + ",127.0.0.1:" + TLS_RECEIVER.port() + ",localhost:" + TLS_RECEIVER.port())
      .withFlag("-Djavax.net.ssl.trustStore=" + KEY_STORE).withFlag("-Djavax.net.ssl.trustStorePassword=" + PASSWORD)
      .withFlag("-Djava.net.preferIPv4Stack=true");

  @RegisterExtension
  static final SharedCluster SHARED = new SharedCluster(CLUSTER);

  private Node broker = CLUSTER.brokers().getFirst();

  /** Starts a receiver whose certificate is valid only for the name localhost. */
  private static TestReceiver tlsReceiver() {
    try {
      Files.createDirectories(KEY_STORE.getParent());
      Files.deleteIfExists(KEY_STORE);
      Process keytool = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
          "-genkeypair", "-keyalg", "EC", "-dname", "CN=receiver", "-ext", "san=dns:localhost", "-keystore",
          KEY_STORE.toString(), "-storepass", PASSWORD).start();
      assertThat(keytool.waitFor()).as("the exit code of keytool").isZero();
      KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
      keys.init(KeyStore.getInstance(KEY_STORE.toFile(), PASSWORD.toCharArray()), PASSWORD.toCharArray());
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(keys.getKeyManagers(), null, null);
      return new TestReceiver(context.getServerSocketFactory());
    } catch (IOException | GeneralSecurityException | InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  @AfterAll
  static void closeReceivers() throws IOException {
    RECEIVER.close();
    TLS_RECEIVER.close();
    HTTP.close();
  }

  @Test
  void aRecordArrivesUnchangedWithItsHeadersAndAgainAfterASeek() {
    subscribe("bytes", "");
    byte[] value = new byte[200_000];
    new Random(1).nextBytes(value);
    send(200, "POST", "/topics/bytes/records", value, "Content-Type", "image/png", "Record-Key", "k",
        "Record-Header-Trace", "a b");
    Request first = awaitRequests("bytes", 1).getFirst();
    assertThat(first.body()).isEqualTo(value);
    Map.of("content-type", "image/png", "record-topic", "bytes", "record-partition", "0", "record-offset", "0",
        "record-key", "k", "record-header-trace", "a b", "delivery-count", "1")
        .forEach((name, expected) -> assertThat(first.header(name)).as(name).isEqualTo(expected));
    assertThat(awaitSettled("bytes").path("last_failure").isNull()).isTrue();

    call(204, "POST", "/subscriptions/bytes/seek", "{'to':'earliest'}");
    assertThat(awaitRequests("bytes", 2).getLast().header("webhook-id")).isEqualTo(first.header("webhook-id"));
  }

  @Test
  void aFailingRecordIsRetriedThenDeadLetteredAndCanBeRedriven() {
    RECEIVER.on("/retry", (request, connection) -> respond(connection, request.text().equals("bad") ? 500 : 204));
    createTopic("retry-dead");
    subscribe("retry", ",'retry_ms':[100,100],'dead_letter_topic':'retry-dead'");
    produce("retry", "bad\ngood");
    awaitRequests("retry", 4);
    JsonNode settled = awaitSettled("retry");
    assertThat(settled.at("/counts/dead").asInt()).isEqualTo(1);
    assertThat(settled.at("/last_failure/status").asInt()).isEqualTo(500);
    assertThat(attempts("retry")).containsExactlyInAnyOrder("bad 1", "good 1", "bad 2", "bad 3");
    Waiting.until("the dead letter", PATIENCE, () -> CLUSTER.api(broker).endOffset("retry-dead", 0) == 1);
    HttpResponse<String> letter = send(200, "GET", "/topics/retry-dead/partitions/0/records/0", new byte[0]);
    assertThat(letter.body()).isEqualTo("bad");
    assertThat(letter.headers().firstValue("Record-Header-__dlq.errors.cause")).hasValue("max_deliveries");

    RECEIVER.on("/retry", (_, connection) -> respond(connection, 200));
    assertThat(call(200, "POST", "/subscriptions/retry/redrive", "{}").path("redriven").asInt()).isEqualTo(1);
    awaitRequests("retry", 5);
    awaitSettled("retry");
    assertThat(attempts("retry")).hasSize(5).endsWith("bad 1");
  }

  @Test
  void retryAfterPausesTheSubscriptionUntilItsUrlChanges() {
    RECEIVER.on("/busy",
        (request, connection) -> respond(connection, request.text().equals("a") ? 429 : 200, "Retry-After: 600"));
    subscribe("busy", ",'retry_ms':[100],'max_in_flight':1");
    produce("busy", "a\nb");
    awaitDescription("busy", description -> description.has("throttled_until"));
    Waiting.pause(1_000);
    assertThat(attempts("busy")).containsExactly("a 1");

    put(200, "busy", "busy", url("idle"), ",'retry_ms':[100]");
    assertThat(awaitSettled("busy").has("throttled_until")).isFalse();
    assertThat(attempts("idle")).containsExactlyInAnyOrder("a 2", "b 1");
  }

  @Test
  void status410DisablesTheSubscriptionWithoutCountingTheAttempt() {
    RECEIVER.on("/gone", (_, connection) -> respond(connection, 410));
    subscribe("gone", ",'retry_ms':[]");
    produce("gone", "a");
    awaitDescription("gone", description -> description.path("state").asString().equals("disabled"));
    assertThat(attempts("gone")).containsExactly("a 1");

    RECEIVER.on("/gone", (_, connection) -> respond(connection, 200));
    call(204, "POST", "/subscriptions/gone/resume", "");
    awaitRequests("gone", 2);
    assertThat(awaitSettled("gone").path("state").asString()).isEqualTo("active");
    assertThat(attempts("gone")).containsExactly("a 1", "a 1");
  }

  @Test
  void retentionWaitsOnEveryBrokerUntilTheRecordsAreSettled() {
    String topic = """
        {'replicas_assignments':{'0':[%d],'1':[%d],'2':[%d]},
         'configs':[{'name':'retention.ms','value':'1000'},{'name':'min.insync.replicas','value':'1'}]}"""
        .formatted(CLUSTER.brokers().get(0).id(), CLUSTER.brokers().get(1).id(), CLUSTER.brokers().get(2).id());
    call(201, "PUT", "/topics/held", topic);
    call(201, "PUT", "/topics/not-held", topic);
    put(201, "held", "held", url("held"), "");
    call(204, "POST", "/subscriptions/held/pause", "");
    Waiting.pause(2_000); // the time within which an attempt may still start
    for (String name : List.of("held", "not-held")) {
      call(200, "POST", "/topics/" + name,
          "{'records':[{'partition':0,'value':0},{'partition':1,'value':1},{'partition':2,'value':2}]}");
    }
    Waiting.until("the retention of the other topic", PATIENCE,
        () -> startOffsets("not-held").equals(List.of(1, 1, 1)));
    assertThat(startOffsets("held")).containsExactly(0, 0, 0);

    call(204, "POST", "/subscriptions/held/resume", "");
    awaitRequests("held", 3);
    Waiting.until("the retention of the settled records", PATIENCE,
        () -> startOffsets("held").equals(List.of(1, 1, 1)));
    assertThat(describe("held").at("/counts/lost").asInt(-1)).isZero();
  }

  private List<Integer> startOffsets(String topic) {
    return IntStream.range(0, 3).mapToObj(partition -> CLUSTER.http()
        .getJson(broker.clientUrl() + "/topics/" + topic + "/partitions/" + partition + "/offsets", PATIENCE)
        .path("beginning_offset").asInt(-1)).toList();
  }

  @Test
  void pauseAndDeleteStopAttempts() {
    List<String> names = List.of("paused", "deleted");
    for (String name : names) {
      RECEIVER.on("/" + name, (_, connection) -> respond(connection, 500));
      subscribe(name, ",'retry_ms':" + Collections.nCopies(20, 500));
      produce(name, "old");
    }
    names.forEach(name -> awaitRequests(name, 1));
    call(204, "POST", "/subscriptions/paused/pause", "");
    call(204, "DELETE", "/subscriptions/deleted", "");
    Waiting.pause(2_000); // the time within which an attempt may still start
    List<List<String>> before = names.stream().map(SubscriptionsIT::attempts).toList();
    names.forEach(name -> produce(name, "new"));
    Waiting.pause(1_000);
    assertThat(names.stream().map(SubscriptionsIT::attempts)).isEqualTo(before);
    assertThat(describe("paused").path("state").asString()).isEqualTo("paused");
    assertThat(call(404, "GET", "/subscriptions/deleted", "").path("error_code").asInt()).isEqualTo(40410);

    RECEIVER.on("/paused", (_, connection) -> respond(connection, 200));
    call(204, "POST", "/subscriptions/paused/resume", "");
    awaitSettled("paused");
    assertThat(attempts("paused")).contains("new 1");
  }

  @Test
  void aReceiverThatHangsDelaysNeitherAnotherSubscriptionNorAProducer() {
    CountDownLatch released = new CountDownLatch(1);
    RECEIVER.on("/hangs", (_, connection) -> {
      released.await();
      respond(connection, 200);
    });
    subscribe("hangs", ",'timeout_ms':30000,'max_in_flight':50");
    // The other subscription has the same topic, coordinator, host and port.
    String other = IntStream.iterate(0, i -> i + 1).mapToObj(i -> "other-" + i)
        .filter(name -> statePartition(name) == statePartition("hangs")).findFirst().orElseThrow();
    put(201, other, "hangs", url(other), "");
    produce("hangs", "a\n".repeat(60));
    awaitRequests("hangs", 50);
    produce("hangs", "b");
    awaitRequests(other, 61);
    assertThat(describe("hangs").path("last_failure").isNull()).as("no attempt has timed out").isTrue();
    assertThat(attempts("hangs")).hasSize(50);

    released.countDown();
    awaitSettled("hangs");
    assertThat(attempts("hangs")).hasSize(61);
  }

  @Test
  void aTrustedCertificateMustMatchTheHostOfTheUrl() {
    createTopic("tls");
    produce("tls", "a");
    put(201, "tls", "tls", "https://localhost:" + TLS_RECEIVER.port() + "/match", "");
    awaitSettled("tls");
    put(201, "mismatch", "tls", "https://127.0.0.1:" + TLS_RECEIVER.port() + "/mismatch", ",'retry_ms':[]");
    assertThat(awaitSettled("mismatch").at("/last_failure/error").asString()).contains("TLS handshake");
    assertThat(TLS_RECEIVER.requests()).extracting(Request::target).containsExactly("/match");
  }

  @Test
  void failingReceiversAddNoWarningsToTheLog() throws IOException {
    RECEIVER.on("/fails", (request, connection) -> {
      switch (request.text()) {
        case "reset" -> connection.setSoLinger(true, 0);
        case "garbage" -> TestReceiver.write(connection, "not HTTP\r\n\r\n");
        case "truncated" -> TestReceiver.write(connection, "HTTP/1.1 500 Error\r\nContent-Length: 9\r\n\r\na");
        default -> {
          TestReceiver.write(connection, "HTTP/1.1 200 OK\r\nName: a");
          connection.getInputStream().transferTo(OutputStream.nullOutputStream());
        }
      }
      connection.close();
    });
    subscribe("fails", ",'retry_ms':[100],'timeout_ms':1000,'max_in_flight':40");
    produce("fails", "reset\ngarbage\ntruncated\nstalled\n".repeat(10));
    awaitDescription("fails", description -> description.at("/counts/dead").asInt() == 40);
    assertThat(logs().lines())
        .filteredOn(line -> line.matches(".*(WARN|ERROR).*(ottla-webhook|onErrorDropped|=fails).*"))
        .isEmpty();
  }

  @Test
  void secretsSignDuringARotationAndAppearInNoReadLogOrDump() throws Exception {
    String first = subscribe("secret", "");
    String second =
        call(200, "POST", "/subscriptions/secret/rotate-secret", "{'keep_old_ms':600000}").path("secret").asString();
    Request both = awaitSignatures("secret", 2);
    verify(first, both);
    verify(second, both);
    String third =
        call(200, "POST", "/subscriptions/secret/rotate-secret", "{'keep_old_ms':0}").path("secret").asString();
    Request one = awaitSignatures("secret", 1);
    verify(third, one);
    assertThatThrownBy(() -> verify(second, one)).isInstanceOf(WebhookVerificationException.class);

    InProcessCli dump = InProcessCli.run(ClusterHarness.projectRoot(), CLUSTER.environment(), "metadata", "dump");
    assertThat(dump.out()).as(dump.err()).contains(url("secret"));
    String visible = put(200, "secret", "secret", url("secret"), ",'secret':'" + third + "'") + "" + describe("secret")
        + call(200, "GET", "/subscriptions", "") + call(200, "GET", "/queues", "") + dump.out() + logs();
    assertThat(Stream.of(first, second, third).map(secret -> secret.substring("whsec_".length())))
        .noneMatch(visible::contains);
  }

  @Test
  @Order(Integer.MAX_VALUE) // the killed broker stays down
  void anotherBrokerRepeatsTheAttemptOfAKilledCoordinatorAndContinues() throws Exception {
    String secret = subscribe("failover", ",'retry_ms':" + Collections.nCopies(20, 100) + ",'timeout_ms':3000");
    produce("failover", "before");
    awaitRequests("failover", 1);
    awaitSettled("failover");
    CountDownLatch killed = new CountDownLatch(1);
    RECEIVER.on("/failover", (_, connection) -> {
      killed.await();
      respond(connection, 200);
    });
    Node coordinator = Objects.requireNonNull(CLUSTER.leader("__queue_state", statePartition("failover")));
    broker = CLUSTER.brokers().stream().filter(node -> node.id() != coordinator.id()).findFirst().orElseThrow();
    produce("failover", "during");
    Request interrupted = awaitRequests("failover", 2).get(1);
    coordinator.kill();
    killed.countDown();

    produce("failover", "after");
    awaitSettled("failover");
    assertThat(attempts("failover")).containsOnlyOnce("before 1").contains("after 1", "during 2");
    for (Request request : RECEIVER.requests("/failover")) {
      verify(secret, request);
      assertThat(request.header("webhook-id").equals(interrupted.header("webhook-id")))
          .isEqualTo(request.text().equals("during"));
    }
  }

  private static int statePartition(String subscription) {
    return StatePartition.partitionOf(subscription, 12);
  }

  private static void verify(String secret, Request request) throws Exception {
    new Webhook(secret).verify(request.text(), request.headers());
  }

  private static String logs() throws IOException {
    StringBuilder all = new StringBuilder();
    for (Node node : CLUSTER.nodes()) {
      all.append(Files.readString(node.logFile()));
    }
    return all.toString();
  }

  private static String url(String name) {
    return "http://127.0.0.1:" + RECEIVER.port() + "/" + name;
  }

  /** Returns the body and the delivery count of each request. */
  private static List<String> attempts(String name) {
    return RECEIVER.requests("/" + name).stream()
        .map(request -> request.text() + " " + request.header("delivery-count")).toList();
  }

  private static List<Request> awaitRequests(String name, int count) {
    Waiting.until(count + " requests for " + name, PATIENCE, () -> RECEIVER.requests("/" + name).size() >= count);
    return RECEIVER.requests("/" + name);
  }

  /** Produces records until the coordinator has applied a rotation, and signs with this number of secrets. */
  private Request awaitSignatures(String name, int count) {
    return Waiting.until(count + " signatures", PATIENCE, () -> {
      int before = attempts(name).size();
      produce(name, "é");
      Request request = awaitRequests(name, before + 1).getLast();
      return request.header("webhook-signature").split(" ", -1).length == count ? request : null;
    }, () -> "");
  }

  private JsonNode describe(String name) {
    return CLUSTER.http().getJson(broker.clientUrl() + "/subscriptions/" + name, PATIENCE);
  }

  private JsonNode awaitDescription(String name, Predicate<JsonNode> condition) {
    return Waiting.until("the state of " + name, PATIENCE,
        () -> Optional.of(describe(name)).filter(condition).orElse(null), () -> describe(name).toString());
  }

  private JsonNode awaitSettled(String name) {
    return awaitDescription(name, description -> !description.has("unavailable_partitions")
        && Stream.of("available", "leased", "delayed")
            .allMatch(state -> description.path("counts").path(state).asInt(-1) == 0));
  }

  private void createTopic(String name) {
    assertThat(CLUSTER.api(broker).createTopic(name, 1, 3, PATIENCE).kind()).isEqualTo(TopicOutcome.Kind.ACKNOWLEDGED);
  }

  /** Creates a topic and its subscription, and returns the secret. */
  private String subscribe(String name, String moreFields) {
    createTopic(name);
    return put(201, name, name, url(name), moreFields).path("secret").asString();
  }

  private JsonNode put(int status, String name, String topic, String url, String moreFields) {
    return call(status, "PUT", "/subscriptions/" + name,
        "{'topic':'" + topic + "','url':'" + url + "'" + moreFields + "}");
  }

  private void produce(String topic, String lines) {
    send(200, "POST", "/topics/" + topic + "/records?split=lines", lines.getBytes(UTF_8), "Content-Type", "text/plain");
  }

  /** Sends JSON that is written with single quotes. */
  private JsonNode call(int status, String method, String path, String json) {
    return JsonDefaults.mapper().build().readTree(
        send(status, method, path, json.replace('\'', '"').getBytes(UTF_8), "Content-Type", "application/json").body());
  }

  private HttpResponse<String> send(int status, String method, String path, byte[] body, String... headers) {
    HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(broker.clientUrl() + path)).timeout(PATIENCE)
        .method(method, HttpRequest.BodyPublishers.ofByteArray(body));
    HttpResponse<String> response = HTTP
        .sendAsync((headers.length == 0 ? request : request.headers(headers)).build(),
            HttpResponse.BodyHandlers.ofString())
        .join();
    assertThat(response.statusCode()).as("%s %s: %s", method, path, response.body()).isEqualTo(status);
    return response;
  }
}
