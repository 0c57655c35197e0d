package io.ottla.broker.http.api;

import static io.ottla.broker.records.typed.TestSubjects.ORDER;
import static io.ottla.broker.records.typed.TestSubjects.PAID_ORDER;
import static io.ottla.broker.records.typed.TestSubjects.STRING;
import static io.ottla.broker.schema.TestSchemas.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.records.produce.Acks;
import io.ottla.broker.records.produce.ProduceCommand;
import io.ottla.broker.records.produce.ProducerRecord;
import io.ottla.broker.records.produce.Validation;
import io.ottla.broker.records.typed.TestSubjects;
import io.ottla.broker.runtime.SingleBroker;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.registry.SchemaType;
import io.ottla.common.record.Header;
import io.ottla.common.record.Record;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.ResourceType;
import io.ottla.formats.Murmur2;
import io.ottla.formats.json.JsonDefaults;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.StringNode;

/** Encoding and validation on the produce endpoints, against a real leader. */
@Tag("schemas") // starts a broker for each case
class TypedProduceApiTest {
  private static final String V2 = "/topics/orders";
  private static final String BODY = V2 + "/records";
  private static final String V3 = "/v3/clusters/-/topics/orders/records";
  private static final String JSON = "application/json";
  private static final String AVRO = "application/vnd.kafka.avro.v2+json";
  private static final String RUSH = "00000000010e020872757368";
  private static final int PARTITIONS = 4;

  @TempDir
  private Path root;
  private SingleBroker broker;
  private FakeCluster cluster;

  @BeforeEach
  void start() throws Exception {
    broker = new SingleBroker(root);
    broker.recreate(PARTITIONS);
    cluster = ApiServer.freshCluster();
    cluster.producer = broker.gateway(cluster);
    register("orders-value", ORDER);
  }

  @AfterEach
  void stop() {
    cluster.reset();
    broker.close();
  }

  private void register(String subject, String avro) {
    cluster.change(TestSubjects.register(cluster.image(), subject, SchemaType.AVRO, avro));
  }

  private static HttpResponse<String> post(String path, String type, String body, String... headers) throws Exception {
    HttpRequest.Builder request = HttpRequest.newBuilder(ApiServer.uri(path)).header("Content-Type", type)
        .POST(HttpRequest.BodyPublishers.ofString(json(body)));
    return ApiServer.send((headers.length == 0 ? request : request.headers(headers)).build());
  }

  private static JsonNode read(int status, HttpResponse<String> response) throws Exception {
    assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
    return JsonDefaults.mapper().build().readTree(response.body());
  }

  private List<String> values() {
    return broker.records().stream().map(one -> one.value() == null ? "null" : HexFormat.of().formatHex(one.value()))
        .toList();
  }

  private static String quoted(String schema) {
    return StringNode.valueOf(schema).toString();
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      /topics/orders/records | application/json | {'id':7,'note':'rush'}
      /topics/orders/records | application/x-ndjson | {'note':'rush','id':7}
      /topics/orders/records | application/x-www-form-urlencoded | {'id':7,'note':'rush'}
      /topics/orders/records?skip_invalid=true | application/json | [{'id':7,'note':'rush'},{'id':'x'}]
      /topics/orders | application/json | {'records':[{'value':{'id':7,'note':'rush'}}]}
      /topics/orders?encode=value | application/vnd.kafka.binary.v2+json | \
      {'records':[{'value':'eyJpZCI6Nywibm90ZSI6InJ1c2gifQ=='}]}
      /v3/clusters/-/topics/orders/records | application/json | {'value':{'data':{'id':7,'note':'rush'}}}
      /v3/clusters/-/topics/orders/records:batch | application/json | \
      {'entries':[{'id':'1','value':{'type':'JSON','data':{'id':7,'note':'rush'}}}]}
      """)
  void everyRouteEncodesJsonOnRequestAndOnATypedTopic(String path, String type, String body) throws Exception {
    HttpResponse<String> explicit = post(path + (path.contains("?") ? "&" : "?") + "value_schema_id=1", type, body);
    broker.set("value.schema.validation", "full");
    HttpResponse<String> implicit = post(path, type, body);

    assertThat(List.of(explicit.body(), implicit.body())).allSatisfy(one -> assertThat(one).contains("schema_id\":1"));
    assertThat(values()).containsExactly(RUSH, RUSH);
    assertThat(broker.records()).allSatisfy(one -> assertThat(one.headers()).isEmpty());
  }

  @Test
  void aTextKeyThatIsAlsoJsonKeepsItsBranch() throws Exception {
    register("orders-key", json("['int','string','bytes']"));
    broker.set("key.schema.validation", "full");
    read(200, post(BODY, JSON, "{}", "Record-Key", "12"));
    read(200, post(BODY, JSON, "{}", "Record-Key", "ok"));
    assertThat(broker.records().stream().map(Record::key))
        .containsExactlyInAnyOrder(new byte[] {0, 0, 0, 0, 2, 0, 24}, new byte[] {0, 0, 0, 0, 2, 2, 4, 'o', 'k'});
  }

  @Test
  void theKeyFormatDoesNotAffectTypedKeys() throws Exception {
    register("orders-key", json("['int','string']"));
    broker.set("key.schema.validation", "full");
    cluster.change(List.of(new MetadataRecord.ConfigRecord(ConfigResource.topic("orders"), "key.format", "text")));
    read(200, post(V2, JSON, "{'records':[{'key':'12'},{'key':12}]}"));
    read(200, post(BODY + "?key_field=k", JSON, "{'k':'12'}{'k':12}"));
    assertThat(broker.records().stream().map(one -> HexFormat.of().formatHex(one.key())))
        .containsExactlyInAnyOrder("000000000202043132", "000000000202043132", "00000000020018", "00000000020018");
  }

  @Test
  void aRetryFindsItsTextKeysAfterTheyBecameTyped() throws Exception {
    cluster.change(List.of(new MetadataRecord.ConfigRecord(ConfigResource.topic("orders"), "key.format", "text")));
    String body = "{'records':[{'key':'a'},{'key':'b'},{'key':'c'},{'key':'d'}]}";
    JsonNode first = read(200, post(V2, JSON, body, "Idempotency-Key", "k")).path("offsets");
    register("orders-key", "\"string\"");
    broker.set("key.schema.validation", "full");
    assertThat(read(200, post(V2, JSON, body, "Idempotency-Key", "k")).path("offsets")).isEqualTo(first);
    assertThat(broker.records()).hasSize(4).allSatisfy(one -> assertThat(one.key()).hasSize(1));
  }

  @Test
  void aDecodedRecordIsProducedAgainWithItsOwnSchema() throws Exception {
    register("orders-value", json("['null','long']"));
    broker.set("value.schema.validation", "full");
    read(200, post(V2, JSON, """
        {'records':[{'value':{'id':7,'note':'rush'},'value_schema_id':1,'partition':0,'offset':8},
         {'value':null,'value_schema_id':2,'partition':0,'offset':9},
         {'value':'AAAAAAEOAghydXNo','value_encoding':'base64','partition':0}]}"""));
    assertThat(values()).containsExactly(RUSH, "000000000200", RUSH);
  }

  @Test
  void aSubjectAloneDoesNotChangeATopic() throws Exception {
    assertThat(read(200, post(BODY, JSON, "{'id':7}")).path("value_schema_id").isNull()).isTrue();
    assertThat(read(200, post(V3, JSON, "{'value':{'data':{'id':7}}}")).at("/value/type").asString()).isEqualTo("JSON");
    assertThat(broker.values()).containsOnly(json("{'id':7}"));
    assertThat(read(400, post(BODY + "?value_message=M", JSON, "{'id':7}")).toString()).contains("value_message");
  }

  @Test
  void aRetryFindsItsKeysAfterTheirFixedSchemaWasSoftDeleted() throws Exception {
    register("orders-key", "\"int\"");
    broker.set("key.schema.validation", "id");
    String body = "{'records':[{'key':1},{'key':2},{'key':3}]}";
    String first = post(V2 + "?key_schema_id=2", JSON, body, "Idempotency-Key", "k").body();
    assertThat(broker.lookups).hasValue(0);
    cluster.change(TestSubjects.delete(cluster.image(), "orders-key", false));
    assertThat(post(V2 + "?key_schema_id=2", JSON, body, "Idempotency-Key", "k").body()).isEqualTo(first);
    assertThat(values()).hasSize(3);
  }

  @Test
  void anIdempotencyKeyRejectsRecordKeysOfSeveralSubjects() throws Exception {
    register("a", STRING);
    register("b", STRING);
    String body = "{'key':{'subject':'a','data':'x'}}{'key':{'subject':'b','data':'x'}}";
    assertThat(post(V3, JSON, body, "Idempotency-Key", "k").body()).contains("several subjects");
    assertThat(values()).isEmpty();
  }

  @Test
  void anInvalidValueNamesItsFieldAndNothingIsWritten() throws Exception {
    broker.set("value.schema.validation", "id");
    JsonNode error = read(422, post(BODY, JSON, "[{'id':1},{'id':2,'note':3}]"));
    assertThat(error.path("error_code").asInt()).isEqualTo(42211);
    assertThat(error.at("/errors/0/record") + error.at("/errors/0/path").asString()).isEqualTo("1/note");
    assertThat(values()).isEmpty();
    assertThat(broker.rejectedBySchema).hasValue(2);
  }

  @Test
  void binaryInputIsOnlyValidatedAndDeadLettersNotEvenThat() throws Exception {
    broker.set("value.schema.validation", "full");
    String binary = "application/vnd.kafka.binary.v2+json";
    read(422, post(BODY, "application/octet-stream", "{'id':7}"));
    read(422, post(V2, binary, "{'records':[{'value':'AAAAAAEOAAA='}]}"));
    read(200, post(V2, binary, "{'records':[{'value':'AAAAAAEOAA==','partition':0},{'partition':0}]}"));
    broker.gateway(cluster).produce(new ProduceCommand("orders",
        List.of(new ProducerRecord(0, null, null, new byte[] {1}, List.of())), Acks.ALL, 10_000,
        Validation.WITHOUT_SCHEMA), HeldMemory.unlimited());
    assertThat(values()).containsExactly("00000000010e00", "null", "01");
  }

  @Test
  void aTypedTopicRejectsTheSchemaOfAnotherSubject() throws Exception {
    register("other", PAID_ORDER);
    broker.set("value.schema.validation", "id");
    assertThat(read(422, post(BODY + "?value_schema_id=2", JSON, "{'paid':true}")).toString()).contains("42211");
    assertThat(read(422, post(BODY + "?value_schema_id=9", JSON, "{}")).toString()).contains("42207");
    read(400, post(BODY + "?value_schema_id=first", JSON, "{}"));
    assertThat(values()).isEmpty();
  }

  @Test
  void aMissingSchemaDropsNoLines() throws Exception {
    broker.set("value.schema.validation", "full");
    String skip = BODY + "?skip_invalid=true";
    String partlyValid = "[{'id':7,'note':'rush'},{'id':'x'}]";
    read(200, post(skip, JSON, "{'id':7,'note':'rush'}", "Idempotency-Key", "whole"));
    read(200, post(skip, JSON, partlyValid, "Idempotency-Key", "part"));
    cluster.change(TestSubjects.delete(cluster.image(), "orders-value", false));

    for (String selection : List.of("", "&value_schema_id=latest", "&value_schema_id=1")) {
      read(503, post(skip + selection, JSON, "{'id':7}"));
    }
    read(503, post(skip, JSON, "{'id':7}", "Idempotency-Key", "new"));
    read(503, post(skip, JSON, partlyValid, "Idempotency-Key", "part"));
    read(200, post(skip, JSON, "{'id':7,'note':'rush'}", "Idempotency-Key", "whole"));
    assertThat(read(422, post(BODY, JSON, "{'id':7}")).path("error_code").asInt()).isEqualTo(42211);
    broker.set("value.subject.name.strategy", "RECORD_NAME");
    assertThat(read(503, post(skip, JSON, "{'id':7}")).toString()).contains("value_message");
    assertThat(values()).containsExactly(RUSH, RUSH);
  }

  @Test
  void aRecordNameSelectsTheSubject() throws Exception {
    register("shop.Order", ORDER);
    broker.set("value.schema.validation", "full");
    broker.set("value.subject.name.strategy", "RECORD_NAME");
    assertThat(read(422, post(BODY, JSON, "{'id':7}")).toString()).contains("value_message");
    read(200, post(BODY + "?value_message=shop.Order", JSON, "{'id':7,'note':'rush'}"));
    assertThat(values()).containsExactly(RUSH);
  }

  @Test
  void valueMessageSelectsAProtobufMessage() throws Exception {
    cluster.change(TestSubjects.register(cluster.image(), "events", SchemaType.PROTOBUF,
        "syntax = \"proto3\";\nmessage A { int32 a = 1; }\nmessage B { int32 b = 2; }\n"));
    read(200, post(BODY + "?value_schema_id=2&value_message=B", JSON, "{'b':5}"));
    assertThat(read(422, post(BODY + "?value_schema_id=2&value_message=C", JSON, "{}")).toString()).contains("42207");
    assertThat(values()).containsExactly("000000000202021005");
  }

  @Test
  void aKeyIsEncodedBeforeItSelectsThePartitionAndStaleHeadersAreDropped() throws Exception {
    register("orders-key", STRING);
    broker.set("key.schema.validation", "full");
    byte[] key = HexFormat.of().parseHex("0000000002046162");
    List<JsonNode> responses = List.of(read(200, post(BODY, JSON, "1", "Record-Key", "ab")), read(200, post(V2, JSON,
        "{'records':[{'key':'ab','value':1,'headers':{'__key_schema_id':'x','content-type':'application/json'}}]}")));

    assertThat(responses).allSatisfy(one -> assertThat(one.at("/offsets/0/partition").asInt())
        .isEqualTo(Murmur2.partition(key, 0, key.length, PARTITIONS)));
    assertThat(broker.records()).hasSize(2).allSatisfy((Record one) -> {
      assertThat(one.key()).isEqualTo(key);
      assertThat(one.headers()).extracting(Header::key).containsExactly("content-type");
    });
    assertThat(read(422, post(V2, JSON, "{'records':[{'key':{}}]}")).at("/errors/0/part").asString()).isEqualTo("key");
  }

  @Test
  void aRetrySucceedsAfterTheSchemaHasChangedOrWasDeleted() throws Exception {
    broker.set("value.schema.validation", "full");
    String body = "{'id':7,'note':'rush'}";
    JsonNode offsets = read(200, post(BODY, JSON, body, "Idempotency-Key", "k")).path("offsets");
    register("orders-value", PAID_ORDER);
    JsonNode retry = read(200, post(BODY, JSON, body, "Idempotency-Key", "k"));
    assertThat(retry.path("offsets")).isEqualTo(offsets);
    assertThat(retry.path("value_schema_id").asInt()).isEqualTo(1);
    cluster.change(TestSubjects.delete(cluster.image(), "orders-value", false));
    assertThat(read(200, post(BODY, JSON, body, "Idempotency-Key", "k")).path("offsets")).isEqualTo(offsets);
    assertThat(read(422, post(BODY + "?value_schema_id=1", JSON, body, "Idempotency-Key", "k")).toString())
        .contains("42210");
    assertThat(values()).containsExactly(RUSH);
  }

  @Test
  void aRetryFindsItsPartitionsAfterTheKeysHaveBecomeTypedOrGotANewSchema() throws Exception {
    String body = IntStream.range(0, 12).mapToObj(i -> "{'key':" + i + ",'value':1}")
        .collect(Collectors.joining(",", "{'records':[", "]}"));
    JsonNode untyped = read(200, post(V2, JSON, body, "Idempotency-Key", "a")).path("offsets");
    register("orders-key", "\"int\"");
    broker.set("key.schema.validation", "id");
    JsonNode first = read(200, post(V2, JSON, body, "Idempotency-Key", "b")).path("offsets");
    for (String next : List.of("\"long\"", "\"boolean\"")) {
      register("orders-key", next);
      assertThat(read(200, post(V2, JSON, body, "Idempotency-Key", "a")).path("offsets")).isEqualTo(untyped);
      assertThat(read(200, post(V2, JSON, body, "Idempotency-Key", "b")).path("offsets")).isEqualTo(first);
    }
    assertThat(values()).hasSize(24);
  }

  @Test
  void theAvroFormatRegistersItsSchemasAndUsesAvrosJsonEncoding() throws Exception {
    JsonNode response = read(200, post(V2, AVRO, "{'records':[{'key':'a','value':{'id':7,'note':{'string':'rush'}}},"
        + "{'key':'a','value':null}],'key_schema':" + quoted(STRING) + ",'value_schema':" + quoted(ORDER) + "}"));
    assertThat(response.path("key_schema_id") + " " + response.path("value_schema_id")).isEqualTo("2 1");
    assertThat(cluster.image().registry().latest("orders-key")).isPresent();
    assertThat(values()).containsExactly(RUSH, "null");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      avro | 'value_schema_id':1,'records':[{'key':1}] | 422 | 42201
      avro | 'records':[{'value':1}] | 422 | 42202
      avro | 'value_schema':'{','records':[{'value':1}] | 422 | 42205
      avro | 'value_schema':{},'records':[{'value':1}] | 422 | 42205
      avro | 'value_schema_id':9,'records':[{'value':1}] | 422 | 42207
      avro | 'value_schema':'\\'int\\'','records':[{'value':1}] | 422 | 42207
      protobuf | 'value_schema_id':1,'records':[{'value':{}}] | 422 | 42207
      avro | 'value_schema_id':1,'records':[{'value':{'id':7,'note':null}},{'value':{'id':'x'}}] | 400 | 400
      """)
  void theFormatsWithSchemasHaveTheProxysErrors(String format, String fields, int status, int code) throws Exception {
    JsonNode error = read(status, post(V2, "application/vnd.kafka." + format + ".v2+json", "{" + fields + "}"));
    assertThat(error.path("error_code").asInt()).isEqualTo(code);
    assertThat(values()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      'schema_id':1 | 200
      'schema_version':1 | 200
      'subject':'orders-value' | 200
      'subject_name_strategy':'TOPIC_NAME','schema_id':1 | 200
      'type':'AVRO' | 200
      'type':'PROTOBUF' | 42207
      'schema_version':2 | 42207
      'subject':'none','schema_id':1 | 42207
      'subject_name_strategy':'RECORD_NAME' | 42207
      'type':'AVRO','schema':'{' | 42205
      'schema':'{}' | 400
      'type':'JSON','schema_id':1 | 400
      'schema_id':1,'schema_version':1 | 400
      """)
  void eachV3RecordSelectsItsSchema(String selection, int code) throws Exception {
    HttpResponse<String> response = post(V3, JSON, "{'partition_id':0,'value':{" + selection
        + ",'data':{'id':7,'note':{'string':'rush'}}}}{'partition_id':1,'value':{'data':1}}");
    JsonNode report = read(200, response);

    assertThat(report.path("error_code").asInt()).as(response.body()).isEqualTo(code);
    assertThat(values()).isEqualTo(code == 200 ? List.of(RUSH, "31") : List.of("31"));
    assertThat(report.path("value").toString()).isEqualTo(code != 200 ? ""
        : json("{'type':'AVRO','subject':'orders-value','schema_id':1,'schema_version':1,'size':12}"));
  }

  @Test
  void aV3SchemaIsRegisteredUnderItsRecordName() throws Exception {
    JsonNode report = read(200, post(V3, JSON, "{'value':{'type':'AVRO','subject_name_strategy':'TOPIC_RECORD_NAME',"
        + "'schema':" + quoted(PAID_ORDER) + ",'data':{'paid':true}}}"));
    assertThat(report.at("/value/subject").asString()).isEqualTo("orders-shop.Order");
    assertThat(values()).containsExactly("000000000201");
  }

  @Test
  void aSchemaOfAnotherSubjectNeedsItsPermission() throws Exception {
    try (ClosedServer closed = new ClosedServer(Map.of())) {
      closed.cluster.change(List.of(ClosedServer.allow("alice", AclOperation.WRITE, ResourceType.TOPIC, "orders")));
      closed.cluster.change(TestSubjects.register(closed.cluster.image(), "secret", SchemaType.AVRO, "\"int\""));
      closed.cluster.producer = broker.gateway(closed.cluster);
      String text = json("{'records':[{'value':1}],'value_schema':") + quoted("\"long\"") + "}";

      read(403, closed.send("alice", "POST", BODY + "?value_schema_id=1", JSON, "1"));
      assertThat(closed.send("alice", "POST", V3, JSON, json("{'value':{'subject':'secret','data':1}}")).body())
          .contains("40301");
      read(403, closed.send("bob", "POST", V2, AVRO, text));
      assertThat(closed.cluster.image().registry().latest("orders-value")).isEmpty();
      read(200, closed.send("alice", "POST", V2, AVRO, text));
      assertThat(values()).containsExactly("000000000202");
    }
  }
}
