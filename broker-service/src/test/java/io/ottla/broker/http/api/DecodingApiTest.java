package io.ottla.broker.http.api;

import static io.ottla.broker.http.api.QueueFixtures.json;
import static io.ottla.broker.http.api.QueueFixtures.outcome;
import static io.ottla.broker.http.api.QueueFixtures.send;
import static io.ottla.broker.records.decode.DecodeFixtures.framed;
import static io.ottla.broker.records.decode.DecodeFixtures.order;
import static io.ottla.broker.records.decode.DecodeFixtures.orderJson;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.records.decode.DecodeFixtures;
import io.ottla.common.metadata.registry.SchemaType;
import io.ottla.common.record.Record;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Every kind of reader decodes the records of a typed topic. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class DecodingApiTest extends ConsumerCalls {
  private static final String TOPIC = "/topics/orders/records";
  private static final String PARTITION = "/topics/orders/partitions/0/records";

  @BeforeEach
  void register() {
    cluster.change(DecodeFixtures.orderSchema("orders-value"));
  }

  private void makeTyped() {
    cluster.change(List.of(DecodeFixtures.typed("orders")));
  }

  private void append(byte[]... values) {
    for (byte[] value : values) {
      cluster.log.add(new Record(cluster.log.size(), FakeCluster.ARRIVAL, "k".getBytes(UTF_8), value, List.of()));
    }
  }

  private static String base64(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }

  private static List<String> values(JsonNode records) {
    return records.valueStream().map(one -> one.get("value").toString()).toList();
  }

  private static void consumer(String format) throws Exception {
    expect(200, "POST", GROUP, "{'name':'c','format':'" + format + "','auto.offset.reset':'earliest'}");
    expect(204, "POST", CONSUMER + "/assignments", "{'partitions':[{'topic':'orders','partition':0}]}");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      true  | format=auto               | {"id":7,"note":"x"}
      true  | format=auto&decode=false  |
      true  | format=binary             |
      false | format=auto               |
      false | decode=true               | {"id":7,"note":"x"}
      false | format=json&decode=true   | {"id":7,"note":"x"}
      false | format=text&decode=true   | "{\\"id\\":7,\\"note\\":\\"x\\"}"
      """)
  void theTopicAndTheParametersSelectDecoding(boolean typed, String query, String value) throws Exception {
    if (typed) {
      makeTyped();
    }
    cluster.log.add(new Record(0, 0, null, order(7), List.of()));
    HttpResponse<String> response = ApiServer.get(PARTITION + "?offset=0&" + query);
    JsonNode record = json(response).get(0);
    assertThat(warnings(response)).isEmpty();
    assertThat(record.path("value_schema_id").asInt()).isEqualTo(value == null ? 0 : 1);
    if (value != null) {
      assertThat(record.get("value")).hasToString(value);
    }
  }

  @Test
  void aRecordThatDoesNotDecodeIsReturnedAsStored() throws Exception {
    makeTyped();
    append("{\"a\":1}".getBytes(UTF_8), framed(1, 0xff), order(7));
    JsonNode records = json(ApiServer.get(TOPIC + "?offset=earliest&format=auto"));
    assertThat(values(records)).containsExactly("{\"a\":1}", '"' + base64(framed(1, 0xff)) + '"', orderJson(7));
    assertThat(records.valueStream().map(one -> one.has("value_decode_error"))).containsExactly(true, true, false);
    assertThat(records.findValues("key_decode_error")).isEmpty();
  }

  @Test
  void theBinaryFormatAndTheRawValueKeepTheStoredBytes() throws Exception {
    makeTyped();
    append(order(7));
    JsonNode record = json(ApiServer.get(PARTITION + "/0?format=binary&decode=true"));
    assertThat(record.get("value").asString()).isEqualTo(base64(order(7)));
    assertThat(record.get("value_decoded").asString()).isEqualTo(base64(orderJson(7).getBytes(UTF_8)));
    assertThat(ApiServer.get(PARTITION + "/0").body()).isEqualTo(new String(order(7), UTF_8));
  }

  @ParameterizedTest
  @ValueSource(strings = {TOPIC, PARTITION})
  void aPageThatDecodingShortensContinuesWithoutAGap(String path) throws Exception {
    append(order(0), order(1), order(2));
    HttpResponse<String> first = ApiServer.get(path + "?offset=earliest&decode=true&max_bytes=45");
    assertThat(values(json(first))).containsExactly(orderJson(0), orderJson(1));
    String next = first.headers().firstValue("Link").orElseThrow().replaceAll("^<|>.*", "");
    assertThat(values(json(ApiServer.get(next)))).containsExactly(orderJson(2));
  }

  @Test
  void aPollDeliversOnlyTheRecordsThatFitAfterDecoding() throws Exception {
    makeTyped();
    append(order(0), order(1), order(2));
    consumer("auto");
    assertThat(values(json(poll("&max_bytes=45")))).containsExactly(orderJson(0), orderJson(1));
    assertThat(offsets(poll("&max_bytes=45"))).containsExactly(2L);
  }

  @Test
  void aPollCommitsOnlyTheRecordsThatItHasReturned() throws Exception {
    append(order(0), order(1), order(2), order(3));
    consumer("avro");
    assertThat(offsets(poll("&max_bytes=70"))).containsExactly(0L, 1L);
    expect(204, "POST", CONSUMER + "/offsets", "");
    assertThat(committed()).containsExactly(2L);
    assertThat(offsets(poll("&max_bytes=1"))).containsExactly(2L);
    assertThat(offsets(poll("&max_bytes=1"))).containsExactly(3L);
  }

  @Test
  void anAvroConsumerContinuesAfterAValueThatDoesNotDecode() throws Exception {
    cluster.change(DecodeFixtures.schema("other", 2, SchemaType.JSON, "{}"));
    append(order(7), framed(2, '1'), "plain".getBytes(UTF_8), order(8));
    consumer("avro");
    assertThat(outcome(ApiServer.get(CONSUMER + "/records", EmbeddedFormat.PROTOBUF.mediaType())))
        .isEqualTo("406/40601");
    HttpResponse<String> response = ApiServer.get(CONSUMER + "/records?timeout=0", EmbeddedFormat.AVRO.mediaType());
    assertThat(response.headers().firstValue("Content-Type")).hasValue(EmbeddedFormat.AVRO.mediaType());
    JsonNode records = json(response);
    assertThat(values(records)).hasSize(4).startsWith("{\"id\":7,\"note\":{\"string\":\"x\"}}").contains("\"plain\"");
    assertThat(records.findValuesAsString("key")).containsOnly("k");
    assertThat(records.findValuesAsString("value_decode_error")).satisfiesExactly(
        one -> assertThat(one).contains("not AVRO"), one -> assertThat(one).contains("no schema id"));
    assertThat(offsets(poll(""))).isEmpty();
  }

  @Test
  void aDecodedProtobufValueNamesItsMessage() throws Exception {
    cluster.change(DecodeFixtures.schema("p", 2, SchemaType.PROTOBUF,
        "syntax = \"proto3\"; package shop; message Created { int32 id = 1; } message Deleted { int32 id = 1; }"));
    append(framed(2, 0, 8, 1), framed(2, 2, 2, 8, 1), order(7));
    consumer("auto");
    assertThat(json(ApiServer.get(CONSUMER + "/records?timeout=0&decode=true", EmbeddedFormat.AUTO.mediaType()))
        .findValuesAsString("value_message")).containsExactly("shop.Created", "shop.Deleted");
  }

  @Test
  void aProtobufConsumerGetsTheProxysMapping() throws Exception {
    cluster.change(DecodeFixtures.schema("p", 2, SchemaType.PROTOBUF,
        "syntax = \"proto3\"; message M { int64 order_id = 1; }"));
    append(framed(2, 0, 8, 7));
    consumer("protobuf");
    assertThat(values(json(poll("")))).containsExactly("{\"orderId\":\"7\"}");
  }

  @Test
  void aJsonSchemaConsumerGetsThePayloadOnOneLine() throws Exception {
    cluster.change(DecodeFixtures.schema("j", 2, SchemaType.JSON, "{}"));
    append(framed(2, '[', '\n', '1', ']'));
    consumer("jsonschema");
    assertThat(poll("").body()).contains("\"value\":[1],\"value_schema_id\":2");
  }

  @ParameterizedTest
  @ValueSource(strings = {PARTITION + "?", "/consumers/g/records?topics=orders&commit=auto&max_records=700&"})
  void aTailSendsEachRecordOnceAlthoughItsReadNeedsSeveralPages(String path) throws Exception {
    cluster.change(DecodeFixtures.wideSchema("wide", 2));
    makeTyped();
    append(IntStream.range(0, 700).mapToObj(_ -> DecodeFixtures.wide(2, 1)).toArray(byte[][]::new));
    List<String> lines =
        OpenTail.ndjson(path + "offset=earliest&follow=false").rest().stream().filter(line -> !line.isEmpty()).toList();
    assertThat(lines.stream().map(line -> line.replaceFirst(".*\"offset\":(\\d+).*", "$1")))
        .containsExactlyElementsOf(IntStream.range(0, 700).mapToObj(String::valueOf).toList());
    assertThat(lines.stream().allMatch(line -> line.contains("f\":0}],\"value_schema_id\":2"))).isTrue();
  }

  @Test
  void aQueueKeepsTheRecordsThatDoNotFitAvailable() throws Exception {
    makeTyped();
    append(order(0), order(1), order(2));
    json(send("PUT", "/queues/jobs", "{'topic':'orders','start':'earliest'}"));
    List<JsonNode> received = new ArrayList<>();
    for (int count : List.of(2, 1)) {
      JsonNode page = json(send("POST", "/queues/jobs/receive?max_records=10&max_bytes=45&timeout=20000", ""));
      assertThat(page).hasSize(count);
      page.forEach(received::add);
    }
    assertThat(received).map(one -> one.get("value") + " " + one.get("delivery_count"))
        .containsExactly(orderJson(0) + " 1", orderJson(1) + " 1", orderJson(2) + " 1");
  }

  @ParameterizedTest
  @CsvSource({"format=auto,1,true", "format=binary,1,false", "decode=false,0,false"})
  void aSearchTestsTheDecodedJson(String query, int hits, boolean showsDecoded) throws Exception {
    makeTyped();
    append(order(6), order(7), order(8));
    List<String> lines = OpenTail.ndjson("/ottla/v1/topics/orders/search?partition=0&" + query + "&q="
        + URLEncoder.encode("value.id = 7 and key = \"k\"", UTF_8)).rest();
    assertThat(lines.getLast()).contains("\"complete\":true");
    assertThat(lines).filteredOn(line -> line.contains("\"event\":\"hit\"")).hasSize(hits)
        .allMatch(line -> line.contains("\"offset\":1") && line.contains(orderJson(7)) == showsDecoded);
  }

  @Test
  void aSubscriptionKeepsItsSettingUntilItIsReplaced() throws Exception {
    String settings = "{'topic':'orders','url':'http://127.0.0.1:8000/hook'";
    json(send("PUT", "/subscriptions/hook", settings + ",'decode':false}"));
    json(send("POST", "/subscriptions/hook/rotate-secret", "{}"));
    expect(204, "POST", "/subscriptions/hook/pause", "");
    assertThat(json(ApiServer.get("/subscriptions/hook")).get("decode")).hasToString("false");
    assertThat(json(send("PUT", "/subscriptions/hook", settings + "}")).has("decode")).isFalse();
  }
}
