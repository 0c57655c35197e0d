package io.ottla.broker.http.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.records.fetch.ReadCommand;
import io.ottla.common.record.Header;
import io.ottla.common.record.Record;
import io.ottla.common.record.RecordBatches;
import io.ottla.formats.json.JsonDefaults;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Stateless reads: formats, headers, and what cannot be shown. */
class RecordsApiTest {
  private static final String PATH = "/topics/orders/partitions/0/records";
  private static final String JSON = "application/vnd.kafka.json.v2+json";
  private static final String BINARY = "application/vnd.kafka.binary.v2+json";
  private static final String TEXT = "application/vnd.kafka.text.v2+json";
  private static final String BATCHES = "application/vnd.kafka.records.v1+octet-stream";
  private static final UUID ORDERS = new UUID(7, 7);

  private FakeCluster cluster = ApiServer.freshCluster();

  @BeforeEach
  void empty() {
    cluster = ApiServer.freshCluster();
  }

  private void store(@Nullable String key, @Nullable String value, Header... headers) {
    cluster.log.add(new Record(cluster.log.size(), FakeCluster.ARRIVAL, bytes(key), bytes(value), List.of(headers)));
  }

  private static byte @Nullable [] bytes(@Nullable String text) {
    return text == null ? null : text.getBytes(UTF_8);
  }

  @Test
  void recordsAreShownAsJson() throws Exception {
    store("\"user-7\"", "{\"amount\":1.50}", new Header("trace", "abc".getBytes(UTF_8)), new Header("none", null));
    store(null, null);
    HttpResponse<String> response = ApiServer.get(PATH + "?offset=earliest", JSON);
    assertThat(response.body()).isEqualTo("""
        [{"topic":"orders","key":"user-7","value":{"amount":1.50},"partition":0,"offset":0,"timestamp":1700000000000,\
        "headers":[{"key":"trace","value":"YWJj"},{"key":"none","value":null}]},\
        {"topic":"orders","key":null,"value":null,"partition":0,"offset":1,"timestamp":1700000000000}]""");
    assertThat(response.headers().firstValue("Content-Type")).hasValue(JSON);
  }

  @Test
  void recordsAreShownInBase64UnlessAskedOtherwise() throws Exception {
    store("k", "hello");
    for (HttpResponse<String> response : List.of(ApiServer.get(PATH + "?offset=0"),
        ApiServer.get(PATH + "?offset=0", "*/*"), ApiServer.get(PATH + "?offset=0", "application/json"))) {
      assertThat(response.body()).contains("\"key\":\"aw==\",\"value\":\"aGVsbG8=\"");
      assertThat(response.headers().firstValue("Content-Type")).hasValue(BINARY);
    }
  }

  @Test
  void recordsAreShownAsText() throws Exception {
    store("k", "say \"h\u00e9\"\\\n\u0001");
    HttpResponse<String> response = ApiServer.get(PATH + "?offset=0", TEXT);
    assertThat(response.body()).contains("\"value\":\"say \\\"h\u00e9\\\"\\\\\\n\\u0001\"");
    assertThat(response.headers().firstValue("Content-Type")).hasValue(TEXT);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {
      "application/vnd.kafka.json.v2+json, application/vnd.kafka.v2+json, application/json, */* | json",
      "*/*, application/vnd.kafka.text.v2+json | text",
      "application/vnd.kafka.text.v2+json;q=0.2, application/vnd.kafka.json.v2+json;q=0.9 | json",
      "application/vnd.kafka.json.v2+json;q=0, */*;q=0.1 | binary",
      "application/vnd.kafka.avro.v2+json, application/vnd.kafka.binary.v2+json;q=0.1 | binary",
      "application/vnd.kafka.binary.v2+json;q=0, application/vnd.kafka.json.v2+json;q=0.5, */*;q=0.4 | json",
      "application/vnd.kafka.records.v1+octet-stream;q=0.5, application/vnd.kafka.json.v2+json | json",
      "application/vnd.kafka.records.v1+octet-stream;q=0, */* | binary",
      "APPLICATION/VND.KAFKA.JSON.V2+JSON; charset=utf-8 | json"})
  void theAcceptHeaderChoosesTheFormat(String accept, String format) throws Exception {
    HttpResponse<String> response = ApiServer.get(PATH, accept);
    assertThat(response.headers().firstValue("Content-Type"))
        .hasValue("application/vnd.kafka." + format + ".v2+json");
  }

  @ParameterizedTest
  @ValueSource(strings = {BATCHES, "*/*, " + BATCHES, BATCHES + ";q=0.9, application/json;q=0.1"})
  void batchesAreSentAsTheyAreStored(String accept) throws Exception {
    store("skipped", "a");
    store("k", "x".repeat(300_000), new Header("trace", new byte[3]));
    store(null, null);

    try (HttpClient client = HttpClient.newHttpClient()) {
      HttpResponse<byte[]> response = client.send(
          HttpRequest.newBuilder(ApiServer.uri(PATH + "?offset=-2")).header("Accept", accept).build(),
          HttpResponse.BodyHandlers.ofByteArray());

      assertThat(response.headers().firstValue("Content-Type")).hasValue(BATCHES);
      assertThat(RecordBatches.records(ByteBuffer.wrap(response.body()), 0, 9)).isEqualTo(cluster.log.subList(1, 3));
      assertThat(response.headers().firstValue("Start-Offset")).hasValue("1");
      assertThat(response.headers().firstValue("Next-Offset")).hasValue("3");
      assertThat(response.headers().firstValue("Link").orElseThrow()).contains("offset=3&topic_id=" + ORDERS);
    }
  }

  @Test
  void aReaderOfBatchesIsToldErrorsInJson() throws Exception {
    HttpResponse<String> response = ApiServer.get(PATH + "?offset=5", BATCHES);

    assertThat(response.statusCode()).isEqualTo(416);
    assertThat(response.body()).contains("41601");
    assertThat(response.headers().firstValue("Content-Type")).hasValue(MediaTypes.V2);
  }

  @Test
  void aLongAnswerArrivesWhole() throws Exception {
    for (int i = 0; i < 300; i++) {
      store(null, "\"" + i + "x".repeat(3_000) + "\"");
    }

    assertThat(JsonDefaults.mapper().build().readTree(ApiServer.get(PATH + "?offset=0", JSON).body())
        .findValuesAsString("value"))
        .isEqualTo(IntStream.range(0, 300).mapToObj(i -> i + "x".repeat(3_000)).toList());
  }

  @Test
  void theAutomaticFormatShowsEveryRecord() throws Exception {
    String auto = "application/vnd.ottla.auto.v2+json";
    store("\"user-7\"", "{\"amount\":1.50}");
    store("user-7", "not \"json\"");
    store(null, "null");
    cluster.log.add(new Record(3, FakeCluster.ARRIVAL, null, new byte[] {(byte) 0xff}, List.of()));
    HttpResponse<String> response = ApiServer.get(PATH + "?offset=0", auto);
    assertThat(response.headers().firstValue("Content-Type")).hasValue(auto);
    assertThat(response.body()).isEqualTo("""
        [{"topic":"orders","key":"user-7","value":{"amount":1.50},"partition":0,"offset":0,"timestamp":1700000000000},\
        {"topic":"orders","key":"user-7","key_encoding":"text","value":"not \\"json\\"","value_encoding":"text",\
        "partition":0,"offset":1,"timestamp":1700000000000},\
        {"topic":"orders","key":null,"value":"null","value_encoding":"text","partition":0,"offset":2,\
        "timestamp":1700000000000},\
        {"topic":"orders","key":null,"value":"/w==","value_encoding":"base64","partition":0,"offset":3,\
        "timestamp":1700000000000}]""");
    assertThat(ApiServer.get(PATH + "?offset=0", "application/vnd.kafka.binary.v2+json;q=0, */*").body())
        .isEqualTo(response.body());
  }

  @Test
  void nothingThereIsAnEmptyArray() throws Exception {
    HttpResponse<String> response = ApiServer.get(PATH + "?offset=0", JSON);
    assertThat(response.statusCode()).isEqualTo(200);
    assertThat(response.body()).isEqualTo("[]");
  }

  @Test
  void headersSayHowToReadOn() throws Exception {
    store(null, "1");
    store(null, "2");
    store(null, "3");
    HttpResponse<String> response = ApiServer.get(
        PATH + "?timeout=20000&offset=1&max_records=1&mine=" + "x".repeat(8000),
        JSON);
    assertThat(response.headers().firstValue("Next-Offset")).hasValue("2");
    assertThat(response.headers().firstValue("High-Watermark")).hasValue("3");
    assertThat(response.headers().firstValue("Log-Start-Offset")).hasValue("0");
    assertThat(response.headers().firstValue("Link"))
        .hasValue("<" + PATH + "?offset=2&timeout=20000&max_records=1&topic_id=" + ORDERS + ">; rel=\"next\"");
    assertThat(response.headers().firstValue("Topic-Id")).hasValue(ORDERS.toString());
  }

  @Test
  void recordsAheadOfAnUndecodableOneAreDelivered() throws Exception {
    store(null, "1");
    store(null, "not json");
    store(null, "3");
    HttpResponse<String> ahead = ApiServer.get(PATH + "?offset=0", JSON);
    assertThat(ahead.statusCode()).isEqualTo(200);
    assertThat(ahead.body()).contains("\"offset\":0").doesNotContain("\"offset\":1");
    assertThat(ahead.headers().firstValue("Next-Offset")).hasValue("1");
    HttpResponse<String> at = ApiServer.get(PATH + "?offset=1", JSON);
    assertThat(at.statusCode()).isEqualTo(422);
    assertThat(at.body()).isEqualTo("""
        {"error_code":422,"message":"value deserialization error for format json at offset 1. To read every \
        record with format=auto, specify application/vnd.ottla.auto.v2+json in the Accept header; \
        to skip this record, read from offset 2.",\
        "outcome":"refused","topic":"orders","partition":0,"offset":1}""");
    assertThat(at.headers().firstValue("Next-Offset")).hasValue("2");
    assertThat(at.headers().firstValue("Content-Type")).hasValue(JSON);
    assertThat(ApiServer.get(PATH + "?offset=2", JSON).body()).contains("\"value\":3");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', value = {"``", "1 2", "{\"a\":}", "[1", "nul", "01", "\"a",
      "{\"a\":1}}", "'a'"})
  void bytesThatAreNotOneJsonValueAreNotShownAsJson(String stored) throws Exception {
    store(null, stored);
    assertThat(ApiServer.get(PATH + "?offset=0", JSON).statusCode()).isEqualTo(422);
    assertThat(ApiServer.get(PATH + "?offset=0", BINARY).statusCode()).isEqualTo(200);
  }

  @Test
  void bytesThatAreNotUtf8AreNotShownAsText() throws Exception {
    cluster.log.add(new Record(0, FakeCluster.ARRIVAL, new byte[] {(byte) 0xff}, null, List.of()));
    HttpResponse<String> response = ApiServer.get(PATH + "?offset=0", TEXT);
    assertThat(response.statusCode()).isEqualTo(422);
    assertThat(response.body()).contains("key deserialization error for format text");
  }

  @Test
  void parametersAreHandedOn() throws Exception {
    ApiServer.get(PATH);
    ApiServer.get(PATH + "?offset=earliest&timeout=0&max_bytes=5&min_bytes=3&max_records=7");
    ApiServer.get(PATH + "?offset=-3&timeout=9999999999&max_bytes=999999999999");
    int most = ApiServer.MAX_BODY_BYTES;
    assertThat(cluster.reads).containsExactly(
        new ReadCommand("orders", 0, OffsetSpec.latest(), 1024 * 1024, 1, Integer.MAX_VALUE, 0, null),
        new ReadCommand("orders", 0, OffsetSpec.earliest(), 5, 3, 7, 0, null),
        new ReadCommand("orders", 0, new OffsetSpec.BeforeEnd(3), most, 1, Integer.MAX_VALUE, 60_000, null));
  }

  @Test
  void aReaderNamesTheTopicThatItsOffsetBelongsTo() throws Exception {
    ApiServer.get(PATH + "?offset=0&topic_id=" + ORDERS);
    assertThat(cluster.reads.getFirst().topicId()).isEqualTo(ORDERS);
    assertThat(ApiServer.get(PATH + "?offset=0&topic_id=orders").statusCode()).isEqualTo(400);
  }

  @Test
  void readingBeginsAtATime() throws Exception {
    store(null, "1");
    store(null, "2");
    HttpResponse<String> response = ApiServer.get(PATH + "?timestamp=" + FakeCluster.ARRIVAL + "&max_records=1", JSON);
    assertThat(response.body()).contains("\"offset\":0");
    assertThat(response.headers().firstValue("Link"))
        .hasValue("<" + PATH + "?offset=1&max_records=1&topic_id=" + ORDERS + ">; rel=\"next\"");
    for (String later : List.of("2033-05-18T03:33:20%2B02:00", "2033-05-18T03:33:20+0200", "2033-05-18")) {
      assertThat(ApiServer.get(PATH + "?timestamp=" + later, JSON).body()).as(later).isEqualTo("[]");
    }
    assertThat(ApiServer.get(PATH + "?timestamp=2023-11-14T23:13:20+01:00", JSON).body()).contains("\"offset\":0");
  }

  @Test
  void aTrimmedOffsetIsGoneAndTheAnswerSaysWhereTheLogStarts() throws Exception {
    cluster.logStart = 5;
    HttpResponse<String> response = ApiServer.get(PATH + "?offset=2", JSON);
    assertThat(response.statusCode()).isEqualTo(410);
    assertThat(response.body()).contains("\"error_code\":41001").contains("5 (offset=earliest)");
    assertThat(response.headers().firstValue("Log-Start-Offset")).hasValue("5");
  }

  @Test
  void anOffsetBeyondTheEndIsOutOfRange() throws Exception {
    HttpResponse<String> response = ApiServer.get(PATH + "?offset=99", JSON);
    assertThat(response.statusCode()).isEqualTo(416);
    assertThat(response.body()).contains("\"error_code\":41601");
    assertThat(response.headers().firstValue("High-Watermark")).hasValue("0");
  }
}
