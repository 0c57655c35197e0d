package io.ottla.broker.http.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ottla.broker.records.tail.Tails;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.record.Record;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.QuotaEntity;
import io.ottla.common.security.ResourceType;
import io.ottla.common.security.User;
import java.net.InetAddress;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Live tails with TLS, authentication, ACLs, quotas and limits. */
@Tag("always")
@Tag("tomcat")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class TailAccessApiTest {
  private static final String TOPIC = "/topics/a-1/records";
  private static final String GROUP = "/consumers/ga/records?topics=a-1&commit=auto";

  private static ClosedServer server;
  private static HttpClient client;

  @BeforeAll
  static void start() throws Exception {
    server = new ClosedServer(Map.of("http.tail.max.connections", "2", "http.tail.max.age.ms", "8000"));
    client = server.client(InetAddress.getLoopbackAddress());
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @BeforeEach
  void reset() {
    server.reset();
  }

  @AfterEach
  void everyTailEnds() {
    await().atMost(Duration.ofSeconds(60)).until(() -> metrics().lines().filter(line -> line.startsWith("ottla_tails{"))
        .filter(line -> line.endsWith(" 0.0")).count() == Tails.Kind.values().length);
  }

  private static String metrics() throws Exception {
    return client.send(HttpRequest.newBuilder(server.managementUri("/actuator/prometheus")).build(),
        HttpResponse.BodyHandlers.ofString()).body();
  }

  private static OpenTail open(String user, String path, String type) throws Exception {
    return new OpenTail(client, server.as(user, path), type);
  }

  @ParameterizedTest
  @CsvSource({"'', /topics/a-1/records, 401", "bob, /topics/a-1/records, 403",
      "bob, /topics/a-1/partitions/0/records, 403", "bob, /consumers/ga/records?topics=b1&commit=auto, 403",
      "alice, '/consumers/ga/records?topics=a-1,b1&commit=auto', 403"})
  void aTailNeedsReadOnItsTopicsAndGroup(String user, String path, int status) throws Exception {
    try (OpenTail response = open(user, path, TailType.SSE)) {
      assertThat(response.status()).isEqualTo(status);
    }
  }

  @ParameterizedTest
  @CsvSource({TOPIC + ", topic, 40301", TOPIC + ", user, 40101", GROUP + ", topic, 40301", GROUP + ", group, 40301"})
  void revokedAccessEndsAnIdleTail(String path, String revoked, int code) throws Exception {
    OpenTail tail = open("alice", path, TailType.SSE);
    tail.until("event: ");
    server.cluster.change(List.of(switch (revoked) {
      case "topic" -> ClosedServer.deny("alice", AclOperation.READ, ResourceType.TOPIC, "a-1");
      case "group" -> ClosedServer.deny("alice", AclOperation.READ, ResourceType.GROUP, "ga");
      default -> new MetadataRecord.UserRecord(new User("alice", ClosedServer.VERIFIER, false));
    }));
    assertThat(tail.until("event: failure")).contains("\"error_code\":" + code);
    assertThat(tail.rest()).isEmpty();
    assertThat(server.get("admin", "/v3/clusters/c1/consumer-groups/ga/consumers").body()).doesNotContain("tail-");
  }

  @Test
  void oneUserGetsHalfOfTheTailsAndAllOfThemEndAtTheMaximumAge() throws Exception {
    OpenTail first = open("alice", TOPIC, TailType.LINES);
    try (OpenTail second = open("alice", TOPIC, TailType.LINES)) {
      assertThat(second.status()).isEqualTo(429);
    }
    OpenTail other = open("bob", "/topics/b1/records", TailType.LINES);
    OpenTail beyond = open("admin", TOPIC, TailType.SSE);
    assertThat(beyond.status()).isEqualTo(200);
    assertThat(String.join("\n", beyond.rest())).startsWith("retry: 1000\n\nevent: failure").contains("42901");
    assertThat(first.rest()).isEmpty();
    assertThat(other.rest()).isEmpty();
    assertThat(metrics()).contains("ottla_tails_rejected_total 2.0")
        .containsPattern("ottla_tails_ended_total\\{reason=\"max_age\"} [2-5]");
  }

  private static void setQuota(String user, double bytesPerSecond) {
    server.cluster.change(List
        .of(new MetadataRecord.QuotaRecord(new QuotaEntity(user, null, null), "consumer_byte_rate", bytesPerSecond)));
  }

  @ParameterizedTest
  @CsvSource({"/topics/a-1/partitions/0/records", GROUP})
  void aTailSendsNoRecordWhileOtherRequestsOfItsUserExceedTheQuota(String path) throws Exception {
    server.cluster.log.add(new Record(0, 1, null, new byte[20_000], List.of()));
    setQuota("alice", 1e9); // repays the debt of an earlier test
    OpenTail tail = open("alice", path, TailType.LINES);
    setQuota("alice", 1e3);
    await().atMost(Duration.ofSeconds(60))
        .until(() -> server.get("alice", "/topics/a-1/partitions/0/records?offset=0").statusCode() == 429);
    server.cluster.log.add(new Record(1, 1, null, new byte[1], List.of()));
    assertThat(tail.rest()).as("the debt of ten seconds outlasts the maximum age").isEmpty();
  }

  @ParameterizedTest
  @CsvSource({TOPIC + "?offset=earliest", GROUP + "&offset=earliest"})
  void aTailWithoutMatchesIsChargedForItsScanAndSendsKeepAlives(String path) throws Exception {
    setQuota("alice", 1e9); // repays the debt of an earlier test
    assertThat(open("alice", TOPIC + "?follow=false", TailType.LINES).rest()).isEmpty();
    server.cluster.log.add(new Record(0, 1, null, new byte[20_000], List.of()));
    setQuota("alice", 1e3);
    try (OpenTail tail = open("alice", path + "&filter=%22x%22&keepalive=1000", TailType.LINES)) {
      assertThat(tail.line()).isEmpty();
      await().atMost(Duration.ofSeconds(5))
          .until(() -> server.get("alice", "/topics/a-1/partitions/0/records?offset=1").statusCode() == 429);
    } finally {
      setQuota("alice", 1e9);
    }
  }

  @ParameterizedTest
  @CsvSource({TOPIC, "/topics/a-1/partitions/0/records"})
  void aPageWithoutMatchesIsChargedForItsScan(String path) throws Exception {
    setQuota("alice", 1e9); // repays the debt of an earlier test
    assertThat(open("alice", TOPIC + "?follow=false", TailType.LINES).rest()).isEmpty();
    server.cluster.log.add(new Record(0, 1, null, new byte[20_000], List.of()));
    setQuota("alice", 1e3);
    try {
      assertThat(server.get("alice", path + "?offset=earliest&key=x").body()).isEqualTo("[]");
      assertThat(server.get("alice", path).statusCode()).isEqualTo(429);
    } finally {
      setQuota("alice", 1e9);
    }
  }

  @Test
  void aTailIsPacedByTheConsumerQuota() throws Exception {
    setQuota("bob", 1e3);
    for (int offset = 0; offset < 100; offset++) {
      server.cluster.log.add(new Record(offset, 1, null, "1".repeat(500).getBytes(UTF_8), List.of()));
    }
    List<String> lines = open("bob", "/topics/b1/records?offset=earliest&follow=false", TailType.LINES).rest();
    assertThat(lines).as("the quota allows about 9,000 bytes until the maximum age").hasSizeBetween(2, 25);
    assertThat(lines.getLast()).contains("http.tail.max.age.ms");
  }
}
