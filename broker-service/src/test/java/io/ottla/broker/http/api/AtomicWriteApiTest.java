package io.ottla.broker.http.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.group.core.OffsetCommit;
import io.ottla.broker.group.core.Position;
import io.ottla.broker.group.core.TopicPartition;
import io.ottla.broker.http.api.records.produce.EnvelopeFormat;
import io.ottla.broker.records.ClusterRecordGateway;
import io.ottla.broker.records.FakePartitions;
import io.ottla.broker.records.routing.GatewayLimits;
import io.ottla.broker.records.typed.TestSubjects;
import io.ottla.broker.transaction.AtomicWriteCommand;
import io.ottla.broker.transaction.AtomicWriteGateway;
import io.ottla.broker.transaction.InMemoryCoordinator;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.registry.SchemaType;
import io.ottla.common.process.EventLoop;
import io.ottla.common.record.Record;
import io.ottla.common.security.QuotaEntity;
import io.ottla.common.time.MonotonicClock;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The request and response of {@code POST /transactions}. */
@Tag("always")
class AtomicWriteApiTest {
  private static final String RECORD = "{'topic':'orders','value':1}";
  private static final String ONE = "{'records':[" + RECORD + "]}";

  private FakeCluster cluster;

  @BeforeEach
  void reset() {
    cluster = ApiServer.freshCluster();
  }

  private static HttpResponse<String> post(String query, String body, String... headers) throws Exception {
    HttpRequest.Builder request = HttpRequest.newBuilder(ApiServer.uri("/transactions" + query))
        .header("Content-Type", MediaTypes.JSON).POST(HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')));
    for (int i = 0; i < headers.length; i += 2) {
      request.setHeader(headers[i], headers[i + 1]);
    }
    return ApiServer.send(request.build());
  }

  @Test
  void recordsKeepTheirTopicsFieldsAndOrder() throws Exception {
    HttpResponse<String> response = post("/?timeout=700&text_keys=true",
        """
        {'commit':{'offsets':[{'next_offset':8,'topic':'in','partition':2,'expected_offset':-1,'metadata':'m',
         'topic_id':'00000000-0000-0000-0000-000000000007'}],'consumer':'c','group':'g'},
         'records':[{'key':'k','value':{ 'topic': 1 },'topic':'orders','headers':{'h':'v'}},{'topic':'dead','value':null,'delay_ms':5000}]}""");
    assertThat(response.body())
        .isEqualTo("{'offsets':[{'topic':'orders','partition':0,'offset':0},{'topic':'dead','partition':0,'offset':0}]}"
            .replace('\'', '"'));
    AtomicWriteCommand command = cluster.atomicWrites.getFirst();
    assertThat(command.timeoutMs()).isEqualTo(700);
    assertThat(command.commit()).isEqualTo(new AtomicWriteCommand.Commit("g", "c",
        List.of(new OffsetCommit(new TopicPartition("in", 2), new Position(8, -1), "m", false, -1L, new UUID(0, 7)))));
    assertThat(command.records().getFirst().key()).asString(UTF_8).isEqualTo("k");
    assertThat(command.records().getFirst().value()).asString(UTF_8).isEqualTo("{\"topic\":1}");
    assertThat(command.records()).allSatisfy(record -> assertThat(record.headers()).hasSize(1));
  }

  @Test
  void aTypedTopicEncodesItsRecordsAndARetrySurvivesANewVersion() throws Exception {
    FakePartitions leader = new FakePartitions();
    cluster.atomicWriter = AtomicWriteGateway.of(cluster,
        new ClusterRecordGateway(cluster, () -> leader, (_, _) -> leader, MonotonicClock.system(),
            new GatewayLimits(2, 100_000, 200), OptionalLong::empty, _ -> {}, EventLoop.NONE),
        new InMemoryCoordinator(decision -> decision.participants().partitions()
            .forEach(partition -> leader.appendMarker(partition, decision.marker()))));
    cluster.change(
        List.of(new MetadataRecord.ConfigRecord(ConfigResource.topic("orders"), "value.schema.validation", "full")));
    cluster.change(TestSubjects.register(cluster.image(), "orders-value", SchemaType.AVRO, TestSubjects.ORDER));
    String order = "{'topic':'orders','partition':0,'value':{'id':7}}";

    assertThat(post("", "{'records':[" + order + "," + order.replace("7", "true") + "]}").body())
        .contains("42211", "\"record\":1", "\"/id\"");
    HttpResponse<String> first = post("", "{'records':[" + order + "]}", "Idempotency-Key", "k");
    assertThat(first.body()).contains("\"offset\":0");
    assertThat(post("", "{'value_schema_id':1,'records':[" + order.replace("7", "8,'note':{'string':'a'}") + "]}",
        "Content-Type", EnvelopeFormat.AVRO).statusCode()).isEqualTo(200);
    cluster.change(TestSubjects.register(cluster.image(), "orders-value", SchemaType.AVRO, TestSubjects.PAID_ORDER));
    assertThat(post("", "{'records':[" + order + "]}", "Idempotency-Key", "k").body()).isEqualTo(first.body());

    assertThat(leader.logs.values().stream().flatMap(List::stream).map(Record::value).filter(Objects::nonNull)
        .map(HexFormat.of()::formatHex)).containsExactly("00000000010e00", "000000000110020261");
  }

  @Test
  void theContentTypeSelectsTheFormat() throws Exception {
    post("", "{'records':[{'value':'aGk=','topic':'orders'}]}", "Content-Type", EmbeddedFormat.BINARY.mediaType());
    assertThat(cluster.log.getFirst().value()).asString(UTF_8).isEqualTo("hi");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      {}                                                          | 422   | 'records' is missing
      {'records':[{'topic':'orders','value':1},{'value':2}]}      | 422   | 'topic' is missing in record 1
      {'records':[{'topic':7,'value':1}]}                         | 400   | 'topic' must be a string
      {'records':[{'topic':'a b','value':1}]}                     | 42206 | not a legal topic name
      {'records':[{'topic':'orders','topic':'dead','value':1}]}   | 400   | occurs twice
      {'records':[{'topic':'orders','value':1,'delay_ms':5000}]}  | 422   | retention.ms
      {'records':[{'topic':'orders','value':1}],'offsets':[]}     | 400   | Unknown field 'offsets'
      {'records':[{'topic':'orders','value':1}],'commit':true}    | 400   | 'commit' has the form
      {'commit':{'group':'g','offsets':[]}}                       | 422   | missing or empty
      {'commit':{'offsets':[{@,'next_offset':1}]}}                | 422   | missing or empty
      {'commit':{'group':'','offsets':[{@,'next_offset':1}]}}     | 40002 | 1 to 255 characters
      {'commit':{'group':'g','consumers':'c'}}                    | 400   | Did you mean 'consumer'
      {'commit':{'group':'g','offsets':[{@}]}}                    | 422   | 'next_offset' is missing
      {'commit':{'group':'g','offsets':[{@,'offset':1}]}}         | 400   | Use 'next_offset'
      {'commit':{'group':'g','offsets':[{@,'next_offset':-1}]}}   | 422   | non-negative
      {'commit':{'group':'g','offsets':[{@,'next_offset':1.5}]}}  | 400   | wrong type
      {'commit':{'group':'g','offsets':[{@,'next_offset':1,'expectedOffset':0}]}}     | 400 | Did you mean 'expected_offset'
      {'commit':{'group':'g','offsets':[{@,'next_offset':1,'expected_offset':'0'}]}}  | 422 | 'expected_offset' must be
      {'commit':{'group':'g','offsets':[{@,'next_offset':1},{@,'next_offset':2}]}}    | 400 | more than once
      """)
  void anInvalidBodyIsRejectedWithItsReason(String body, int code, String reason) throws Exception {
    assertThat(post("", body.replace("@", "'topic':'orders','partition':0")).body())
        .startsWith("{\"error_code\":" + code + ",").contains(reason, "\"refused\"");
    assertThat(cluster.atomicWrites).isEmpty();
  }

  @Test
  void anOrdinaryProduceRequestStillRejectsTheFieldsOfAnAtomicWrite() throws Exception {
    for (String body : List.of(ONE, "{'records':[{'value':1}],'commit':null}")) {
      assertThat(ApiServer.post("/topics/orders", MediaTypes.JSON, body.replace('\'', '"')).statusCode())
          .isEqualTo(400);
    }
  }

  @Test
  void theLimitsOfAProduceRequestApply() throws Exception {
    assertThat(post("", "{'records':[" + (RECORD + ",").repeat(ApiServer.MAX_RECORDS - 1) + RECORD + "]}").statusCode())
        .isEqualTo(200);
    assertThat(post("", "{'records':[" + (RECORD + ",").repeat(ApiServer.MAX_RECORDS) + RECORD + "]}").statusCode())
        .isEqualTo(413);
    assertThat(post("", ONE + " ".repeat(ApiServer.MAX_BODY_BYTES)).statusCode()).isEqualTo(413);
    assertThat(post("",
        IntStream.rangeClosed(0, ApiServer.MAX_RECORDS)
            .mapToObj(i -> "{'topic':'orders','partition':" + i + ",'next_offset':1}")
            .collect(Collectors.joining(",", "{'commit':{'group':'g','offsets':[", "]}}")))
        .statusCode()).isEqualTo(413);
    assertThat(cluster.atomicWrites).hasSize(1);
  }

  @Test
  void onlyAKeyedResponseStatesTheWindow() throws Exception {
    assertThat(post("", ONE, "Idempotency-Key", "k").headers().firstValue("Idempotency-Window-Ms")).contains("90000");
    assertThat(post("", ONE).headers().firstValue("Idempotency-Window-Ms")).isEmpty();
  }

  @Test
  void theFingerprintCoversTheBodyAndTheKeyFormatButNotTheTimeout() throws Exception {
    post("", ONE, "Idempotency-Key", "k");
    assertThat(post("?timeout=9", ONE, "Idempotency-Key", "\"k\"").headers().firstValue("Idempotency-Replayed"))
        .contains("true");
    assertThat(post("?text_keys=true", ONE, "Idempotency-Key", "k").headers().firstValue("Idempotency-Replayed"))
        .isEmpty();
    assertThat(post("", ONE + " ", "Idempotency-Key", "k").headers().firstValue("Idempotency-Replayed")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"Producer-Id", "Producer-Seq", "Expected-Offset", "If-Match", "If-None-Match"})
  void aSessionOrAConditionIsRejectedInsteadOfIgnored(String header) throws Exception {
    assertThat(post("", ONE, header, "0").body()).contains("400", "does not support the header " + header);
  }

  @ParameterizedTest
  @CsvSource({"IDEMPOTENCY_KEY_IN_USE,40910,unknown,1", "CONCURRENT_TRANSACTIONS,40913,refused,1",
      "ILLEGAL_GROUP_STATE,40903,refused,never",
      "INDETERMINATE,50003,unknown,1", "IDEMPOTENCY_KEY_REUSED,42210,refused,never",
      "UNKNOWN_TOPIC,40401,refused,never", "TOO_MANY_KEYS,42903,refused,1"})
  void anErrorReportsItsOutcomeAndWhetherToRetry(ErrorCode code, int number, String outcome, String retryAfter)
      throws Exception {
    cluster.failure = code.exception("This is why.");
    HttpResponse<String> response = post("", ONE);
    assertThat(response.body()).contains("\"error_code\":" + number, "\"outcome\":\"" + outcome);
    assertThat(response.headers().firstValue("Retry-After").orElse("never")).isEqualTo(retryAfter);
  }

  @Test
  void aWriteNeedsThePermissionsOfEveryTopicAndOfItsOffsetsBeforeAnythingIsWritten() throws Exception {
    String form = ("{'records':[{'topic':'a-1','value':1},{'topic':'%s','value':2}],"
        + "'commit':{'group':'%s','offsets':[{'topic':'%s','partition':0,'next_offset':1}]}}").replace('\'', '"');
    try (ClosedServer server = new ClosedServer(Map.of())) {
      for (String names : List.of("b1 ga a-1", "missing ga a-1", "a-2 other a-1", "a-2 ga b1")) {
        assertThat(server
            .send("alice", "POST", "/transactions", MediaTypes.JSON, form.formatted((Object[]) names.split(" ", -1)))
            .statusCode()).as(names).isEqualTo(403);
      }
      String allowed = form.formatted("a-2", "ga", "a-1");
      assertThat(server.send("", "POST", "/transactions", MediaTypes.JSON, allowed).statusCode()).isEqualTo(401);
      assertThat(server.cluster.atomicWrites).isEmpty();
      assertThat(server.send("alice", "POST", "/transactions", MediaTypes.JSON, allowed).statusCode()).isEqualTo(200);

      server.cluster.change(
          List.of(new MetadataRecord.QuotaRecord(new QuotaEntity("alice", null, null), "producer_byte_rate", 1.0)));
      server.send("alice", "POST", "/transactions", MediaTypes.JSON, allowed);
      assertThat(server.send("alice", "POST", "/transactions", MediaTypes.JSON, allowed).body()).contains("42901");
    }
  }
}
