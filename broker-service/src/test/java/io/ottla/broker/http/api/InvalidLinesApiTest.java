package io.ottla.broker.http.api;

import static io.ottla.broker.schema.TestSchemas.ORDER;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.records.RecordGateway;
import io.ottla.broker.records.fetch.ReadCommand;
import io.ottla.broker.records.produce.ProduceCommand;
import io.ottla.broker.records.produce.RecordResult;
import io.ottla.broker.runtime.SingleBroker;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.MetadataRecord.ConfigRecord;
import io.ottla.common.metadata.MetadataRecord.SchemaRecord;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.record.Record;
import io.ottla.formats.json.JsonDefaults;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Requests that skip invalid lines, against a real leader. Each character of a body is one byte. */
@Tag("always")
class InvalidLinesApiTest {
  private static final String NDJSON = "application/x-ndjson";
  private static final String TO_DEAD = "?dead_letter_topic=dead";
  private static final UUID DEAD = new UUID(9, 9);
  private static final String GOOD = "{\"amount\":1}";
  private static final String VIOLATION = " {\"amount\": -1} ";

  @TempDir
  private Path root;
  private SingleBroker broker;
  private FakeCluster cluster;
  private UUID orders;

  @BeforeEach
  void start() throws Exception {
    broker = new SingleBroker(root);
    orders = broker.recreate(1);
    cluster = ApiServer.freshCluster();
    broker.set("max.message.bytes", "10000");
    changeDead(new MetadataRecord.TopicRecord(DEAD, "dead"),
        new MetadataRecord.PartitionRecord(DEAD, 0,
            PartitionState.created(List.of(1), List.of(1), List.of(new UUID(2, 1)))),
        new ConfigRecord(ConfigResource.topic("dead"), "max.message.bytes", "10000"));
    change(new SchemaRecord(orders, 1, ORDER));
  }

  @AfterEach
  void stop() {
    cluster.reset();
    broker.close();
  }

  private void change(MetadataRecord... records) {
    broker.change(List.of(records));
    cluster.producer = broker.gateway();
  }

  private void changeDead(MetadataRecord... records) {
    cluster.change(List.of(records));
    change(records);
  }

  private static HttpResponse<String> post(String query, String type, String body, String... headers) throws Exception {
    HttpRequest.Builder request = HttpRequest.newBuilder(ApiServer.uri("/topics/orders/partitions/0/records" + query))
        .header("Content-Type", type).POST(HttpRequest.BodyPublishers.ofString(body, ISO_8859_1));
    return ApiServer.send((headers.length == 0 ? request : request.headers(headers)).build());
  }

  private static String counts(HttpResponse<String> response) throws Exception {
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    JsonNode body = JsonDefaults.mapper().build().readTree(response.body());
    return body.path("written") + " written, " + body.path("invalid") + " invalid";
  }

  private List<Record> dead() {
    return broker.gateway().read(new ReadCommand("dead", 0, new OffsetSpec.At(0), 1 << 20, 1, 1000, 0, null),
        HeldMemory.unlimited()).records();
  }

  private List<String> deadValues() {
    return dead().stream().map(record -> new String(record.value(), ISO_8859_1)).toList();
  }

  private List<String> deadHeaders(String name) {
    return dead().stream().flatMap(record -> record.headers().stream()).filter(header -> header.key().endsWith(name))
        .map(header -> new String(header.value(), ISO_8859_1)).toList();
  }

  @Test
  void invalidLinesReachTheDeadLetterTopicByteForByteWithTheirReasons() throws Exception {
    List<String> bad = List.of("{\"amount\":1,\"n\":\"Zoë\"}", "{\"amount\":1,\"n\":\"\u001b\"}", VIOLATION,
        "{\"amount\":NaN}", "{\"other\":1}", "{\"amount\":");
    String body = bad.stream().collect(Collectors.joining("\r\n" + GOOD + "\n", "ï»¿", "\n\n" + GOOD));

    HttpResponse<String> response = post(TO_DEAD + "&key_field=amount", NDJSON, body, "Record-Header-Host", "h");

    assertThat(counts(response)).isEqualTo("6 written, 6 invalid");
    assertThat(broker.values()).hasSize(6).containsOnly(GOOD);
    assertThat(deadValues()).isEqualTo(bad);
    assertThat(deadHeaders("__dlq.errors.line")).containsExactly("1", "3", "5", "7", "9", "11");
    assertThat(deadHeaders("__dlq.errors.code")).containsExactly("400", "400", "42211", "400", "422", "400");
    assertThat(String.join("\n", deadHeaders("__dlq.errors.message"))).contains("UTF-8", "/amount", "has no field");
    assertThat(deadHeaders("__dlq.errors.topic")).hasSize(6).containsOnly("orders");
    assertThat(deadHeaders("host")).hasSize(6);
    assertThat(deadHeaders("content-type")).isEmpty();
  }

  @Test
  void aJsonBodyWithInvalidElementsKeepsItsOtherElements() throws Exception {
    String body = "[ {\"amount\": 1},\n{\"amount\": NaN}, {\"amount\": -1}, {\"n\": \"ë],\"}," + GOOD + "]";

    assertThat(counts(post(TO_DEAD, "application/json", body))).isEqualTo("2 written, 3 invalid");
    assertThat(broker.values()).containsExactly(GOOD, GOOD);
    assertThat(deadValues()).containsExactly("{\"amount\": NaN}", "{\"amount\": -1}", "{\"n\": \"ë],\"}");
  }

  @Test
  void aLineThatIsTooLargeForBothTopicsIsStoredInParts() throws Exception {
    String large = "{\"amount\":1,\"n\":\"" + "0123456789".repeat(2_000) + "\"}";

    assertThat(counts(post(TO_DEAD, NDJSON, large + "\n" + GOOD))).isEqualTo("1 written, 1 invalid");
    assertThat(String.join("", deadValues())).isEqualTo(large);
    assertThat(deadHeaders("__dlq.errors.part")).containsExactly("1/3", "2/3", "3/3");
  }

  @Test
  void withoutADeadLetterTopicInvalidLinesAreCounted() throws Exception {
    HttpResponse<String> response = post("?skip_invalid=true", NDJSON, GOOD + "\n" + "x\n".repeat(11) + VIOLATION);

    assertThat(counts(response)).isEqualTo("1 written, 12 invalid");
    assertThat(JsonDefaults.mapper().build().readTree(response.body()).path("errors")).hasSize(10);
    assertThat(response.headers().allValues("Warning")).singleElement().asString().contains("dropped: 12", "line 2");
    assertThat(counts(post("?skip_invalid=true", NDJSON, "x", "Idempotency-Key", "k")))
        .isEqualTo("0 written, 1 invalid");
    assertThat(counts(post("?skip_invalid=true", NDJSON, "\n"))).isEqualTo("0 written, 0 invalid");
    assertThat(dead()).isEmpty();
  }

  @Test
  void aTemporaryFailureIsRetriedAndARetryWithAKeyWritesEachLineOnce() throws Exception {
    String body = "x\n" + GOOD + "\n" + VIOLATION + "\n" + GOOD;
    for (ErrorCode code : List.of(ErrorCode.STORAGE_FULL, ErrorCode.IDEMPOTENCY_KEY_IN_USE)) {
      broker.failing.put(0, code);
      assertThat(post(TO_DEAD + "&timeout=50", NDJSON, body, "Idempotency-Key", "k").statusCode()).isEqualTo(503);
    }
    assertThat(dead()).isEmpty();
    broker.failing.clear();

    for (int attempt = 0; attempt < 2; attempt++) {
      assertThat(counts(post(TO_DEAD, NDJSON, body, "Idempotency-Key", "k"))).isEqualTo("2 written, 2 invalid");
    }
    assertThat(broker.values()).containsExactly(GOOD, GOOD);
    assertThat(deadValues()).containsExactly("x", VIOLATION);
    assertThat(post("?skip_invalid=true", NDJSON, body, "Idempotency-Key", "k").statusCode()).isEqualTo(422);
  }

  @Test
  void aRequestIsRetriedIfItsDeadLettersWereNotWritten() throws Exception {
    // The leader rejects permanently what the receiving broker's metadata allows.
    change(new ConfigRecord(ConfigResource.topic("dead"), "cleanup.policy", "compact"));

    HttpResponse<String> response = post(TO_DEAD, NDJSON, GOOD + "\nx");

    assertThat(response.statusCode()).isEqualTo(503);
    assertThat(response.body()).contains("dead-letter topic", "\"outcome\":\"unknown\"");
  }

  @Test
  void aLineThatValidationHadNoTimeForIsNeverDropped() throws Exception {
    RecordGateway leader = broker.gateway();
    RecordGateway exhausted = mock(RecordGateway.class);
    when(exhausted.produce(any(), any())).thenAnswer(call -> call.<ProduceCommand>getArgument(0).records().size() == 2
        ? List.of(new RecordResult.Written(0, 0, 0), new RecordResult.Failed(0, ErrorCode.REQUEST_TOO_LARGE, "Limit."))
        : leader.produce(call.getArgument(0), call.getArgument(1)));
    cluster.producer = exhausted;

    HttpResponse<String> response = post("?skip_invalid=true", NDJSON, "1\n2");

    assertThat(response.statusCode()).isEqualTo(413);
    assertThat(response.body()).contains("\"outcome\":\"unknown\"");
    assertThat(counts(post(TO_DEAD, NDJSON, "1\n2"))).isEqualTo("1 written, 1 invalid");
    assertThat(deadValues()).containsExactly("2");
  }

  @Test
  void aMissingDeadLetterTopicDelaysOnlyTheRequestsThatNeedIt() throws Exception {
    String query = "?dead_letter_topic=absent";
    for (String bad : List.of("x", VIOLATION, "{\"amount\":1,\"n\":\"" + "0".repeat(20_000) + "\"}")) {
      HttpResponse<String> response = post(query, NDJSON, GOOD + "\n" + bad);
      assertThat(response.statusCode()).isEqualTo(503);
      assertThat(response.body()).contains("Topic absent not found", "\"outcome\":\"refused\"");
    }
    assertThat(broker.values()).isEmpty();

    HttpResponse<String> response = post(query, NDJSON, GOOD);

    assertThat(counts(response)).isEqualTo("1 written, 0 invalid");
    assertThat(response.headers().allValues("Warning")).singleElement().asString().contains("Topic absent not found");
    assertThat(broker.values()).containsExactly(GOOD);
  }

  @Test
  void optionsThatCouldLoseLinesAreRejectedBeforeAnythingIsWritten() throws Exception {
    assertThat(post("?dead_letter_topic=orders", NDJSON, "x").body()).contains("is the topic of the request");
    assertThat(post(TO_DEAD + "&skip_invalid=false", NDJSON, GOOD).statusCode()).isEqualTo(400);
    assertThat(post(TO_DEAD, NDJSON, GOOD, "Expected-Offset", "0").statusCode()).isEqualTo(400);
    changeDead(new ConfigRecord(ConfigResource.topic("dead"), "cleanup.policy", "compact"));
    assertThat(post(TO_DEAD, NDJSON, "x").body()).contains("is compacted");
    changeDead(new SchemaRecord(DEAD, 1, ORDER));
    assertThat(post(TO_DEAD, NDJSON, "x").body()).contains("has a schema");
    assertThat(broker.values()).isEmpty();
  }
}
