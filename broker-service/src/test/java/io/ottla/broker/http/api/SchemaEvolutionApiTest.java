package io.ottla.broker.http.api;

import static io.ottla.broker.schema.TestSchemas.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.records.typed.TestSubjects;
import io.ottla.broker.runtime.SingleBroker;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.registry.SchemaType;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.ResourceType;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.StringNode;

/** The effects of a subject's new versions on unchanged JSON producers, against a real leader. */
@Tag("schemas") // starts a broker for each case
class SchemaEvolutionApiTest {
  private static final String V2 = "/topics/orders";
  private static final String BODY = V2 + "/records";
  private static final String V3 = "/v3/clusters/-/topics/orders/records";
  private static final String JSON = "application/json";
  private static final String AVRO = "application/vnd.kafka.avro.v2+json";
  private static final String ORDER = "message Order { string id = 1; string name = 2; int32 qty = 3; }";
  private static final String CUSTOMER = "message Customer { string name = 1; string id = 2; }";
  private static final String FAX = ",{'name':'fax','type':'string','default':''}";

  @TempDir
  private Path root;
  private SingleBroker broker;
  private FakeCluster cluster;

  @BeforeEach
  void start() throws Exception {
    broker = new SingleBroker(root);
    broker.recreate(1);
    cluster = ApiServer.freshCluster();
    cluster.producer = broker.gateway(cluster);
    set("value.schema.validation", "full");
  }

  @AfterEach
  void stop() {
    cluster.reset();
    broker.close();
  }

  private void set(String name, String value) {
    broker.set(name, value);
    cluster.change(List.of(new MetadataRecord.ConfigRecord(ConfigResource.topic("orders"), name, value)));
  }

  private static String contact(String moreFields) {
    return json("{'type':'record','name':'Contact','fields':[{'name':'id','type':'int'}" + moreFields + "]}");
  }

  private void avro(String subject, String schema) {
    cluster.change(TestSubjects.register(cluster.image(), subject, SchemaType.AVRO, json(schema)));
  }

  private void protobuf(String messages) {
    cluster.change(
        TestSubjects.register(cluster.image(), "orders-value", SchemaType.PROTOBUF, "syntax = \"proto3\";" + messages));
  }

  private static void retire(String subject, int version) throws Exception {
    assertThat(ApiServer.send(HttpRequest.newBuilder(ApiServer.uri("/subjects/" + subject + "/versions/" + version))
        .DELETE().build()).statusCode()).isEqualTo(200);
  }

  private static HttpResponse<String> deleteKeys(int status, String version) throws Exception {
    HttpResponse<String> response = ApiServer
        .send(HttpRequest.newBuilder(ApiServer.uri("/subjects/orders-key/versions/" + version)).DELETE().build());
    assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
    return response;
  }

  private static HttpResponse<String> post(int status, String path, String type, String body, String... headers)
      throws Exception {
    HttpRequest.Builder request = HttpRequest.newBuilder(ApiServer.uri(path)).header("Content-Type", type)
        .POST(HttpRequest.BodyPublishers.ofString(json(body)));
    HttpResponse<String> response = ApiServer.send((headers.length == 0 ? request : request.headers(headers)).build());
    assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
    return response;
  }

  private static String quoted(String schema) {
    return StringNode.valueOf(json(schema)).toString();
  }

  private static String envelope(String keyType, String valueType, String records) {
    return "{'key_schema':" + quoted("'" + keyType + "'") + ",'value_schema':" + quoted("'" + valueType + "'")
        + ",'records':[" + records + "]}";
  }

  private List<String> values() {
    return broker.records().stream().map(one -> HexFormat.of().formatHex(Objects.requireNonNull(one.value()))).toList();
  }

  private int versions(String subject) {
    return cluster.image().registry().scope(subject).versions().size();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "?skip_invalid=true", "?value_schema_id=latest"})
  void theNewestLiveVersionThatFitsEncodesEachValue(String query) throws Exception {
    avro("orders-value", contact(FAX.replace("''", "'none'")));
    avro("orders-value", contact(FAX));
    avro("orders-value", contact(",{'name':'tel','aliases':['fax'],'type':'string','default':''}"));
    avro("orders-value", contact(""));
    post(200, BODY + query, JSON, "[{'id':1,'fax':'x'},{'id':1},{'id':1,'tel':'x'}]");
    retire("orders-value", 2);
    post(200, BODY + query, JSON, "{'id':1,'fax':'x'}");

    post(422, BODY, JSON, "{'id':1,'fax':'x','tel':'x'}");
    post(422, BODY + "?value_schema_id=4", JSON, "{'id':1,'fax':'x'}");
    retire("orders-value", 1);
    post(422, BODY, JSON, "{'id':1,'fax':'x'}");
    assertThat(values()).containsExactly("0000000002020278", "000000000402", "0000000003020278", "0000000001020278");
  }

  @Test
  void anInvalidAmountIsNotBase64ForAnEarlierVersion() throws Exception {
    avro("orders-value", contact(",{'name':'net','type':'bytes'}"));
    avro("orders-value",
        contact(",{'name':'net','type':{'type':'bytes','logicalType':'decimal','precision':4,'scale':2}}"));
    assertThat(post(422, BODY, JSON, "{'id':1,'net':'1250'}").body()).contains("more than 4 digits");
    post(200, BODY, JSON, "[{'id':1,'net':'12.50'},{'id':'1','net':'BOI='}]");
    post(200, BODY + "?value_schema_id=1", JSON, "{'id':1,'net':'1250'}");
    assertThat(values()).containsExactly("0000000002020404e2", "0000000001020404e2", "00000000010206d76e74");
  }

  @Test
  void aResponseAndItsReplayReportTheVersionOfEachValue() throws Exception {
    avro("orders-value", contact(FAX));
    avro("orders-value", contact(""));
    for (int attempt = 0; attempt < 4; attempt++) {
      if (attempt == 2) { // both values fit this version
        avro("orders-value", contact(FAX.replace("''", "'none'")));
      } else if (attempt == 3) { // both values fit only the first version
        retire("orders-value", 3);
        retire("orders-value", 2);
      }
      assertThat(post(200, V3, JSON, "{'value':{'data':{'id':1,'fax':'x'}}}{'value':{'data':{'id':1}}}",
          "Idempotency-Key", "k").body()).containsSubsequence("\"schema_version\":1", "\"schema_version\":2");
    }
    assertThat(values()).hasSize(2);
  }

  @Test
  void theDefaultMessageStaysWhenAVersionAddsAnotherAboveIt() throws Exception {
    protobuf(ORDER);
    protobuf(CUSTOMER + ORDER);
    post(200, BODY, JSON, "[{'id':'7'},{'qty':1}]");
    retire("orders-value", 1);
    post(200, BODY, JSON, "{'id':'7'}");
    post(200, BODY + "?value_schema_id=2", JSON, "{'id':'7'}");
    assertThat(values()).containsExactly("000000000202020a0137", "000000000202021801", "000000000202020a0137",
        "000000000200120137");
  }

  @Test
  void theDefaultMessageFromBeforeAnUpgradeStays() throws Exception {
    protobuf(ORDER);
    protobuf(CUSTOMER + ORDER);
    cluster.change(
        List.of(new MetadataRecord.ConfigRecord(ConfigResource.CLUSTER, "schema.registry.first.message.max.id", "2")));
    post(200, BODY, JSON, "{'id':'7'}");
    protobuf("message Note { string id = 9; }" + CUSTOMER + ORDER);
    post(200, BODY, JSON, "{'id':'7'}");
    retire("orders-value", 1);
    retire("orders-value", 2);
    post(200, BODY, JSON, "{'id':'7'}");
    assertThat(values()).containsExactly("000000000200120137", "00000000030202120137", "00000000030202120137");
  }

  @Test
  void aRemovedMessageIsEncodedWithAVersionThatHasIt() throws Exception {
    protobuf(ORDER + CUSTOMER);
    protobuf(ORDER);
    post(200, BODY + "?value_message=Customer", JSON, "{'id':'7'}");
    post(422, BODY + "?value_message=Customer", JSON, "{'qty':1}");
    assertThat(values()).containsExactly("00000000010202120137");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      long | {'key':1,'value':1},{'key':1,'value':[]} | 400 | ecord 1
      long | {'key':[],'value':1} | 400 | The key
      boolean | {'key':1,'value':true} | 422 | incompatible
      long | {'key':1,'value':1,'partition':9} | 404 | offsets
      long | {'value':1} | 400 | compacted
      """)
  void aRejectedRequestRegistersNoSchema(String type, String records, int status, String error) throws Exception {
    set("cleanup.policy", "compact");
    avro("orders-value", "'int'");
    assertThat(post(status, V2, AVRO, envelope("int", type, records)).body()).contains(error);
    assertThat(post(status, V2, AVRO, envelope("int", type, records), "Idempotency-Key", "k").body()).contains(error);
    assertThat(List.of(versions("orders-key"), versions("orders-value"))).containsExactly(0, 1);
    assertThat(values()).isEmpty();
  }

  @Test
  void onlyTheSchemasOfWrittenRecordsAreRegistered() throws Exception {
    String start = "{'value':{'type':'AVRO','schema':";
    post(200, V3, JSON, start + quoted("'double'") + ",'data':[]}}" + start + quoted("'int'") + ",'data':1}}");
    post(200, V2, AVRO, envelope("int", "long", "{'value':1,'partition':9},{'value':2}"));
    assertThat(versions("orders-value")).isEqualTo(2);
    assertThat(values()).containsExactly("000000000102", "000000000204");
  }

  @ParameterizedTest
  @CsvSource({"false, 00, 1", "true, 02, 0"})
  void anInlineProtoFileEncodesWithItsStoredPaths(String counts, String index, int warnings) throws Exception {
    String setting = "schema.registry.count.map.entries";
    cluster.change(List.of(new MetadataRecord.ConfigRecord(ConfigResource.CLUSTER, setting, counts)));
    String schema = quoted("syntax = 'proto3'; message E { map<string, int32> m = 1; message P { int32 n = 1; } }");
    String type = "application/vnd.kafka.protobuf.v2+json";
    List<HttpResponse<String>> registrations = List.of(
        post(200, V2 + "?value_message=E.P", type, "{'value_schema':" + schema + ",'records':[{'value':{'n':1}}]}"),
        post(200, "/subjects/orders-value/versions", JSON, "{'schemaType':'PROTOBUF','schema':" + schema + "}"));
    post(200, BODY, JSON, "{'m':{'a':1}}");

    assertThat(registrations).allSatisfy(one -> assertThat(one.headers().allValues("Warning")).hasSize(warnings)
        .allMatch(warning -> warning.contains(setting) && warning.contains("without normalize.")));
    assertThat(values()).containsExactly("00000000010400" + index + "0801", "0000000001000a050a01611001");
  }

  @Test
  void anInlineSchemaWithAMisleadingDecimalIsReported() throws Exception {
    String schema = quoted(contact(",{'name':'tax','type':'bytes','logicalType':'decimal'}"));
    assertThat(post(200, V2, AVRO, "{'value_schema':" + schema + ",'records':[{'value':{'id':1,'tax':'a'}}]}").headers()
        .allValues("Warning")).singleElement().asString().contains("Contact.tax is treated as plain bytes");
  }

  @Test
  void aValueThatNeedsADecimalDefaultInDigitsIsRejected() throws Exception {
    avro("orders-value", contact(
        ",{'name':'net','type':{'type':'bytes','logicalType':'decimal','precision':12,'scale':2},'default':'0.00'}"));
    assertThat(post(422, BODY, JSON, "{'id':1}").body()).contains("42211", "/net", "8083333.60");
    post(200, BODY, JSON, "{'id':1,'net':'0.00'}");
    assertThat(values()).containsExactly("0000000001020200");
  }

  @Test
  void aTopicSettingKeepsTheBytesOfKeys() throws Exception {
    avro("orders-key", "'int'");
    set("key.schema.validation", "full");
    String tombstone = "{'records':[{'key':1}]}";
    post(200, V2, JSON, tombstone);
    set("key.schema.version", "1");
    avro("orders-key", "'long'");
    post(200, V2, JSON, tombstone);
    post(200, V2 + "?key_schema_id=latest", JSON, tombstone);
    post(200, V2 + "?key_schema_id=2", JSON, tombstone);
    retire("orders-key", 1);
    assertThat(post(422, V2, JSON, tombstone).body()).contains("key.schema.version");
    assertThat(broker.records().stream().map(one -> HexFormat.of().formatHex(Objects.requireNonNull(one.key()))))
        .containsExactly("000000000102", "000000000102", "000000000102", "000000000202");
  }

  @Test
  void atLevel6ANewKeyVersionKeepsTheBytesOfKeysWithoutAWarning() throws Exception {
    cluster.change(List.of(new MetadataRecord.FeatureLevel(MetadataLevel.FEATURE, MetadataLevel.RELEASE_0_5)));
    set("key.schema.validation", "full");
    avro("orders-key", contact(""));
    String tombstone = "{'records':[{'key':{'id':1}}]}";
    post(200, V2, JSON, tombstone);

    assertThat(post(200, "/subjects/orders-key/versions", JSON, "{'schema':" + quoted(contact(FAX)) + "}").headers()
        .allValues("Warning")).isEmpty();
    // The leader has its own copy of the topic's settings.
    cluster.image().configs(ConfigResource.topic("orders")).forEach(broker::set);

    post(200, V2, JSON, tombstone);
    assertThat(post(422, V2, JSON, "{'records':[{'key':{'id':1,'fax':'2'}}]}").body())
        .contains("key.schema.version selects version 1");
    assertThat(broker.records().stream().map(one -> HexFormat.of().formatHex(Objects.requireNonNull(one.key()))))
        .containsExactly("000000000102", "000000000102");
  }

  @Test
  void atLevel6TheVersionThatEncodesKeysIsDeletedOnlyWithForce() throws Exception {
    set("key.schema.validation", "full");
    avro("orders-key", contact(""));
    avro("orders-key", contact(FAX));
    cluster.change(List.of(new MetadataRecord.FeatureLevel(MetadataLevel.FEATURE, MetadataLevel.RELEASE_0_5)));

    for (String version : List.of("2", "latest")) {
      assertThat(deleteKeys(422, version).body()).contains("42206", "key.schema.version to 1");
    }
    deleteKeys(200, "2?force=true");
    deleteKeys(200, "1"); // without a version, keys are rejected instead of moved
  }

  private static List<String> warnings(String keyType) throws Exception {
    return post(200, V2, AVRO, envelope(keyType, "int", "{'key':1}")).headers().allValues("Warning");
  }

  @Test
  void onlyAVersionThatChangesTypedKeysIsReported() throws Exception {
    set("key.schema.validation", "full");
    assertThat(warnings("int")).isEmpty();
    assertThat(warnings("long")).singleElement().asString().contains("topic orders", "key.schema.version=1");
    assertThat(warnings("long")).isEmpty();
    set("key.schema.version", "1");
    assertThat(warnings("double")).isEmpty();
  }

  @Test
  void theRegistryReportsANewVersionOfTypedKeys() throws Exception {
    set("key.schema.validation", "full");
    avro("orders-key", contact(""));
    String body = "{'schema':" + quoted(contact("").replaceFirst(",", ",'doc':'A key.',")) + "}";
    assertThat(post(200, "/subjects/orders-key/versions", JSON, body).headers().allValues("Warning")).singleElement()
        .asString().contains("key.schema.version=1");
    assertThat(post(200, "/subjects/orders-key/versions", JSON, body).headers().allValues("Warning")).isEmpty();
  }

  @Test
  void anErrorQuotesOnlyASchemaThatTheClientMayRead() throws Exception {
    broker.set("value.subject.name.strategy", "RECORD_NAME");
    try (ClosedServer closed = new ClosedServer(Map.of())) {
      closed.cluster.change(List.of(ClosedServer.allow("alice", AclOperation.WRITE, ResourceType.TOPIC, "orders"),
          ClosedServer.allow("bob", AclOperation.WRITE, ResourceType.TOPIC, "orders"),
          ClosedServer.allow("bob", AclOperation.DESCRIBE, ResourceType.SUBJECT, "Contact")));
      closed.cluster.change(TestSubjects.register(closed.cluster.image(), "Contact", SchemaType.AVRO,
          contact(",{'name':'rating','type':{'type':'enum','name':'Risk','symbols':['LOW']}}")));
      closed.cluster.producer = broker.gateway(closed.cluster);
      String binary = "application/vnd.kafka.binary.v2+json";
      String body = json("{'records':[{'value':'AAAAAAEODg=='}]}");

      assertThat(closed.send("alice", "POST", V2, binary, body).body()).contains("42211", "DESCRIBE")
          .doesNotContain("rating", "Risk", "Contact");
      assertThat(closed.send("bob", "POST", V2, binary, body).body()).contains("42211", "/rating");
    }
  }
}
