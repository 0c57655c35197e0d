package io.ottla.broker.queue.webhook;

import static io.ottla.broker.queue.webhook.TestReceiver.respond;
import static io.ottla.broker.queue.webhook.TestReceiver.write;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import com.standardwebhooks.exceptions.WebhookVerificationException;
import io.ottla.broker.boot.TestCertificate;
import io.ottla.broker.queue.core.Lease;
import io.ottla.broker.queue.core.Message;
import io.ottla.broker.queue.webhook.TestReceiver.Request;
import io.ottla.broker.queue.webhook.WebhookSender.Result;
import io.ottla.broker.records.decode.DecodedField;
import io.ottla.broker.records.decode.DecodedRecord;
import io.ottla.common.config.AllowedDestination;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.QueueSettings;
import io.ottla.common.metadata.queue.Webhook;
import io.ottla.common.random.SecureRandomSource;
import io.ottla.common.record.Header;
import io.ottla.common.record.Record;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Posts to receivers on loopback. Every name resolves to loopback without DNS. */
@Timeout(value = 25, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class WebhookClientTest {
  /** Longer than the timeout of a test, so that a test fails if an attempt has to wait for it. */
  private static final int NO_TIMEOUT_MS = 30_000;
  private static final String SECRET = WebhookSignature.newSecret(new SecureRandomSource());
  private static final UUID QUEUE_ID = new UUID(1, 2);
  private static final Logger ROOT = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);

  private DecodedRecord decoded = DecodedRecord.UNCHANGED;
  private final TestReceiver receiver = new TestReceiver();
  private final long nowMs = System.currentTimeMillis();
  private final List<String> lookups = new CopyOnWriteArrayList<>();
  private final List<Result> observed = new CopyOnWriteArrayList<>();
  private final WebhookClient client = new WebhookClient(
      new Destinations(new DestinationRules(List.of(AllowedDestination.valueOf("127.0.0.1"))), List::of, host -> {
        lookups.add(host);
        return new InetAddress[] {TestReceiver.LOOPBACK};
      }), () -> nowMs, observed::add);
  private final List<String> warnings = new CopyOnWriteArrayList<>();
  /** Collects the events that a node would log with the levels in {@code node.properties}. */
  private final AppenderBase<ILoggingEvent> log = new AppenderBase<>() {
    @Override
    protected void append(ILoggingEvent event) {
      Level threshold = Stream.of("reactor.netty.http.client", "reactor.netty.channel.FluxReceive")
          .anyMatch(event.getLoggerName()::startsWith) ? Level.ERROR : Level.WARN;
      if (event.getLevel().isGreaterOrEqual(threshold) && event.getThreadName().startsWith("ottla-webhook")) {
        warnings.add(event.getLoggerName() + ": " + event);
      }
    }
  };

  @BeforeEach
  void captureLog() {
    log.start();
    ROOT.addAppender(log);
  }

  @AfterEach
  void noReceiverCausesALogMessage() throws IOException {
    client.close();
    receiver.close();
    ROOT.detachAppender(log);
    assertThat(warnings).isEmpty();
  }

  private String url(String target) {
    return "http://receiver.test:" + receiver.port() + target;
  }

  private static Webhook webhook(String url, int timeoutMs) {
    return new Webhook(url, timeoutMs, Webhook.State.ACTIVE, SECRET, null, 0);
  }

  private static Record record(String value, Header... headers) {
    return new Record(7, 1234, null, value.getBytes(UTF_8), List.of(headers));
  }

  private static Header header(String name, String value) {
    return new Header(name, value.getBytes(UTF_8));
  }

  private Result send(Webhook webhook, Record record, int generation, int deliveryCount) {
    QueueDefinition subscription = new QueueDefinition("hook", QUEUE_ID, 1, QUEUE_ID, 0, "earliest", generation,
        List.of(), new QueueSettings(20_000, 1, List.of(), null, 10), webhook);
    return client.send(subscription, webhook, new WebhookContent("orders", decoded),
        new Message(new Lease(generation, 2, record.offset(), deliveryCount), record, deliveryCount, 0));
  }

  private Result send(String url, int timeoutMs) {
    return send(webhook(url, timeoutMs), record("{}"), 0, 1);
  }

  private Result send(TestReceiver.Handler handler) {
    receiver.on("/", handler);
    return send(url("/"), NO_TIMEOUT_MS);
  }

  private Request delivered(Webhook webhook, Record record, int generation, int deliveryCount) {
    assertThat(send(webhook, record, generation, deliveryCount).status()).isEqualTo(200);
    return receiver.requests().getLast();
  }

  private Request delivered(Record record) {
    return delivered(webhook(url("/"), NO_TIMEOUT_MS), record, 0, 1);
  }

  @Test
  void theSignatureCoversTheDecodedValue() throws Exception {
    decoded = new DecodedRecord(new DecodedField.Failed("at /ü\r\nX-Injected: 1"),
        new DecodedField.Json(5, "shop.Deleted", "{\"id\":7}".getBytes(UTF_8)));
    Request request = delivered(record("stored", header("content-type", "application/avro")));
    assertThat(request.text()).isEqualTo("{\"id\":7}");
    verify(SECRET, request);
    assertThat(request.header("content-type")).isEqualTo("application/json");
    assertThat(request.header("record-value-schema-id")).isEqualTo("5");
    assertThat(request.header("record-value-message")).isEqualTo("shop.Deleted");
    assertThat(request.header("record-key-decode-error")).isEqualTo("at /???X-Injected: 1");
  }

  private static void verify(String secret, Request request) throws Exception {
    new com.standardwebhooks.Webhook(secret).verify(request.text(), request.headers());
  }

  /** Writes the text repeatedly, and counts down when the client has closed the connection. */
  private static void repeat(Socket connection, String text, CountDownLatch closed) throws IOException {
    try {
      while (true) {
        write(connection, text);
      }
    } finally {
      closed.countDown();
    }
  }

  @Test
  void anAttemptPostsTheValueUnchangedWithTheRecordsHeaders() {
    byte[] value = new byte[300_000];
    new Random(1).nextBytes(value);
    Request request = delivered(webhook(url("//a%2Fb?c=d%20e"), NO_TIMEOUT_MS), new Record(7, 1234, "k".getBytes(UTF_8),
        value,
        List.of(header("content-type", "image/png"), header("trace", "1"), header("trace", "2"), header("ce_id", "é"))),
        0, 3);
    assertThat(request.method()).isEqualTo("POST");
    assertThat(request.target()).isEqualTo("//a%2Fb?c=d%20e");
    assertThat(request.body()).isEqualTo(value);
    Map.of("host", "receiver.test:" + receiver.port(), "content-type", "image/png", "record-topic", "orders",
        "record-partition", "2", "record-offset", "7", "record-timestamp", "1234", "record-key", "k",
        "record-header-trace", "1,2", "ce-id", "%C3%A9", "delivery-count", "3")
        .forEach((name, expected) -> assertThat(request.header(name)).as(name).isEqualTo(expected));
    assertThat(observed).extracting(Result::status).containsExactly(200);
  }

  @Test
  void withoutAStoredContentTypeOnlyJsonIsDeclaredAsJson() {
    assertThat(delivered(record(" {\"a\": 1}")).header("content-type")).isEqualTo("application/json");
    for (String value : List.of("{\"a\":", "{} {}", "")) {
      assertThat(delivered(record(value)).header("content-type")).as(value).isEqualTo("application/octet-stream");
    }
  }

  @Test
  void jsonThatWasProducedAsAFormIsDeclaredAsJsonAndKeepsItsBytes() {
    String form = "application/x-www-form-urlencoded";
    Map.of("{\"a\": 1}\n", "application/json", "a=1", form).forEach((value, type) -> {
      Request request =
          delivered(new Record(7, 1234, null, value.getBytes(UTF_8), List.of(header("content-type", form))));
      assertThat(request.header("content-type")).isEqualTo(type);
      assertThat(request.text()).isEqualTo(value);
    });
  }

  @Test
  void aTombstoneHasAnEmptySignedBody() throws Exception {
    Request request = delivered(new Record(7, 1234, new byte[1], null, List.of()));
    assertThat(request.body()).isEmpty();
    assertThat(request.header("record-tombstone")).isEqualTo("true");
    verify(SECRET, request);
  }

  @Test
  void theIdOfARecordIsTheSameInEveryAttemptAndReplay() {
    String id = delivered(record("a")).header("webhook-id");
    assertThat(id).matches("[\\w-]+");
    assertThat(delivered(webhook(url("/"), NO_TIMEOUT_MS), record("a"), 5, 2).header("webhook-id")).isEqualTo(id);
    assertThat(delivered(new Record(8, 1234, null, null, List.of())).header("webhook-id")).isNotEqualTo(id);
  }

  @Test
  void customHeadersAreSentAndCanReplaceTheUserAgent() throws Exception {
    Request request = delivered(webhook(url("/"), NO_TIMEOUT_MS).sending(
        List.of(new Webhook.Header("Authorization", "Bearer t"), new Webhook.Header("user-agent", "shop"))),
        record("{}"), 0, 1);
    assertThat(List.of(request.header("authorization"), request.header("user-agent")))
        .containsExactly("Bearer t", "shop");
    verify(SECRET, request);
  }

  @Test
  void theOldSecretAlsoSignsUntilTheRotationEnds() throws Exception {
    String old = WebhookSignature.newSecret(new SecureRandomSource());
    Request during = delivered(new Webhook(url("/"), NO_TIMEOUT_MS, Webhook.State.ACTIVE, SECRET, old, nowMs + 1),
        record("ü"), 0, 1);
    verify(SECRET, during);
    verify(old, during);
    Request after =
        delivered(new Webhook(url("/"), NO_TIMEOUT_MS, Webhook.State.ACTIVE, SECRET, old, nowMs), record("ü"), 0, 1);
    verify(SECRET, after);
    assertThatThrownBy(() -> verify(old, after)).isInstanceOf(WebhookVerificationException.class);
  }

  @Test
  void aRecordCannotSetOrSplitTheHeadersOfTheRequest() throws Exception {
    Request request = delivered(new Record(7, 1234, "k\r\nAdded: 1".getBytes(UTF_8), "body".getBytes(UTF_8),
        List.of(header("split", "a\r\nAdded: 1"), header("name\r\nAdded", "1"), header("nul", "a\0b"),
            header("content-type", "text/plain\r\nAdded: 1"), header("ce_type", "a\r\nAdded: 1"),
            header("Host", "other"),
            header("Content-Length", "1"), header("Transfer-Encoding", "chunked"), header("webhook-signature", "v1,a"),
            header("text", "${a} $(b) <c> %0d%0a"), header("large", "a".repeat(100_000)))));
    assertThat(request.headers()).containsOnlyKeys("host", "accept", "user-agent", "content-type", "content-length",
        "webhook-id", "webhook-timestamp", "webhook-signature", "delivery-count", "record-topic", "record-partition",
        "record-offset", "record-timestamp", "record-key-base64", "ce-type", "record-header-host",
        "record-header-content-length", "record-header-transfer-encoding", "record-header-webhook-signature",
        "record-header-text", "record-base64-header-split", "record-base64-header-nul",
        "record-base64-header-content-type").allSatisfy((_, values) -> assertThat(values).hasSize(1));
    assertThat(request.header("ce-type")).isEqualTo("a%0D%0AAdded:%201");
    assertThat(request.header("record-base64-header-nul")).isEqualTo("YQBi");
    assertThat(request.header("record-header-text")).isEqualTo("${a} $(b) <c> %0d%0a");
    assertThat(request.header("content-type")).isEqualTo("application/octet-stream");
    assertThat(request.text()).isEqualTo("body");
    verify(SECRET, request);
  }

  @Test
  void everyAttemptResolvesTheNameButConnectionsAreReused() {
    for (int i = 0; i < 20; i++) {
      delivered(record("a"));
    }
    assertThat(lookups).hasSize(20).containsOnly("receiver.test");
    assertThat(receiver.connections()).isLessThan(20);
  }

  @ParameterizedTest
  @ValueSource(ints = {301, 302, 303, 307, 308})
  void aRedirectIsNotFollowed(int status) {
    assertThat(send((_, connection) -> respond(connection, status,
        "Location: http://127.0.0.1:" + receiver.port() + "/moved")).status()).isEqualTo(status);
    assertThat(receiver.requests()).hasSize(1);
  }

  @Test
  void aFailureHasItsStatusAndRetryAfterButNothingOfItsBody() {
    assertThat(send((_, connection) -> write(connection,
        "HTTP/1.1 503 private\r\nRetry-After: 7\r\nContent-Length: 7\r\n\r\nprivate")))
        .isEqualTo(new Result(503, "The receiver responded with status 503.", 7_000));
  }

  @Test
  void interimResponsesAreSkipped() {
    assertThat(send((_, connection) -> {
      write(connection, "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 103 Early Hints\r\nLink: </a>\r\n\r\n");
      respond(connection, 202);
    }).status()).isEqualTo(202);
    assertThat(send((_, connection) -> respond(connection, 500)).status()).isEqualTo(500);
  }

  @Test
  void aResponseMayHaveLargeHeaders() {
    assertThat(send((_, connection) -> respond(connection, 200, "Set-Cookie: a=" + "b".repeat(20_000))).status())
        .isEqualTo(200);
  }

  @ParameterizedTest
  @ValueSource(strings = {"Content-Length: 1000000000000", "Transfer-Encoding: chunked", "Connection: close"})
  void anEndlessBodyIsAbandonedAndTheStatusCounts(String framing) throws Exception {
    CountDownLatch closed = new CountDownLatch(1);
    assertThat(send((_, connection) -> {
      write(connection, "HTTP/1.1 200 OK\r\n" + framing + "\r\n\r\n");
      repeat(connection, "1000\r\n" + "a".repeat(0x1000) + "\r\n", closed);
    }).status()).isEqualTo(200);
    closed.await();
    assertThat(send((_, connection) -> respond(connection, 500)).status()).isEqualTo(500);
  }

  @ParameterizedTest
  @ValueSource(strings = {"Name: value\r\n", "\r\nHTTP/1.1 100 Continue\r\n"})
  void endlessHeadersAndEndlessInterimResponsesAreAbandoned(String text) throws Exception {
    CountDownLatch closed = new CountDownLatch(1);
    assertThat(send((_, connection) -> {
      write(connection, "HTTP/1.1 100 Continue\r\n");
      repeat(connection, text, closed);
    }).status()).isNull();
    closed.await();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "not HTTP\r\n\r\n", "HTTP/1.1 101 Switching Protocols\r\n\r\n", "HTTP/1.1 200 OK\r\nName",
          "HTTP/1.1 200 OK\r\nContent-Length: x\r\n\r\n"})
  void anInvalidResponseIsAFailureWithoutAStatus(String response) {
    assertThat(send((_, connection) -> {
      write(connection, response);
      connection.close();
    })).isEqualTo(new Result(null, "The receiver closed the connection without a valid response.", 0));
    assertThat(receiver.requests()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"Content-Length: 0\r\n\r\nHTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nab",
      "Content-Length: 9\r\n\r\nab",
      "Transfer-Encoding: chunked\r\n\r\nnot a chunk\r\n"})
  void theStatusCountsIfTheRestOfTheResponseIsInvalid(String rest) {
    assertThat(send((_, connection) -> {
      write(connection, "HTTP/1.1 500 Error\r\n" + rest);
      connection.close();
    }).status()).isEqualTo(500);
  }

  @Test
  void aConnectionResetIsAFailureWithoutAStatus() {
    assertThat(send((_, connection) -> {
      connection.setSoLinger(true, 0);
      connection.close();
    }).status()).isNull();
  }

  @Test
  void aClosedPortIsAFailureWithoutAStatus() throws IOException {
    try (Socket notListening = new Socket()) {
      notListening.bind(new InetSocketAddress(TestReceiver.LOOPBACK, 0));
      assertThat(send("http://receiver.test:" + notListening.getLocalPort(), 5_000).status()).isNull();
    }
  }

  @Test
  @Tag("queues")
  void theTimeoutCoversTheWholeAttemptEvenIfBytesKeepArriving() throws Exception {
    delivered(record("loads the client's classes"));
    CountDownLatch closed = new CountDownLatch(2);
    for (String target : List.of("/head", "/body")) {
      receiver.on(target, (_, connection) -> {
        write(connection, "HTTP/1.1 200 OK\r\n" + (target.equals("/head") ? "Name: " : "\r\n"));
        try {
          do {
            write(connection, "a");
          } while (!closed.await(50, TimeUnit.MILLISECONDS));
        } finally {
          closed.countDown();
        }
      });
    }
    assertThat(send(url("/head"), 1_000)).isEqualTo(new Result(null, "The receiver did not respond in time.", 0));
    assertThat(send(url("/body"), 2_000).status()).isEqualTo(200);
    closed.await();
  }

  @Test
  @Tag("queues")
  void nothingIsSentToAReceiverWithAnUntrustedCertificate() throws Exception {
    TestCertificate certificate = TestCertificate.of("localhost");
    try (TestReceiver secure = new TestReceiver(certificate.trusting(certificate).getServerSocketFactory())) {
      assertThat(send("https://localhost:" + secure.port(), NO_TIMEOUT_MS))
          .isEqualTo(new Result(null, "The TLS handshake failed. Check the receiver's certificate.", 0));
      assertThat(secure.requests()).isEmpty();
    }
  }
}
