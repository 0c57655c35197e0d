package io.ottla.broker.http.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.record.Header;
import io.ottla.common.record.Record;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.QuotaEntity;
import io.ottla.common.security.ResourceType;
import io.ottla.common.security.User;
import io.ottla.formats.json.JsonDefaults;
import java.net.InetAddress;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Searches with authentication and ACLs. In the topic {@code orders}, partition 1 has no leader. */
@Tag("console")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SearchApiTest {
  private static final ObjectMapper JSON = JsonDefaults.mapper().build();
  private static final String SEARCH = "/ottla/v1/topics/a-1/search?";
  private static final String LEADERLESS = "/ottla/v1/topics/orders/search?";

  private static ClosedServer server;
  private static HttpClient client;

  @BeforeAll
  static void start() throws Exception {
    server = new ClosedServer(Map.of());
    client = server.client(InetAddress.getLoopbackAddress());
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @BeforeEach
  void reset() {
    server.reset();
    append(10);
  }

  @AfterEach
  void everySearchEnds() {
    await().atMost(Duration.ofSeconds(60)).until(() -> metrics().contains("ottla_tails{kind=\"search\"} 0.0"));
  }

  private static String metrics() throws Exception {
    return server.send(HttpRequest.newBuilder(server.managementUri("/actuator/prometheus")).build()).body();
  }

  private static void append(int records) {
    for (int i = 0; i < records; i++) {
      int offset = server.cluster.log.size();
      server.cluster.log.add(new Record(offset, 1_000 + offset, ("k" + offset % 2).getBytes(UTF_8),
          ("{\"n\":" + offset + "}").getBytes(UTF_8), List.of()));
    }
  }

  private static String q(String filter) {
    return "q=" + URLEncoder.encode(filter, UTF_8);
  }

  /** Returns the hits and the last event. */
  private static List<JsonNode> search(String user, String path) throws Exception {
    HttpResponse<String> response = server.get(user, path);
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return JSON.readerFor(JsonNode.class).<JsonNode>readValues(response.body()).readAll().stream()
        .filter(event -> !event.path("event").asString().equals("progress")).toList();
  }

  private static List<Integer> offsets(List<JsonNode> events) {
    return events.stream().filter(event -> event.path("event").asString().equals("hit"))
        .map(hit -> hit.path("offset").asInt()).toList();
  }

  private static String cursor(List<JsonNode> events) {
    return "&cursor=" + events.getLast().path("cursor").asString();
  }

  private static OpenTail open(String user, String path) throws Exception {
    return new OpenTail(client, server.as(user, path), TailType.SSE);
  }

  @Test
  void serverSentEventsHaveProgressHitsAndTheResult() throws Exception {
    try (OpenTail search = open("alice", SEARCH + q("key = \"k1\" and value.n > 7"))) {
      assertThat(search.header("Content-Type")).startsWith(TailType.SSE);
      assertThat(search.event())
          .startsWith("event: progress\ndata: {\"scanned\":0,\"total\":10,\"hits\":0,\"cursor\":\"");
      assertThat(search.event()).isEqualTo(
          """
          event: hit
          data: {"topic":"a-1","key":"k1","key_encoding":"text","value":{"n":9},"partition":0,"offset":9,"timestamp":1009}""");
      assertThat(search.event()).startsWith(
          "event: done\ndata: {\"scanned\":10,\"total\":10,\"hits\":1,\"complete\":true,\"unavailable\":[],");
      assertThat(search.rest()).isEmpty();
    }
  }

  @Test
  void aCursorContinuesUpToTheEndsOfTheFirstRequest() throws Exception {
    String path = SEARCH + "max_hits=3&offset=earliest&" + q("key = \"k0\"");
    List<JsonNode> first = search("alice", path);
    append(10);
    List<JsonNode> second = search("alice", path + cursor(first));

    assertThat(offsets(first)).containsExactly(0, 2, 4);
    assertThat(first.getLast().path("complete").asBoolean(true)).isFalse();
    assertThat(offsets(second)).containsExactly(6, 8);
    assertThat(second.getLast().path("complete").asBoolean()).isTrue();
    assertThat(offsets(search("alice", path + cursor(second)))).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"'', 2", "offset=0, 2", "offset=7&partition=0, 7", "offset=-1, 9", "timestamp=1006, 6",
      "offset=latest, 10", "offset=99, 10", "cursor=8@ID, 8"})
  void aSearchStartsAsAReadDoesAndSkipsRemovedRecords(String start, int first) throws Exception {
    server.cluster.logStart = 2;
    List<JsonNode> events = search("alice",
        SEARCH + start.replace("ID", server.cluster.image().topic("a-1").orElseThrow().id().toString()));
    assertThat(offsets(events)).isEqualTo(IntStream.range(first, 10).boxed().toList());
    assertThat(events.getLast().path("total").asInt()).isEqualTo(10 - first);
    assertThat(events.getLast().path("complete").asBoolean()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"'', a-1, '', 40101", "bob, a-1, '', 40301", "bob, none, '', 40301", "admin, none, '', 40401",
      "alice, a-1, partition=1, 40402",
      "alice, a-1, cursor=x, 400", "alice, a-1, max_hits=0, 400", "alice, a-1, format=xml, 400",
      "alice, a-1, offset=1&timestamp=1, 400", "alice, a-1, order=desc, 400", "alice, a-1, end_timestamp=x, 400",
      "alice, a-1, cursor=AQAAAAAAAAAAAAAAAAAAAAA, 40403"})
  void anErrorBeforeTheStartIsAnOrdinaryResponse(String user, String topic, String query, int code) throws Exception {
    HttpResponse<String> response = server.get(user, "/ottla/v1/topics/" + topic + "/search?" + query);
    assertThat(JSON.readTree(response.body()).path("error_code").asInt()).as(response.body()).isEqualTo(code);
    assertThat(response.statusCode()).isEqualTo(code > 999 ? code / 100 : code);
  }

  @Test
  void aMalformedFilterIsRejectedWithItsPosition() throws Exception {
    HttpResponse<String> response = server.get("alice", SEARCH + q("key = abc"));
    assertThat(response.statusCode()).isEqualTo(400);
    assertThat(JSON.readTree(response.body()).path("position").asInt()).isEqualTo(6);
  }

  @Test
  void aHitThatTheFormatCannotRepresentEndsTheSearchWithACursorBeforeIt() throws Exception {
    List<JsonNode> failed = search("alice", SEARCH + "format=json&" + q("value.n > 7"));
    assertThat(failed).singleElement()
        .matches(event -> event.path("event").asString().equals("failure") && event.path("offset").asInt() == 8);
    List<JsonNode> continued = search("alice", SEARCH + "format=binary" + cursor(failed));
    assertThat(offsets(continued)).containsExactly(8, 9);
    assertThat(continued.getFirst().path("key").asString()).isEqualTo("azA=");
  }

  @Test
  void aPartitionWithoutALeaderMakesTheSearchIncomplete() throws Exception {
    List<JsonNode> events = search("admin", LEADERLESS + "timeout=100");
    assertThat(offsets(events)).hasSize(10);
    assertThat(events.getLast().toString()).contains("\"complete\":false,\"unavailable\":[1]");
    assertThat(search("admin", LEADERLESS + "partition=0").getLast().toString()).contains("\"complete\":true");
  }

  @Test
  void aBrokerRunsFourSearchesOfWhichAUserGetsTwoAndEndsOneWhoseClientDisconnects() throws Exception {
    List<OpenTail> searches = new ArrayList<>();
    try {
      searches.add(open("admin", LEADERLESS));
      searches.add(open("admin", LEADERLESS));
      HttpResponse<String> third = server.send(server.as("admin", SEARCH).header("Accept", TailType.SSE).build());
      assertThat(third.statusCode()).isEqualTo(429);
      assertThat(third.body()).contains("the limit for one user");
      server.cluster.change(List.of(ClosedServer.allow("bob", AclOperation.READ, ResourceType.TOPIC, "orders")));
      searches.add(open("bob", LEADERLESS));
      searches.add(open("bob", LEADERLESS));
      HttpResponse<String> fifth = server.send(server.as("alice", SEARCH).header("Accept", TailType.SSE).build());
      assertThat(fifth.statusCode()).isEqualTo(429);
      assertThat(fifth.body()).contains("42901");
    } finally {
      for (OpenTail search : searches) {
        search.close();
      }
    }
    everySearchEnds();
    assertThat(metrics()).containsPattern("ottla_tails_ended_total\\{reason=\"client_closed\"} [4-9]");
    assertThat(offsets(search("alice", SEARCH))).hasSize(10);
  }

  @Test
  void revokedAccessEndsASearch() throws Exception {
    server.cluster.change(List.of(ClosedServer.allow("bob", AclOperation.READ, ResourceType.TOPIC, "orders")));
    try (OpenTail search = open("bob", LEADERLESS)) {
      search.until("\"offset\":9");
      server.cluster.change(List.of(ClosedServer.deny("bob", AclOperation.READ, ResourceType.TOPIC, "orders")));
      assertThat(search.until("event: failure")).contains("40301");
    }
  }

  @Test
  void aStoppingBrokerEndsASearchWithACursor() throws Exception {
    try (OpenTail search = open("admin", LEADERLESS)) {
      search.until("\"offset\":9");
      server.cluster.stopping = true;
      assertThat(search.until("event: failure")).contains("50302", "\"cursor\"");
    }
  }

  @Test
  void scannedBytesCountTowardTheQuotaEvenWithoutHits() throws Exception {
    server.cluster.log.add(new Record(10, 1, null, new byte[50_000], List.of()));
    server.cluster.change(List.of(new MetadataRecord.UserRecord(new User("carol", ClosedServer.VERIFIER, true)),
        ClosedServer.allow("carol", AclOperation.READ, ResourceType.TOPIC, "a-1"),
        new MetadataRecord.QuotaRecord(new QuotaEntity("carol", null, null), "consumer_byte_rate", 1e3)));
    assertThat(offsets(search("carol", SEARCH + "q=nothing"))).isEmpty();
    assertThat(server.get("carol", SEARCH).statusCode()).isEqualTo(429);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      text=K1                                        | [1, 3, 5, 7, 9]
      q=k1                                           | []
      text=K1&q=value.n%3E4&order=newest             | [9, 7, 5]
      text=%22N%22:4                                 | [4]
      text=amy+jones                                 | [10]
      text=SENDER                                    | [10]
      timestamp=1003&end_timestamp=1006              | [3, 4, 5]
      timestamp=1003&end_timestamp=1006&order=newest | [5, 4, 3]
      end_timestamp=9999&order=newest&offset=-2      | [10, 9]
      end_timestamp=1000&order=newest                | []
      """)
  void aTextAnOrderAndAnEndTimeAlsoApplyToEachContinuation(String query, String expected) throws Exception {
    server.cluster.log.add(new Record(10, 1_010, null, null,
        List.of(new Header("none", null), new Header("sender", "Amy Jones".getBytes(UTF_8)))));
    String path = SEARCH + query + "&max_hits=2&timeout=0";
    List<JsonNode> events = new ArrayList<>(search("alice", path));
    while (!events.getLast().path("complete").asBoolean()) {
      assertThat(events).hasSizeLessThan(50);
      events.addAll(search("alice", path + cursor(events)));
    }
    assertThat(offsets(events)).hasToString(expected);
  }

  @Test
  void aNewestFirstSearchReportsThePartitionThatItHasSkipped() throws Exception {
    assertThat(offsets(search("admin", LEADERLESS + "order=newest&timeout=0"))).startsWith(9);
    List<JsonNode> events = search("admin", LEADERLESS + "order=newest&max_hits=2");
    assertThat(offsets(events)).containsExactly(9, 8);
    assertThat(events.getLast().toString()).contains("\"complete\":false,\"unavailable\":[1]");
  }
}
