package io.ottla.broker.http.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ottla.broker.group.GroupCall;
import io.ottla.broker.group.core.GroupSettings;
import io.ottla.common.config.Dialect;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.record.Record;
import io.ottla.formats.json.JsonDefaults;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Live tails as an HTTP client sees them. Topic {@code one} has a single partition. */
@Tag("tomcat")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("always")
class TailApiTest {
  private static final UUID ID = new UUID(1, 1);
  private static final String PARTITION = "/topics/one/partitions/0/records";
  private static final String TOPIC = "/topics/one/records";
  private static final String GROUP = "/consumers/g/records?topics=one&commit=auto";
  private static final String MANUAL_GROUP = "/consumers/g/records?topics=one&commit=manual";

  private FakeCluster cluster = ApiServer.freshCluster();

  @BeforeEach
  void createTopic() {
    cluster = ApiServer.freshCluster();
    PartitionState led = cluster.image().topic("orders").orElseThrow().partitions().getFirst();
    cluster.change(List.of(new MetadataRecord.TopicRecord(ID, "one"), new MetadataRecord.PartitionRecord(ID, 0, led)));
  }

  @AfterEach
  void everyTailReleasesItsMemory() {
    await().pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(5)).atMost(Duration.ofSeconds(60))
        .until(() -> ApiServer.memory().used(MemoryUse.READ) == 0);
  }

  private void store(String... values) {
    for (String value : values) {
      cluster.log.add(new Record(cluster.log.size(), 10 + cluster.log.size(), null, value.getBytes(UTF_8), List.of()));
    }
  }

  private static String record(int offset, String value) {
    return "{\"topic\":\"one\",\"key\":null,\"value\":" + value + ",\"partition\":0,\"offset\":" + offset
        + ",\"timestamp\":" + (10 + offset) + "}";
  }

  private static String committed() throws Exception {
    return ApiServer.get("/consumers/g/offsets").body();
  }

  @Test
  void aPartitionTailSendsItsStartThenEachRecordWithTheNextOffset() throws Exception {
    store("1");
    try (OpenTail tail = OpenTail.sse(PARTITION + "?max_records=2&offset=earliest&format=json")) {
      assertThat(List.of(tail.header("Content-Type"), tail.header("Cache-Control"), tail.header("X-Accel-Buffering"),
          tail.header("Topic-Id"))).containsExactly("text/event-stream;charset=utf-8", "no-store", "no", ID.toString());
      assertThat(tail.event()).isEqualTo("retry: 1000");
      assertThat(tail.event()).isEqualTo("event: position\nid: 0@" + ID + "\ndata: {\"caught_up\":false}");
      assertThat(tail.event()).isEqualTo("id: 1@" + ID + "\ndata: " + record(0, "1"));
      assertThat(tail.event()).isEqualTo("event: position\nid: 1@" + ID + "\ndata: {\"caught_up\":true}");
      store("{\r\n\"a\":\n2}", "3");
      assertThat(tail.rest()).containsExactly("id: 2@" + ID, "data: " + record(1, "{\"a\":2}"), "", "event: end",
          "data: {}", "");
    }
  }

  @Test
  void theAutoFormatSendsJsonWithWhiteSpaceAsJsonOnOneLine() throws Exception {
    store("{\"a\":5}\n", "{\r\n \"a\": 6\r\n}", "null\n", " ");
    assertThat(OpenTail.ndjson(TOPIC + "?offset=earliest&follow=false&format=auto").rest()).containsExactly(
        record(0, "{\"a\":5}"), record(1, "{ \"a\": 6}"), record(2, "\"null\\n\",\"value_encoding\":\"text\""),
        record(3, "\" \",\"value_encoding\":\"text\""));
  }

  @ParameterizedTest
  @ValueSource(strings = {"auto", "json", "text"})
  void unicodeLineBreaksAreEscapedAlsoAcrossBuffers(String format) throws Exception {
    // The neighbors share bytes with the line breaks, and stay as they are.
    String value = "\"" + "\u0085\u2028\u2029 Å✅\u2027\u202a\u00a8x".repeat(5_000) + "\"";
    store(value);
    String url = TOPIC + "?offset=earliest&follow=false&format=" + format;
    String line = OpenTail.ndjson(url).rest().getFirst();

    assertThat(line).doesNotContainPattern("\\R").contains("\\u0085\\u2028\\u2029 Å✅\u2027\u202a\u00a8x");
    assertThat(JsonDefaults.mapper().build().readTree(line).path("value").asString())
        .isEqualTo(format.equals("text") ? value : value.substring(1, value.length() - 1));
    assertThat(OpenTail.sse(url).rest()).contains("data: " + line);
  }

  @ParameterizedTest
  @ValueSource(strings = {"\"a\u2028b\"", "{\"id\":\"a\u2028b\"}", "[\"\u0085\"]", "{\"id\":\"a\\u2028b\"}", "a\u2029"})
  void aKeyWithAUnicodeLineBreakKeepsItsBytesWhenItIsProducedAgain(String key) throws Exception {
    cluster.log.add(new Record(0, 10, key.getBytes(UTF_8), "1".getBytes(UTF_8), List.of()));
    String line = OpenTail.ndjson(TOPIC + "?offset=earliest&follow=false").rest().getFirst();
    assertThat(line).doesNotContainPattern("\\R");

    assertThat(ApiServer.post("/topics/one", "application/json", "{\"records\":[" + line + "]}").statusCode())
        .isEqualTo(200);
    assertThat(cluster.log).hasSize(2).last().extracting(Record::key).isEqualTo(key.getBytes(UTF_8));
  }

  @Test
  void ndjsonHasOnlyRecordsUnlessControlIsRequested() throws Exception {
    store("1");
    assertThat(OpenTail.ndjson(TOPIC + "?offset=earliest&follow=false").rest()).containsExactly(record(0, "1"));
    assertThat(OpenTail.ndjson(TOPIC + "/?offset=earliest&follow=false&control=true").rest()).containsExactly(
        "{\"event\":\"position\",\"id\":\"0:0@" + ID + "\",\"caught_up\":false}",
        record(0, "1").replace("}", ",\"id\":\"0:1@" + ID + "\"}"),
        "{\"event\":\"position\",\"id\":\"0:1@" + ID + "\",\"caught_up\":true}", "{\"event\":\"end\"}");
  }

  @ParameterizedTest
  @ValueSource(strings = {PARTITION + "?offset=2", PARTITION + "?offset=-1", PARTITION + "?timestamp=12",
      TOPIC + "?timestamp=12", TOPIC + "?cursor=0:2@ID", TOPIC + "?offset=earliest&last_event_id=0:2@ID",
      PARTITION + "?offset=0&last_event_id=2@ID"})
  void aTailStartsWhereTheUrlSpecifies(String url) throws Exception {
    store("1", "2", "3");
    assertThat(OpenTail.ndjson(url.replace("ID", ID.toString()) + "&follow=false").rest())
        .containsExactly(record(2, "3"));
  }

  @Test
  void theLastEventIdHeaderOverridesEveryStartInTheUrl() throws Exception {
    store("1", "2");
    assertThat(OpenTail.ndjson(PARTITION + "?follow=false&offset=0&last_event_id=0@" + ID, "Last-Event-ID", "1@" + ID)
        .rest()).containsExactly(record(1, "2"));
  }

  @Test
  void anOffsetBeyondTheEndWaits() throws Exception {
    try (OpenTail tail = OpenTail.sse(PARTITION + "?offset=2&max_records=1")) {
      tail.until("\"caught_up\":true");
      store("1", "2", "3");
      assertThat(tail.event()).endsWith(record(2, "3"));
    }
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      text/event-stream                                                  | text/event-stream;charset=utf-8
      Application/X-NDJSON                                               | application/x-ndjson;charset=utf-8
      text/plain;format=ndjson                                           | text/plain;format=ndjson;charset=utf-8
      text/event-stream, */*;q=0.9                                       | text/event-stream;charset=utf-8
      text/event-stream;q=0.5, application/x-ndjson;q=0.6                | application/x-ndjson;charset=utf-8
      text/event-stream, */*                                             | application/vnd.kafka.binary.v2+json
      application/x-ndjson, application/json                             | application/vnd.kafka.binary.v2+json
      text/event-stream;q=0.5, application/vnd.kafka.json.v2+json;q=0.5  | application/vnd.kafka.json.v2+json""")
  void aReadBecomesATailOnlyIfItsTypeHasTheHighestWeight(String accept, String type) throws Exception {
    try (OpenTail response = OpenTail.of(accept, PARTITION + "?follow=false")) {
      assertThat(response.header("Content-Type")).isEqualTo(type);
    }
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      /topics/one/partitions/0/records?last_event_id=7                                        | 400 | 400
      /topics/one/partitions/0/records?last_event_id=-1@00000000-0000-0001-0000-000000000001  | 400 | 400
      /topics/one/partitions/0/records?last_event_id=1@00000000-0000-0001-0000-000000000002   | 404 | 40403
      /topics/one/records?last_event_id=0:1@00000000-0000-0001-0000-000000000002              | 404 | 40403
      /topics/one/records?last_event_id=5:1@00000000-0000-0001-0000-000000000001              | 400 | 400
      /topics/one/records?last_event_id=x                                                     | 400 | 400
      /topics/one/records?cursor=0:0@00000000-0000-0001-0000-000000000001                     | 410 | 41001
      /topics/one/partitions/0/records?offset=0                                               | 410 | 41001
      /topics/one/partitions/9/records                                                        | 404 | 40402
      /topics/nothing/records                                                                 | 404 | 40401
      /topics/one/records?keepalive=999                                                       | 400 | 400
      /topics/one/records?format=avro                                                         | 400 | 400
      /consumers/g/records                                                                    | 400 | 400
      /consumers/g/records?topics=one,&commit=auto                                            | 400 | 400
      /consumers/g/records?topics=one&commit=no                                               | 400 | 400
      /consumers/g/records?topics=one,nothing&commit=auto                                     | 404 | 40401""")
  void anInvalidRequestGetsAnOrdinaryError(String url, int status, int code) throws Exception {
    store("1", "2");
    cluster.logStart = 1;
    OpenTail response = OpenTail.sse(url);
    assertThat(response.status()).isEqualTo(status);
    assertThat(response.rest()).singleElement().asString().startsWith("{\"error_code\":" + code + ",");
  }

  @Test
  void removedRecordsAreAGapEventOrTheLastLineOfPlainNdjson() throws Exception {
    store("1", "2", "3");
    cluster.logStart = 2;
    String url = PARTITION + "?follow=false&last_event_id=0@" + ID;
    assertThat(OpenTail.sse(url).rest()).containsSubsequence("event: gap", "id: 2@" + ID,
        "data: {\"partition\":0,\"from\":0,\"to\":2}", "data: " + record(2, "3"), "event: end");
    assertThat(OpenTail.ndjson(url).rest()).singleElement().asString().startsWith("{\"error_code\":41001,");
  }

  @Test
  void aRecordThatTheFormatCannotShowEndsTheTailInTheListenersDialect() throws Exception {
    store("1", "not json");
    String url = PARTITION + "?offset=0&format=json";
    assertThat(String.join("\n", OpenTail.sse(url).rest())).contains(record(0, "1"))
        .containsPattern("event: failure\ndata: \\{\"error_code\":422,.*\"offset\":1}\n$");
    try (HttpClient client = HttpClient.newHttpClient()) {
      cluster.logStart = 1;
      assertThat(new OpenTail(client, HttpRequest
          .newBuilder(URI.create(ApiServer.url(Dialect.STRIMZI) + PARTITION + "?last_event_id=0@" + ID)),
          TailType.LINES).rest().getLast()).startsWith("{\"error_code\":410,");
    }
  }

  @Test
  void deletingTheTopicEndsTheTailWithAFailure() throws Exception {
    try (OpenTail tail = OpenTail.sse(TOPIC)) {
      tail.until("\"caught_up\":true");
      cluster.change(List.of(new MetadataRecord.RemoveTopic(ID)));
      assertThat(tail.event()).startsWith("event: failure\ndata: {\"error_code\":40403,");
      assertThat(tail.rest()).isEmpty();
    }
  }

  @Test
  void aTailOutlastsAnUnavailableLeader() throws Exception {
    try (OpenTail tail = OpenTail.sse(PARTITION + "?max_records=1")) {
      tail.until("\"caught_up\":true");
      cluster.failure = ErrorCode.LEADER_NOT_AVAILABLE.exception("No leader.");
      int reads = cluster.reads.size();
      await().until(() -> cluster.reads.size() > reads + 1);
      store("1");
      cluster.failure = null;
      assertThat(tail.event()).endsWith(record(0, "1"));
    }
  }

  @Test
  void aStoppingBrokerEndsItsTailsAndTellsEventSourceToRetry() throws Exception {
    OpenTail endless = OpenTail.sse(PARTITION);
    OpenTail finite = OpenTail.ndjson(PARTITION + "?max_records=5");
    endless.until("\"caught_up\":true");
    cluster.stopping = true;
    assertThat(endless.rest()).isEmpty();
    assertThat(finite.rest()).as("an incomplete result").singleElement().asString().contains("50302");
    OpenTail rejected = OpenTail.sse(PARTITION);
    assertThat(rejected.status()).isEqualTo(200);
    assertThat(String.join("\n", rejected.rest()))
        .matches("retry: 1000\n\nevent: failure\ndata: \\{\"error_code\":50302,.*}\n");
    try (OpenTail plain = OpenTail.ndjson(PARTITION)) {
      assertThat(plain.status()).isEqualTo(503);
    }
  }

  @Test
  void anIdleTailSendsKeepAlivesAndHoldsLittleMemory() throws Exception {
    try (OpenTail events = OpenTail.sse(PARTITION + "?keepalive=1000");
        OpenTail lines = OpenTail.ndjson(PARTITION + "?keepalive=1000")) {
      events.until("\"caught_up\":true");
      assertThat(events.event()).isEqualTo(":");
      assertThat(lines.line()).isEmpty();
      assertThat(ApiServer.memory().used(MemoryUse.READ)).isBetween(1L, 2 * 10_000L);
    }
  }

  @Test
  void anHttp10ClientGetsNoChunks() throws Exception {
    store("1");
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), ApiServer.port())) {
      socket.getOutputStream().write(
          ("GET " + PARTITION + "?offset=0&follow=false HTTP/1.0\r\nAccept: application/x-ndjson\r\n\r\n")
              .getBytes(UTF_8));
      assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8)).doesNotContain("chunked")
          .endsWith("\r\n\r\n" + record(0, "1") + "\n");
    }
  }

  @Test
  void aGroupTailNeedsOneOfTheTwoTypes() throws Exception {
    assertThat(ApiServer.get(GROUP, "*/*").statusCode()).isEqualTo(406);
  }

  @ParameterizedTest
  @CsvSource({"Origin, https://other.example", "Sec-Fetch-Mode, no-cors"})
  void aForeignPageCannotConsumeTheRecordsOfAGroup(String header, String value) throws Exception {
    try (OpenTail response = OpenTail.sse(GROUP, header, value)) {
      assertThat(response.status()).isEqualTo(403);
    }
  }

  @Test
  void aGroupTailCommitsWhatItSentAndTheNextOneContinuesThere() throws Exception {
    store("1", "2", "3");
    assertThat(OpenTail.ndjson(GROUP + "&offset=earliest&max_records=2").rest()).containsExactly(record(0, "1"),
        record(1, "2"));
    assertThat(committed()).contains("\"offset\":2");
    List<String> lines = OpenTail.ndjson(GROUP + "&follow=false&control=true").rest();
    assertThat(lines.getFirst()).startsWith("{\"event\":\"member\",\"instance\":\"tail-");
    assertThat(lines.subList(1, lines.size())).containsExactly(record(2, "3"), "{\"event\":\"end\"}");
    assertThat(committed()).contains("\"offset\":3");
  }

  @Test
  void aGroupTailCommitsWhileItIsOpenAndLeavesWhenItCloses() throws Exception {
    store("old");
    String instance;
    try (OpenTail tail = OpenTail.sse(GROUP)) {
      instance = "/consumers/g/instances/" + tail.until("event: member").split("\"", -1)[3];
      store("2");
      assertThat(tail.event()).isEqualTo("data: " + record(1, "2"));
      await().until(() -> committed().contains("\"offset\":2"));
    }
    await().atMost(Duration.ofSeconds(60)).until(() -> ApiServer.get(instance + "/assignments").statusCode() == 404);
  }

  @Test
  void aSlowClientOfAGroupKeepsItsSessionAndReceivesNoRecordTwice() throws Exception {
    store("1".repeat(2_000_000), "2");
    try (Socket socket = new Socket()) {
      socket.setReceiveBufferSize(16 * 1024);
      socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), ApiServer.port()));
      socket.getOutputStream().write(("GET " + GROUP + "&offset=earliest&max_records=2&format=binary HTTP/1.0\r\n"
          + "Accept: application/x-ndjson\r\n\r\n").getBytes(UTF_8));
      assertThat(socket.getInputStream().readNBytes(10_000)).hasSize(10_000);
      long stepMs = GroupSettings.DEFAULT.sessionTimeoutMs() * 3 / 5;
      for (int step = 0; step < 2; step++) {
        cluster.skip(stepMs);
        await().atMost(Duration.ofSeconds(30))
            .until(() -> cluster.call(new GroupCall.DescribeGroup("g")).members().getFirst().silentMs() < stepMs);
      }
      assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8).lines()
          .map(line -> line.substring(line.indexOf("\"offset\""))))
          .containsExactly("\"offset\":0,\"timestamp\":10}", "\"offset\":1,\"timestamp\":11}");
    }
    assertThat(committed()).contains("\"offset\":2");
  }

  @Test
  void withManualCommitsOnlyTheClientMovesTheGroup() throws Exception {
    store("1", "2", "3");
    try (OpenTail tail = OpenTail.sse(MANUAL_GROUP + "&offset=earliest&max_records=4")) {
      String instance = "/consumers/g/instances/" + tail.until("event: member").split("\"", -1)[3];
      tail.until("\"offset\":2");
      assertThat(ApiServer.post(instance + "/offsets", MediaTypes.V2,
          "{\"offsets\":[{\"topic\":\"one\",\"partition\":0,\"offset\":0}]}").statusCode()).isBetween(200, 204);
      store("4");
      assertThat(tail.rest()).containsExactly("data: " + record(3, "4"), "", "event: end", "data: {}", "");
    }
    assertThat(OpenTail.ndjson(MANUAL_GROUP + "&max_records=1").rest()).containsExactly(record(1, "2"));
  }

  @Test
  void aGroupTailReportsAGapAndStopsAtARecordThatTheFormatCannotShow() throws Exception {
    store("1", "2", "3", "not json");
    assertThat(OpenTail.ndjson(GROUP + "&offset=earliest&max_records=1").rest()).hasSize(1);
    cluster.logStart = 2;
    List<String> lines = OpenTail.ndjson(GROUP + "&control=true&format=json").rest();
    assertThat(lines.subList(1, 3)).containsExactly(
        "{\"event\":\"gap\",\"topic\":\"one\",\"partition\":0,\"from\":1,\"to\":2}", record(2, "3"));
    assertThat(lines.getLast()).startsWith("{\"event\":\"failure\",\"error_code\":422,");
    assertThat(committed()).contains("\"offset\":3");
  }

  @Test
  void aGroupsTailWithoutTheCommitParameterIsRejectedAndCommitsNothing() throws Exception {
    store("1", "2");
    OpenTail tail = OpenTail.ndjson("/consumers/g/records?topics=one&offset=earliest&follow=false");
    assertThat(tail.status()).isEqualTo(400);
    assertThat(tail.rest()).singleElement().asString().contains("commit=auto", "commit=manual");
    assertThat(ApiServer.get("/consumers/g/offsets").body()).doesNotContain("one");
  }
}
