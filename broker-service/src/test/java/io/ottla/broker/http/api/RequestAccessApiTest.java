package io.ottla.broker.http.api;

import static io.ottla.broker.http.api.ClosedServer.PASSWORD;
import static io.ottla.broker.http.api.ClosedServer.basic;
import static io.ottla.broker.http.api.ClosedServer.deny;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ottla.common.memory.MemoryUse;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.record.Record;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.QuotaEntity;
import io.ottla.common.security.ResourceType;
import io.ottla.common.security.User;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Revocation, quotas and disconnects as an HTTP client sees them. */
@Timeout(120)
@Tag("always")
class RequestAccessApiTest {
  private static final String V2 = "application/vnd.kafka.v2+json";
  private static final String RECORDS = "application/vnd.kafka.json.v2+json";
  private static final String CONSUMER = "/consumers/ga/instances/c";
  private static final MetadataRecord DISABLE = new MetadataRecord.UserRecord(
      new User("alice", ClosedServer.VERIFIER, false));

  private static ClosedServer server;
  private static int users;

  @BeforeAll
  static void start() throws Exception {
    server = new ClosedServer(Map.of());
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @BeforeEach
  void reset() {
    server.reset();
  }

  private static void until(Callable<Boolean> condition) {
    await().atMost(Duration.ofSeconds(60)).until(condition);
  }

  /** Sends a GET as alice and returns when the broker has started to read. */
  private static Future<HttpResponse<String>> waiting(String path) {
    server.cluster.readsWait = true;
    server.cluster.reads.clear();
    FutureTask<HttpResponse<String>> response = new FutureTask<>(() -> server.get("alice", path + "?timeout=60000"));
    Thread.startVirtualThread(response);
    until(() -> !server.cluster.reads.isEmpty());
    return response;
  }

  private static void append(String value) {
    server.cluster.log
        .add(new Record(server.cluster.log.size(), 1, null, ("\"" + value + "\"").getBytes(UTF_8), List.of()));
  }

  private static void subscribe(String user) throws Exception {
    server.send(user, "POST", "/consumers/ga", V2, "{\"name\":\"c\",\"format\":\"json\"}");
    assertThat(server.send(user, "POST", CONSUMER + "/subscription", V2, "{\"topics\":[\"a-1\"]}").statusCode())
        .isEqualTo(204);
  }

  private static String head(String user, String method, String path) {
    return method + " " + path + " HTTP/1.1\r\nHost: localhost\r\nAuthorization: " + basic(user, PASSWORD) + "\r\n";
  }

  // ---- revocation

  @ParameterizedTest
  @ValueSource(strings = {"/topics/a-1/records", "/topics/a-1/partitions/0/records", CONSUMER + "/records"})
  void aWaitingRequestOfADisabledUserEndsWithAChallenge(String path) throws Exception {
    subscribe("alice");
    Future<HttpResponse<String>> response = waiting(path);
    server.cluster.change(List.of(DISABLE));
    assertThat(response.get().statusCode()).isEqualTo(401);
    assertThat(response.get().headers().allValues("WWW-Authenticate")).singleElement().asString().startsWith("Basic");
  }

  @ParameterizedTest
  @ValueSource(strings = {"credential", "group", "topic"})
  void aRevokedPollNeitherDeliversNorConsumesALaterRecord(String revoked) throws Exception {
    subscribe("alice");
    Future<HttpResponse<String>> response = waiting(CONSUMER + "/records");
    MetadataRecord change = switch (revoked) {
      case "group" -> deny("alice", AclOperation.READ, ResourceType.GROUP, "ga");
      case "topic" -> deny("alice", AclOperation.READ, ResourceType.TOPIC, "a-1");
      default -> DISABLE;
    };
    server.cluster.change(List.of(change));
    append("later");
    assertThat(response.get().statusCode()).as(response.get().body()).isEqualTo(change.equals(DISABLE) ? 401 : 403);

    server.cluster.change(List.of(change instanceof MetadataRecord.AclRecord(var acl)
        ? new MetadataRecord.RemoveAcl(acl)
        : new MetadataRecord.UserRecord(new User("alice", ClosedServer.VERIFIER, true))));
    assertThat(server.get("alice", CONSUMER + "/records?timeout=30000").body()).contains("later");
  }

  @ParameterizedTest
  @ValueSource(ints = {40101, 40301})
  void anIdleProduceStreamEndsWithTheReason(int code) throws Exception {
    URI at = server.uri("/");
    try (Socket socket = server.certificate.trusted().getSocketFactory().createSocket(at.getHost(), at.getPort())) {
      String record = "{\"value\":{\"type\":\"JSON\",\"data\":1}}";
      socket.getOutputStream().write((head("alice", "POST", "/v3/clusters/c1/topics/a-1/records")
          + "Content-Type: application/json\r\nConnection: close\r\nTransfer-Encoding: chunked\r\n\r\n"
          + Integer.toHexString(record.length()) + "\r\n" + record + "\r\n").getBytes(UTF_8));
      until(() -> !server.cluster.produced.isEmpty());
      server.cluster
          .change(List.of(code == 40101 ? DISABLE : deny("alice", AclOperation.WRITE, ResourceType.TOPIC, "a-1")));
      StringBuilder reports = new StringBuilder();
      for (int next = 0; next >= 0 && reports.indexOf("\"refused\"") < 0;) {
        next = socket.getInputStream().read();
        reports.append((char) next);
      }
      assertThat(reports).contains("\"error_code\":200", "\"error_code\":" + code);
    }
  }

  // ---- disconnects

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theSocketOfAWaitingReadIsClosedWhenItsClientDisconnects(boolean reset) throws Exception {
    FakeCluster cluster = ApiServer.freshCluster();
    cluster.readsWait = true;
    until(() -> ApiServer.memory().used(MemoryUse.READ) == 0);
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), ApiServer.port())) {
      socket.setSoLinger(reset, 0);
      socket.getOutputStream()
          .write("GET /topics/orders/partitions/0/records?timeout=60000 HTTP/1.1\r\nHost: localhost\r\n\r\n"
              .getBytes(UTF_8));
      until(() -> !cluster.reads.isEmpty());
      assertThat(ApiServer.memory().used(MemoryUse.READ)).isPositive();
    }
    until(() -> ApiServer.memory().used(MemoryUse.READ) == 0);
    cluster.reset();
  }

  // ---- quotas

  /** Creates a user with an unused token bucket. */
  private static String userWithQuota(String quota) {
    String user = "user-" + ++users;
    server.cluster.change(List.of(new MetadataRecord.UserRecord(new User(user, ClosedServer.VERIFIER, true)),
        ClosedServer.allow(user, AclOperation.ALL, ResourceType.TOPIC, "a-1"),
        ClosedServer.allow(user, AclOperation.READ, ResourceType.GROUP, "ga"),
        new MetadataRecord.QuotaRecord(new QuotaEntity(user, null, null), quota, 1_000.0)));
    return user;
  }

  private static String body(String path) {
    String value = "x".repeat(20_000);
    String document = "\"value\":{\"type\":\"STRING\",\"data\":\"" + value + "\"}}";
    return path.endsWith(":batch") ? "{\"entries\":[{\"id\":\"1\"," + document + "]}"
        : path.startsWith("/v3") ? "{" + document : "{\"records\":[{\"value\":\"" + value + "\"}]}";
  }

  private static byte[] gzip(String text) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (GZIPOutputStream out = new GZIPOutputStream(bytes)) {
      out.write(text.getBytes(UTF_8));
    }
    return bytes.toByteArray();
  }

  @ParameterizedTest
  @ValueSource(strings = {"/topics/a-1", "/%74opics/a-1", "/topics;a/a-1/partitions/0",
      "/v3/clusters/c1/topics/a-1/%72ecords", "/v3/clusters/c1/topics/a-1/records:batch"})
  void aProduceCountsWithItsInflatedSizeHoweverItsPathIsSpelled(String path) throws Exception {
    String user = userWithQuota("producer_byte_rate");
    HttpRequest request = server.as(user, path).header("Content-Encoding", "gzip")
        .header("Content-Type", path.startsWith("/v3") ? "application/json" : RECORDS)
        .POST(HttpRequest.BodyPublishers.ofByteArray(gzip(body(path)))).build();
    assertThat(server.send(request).statusCode()).isIn(200, 207);
    HttpResponse<String> second = server.send(request);
    assertThat(second.statusCode()).isEqualTo(429);
    assertThat(second.headers().firstValueAsLong("Retry-After").orElse(0)).isGreaterThan(1);
    assertThat(server.cluster.produced).hasSize(1);
  }

  @Test
  void deadLettersNeedTheCallersAclAndCountTowardItsQuota() throws Exception {
    String user = userWithQuota("producer_byte_rate");
    String path = "/topics/a-1/records?dead_letter_topic=a-2";
    server.cluster.change(List.of(ClosedServer.allow(user, AclOperation.READ, ResourceType.TOPIC, "a-2")));
    assertThat(server.send(user, "POST", path, "application/x-ndjson", "1\nx").statusCode()).isEqualTo(503);
    assertThat(server.cluster.log).isEmpty();

    server.cluster.change(List.of(ClosedServer.allow(user, AclOperation.WRITE, ResourceType.TOPIC, "a-2")));
    // The body is within the quota, and the headers of its dead letters are not.
    assertThat(server.send(user, "POST", path, "application/x-ndjson", "x\n".repeat(200)).statusCode()).isEqualTo(200);
    assertThat(server.send(user, "POST", path, "application/x-ndjson", "1").statusCode()).isEqualTo(429);
  }

  @ParameterizedTest
  @ValueSource(strings = {"/topics/a-1/records;a?offset=earliest", "/topics/a-1/partitions/0/record%73?offset=0",
      CONSUMER + "/records;a"})
  void aReadCountsHoweverItsPathIsSpelled(String path) throws Exception {
    String user = userWithQuota("consumer_byte_rate");
    subscribe(user);
    append("x".repeat(20_000));
    String get = head(user, "GET", path);
    assertThat(server.raw(get + "\r\n" + get + "Connection: close\r\n\r\n")).startsWith("HTTP/1.1 200")
        .contains("HTTP/1.1 429", "consumer_byte_rate");
  }

  @Test
  void deletingRecordsIsNotAProduce() throws Exception {
    String user = userWithQuota("producer_byte_rate");
    server.send(user, "POST", "/topics/a-1", RECORDS, body(""));
    assertThat(server.send(user, "POST", "/v3/clusters/c1/topics/a-1/partitions/0/records:delete", "application/json",
        "{\"before_offset\":1}").statusCode()).isEqualTo(200);
  }

  @Test
  void aUserWhoMayOnlyWriteToATopicLearnsTheMetadataLevel() throws Exception {
    server.cluster.change(List.of(ClosedServer.allow("bob", AclOperation.WRITE, ResourceType.TOPIC, "a-1")));
    assertThat(server.get("bob", "/topics/a-1").headers().firstValue("Metadata-Level"))
        .hasValue(Integer.toString(server.cluster.image().level()));
  }

  @Test
  void aUserWhoMayOnlyWriteToATopicLearnsItsTypedParts() throws Exception {
    server.cluster.change(List.of(ClosedServer.allow("bob", AclOperation.WRITE, ResourceType.TOPIC, "a-1")));
    assertThat(server.get("bob", "/topics/a-1").headers().firstValue("Typed-Parts")).isEmpty();
    ConfigResource topic = ConfigResource.topic("a-1");
    server.cluster.change(List.of(new MetadataRecord.ConfigRecord(topic, "value.schema.validation", "id")));
    try {
      assertThat(server.get("bob", "/topics/a-1").headers().firstValue("Typed-Parts")).hasValue("value");
    } finally {
      server.cluster.change(List.of(new MetadataRecord.ConfigRecord(topic, "value.schema.validation", null)));
    }
  }
}
