package io.ottla.broker.http.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.records.produce.Acks;
import io.ottla.broker.runtime.SingleBroker;
import io.ottla.broker.schema.TestSchemas;
import io.ottla.common.config.Dialect;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Idempotency keys, producer sessions and conditional writes over HTTP, against a real leader. */
@Tag("always")
class SafeRetriesApiTest {
  private static final String TOPIC = "/topics/orders";
  private static final String PARTITION = TOPIC + "/partitions/0";
  private static final String V3 = "/v3/clusters/c1/topics/orders/records";
  private static final String ONE = "{\"records\":[{\"value\":1}]}";
  private static final String TWO = "{\"records\":[{\"value\":2},{\"value\":3}]}";
  private static final String KEY = "Idempotency-Key: k";
  private static final String PROXY_TYPE = "Content-Type: application/vnd.kafka.json.v2+json";
  private static final String REPLAYED = "Idempotency-Replayed";
  private static final String WINDOW = "Idempotency-Window-Ms";

  @TempDir
  private Path root;
  private SingleBroker broker;
  private FakeCluster cluster;
  private UUID topicId;

  @BeforeEach
  void start() throws Exception {
    broker = new SingleBroker(root);
    topicId = broker.recreate(2);
    cluster = ApiServer.freshCluster();
    cluster.producer = broker.gateway();
  }

  @AfterEach
  void stop() {
    cluster.reset();
    broker.close();
  }

  private static HttpResponse<String> post(String path, String body, String... headers) throws Exception {
    return post(ApiServer.uri(path), BodyPublishers.ofString(body), headers);
  }

  private static HttpResponse<String> post(URI uri, BodyPublisher body, String... headers) throws Exception {
    HttpRequest.Builder request = HttpRequest.newBuilder(uri).POST(body);
    for (String header : headers) {
      request.header(header.substring(0, header.indexOf(':')), header.substring(header.indexOf(':') + 1).strip());
    }
    if (!String.join(" ", headers).contains("Content-Type")) {
      request.header("Content-Type", "application/json");
    }
    return ApiServer.send(request.build());
  }

  private static HttpResponse<String> session(long epoch, long sequence, String body) throws Exception {
    return post(PARTITION, body, "Producer-Id: p", "Producer-Epoch: " + epoch, "Producer-Seq: " + sequence);
  }

  private static String header(HttpResponse<String> response, String name) {
    return response.headers().firstValue(name).orElse("absent");
  }

  private static void assertError(HttpResponse<String> response, int status, int code) {
    assertThat(response.body()).startsWith("{\"error_code\":" + code + ",");
    assertThat(response.statusCode()).isEqualTo(status);
  }

  private static void assertReplay(HttpResponse<String> again, HttpResponse<String> first) {
    assertThat(again.body().replaceAll("\"timestamp\":[^,]*", ""))
        .isEqualTo(first.body().replaceAll("\"timestamp\":[^,]*", ""));
    assertThat(again.statusCode()).isEqualTo(first.statusCode()).isBetween(200, 207);
    assertThat(header(first, REPLAYED)).isEqualTo("absent");
    assertThat(header(again, REPLAYED)).isEqualTo("true");
  }

  private String tag(long end) {
    return "\"" + topicId + "-0-" + end + "\"";
  }

  @Test
  void everyRouteReplaysAnEqualRequestAndRejectsADifferentOne() throws Exception {
    List<List<String>> routes = List.of(List.of(TOPIC, ONE), List.of(PARTITION, ONE), List.of(TOPIC + "/records", "1"),
        List.of(PARTITION + "/records", "1"), List.of(V3, "{\"value\":{\"data\":1}} {\"nope\":1}"),
        List.of(V3 + ":batch", "{\"entries\":[{\"id\":\"a\",\"value\":{\"data\":1}}]}"));
    for (List<String> route : routes) {
      String key = KEY + routes.indexOf(route);
      HttpResponse<String> first = post(route.getFirst(), route.getLast(), key);
      assertReplay(post(route.getFirst(), route.getLast(), key), first);
      assertError(post(route.getFirst(), route.getLast().replace('1', '7'), key), 422, 42210);
    }
    assertThat(broker.values()).hasSize(routes.size()).containsOnly("1");
  }

  @Test
  void aKeyedResponseStatesTheWindow() throws Exception {
    assertThat(header(post(PARTITION, ONE, KEY), WINDOW)).isEqualTo("86400000");
    assertThat(header(post(PARTITION, TWO, KEY), WINDOW)).isEqualTo("86400000");
    broker.set("idempotency.window.ms", "3600000");
    assertThat(header(post(V3, "{\"value\":{\"data\":1}}", KEY + 2), WINDOW)).isEqualTo("3600000");
    assertThat(header(session(0, 0, ONE), WINDOW)).isEqualTo("absent");

    broker.set("idempotency.max.keys", "1");
    assertThat(Long.parseLong(header(post(PARTITION, ONE, KEY + 3), WINDOW))).isBetween(1L, 3_599_999L);
  }

  @Test
  void aKeyThatDoesNotFitIsRejectedWith429UnlessOtherRecordsWereWritten() throws Exception {
    broker.failing.put(0, ErrorCode.OVERLOADED);
    for (HttpResponse<String> rejected : List.of(post(PARTITION, ONE, KEY), session(0, 0, ONE),
        post(V3, "{\"partition_id\":0,\"value\":{\"data\":1}}", KEY))) {
      assertError(rejected, 429, 42903);
      assertThat(rejected.body()).contains("\"outcome\":\"refused\"");
      assertThat(header(rejected, "Retry-After")).isEqualTo("1");
    }
    String both = "{\"records\":[{\"partition\":0,\"value\":1},{\"partition\":1,\"value\":2}]}";
    assertThat(post(TOPIC, both, KEY).body()).contains("\"error_code\":50302", "\"partition\":1,\"offset\":0");
    broker.failing.clear();
    assertThat(post(TOPIC, both, KEY).body()).doesNotContain("50302");
    assertThat(broker.values()).containsExactly("1", "2");
  }

  @Test
  void quotesCompressionAndDeliveryOptionsDoNotChangeARequest() throws Exception {
    HttpResponse<String> first = post(TOPIC + "?acks=0", ONE, KEY);
    assertThat(first.body()).contains("\"offset\":0");
    assertThat(cluster.produced.getLast().acks()).isEqualTo(Acks.ALL);
    assertReplay(post(TOPIC + "/?timeout=20000&acks=1&text_keys=false", ONE, "Idempotency-Key: \"k\"", "Accept: */*"),
        first);
    ByteArrayOutputStream gzip = new ByteArrayOutputStream();
    try (GZIPOutputStream out = new GZIPOutputStream(gzip)) {
      out.write(ONE.getBytes(UTF_8));
    }
    assertReplay(post(ApiServer.uri(TOPIC), BodyPublishers.ofByteArray(gzip.toByteArray()), KEY,
        "Content-Encoding: gzip"), first);
  }

  @Test
  void everythingThatDeterminesTheRecordsIsPartOfTheFingerprint() throws Exception {
    String path = PARTITION + "/records";
    HttpResponse<String> first = post(path, "1", KEY, "Record-Header-A: 1", "Record-Header-B: 2");
    assertReplay(post(path, "1", KEY, "record-header-b: 2", "Record-Header-A: 1", "X-Attempt: 2"), first);
    String empty = "{\"records\":[{}]}"; // both endpoints accept it
    post(path, empty, KEY + "2");
    for (String other : List.of(PARTITION, path + "?split=none", path + "?text_keys=true")) {
      assertError(post(other, empty, KEY + "2"), 422, 42210);
    }
    for (String header : List.of("Record-Key: a", "ce-subject: a", "Content-Type: text/plain")) {
      assertError(post(path, empty, KEY + "2", header), 422, 42210);
    }
    assertThat(broker.values()).hasSize(2);
  }

  @Test
  void asyncReturns204AfterTheRecordsAreWritten() throws Exception {
    HttpResponse<String> first = post(TOPIC + "?async=true", ONE, KEY);
    assertThat(first.statusCode()).isEqualTo(204);
    assertThat(cluster.produced.getLast().acks()).isEqualTo(Acks.ALL);
    assertThat(broker.values()).containsExactly("1");
    assertReplay(post(TOPIC + "?async=true", ONE, KEY), first);
  }

  @Test
  void aReplayIsDetectedBeforeTheSchemaIsApplied() throws Exception {
    String entry = "{\"entries\":[{\"id\":\"a\",\"value\":{\"data\":1}}]}";
    List<HttpResponse<String>> first = List.of(post(TOPIC, ONE, KEY), post(TOPIC + "/records", "1", KEY + "2"),
        post(V3 + ":batch", entry, KEY + "3"), session(0, 0, ONE));
    requireStrings();
    assertReplay(post(TOPIC, ONE, KEY), first.get(0));
    assertReplay(post(TOPIC + "/records", "1", KEY + "2"), first.get(1));
    assertReplay(post(V3 + ":batch", entry, KEY + "3"), first.get(2));
    assertReplay(session(0, 0, ONE), first.get(3));
    assertError(post(TOPIC, TWO, KEY), 422, 42210);
    assertError(post(TOPIC, ONE, KEY + "4"), 422, 42211);
    assertError(session(0, 1, ONE), 422, 42211);
    assertThat(post(V3 + ":batch", entry, KEY + "4").body()).contains("\"error_code\":42211");
    assertThat(broker.values()).hasSize(4);
  }

  @Test
  void aReplaySucceedsAlthoughItsValidationExceedsTheWorkLimitOfARequest() throws Exception {
    String body = "{'records':[{'value':1},{'value':2},{'value':3},{'value':4}]}".replace('\'', '"');
    HttpResponse<String> first = post(TOPIC, body, KEY);
    broker.change(List.of(new MetadataRecord.SchemaRecord(topicId, 1, TestSchemas.COSTLY_NUMBERS)));
    assertReplay(post(TOPIC, body, KEY), first);
    assertError(post(TOPIC, body, KEY + "2"), 413, 413);
    assertThat(broker.values()).hasSize(4);
    assertThat(broker.rejectedBySchema).hasValue(0);
  }

  @Test
  void theSchemaMetricCountsOnlyTheRecordsThatAResponseRejects() throws Exception {
    String batch = "{'entries':[{'id':'a','value':{'data':1}},{'id':'b','value':{'data':'b'}}]}".replace('\'', '"');
    HttpResponse<String> first = post(TOPIC, TWO, KEY);
    HttpResponse<String> firstBatch = post(V3 + ":batch", batch, KEY + "2");
    requireStrings();
    assertReplay(post(TOPIC, TWO, KEY), first);
    assertReplay(post(V3 + ":batch", batch, KEY + "2"), firstBatch);
    assertThat(broker.rejectedBySchema).hasValue(0);

    post(TOPIC + "/records", "[1,\"valid\"]");
    post(TOPIC, TWO, KEY + "3");
    assertThat(broker.rejectedBySchema).as("all records of the two requests").hasValue(4);
    post(V3 + ":batch", batch);
    post(V3 + ":batch", batch, KEY + "4");
    assertThat(broker.rejectedBySchema).as("one more record of each batch").hasValue(6);
  }

  private void requireStrings() {
    broker.change(List.of(new MetadataRecord.SchemaRecord(topicId, 1, "{\"type\":\"string\"}")));
  }

  @Test
  void aNewRequestThatViolatesTheSchemaGetsTheSameErrorAsWithoutAKey() throws Exception {
    requireStrings();
    String body = "{'records':[{'value':'a','partition':9},{'value':1},{'value':'valid'}]}".replace('\'', '"');
    HttpResponse<String> response = post(TOPIC, body, KEY);
    assertError(response, 422, 42211);
    assertThat(response.body()).isEqualTo(post(TOPIC, body).body());
    assertThat(broker.values()).isEmpty();
  }

  @Test
  void aPartlyWrittenRequestIsCompletedAlthoughItsWrittenRecordsViolateANewSchema() throws Exception {
    String body = "{'records':[{'value':1,'partition':0},{'value':2,'partition':1},{'value':'a','partition':1}]}"
        .replace('\'', '"');
    broker.failing.put(1, ErrorCode.STORAGE_FULL);
    post(TOPIC, body, KEY);
    broker.failing.clear();
    requireStrings();
    HttpResponse<String> completed = post(TOPIC, body, KEY);
    assertThat(completed.body()).containsSubsequence("{\"partition\":0,\"offset\":0,", "\"error_code\":42211",
        "{\"partition\":1,\"offset\":0,");
    assertThat(broker.rejectedBySchema).hasValue(1);
    assertThat(post(TOPIC, body, KEY).body()).isEqualTo(completed.body());
    assertThat(broker.values()).containsExactly("1", "\"a\"");
  }

  @Test
  void aPartlyWrittenBodyIsNotReportedAsRefusedByANewSchema() throws Exception {
    String path = TOPIC + "/records?key_field=id";
    String body = IntStream.range(0, 20).mapToObj(id -> "{\"id\":" + id + "}").collect(Collectors.joining());
    broker.failing.put(1, ErrorCode.STORAGE_FULL);
    post(path, body, KEY);
    broker.failing.clear();
    requireStrings();
    HttpResponse<String> response = post(path, body, KEY);
    assertError(response, 422, 42211);
    assertThat(response.body()).contains("\"outcome\":\"unknown\",\"offsets\"", "{\"partition\":0,\"offset\":0,");
    assertThat(broker.values(1)).isEmpty();
  }

  @Test
  void aSchemaDoesNotRejectARetryWhileItsPartitionCannotBeQueried() throws Exception {
    post(PARTITION, ONE, KEY);
    requireStrings();
    broker.failing.put(0, ErrorCode.BUSY);
    assertThat(post(PARTITION, ONE, KEY).statusCode()).isEqualTo(503);
  }

  @Test
  void everyRouteReplaysAfterPartitionsAndASchemaWereAdded() throws Exception {
    List<List<String>> routes = List.of(List.of(TOPIC, TWO), List.of(TOPIC + "/records", "[1,2]"),
        List.of(TOPIC + "/records?key_field=id", "{\"id\":1} {\"id\":2} {\"id\":3} {\"id\":4}"),
        List.of(V3, "{\"value\":{\"data\":1}} {\"key\":{\"data\":5},\"value\":{\"data\":2}}"),
        List.of(V3 + ":batch", "{\"entries\":[{\"id\":\"a\",\"value\":{\"data\":1}}]}"));
    List<HttpResponse<String>> first = new ArrayList<>();
    for (List<String> route : routes) {
      first.add(post(route.getFirst(), route.getLast(), KEY + first.size()));
    }
    for (Runnable change : List.<Runnable>of(() -> broker.grow(7, System.currentTimeMillis()), this::requireStrings)) {
      change.run();
      for (int i = 0; i < routes.size(); i++) {
        assertReplay(post(routes.get(i).getFirst(), routes.get(i).getLast(), KEY + i), first.get(i));
      }
    }
    assertThat(broker.values()).hasSize(11);
  }

  @Test
  void sessionsAndConditionsApplyToAnyBodyTogetherWithTheSchema() throws Exception {
    String path = PARTITION + "/records";
    String[] headers = {"Producer-Id: p", "Producer-Epoch: 0", "Producer-Seq: 0", "If-None-Match: *"};
    requireStrings();
    assertError(post(path, "[\"a\",1]", headers), 422, 42211);
    assertError(post(path, "[\"a\",1]", "Expected-Offset: 0"), 422, 42211);
    HttpResponse<String> first = post(path, "\"a\"", headers);
    HttpResponse<String> again = post(path, "[1,2]", headers);
    assertReplay(again, first);
    assertThat(header(again, "ETag")).isEqualTo(tag(1));
    assertThat(header(again, "Location")).endsWith(path + "/0");
    assertThat(broker.values()).containsExactly("\"a\"");
  }

  @Test
  void aRejectedRequestDoesNotUseUpItsKey() throws Exception {
    assertError(post(PARTITION, "{\"records\":[]}", KEY), 422, 422);
    assertError(post(PARTITION, ONE, KEY, "Expected-Offset: 9"), 412, 41201);
    assertThat(post(PARTITION, TWO, KEY).statusCode()).isEqualTo(200);
    assertThat(broker.values()).containsExactly("2", "3");
  }

  @Test
  void aV3RequestWithoutAWellFormedRecordNeitherUsesUpNorChangesItsKey() throws Exception {
    String malformed = "{\"nope\":1}";
    String valid = "{\"value\":{\"data\":1}}";
    String errors = post(V3, malformed).body();
    assertThat(errors).contains("\"error_code\":400", "\"outcome\":\"refused\"");
    assertThat(post(V3, malformed, KEY).body()).isEqualTo(errors);
    HttpResponse<String> first = post(V3, valid, KEY);
    assertThat(post(V3, malformed, KEY).body()).isEqualTo(errors);
    assertReplay(post(V3, valid, KEY), first);
    assertThat(broker.values()).containsExactly("1");
  }

  @Test
  void aKeyThatIsStillInUseAtTheTimeoutGives409() throws Exception {
    broker.failing.put(0, ErrorCode.IDEMPOTENCY_KEY_IN_USE);
    HttpResponse<String> response = post(PARTITION + "?timeout=30", ONE, KEY);
    assertError(response, 409, 40910);
    assertThat(response.body()).contains("\"outcome\":\"unknown\"");
    assertThat(header(response, "Retry-After")).isEqualTo("1");
  }

  @Test
  void malformedOrMisplacedHeadersAreRejectedBeforeAnythingIsWritten() throws Exception {
    String id = "Producer-Id: p|Producer-Epoch: 0|";
    for (String headers : List.of("Idempotency-Key:", "Idempotency-Key: \"\"", "Idempotency-Key: a b", KEY + "|" + KEY,
        KEY + "x".repeat(255), "Producer-Id: p", id + "Producer-Seq: -1", id + "Producer-Seq: 9007199254740992",
        id + "Producer-Seq: 0|" + KEY, "Expected-Offset: -1", "Expected-Offset: +1", "Expected-Offset: 1e3",
        "Expected-Offset: 99999999999999999999", "If-Match: *", "If-Match: " + topicId + "-0-0",
        "If-Match: W/" + tag(0), "If-None-Match: " + tag(0), "Expected-Offset: 0|If-None-Match: *")) {
      assertError(post(PARTITION, ONE, headers.split("\\|", -1)), 400, 400);
    }
    for (String path : List.of(TOPIC, TOPIC + "/records", V3, V3 + ":batch")) {
      for (String headers : List.of(id + "Producer-Seq: 0", "Expected-Offset: 0", "If-None-Match: *")) {
        assertThat(post(path, ONE, headers.split("\\|", -1)).body()).contains("needs the partition in the path");
      }
    }
    assertError(post(ApiServer.uri(V3),
        BodyPublishers.ofInputStream(() -> new ByteArrayInputStream("{}".getBytes(UTF_8))), KEY), 400, 400);
    assertError(post(V3, "{}".repeat(ApiServer.MAX_RECORDS + 1), KEY), 413, 413);
    assertThat(cluster.produced).isEmpty();
    assertThat(post(PARTITION, ONE, KEY + "x".repeat(254)).statusCode()).isEqualTo(200);
  }

  @Test
  void aSessionReplaysItsLastFiveRequestsAndReportsOlderOnesAsUnknown() throws Exception {
    HttpResponse<String> first = session(3, 0, TWO);
    assertThat(header(first, "Producer-Epoch") + " " + header(first, "Producer-Seq")).isEqualTo("3 0");
    for (int sequence = 1; sequence < 5; sequence++) {
      assertThat(header(session(3, sequence, ONE), "Producer-Seq")).isEqualTo("" + sequence);
    }
    assertReplay(session(3, 0, TWO), first);
    session(3, 5, ONE);
    HttpResponse<String> old = session(3, 0, TWO);
    assertError(old, 409, 40922);
    assertThat(old.body()).contains("\"outcome\":\"unknown\"");
    assertThat(header(old, REPLAYED) + " " + header(old, "Producer-Seq")).isEqualTo("absent 5");
    assertThat(broker.values()).hasSize(7);
  }

  @Test
  void aSessionRejectsAUsedSequenceNumberWithOtherRecords() throws Exception {
    broker.change(List.of(new MetadataRecord.FeatureLevel(MetadataLevel.FEATURE, MetadataLevel.RELEASE_0_5)));
    session(0, 0, ONE);
    HttpResponse<String> restarted = session(0, 0, TWO);
    assertError(restarted, 422, 42210);
    assertThat(restarted.body()).contains("higher epoch", "\"outcome\":\"refused\"");
    for (String key : List.of("a", "b")) {
      assertThat(post(PARTITION + "/records", "1", "Producer-Id: p", "Producer-Epoch: 0", "Producer-Seq: 1",
          "Record-Key: " + key).statusCode()).isEqualTo(key.equals("a") ? 200 : 422);
    }
    assertThat(session(1, 0, TWO).statusCode()).isEqualTo(200);
    assertThat(broker.values()).hasSize(4);
  }

  private static String aged(Duration age) {
    return "{\"records\":[{\"key\":1,\"value\":1},{\"key\":2,\"value\":2,\"timestamp\":"
        + (System.currentTimeMillis() - age.toMillis()) + "}]}";
  }

  @Test
  void anExpiredRecordFailsTheWholeRequestUnlessItIsAReplay() throws Exception {
    String old = aged(Duration.ofDays(8));
    for (HttpResponse<String> response : List.of(post(TOPIC, old), post(TOPIC, old, KEY), session(0, 0, old),
        post(TOPIC, old, PROXY_TYPE, "Prefer: handling=strict"), post(TOPIC, old, "Prefer: handling=lenient"),
        post(TOPIC + "/records", "1", "Record-Timestamp: 2020-01-01T00:00:00Z"),
        post(TOPIC + "/records?skip_invalid=true", "1", "Record-Timestamp: 2020-01-01T00:00:00Z"))) {
      assertError(response, 422, 42215);
      assertThat(response.body()).contains("retention.ms", "\"outcome\":\"refused\"");
    }
    assertThat(post(TOPIC, old).body()).contains("\"errors\":[{\"record\":1,");
    assertThat(broker.values()).isEmpty();

    String young = aged(Duration.ofDays(6));
    HttpResponse<String> first = post(TOPIC, young, KEY);
    broker.set("retention.ms", "86400000");
    assertReplay(post(TOPIC, young, KEY), first);
  }

  @Test
  void anOldRecordIsAcceptedFromAProxysClientOrIfRetentionIgnoresItsTimestamp() throws Exception {
    String old = aged(Duration.ofDays(8));
    assertThat(post(TOPIC, old, PROXY_TYPE).statusCode()).isEqualTo(200);
    assertThat(post(V3, "{\"timestamp\":\"2020-01-01T00:00:00Z\"}").body()).startsWith("{\"error_code\":200");
    for (List<String> setting : List.of(List.of("retention.ms", "-1", "1000"),
        List.of("message.timestamp.type", "LogAppendTime", "CreateTime"),
        List.of("cleanup.policy", "compact", "compact,delete"))) {
      broker.set(setting.get(0), setting.get(1));
      assertThat(post(TOPIC, old).statusCode()).as(setting.getFirst()).isEqualTo(200);
      broker.set(setting.get(0), setting.get(2));
      assertError(post(TOPIC, old), 422, 42215);
    }
  }

  @Test
  void onlyARestoreMayExceedTheLimitOnHeaders() throws Exception {
    IntFunction<String> headers =
        count -> "\"headers\":[" + String.join(",", Collections.nCopies(count, "{\"name\":\"\"}")) + "]";
    String excessive = "{\"records\":[{\"value\":1," + headers.apply(10_001) + "}]}";
    for (HttpResponse<String> response : List.of(post(TOPIC, excessive), post(TOPIC, excessive, PROXY_TYPE, KEY),
        post(V3, "{" + headers.apply(10_001) + "}"))) {
      assertThat(response.body()).contains("\"error_code\":400", "10001 headers, and the limit is 10000");
    }
    assertThat(broker.values()).isEmpty();
    post(TOPIC, "{\"records\":[{\"value\":1," + headers.apply(10_000) + "}]}", KEY);
    post(TOPIC, excessive, PROXY_TYPE, "Prefer: handling=lenient");
    assertThat(broker.values()).hasSize(2);
  }

  @Test
  void aSessionRejectsGapsAndLowerEpochs() throws Exception {
    assertThat(header(session(1, 4, ONE), "Producer-Expected-Seq")).isEqualTo("0");
    session(1, 0, ONE);
    HttpResponse<String> gap = session(1, 2, ONE);
    assertError(gap, 409, 40911);
    assertThat(header(gap, "Producer-Expected-Seq") + " " + header(gap, "Producer-Received-Seq")).isEqualTo("1 2");
    assertError(session(2, 1, ONE), 409, 40911);
    assertThat(session((1L << 53) - 1, 0, ONE).statusCode()).isEqualTo(200);
    HttpResponse<String> fenced = session(1, 1, ONE);
    assertError(fenced, 403, 40310);
    assertThat(header(fenced, "Producer-Epoch")).isEqualTo("9007199254740991");
    assertThat(broker.values()).hasSize(2);
  }

  @Test
  void aSessionsRequestMustFitOneBatchUnlessItIsAReplay() throws Exception {
    String large = TWO.replaceAll("[23]", "\"" + "x".repeat(1_200) + "\"");
    HttpResponse<String> first = session(0, 0, large);
    broker.set("max.message.bytes", "2000");
    assertReplay(session(0, 0, large), first);
    assertError(session(0, 1, large), 413, 413);
    assertThat(session(0, 1, ONE).body()).contains("\"offset\":2");
  }

  @Test
  void aConditionalWriteSucceedsOnlyAtTheExpectedEnd() throws Exception {
    assertThat(header(post(PARTITION, TWO, "If-None-Match: *"), "ETag")).isEqualTo(tag(2));
    for (String unmet : List.of("If-None-Match: *", "Expected-Offset: 1", "Expected-Offset: 3", "If-Match: " + tag(1),
        "If-Match: \"" + topicId + "-1-2\"", "If-Match: \"" + new UUID(9, 9) + "-0-2\"")) {
      HttpResponse<String> response = post(PARTITION + "/records", "1", unmet);
      assertError(response, 412, 41201);
      assertThat(response.body()).contains("\"outcome\":\"refused\",\"end_offset\":2");
      assertThat(header(response, "ETag")).isEqualTo(tag(2));
    }
    assertThat(header(post(PARTITION + "/records", "1", "If-Match: " + tag(2)), "ETag")).isEqualTo(tag(3));
    assertThat(header(post(PARTITION + "?acks=0", ONE, "Expected-Offset: 3"), "ETag")).isEqualTo(tag(4));
    assertThat(broker.values()).containsExactly("2", "3", "1", "1");
  }

  @Test
  void aConditionalWriteWithAKeyIsReplayedAfterThePartitionHasGrown() throws Exception {
    HttpResponse<String> first = post(PARTITION, TWO, KEY, "Expected-Offset: 0");
    post(PARTITION, ONE);
    HttpResponse<String> again = post(PARTITION, TWO, KEY, "Expected-Offset: 0");
    assertReplay(again, first);
    assertThat(header(again, "ETag")).isEqualTo(tag(2));
  }

  @Test
  void theOffsetsOfAPartitionHaveAnETagButAreNever304() throws Exception {
    String tag = "\"" + new UUID(7, 7) + "-0-0\"";
    HttpResponse<String> response = ApiServer
        .send(HttpRequest.newBuilder(ApiServer.uri(PARTITION + "/offsets")).header("If-None-Match", tag).build());
    assertThat(response.statusCode()).isEqualTo(200);
    assertThat(header(response, "ETag")).isEqualTo(tag);
  }

  @Test
  void theStrimziDialectReportsTheStatusAsTheErrorCode() throws Exception {
    HttpResponse<String> response = post(URI.create(ApiServer.url(Dialect.STRIMZI) + PARTITION),
        BodyPublishers.ofString(ONE), "Expected-Offset: 1");
    assertError(response, 412, 412);
    assertThat(response.body()).contains("\"end_offset\":0");
  }
}
