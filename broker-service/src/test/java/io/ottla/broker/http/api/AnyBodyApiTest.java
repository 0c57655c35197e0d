package io.ottla.broker.http.api;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.records.produce.Acks;
import io.ottla.broker.records.produce.Validation;
import io.ottla.common.config.Dialect;
import io.ottla.common.record.Record;
import io.ottla.formats.json.JsonDefaults;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.Charset;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Producing bodies without an envelope. */
class AnyBodyApiTest {
  private static final String PATH = "/topics/orders/records";
  private static final String JSON = "application/json";
  private static final String NDJSON = "application/x-ndjson";
  private static final String EVENT_TYPE = "application/cloudevents+json";
  private static final String BATCH_TYPE = "application/cloudevents-batch+json";
  private static final String EVENT = "{\"specversion\":\"1.0\",\"id\":\"1\",\"source\":\"/s\",\"type\":\"t\"";
  private static final String BINARY_EVENT = "ce-specversion: 1.0\r\nce-id: 1\r\nce-source: /s\r\nce-type: t\r\n";

  private final FakeCluster cluster = ApiServer.freshCluster();

  private static HttpResponse<String> post(URI uri, @Nullable String type, byte[] body, String... headers)
      throws Exception {
    HttpRequest.Builder request = HttpRequest.newBuilder(uri).POST(HttpRequest.BodyPublishers.ofByteArray(body));
    if (type != null) {
      request.header("Content-Type", type);
    }
    return ApiServer.send((headers.length == 0 ? request : request.headers(headers)).build());
  }

  private static HttpResponse<String> post(String query, @Nullable String type, byte[] body, String... headers)
      throws Exception {
    return post(ApiServer.uri(PATH + query), type, body, headers);
  }

  private static HttpResponse<String> post(String query, @Nullable String type, String body, String... headers)
      throws Exception {
    return post(query, type, body.getBytes(UTF_8), headers);
  }

  /** Sends header lines that Java's client would not send, and returns the status. */
  private static int postLines(String lines, Charset charset, String body) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), ApiServer.port())) {
      socket.getOutputStream().write(("POST " + PATH + "?split=lines HTTP/1.1\r\nHost: localhost\r\n" + lines
          + "Connection: close\r\nContent-Length: " + body.length() + "\r\n\r\n" + body).getBytes(charset));
      return Integer.parseInt(new String(socket.getInputStream().readNBytes(12), UTF_8).substring(9));
    }
  }

  private List<String> stored(Function<Record, byte @Nullable []> field) {
    return cluster.log.stream().map(field).map(bytes -> bytes == null ? "(none)" : new String(bytes, UTF_8)).toList();
  }

  private List<String> values() {
    return stored(record -> record.value());
  }

  private List<String> keys() {
    return stored(record -> record.key());
  }

  private List<String> headers() {
    return cluster.log.getLast().headers().stream()
        .map(header -> header.key() + "=" + new String(header.value(), UTF_8)).toList();
  }

  private JsonNode rejected(HttpResponse<String> response, int status, int code) throws IOException {
    JsonNode error = JsonDefaults.mapper().build().readTree(response.body());
    assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
    assertThat(error.path("error_code").asInt()).isEqualTo(code);
    assertThat(error.path("outcome").asString()).isEqualTo("refused");
    assertThat(cluster.log).isEmpty();
    return error;
  }

  @Test
  void jsonBecomesOneCompactRecordForEachElementOrValue() throws Exception {
    HttpResponse<String> response = post("", JSON + "; charset=UTF-8", "[{\"a\": 1.10}, null]", "Accept", "image/png");
    assertThat(response.body()).startsWith("{\"offsets\":[{\"partition\":0,\"offset\":0,").contains("\"offset\":1");
    assertThat(response.headers().firstValue("Location")).isEmpty();
    post("", JSON, "{\"records\": [{\"value\": 1}]} 2");

    assertThat(values()).containsExactly("{\"a\":1.10}", "null", "{\"records\":[{\"value\":1}]}", "2");
    assertThat(headers()).containsExactly("content-type=application/json");
    assertThat(cluster.produced.getFirst().validation()).isEqualTo(Validation.ALL_FIRST);
  }

  @ParameterizedTest
  @ValueSource(strings = {NDJSON, "application/jsonl", "Application/JSONLines", "application/ndjson",
      "application/x-jsonlines"})
  void jsonLinesGiveTheSameRecordsInEveryEncoding(String type) throws Exception {
    String lines = "{\"name\":\"Zoë\"}\r\n \r\n[1]\r\n";
    post("", type, lines);
    post("", type, "\uFEFF" + lines);
    post("", type, ("\uFEFF" + lines).getBytes(UTF_16LE));
    post("", type, lines.getBytes(UTF_16LE));
    post("", type + ";charset=windows-1252", lines.getBytes(ISO_8859_1));

    assertThat(String.join(" ", values()) + " ").isEqualTo("{\"name\":\"Zoë\"} [1] ".repeat(5));
    assertThat(headers()).containsExactly("content-type=application/json");
  }

  @ParameterizedTest
  @ValueSource(strings = {"application/x-www-form-urlencoded", "multipart/form-data; boundary=x", "image/png",
      "text/plain; charset=none", "not a type"})
  void anyOtherBodyIsOneRecordByteForByteOnBothDispatchPaths(String type) throws Exception {
    byte[] body = new byte[3000];
    new Random(1).nextBytes(body);
    System.arraycopy("acks=0&split=lines&".getBytes(UTF_8), 0, body, 0, 19);
    for (String path : List.of(PATH, "/topics/order%73/records", "/topics/orders/partitions/0/records/")) {
      assertThat(post(ApiServer.uri(path + "?timeout=500"), type, body).statusCode()).isEqualTo(200);
      assertThat(cluster.log.getLast().value()).isEqualTo(body);
      assertThat(cluster.produced.getLast().acks()).isEqualTo(Acks.ALL);
      assertThat(cluster.produced.getLast().timeoutMs()).isEqualTo(500);
      assertThat(headers()).containsExactly("content-type=" + type);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {JSON, NDJSON})
  void theErrorForConcatenatedFilesNamesTheByteOrderMark(String type) throws Exception {
    assertThat(rejected(post("", type, "\uFEFF{}\r\n".repeat(2)), 400, 400).path("message").asString())
        .contains("line 2", "byte order mark");
  }

  @Test
  void anEmptyBodyWithoutATypeIsAnEmptyValue() throws Exception {
    post("", null, "");
    assertThat(values()).containsExactly("");
    assertThat(headers()).containsExactly("content-type=application/octet-stream");
  }

  @ParameterizedTest
  @ValueSource(strings = {"?split=lines", "?split=lines&skip_invalid=true"})
  void linesInUtf16WithoutAMarkNeedTheirByteOrder(String query) throws Exception {
    byte[] body = "one\ntwo\n".getBytes(UTF_16LE);
    for (String type : List.of("text/plain", "text/plain;charset=utf-8", "text/plain;charset=utf-16")) {
      assertThat(rejected(post(query, type, body), 400, 400).path("message").asString())
          .contains("without a byte order mark", ";charset=utf-16le");
    }
    post(query, "text/plain;charset=utf-16le", body);
    assertThat(values()).containsExactly("one", "two");
  }

  @Test
  void splitOverridesTheType() throws Exception {
    post("?split=none", NDJSON, "\uFEFF[1, 2\n");
    assertThat(headers()).containsExactly("content-type=" + NDJSON);
    post("?split=lines", "text/plain", "a\r\n\n b \n");
    post("?split=lines", "text/plain; charset=utf-16", "\uFEFFé\r\n".getBytes(UTF_16LE));
    assertThat(headers()).containsExactly("content-type=text/plain; charset=utf-8");
    assertThat(values()).containsExactly("\uFEFF[1, 2\n", "a", " b ", "é");

    post("?split=lines", "text/plain", "café\n".getBytes(ISO_8859_1));
    assertThat(cluster.log.getLast().value()).isEqualTo("café".getBytes(ISO_8859_1));
  }

  @ParameterizedTest
  @CsvSource({"'', " + JSON + ", %s", "'', " + JSON + ", [%s]", "'', " + JSON + ", [] %s", "'', " + NDJSON + ", %s",
      "'', " + EVENT_TYPE + ", %s", "'', " + BATCH_TYPE + ", [%s]", "?split=none&key_field=id, " + JSON + ", %s"})
  void aValueMayHaveAThousandNestingLevelsWithOrWithoutAnArrayAroundIt(String query, String type, String body)
      throws Exception {
    assertThat(rejected(post(query, type, body.formatted(nestedEvent(1_001))), 400, 400).path("message").asString())
        .contains("1000 levels");
    rejected(post(query, type, body.formatted(EVENT + ",\"data\":[[")), 400, 400);
    post(query, type, body.formatted(nestedEvent(1_000)));
    assertThat(values()).containsExactly(nestedEvent(1_000));
  }

  private static String nestedEvent(int levels) {
    return EVENT + ",\"data\":" + "[".repeat(levels - 1) + "]".repeat(levels - 1) + "}";
  }

  @Test
  void gzipIsDecompressedAndLimited() throws Exception {
    rejected(post("", "image/png", gzip("x".repeat(ApiServer.MAX_BODY_BYTES + 1)), "Content-Encoding", "gzip"), 413,
        413);
    post("", NDJSON, gzip("1\n2"), "Content-Encoding", "gzip");
    assertThat(values()).containsExactly("1", "2");
  }

  private static byte[] gzip(String text) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(bytes)) {
      out.write(text.getBytes(UTF_8));
    }
    return bytes.toByteArray();
  }

  @ParameterizedTest
  @ValueSource(strings = {"{'records':[{'key':'a','value':1}]}", " {\n 'records': [{'value':{},'partition':0}]}\n",
      "{'value_schema_id':1,'records':[{'value':1},{'key':null,'headers':{}}]}"})
  void anEnvelopeIsStoredOnlyWithSplit(String envelope) throws Exception {
    String body = envelope.replace('\'', '"');
    for (String type : List.of(JSON, "application/x-www-form-urlencoded")) {
      assertThat(rejected(post("", type, body), 400, 400).path("message").asString())
          .contains("POST /topics/{topic}", "split=none");
    }
    rejected(post("?skip_invalid=true", JSON, body), 400, 400);
    post("?split=none", JSON, body);
    assertThat(values()).containsExactly(body);
  }

  @ParameterizedTest
  @ValueSource(strings = {"{'records':[]}", "{'records':3}", "{'records':[1]}", "{'records':[{'timestamp':1}]}",
      "{'records':[{'value':1,'unit':'m'}]}", "{'records':[{'value':1}],'page':2}", "[{'records':[{'value':1}]}]",
      "{'records':[{'value':1}]} 2", "{'value_schema_id':1}"})
  void aBodyThatOnlyResemblesAnEnvelopeIsStored(String body) throws Exception {
    assertThat(post("", JSON, body.replace('\'', '"')).statusCode()).isEqualTo(200);
  }

  @Test
  void recordHeadersSetTheFieldsOfEveryRecord() throws Exception {
    assertThat(postLines("Record-Key: Zoë\r\nRecord-Header-Trace-ID: é\r\nrecord-header-trace-id: b\r\n"
        + "Record-Timestamp: 2020-01-01T00:00:00Z\r\n", UTF_8, "a\nb")).isEqualTo(200);
    assertThat(headers()).containsExactly("content-type=application/octet-stream", "trace-id=é", "trace-id=b");
    assertThat(cluster.log).extracting(Record::timestamp).containsOnly(1_577_836_800_000L);
    post("", JSON, "", "Record-Key-Base64", "AGE=", "Record-Tombstone", "true");
    post("", null, "c", "Record-Header-Content-Type", "text/csv");

    assertThat(headers()).containsExactly("content-type=text/csv");
    assertThat(keys()).containsExactly("Zoë", "Zoë", "\0a", "(none)");
    assertThat(values()).containsExactly("a", "b", "(none)", "c");
  }

  @ParameterizedTest
  @ValueSource(strings = {"Record-Key: a\r\nRecord-Key-Base64: YQ==", "Record-Key: a\r\nRecord-Key: b",
      "Record-Key: é", "Record-Key-Base64: !", "Record-Timestamp: 1700000000", "Record-Timestamp: -1",
      "Record-Tombstone: true", "Record-Tombstone: yes", "Record-Header-: a", "Record-Delay: soon",
      "Record-Header-Tenant: Köln", "Record-Base64-Header-Tenant: Köln", "Record-Base64-Header-: YQ==",
      "Record-Deliver-At: tomorrow", BINARY_EVENT + "ce-subject: %C0%A0", BINARY_EVENT + "ce-id: 2"})
  void anInvalidHeaderIsRejected(String lines) throws Exception {
    assertThat(postLines(lines + "\r\n", ISO_8859_1, "a")).isEqualTo(400);
    assertThat(cluster.untouched()).isTrue();
  }

  @Test
  void aHeaderInBase64IsDecoded() throws Exception {
    HttpResponse<String> response =
        post("", JSON, "1", "Record-Base64-Header-Tenant", "S8O2bG4=", "Record-Header-Base64-A", "YQ==");
    assertThat(response.headers().allValues("Warning")).isEmpty();
    assertThat(headers()).contains("tenant=Köln", "base64-a=YQ==");
  }

  @Test
  void keyFieldTakesTheCanonicalKeyFromEachValue() throws Exception {
    String query = "?key_field=customer.id";
    assertThat(rejected(post(query, NDJSON, "{\"customer\":{\"id\":1}}\n{\"customer\":[]}"), 422, 422).path("line")
        .asInt()).isEqualTo(2);
    rejected(post(query, JSON, "{}", "Record-Key", "k"), 400, 400);
    rejected(post(query, "text/plain", "hello"), 400, 400);
    rejected(post("?key_field=a..b", JSON, "{}"), 400, 400);

    post(query, JSON, "[{\"id\":0,\"customer\":{\"id\":\"\\u00e9\"}},{\"customer\":{\"id\":{\"b\":1.0, \"a\":2}}},"
        + "{\"customer\":{\"id\":null}}]");
    post(query + "&text_keys=true", "application/x-www-form-urlencoded", "{\"customer\": {\"id\": \"é\"}}");

    assertThat(keys()).containsExactly("\"é\"", "{\"a\":2,\"b\":1}", "(none)", "é");
    assertThat(values()).endsWith("{\"customer\": {\"id\": \"é\"}}");
  }

  @ParameterizedTest
  @ValueSource(strings = {JSON, "application/x-www-form-urlencoded"})
  void aWebhookKeepsItsSignedBodyAndTheHeadersThatTheUrlNames(String type) throws Exception {
    String signed = "{ \"a\" : 1.0 }\r\n";
    post("?split=none&store_headers=X-GitHub-Event,content-type,absent&store_headers=stripe-signature,x-github-event",
        type, signed, "x-github-event", "push", "Stripe-Signature", "t=1,v1=a%20b", "X-Other", "1");

    assertThat(values()).containsExactly(signed);
    assertThat(headers()).containsExactly("content-type=" + type, "x-github-event=push",
        "stripe-signature=t=1,v1=a%20b");
  }

  @ParameterizedTest
  @ValueSource(strings = {"Authorization", "a,+proxy-authorization", "Cookie", "Ottla-Session", "X-Api-Key",
      "X-Gitlab-Token", "ottla-deliver-at", "ce_type", "*", "", "a,,b"})
  void credentialsAndMalformedNamesCannotBeStored(String names) throws Exception {
    assertThat(rejected(post("?store_headers=" + names, JSON, "1"), 400, 400).path("message").asString())
        .contains("store_headers");
  }

  @Test
  void keyFieldMatchesANameThatContainsADot() throws Exception {
    post("?key_field=service.name&text_keys=true", NDJSON, "{\"service.name\":\"a\"}");

    assertThat(keys()).containsExactly("a");
  }

  @ParameterizedTest
  @EnumSource
  void everyDialectRejectsAnInvalidBodyAlikeAndWritesNothing(Dialect dialect) throws Exception {
    URI uri = URI.create(ApiServer.url(dialect) + PATH);
    for (String type : List.of(JSON, NDJSON)) {
      assertThat(rejected(post(uri, type, "1\n2\n{\"a\":NaN}".getBytes(UTF_8)), 400, 400).path("line").asInt())
          .isEqualTo(3);
      assertThat(rejected(post(uri, type, "1\n\"café\"\n".getBytes(ISO_8859_1)), 400, 400).path("line").asInt())
          .isEqualTo(2);
      rejected(post(uri, type, " \n".getBytes(UTF_8)), 422, 422);
      rejected(post(uri, type, "1\n".repeat(ApiServer.MAX_RECORDS + 1).getBytes(UTF_8)), 413, 413);
    }
    rejected(post(uri, JSON, "[]".getBytes(UTF_8)), 422, 422);
    rejected(post(URI.create(uri + "?split=words"), JSON, "1".getBytes(UTF_8)), 400, 400);
    assertThat(rejected(post(uri, "application/vnd.kafka.json.v2+json", new byte[1]), 415, 415).toString())
        .contains("POST /topics/{topic} ");
    rejected(post(URI.create(ApiServer.url(dialect) + "/topics/none/records"), null, new byte[1]), 404,
        dialect == Dialect.STRIMZI ? 404 : 40401);
  }

  @Test
  void headersThatEachRecordRepeatsCountTowardTheBodyLimit() throws Exception {
    rejected(post("", NDJSON, "1\n".repeat(500), "Record-Header-A", "x".repeat(1000)), 413, 413);
  }

  @Test
  void oneRecordGetsTheLocationOfItsValueUnderTheProxysPrefix() throws Exception {
    assertThat(post("", JSON, "1", "X-Forwarded-Prefix", "/logs").headers().firstValue("Location"))
        .hasValue("/logs/topics/orders/partitions/0/records/0");
    assertThat(post("?async=true", JSON, "1").statusCode()).isEqualTo(204);
    assertThat(cluster.produced.getLast().acks()).isEqualTo(Acks.NONE);
  }

  @Test
  void aFailedRecordGivesTheRequestItsStatus() throws Exception {
    URI failing = ApiServer.uri("/topics/orders/partitions/1/records?async=true");
    assertThat(rejected(post(failing, null, new byte[1]), 404, 40402).path("offsets")).hasSize(1);
  }

  @Test
  void aBinaryCloudEventIsOneRecordWithDecodedAttributes() throws Exception {
    String lines = BINARY_EVENT + "Content-Type: application/json\r\nCe-Subject: 50% %e2%82%AC+%41\r\n"
        + "ce-partitionkey: k%201\r\n";
    postLines(lines, UTF_8, "[1,\n 2]");
    assertThat(headers()).containsExactlyInAnyOrder("content-type=application/json", "ce_specversion=1.0", "ce_id=1",
        "ce_source=/s", "ce_type=t", "ce_subject=50% €+A", "ce_partitionkey=k 1");
    postLines(lines + "Record-Key: own\r\n", UTF_8, "");

    assertThat(values()).containsExactly("[1,\n 2]", "");
    assertThat(keys()).containsExactly("k 1", "own");
  }

  @Test
  void aStructuredCloudEventIsUnchangedAndABatchIsSplit() throws Exception {
    String keyed = EVENT + ", \"data\":{\"id\":7}, \"partitionkey\":\"k\"}";
    post("", EVENT_TYPE + "; charset=utf-8", keyed + "\n");
    assertThat(headers()).containsExactly("content-type=" + EVENT_TYPE + "; charset=utf-8");
    post("", EVENT_TYPE, keyed, "Record-Key", "own");
    post("", BATCH_TYPE, "[" + keyed + "," + EVENT + "}]");

    assertThat(headers()).containsExactly("content-type=" + EVENT_TYPE);
    assertThat(values()).containsExactly(keyed + "\n", keyed, keyed.replace(" ", ""), EVENT + "}");
    assertThat(keys()).containsExactly("k", "own", "k", "(none)");
  }

  @ParameterizedTest
  @CsvSource({"id,other", "source,other", "type,other", "1.0,0.3"})
  void aCloudEventNeedsItsRequiredAttributesInEveryMode(String from, String to) throws Exception {
    String invalid = EVENT.replace(from, to) + "}";
    rejected(post("", EVENT_TYPE, invalid), 400, 400);
    rejected(post("", BATCH_TYPE, "[" + EVENT + "}," + invalid + "]"), 400, 400);
    rejected(post("", BATCH_TYPE, EVENT + "}"), 400, 400);
    assertThat(postLines(BINARY_EVENT.replace(from, to), UTF_8, "a")).isEqualTo(400);
    assertThat(cluster.untouched()).isTrue();
  }

  /** Only the Strimzi listener has an allowed origin. */
  @ParameterizedTest
  @EnumSource
  void aWebPageMayWriteOnlyFromTheBrokersOwnOrAnAllowedOrigin(Dialect dialect) throws Exception {
    String own = ApiServer.url(dialect);
    URI uri = URI.create(own + PATH);
    byte[] body = new byte[1];
    for (String origin : List.of("https://other.example", "null", "http://127.0.0.1:1", own.replace("http", "https"))) {
      rejected(post(uri, "text/plain", body, "Origin", origin, "Sec-Fetch-Site", "cross-site"), 403,
          dialect == Dialect.STRIMZI ? 403 : 40301);
    }
    assertThat(post(uri, null, body, "Origin", "https://shop.example").statusCode())
        .isEqualTo(dialect == Dialect.STRIMZI ? 200 : 403);
    assertThat(post(uri, null, body, "Origin", own).statusCode()).isEqualTo(200);
    assertThat(post(uri, null, body, "Origin", "https://logs.example", "X-Forwarded-Proto", "https",
        "X-Forwarded-Host", "logs.example:443", "X-Forwarded-Prefix", "/ottla").statusCode()).isEqualTo(200);
    assertThat(post(uri, null, body, "Origin", "https://logs.example", "Sec-Fetch-Site", "same-origin").statusCode())
        .isEqualTo(200);
  }
}
