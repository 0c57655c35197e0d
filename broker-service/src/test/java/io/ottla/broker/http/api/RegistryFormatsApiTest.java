package io.ottla.broker.http.api;

import static io.ottla.broker.http.api.RegistryApiTest.body;
import static io.ottla.broker.http.api.RegistryApiTest.outcome;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.formats.json.JsonDefaults;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.ObjectMapper;

/** The registry's routes with Protobuf and JSON Schema. */
class RegistryFormatsApiTest {
  private static final ObjectMapper JSON = JsonDefaults.mapper().build();
  private static final String PROTOBUF = ",'schemaType':'PROTOBUF'";
  private static final String WITH_IMPORT =
      PROTOBUF + ",'references':[{'name':'shop/money.proto','subject':'shop/money.proto','version':1}]";
  private static final String MONEY = "syntax = 'proto3'; package shop; message Money { int64 cents = 1; }";
  private static final String ORDER = """
      syntax = 'proto3';
      package shop;
      import 'shop/money.proto';
      // An order.
      message Order {
        map<string, Money> prices = 1;
        optional string note = 2;
        repeated Line lines = 3;
        message Line { int32 count = 1; }
      }""";

  @BeforeEach
  void registerImport() throws Exception {
    ApiServer.freshCluster();
    assertThat(post("/subjects/shop%2Fmoney.proto/versions", body(MONEY, PROTOBUF))).contains("'id':1");
  }

  private static String post(String path, String body) throws Exception {
    return outcome(ApiServer.post(path, MediaTypes.REGISTRY, body));
  }

  private static String schemaAt(String path) throws Exception {
    return JSON.readTree(ApiServer.get(path).body()).findPath("schema").asString();
  }

  /** Bypasses the comparison with the OpenAPI document, which expects JSON. */
  private static String textAt(String path) throws Exception {
    try (HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      return client.send(HttpRequest.newBuilder(ApiServer.uri(path)).build(), HttpResponse.BodyHandlers.ofString())
          .body();
    }
  }

  @Test
  void aProtobufFileAndItsDescriptorAreOneSchemaOnEveryRoute() throws Exception {
    assertThat(post("/subjects/s/versions", body(ORDER, WITH_IMPORT))).contains("'id':2").doesNotContain("An order");
    String text = schemaAt("/schemas/ids/2");
    String descriptor = schemaAt("/schemas/ids/2?format=serialized");
    assertThat(descriptor).isBase64();

    assertThat(textAt("/subjects/s/versions/1/schema")).isEqualTo(text);
    assertThat(textAt("/schemas/ids/2/schema?format=serialized")).isEqualTo(descriptor);
    assertThat(schemaAt("/subjects/s/versions/latest?format=serialized")).isEqualTo(descriptor);
    assertThat(schemaAt("/schemas?subjectPrefix=s&limit=1&format=serialized")).isEqualTo(descriptor);
    for (String form : List.of(ORDER, text, descriptor)) {
      String body = body(form, WITH_IMPORT);
      assertThat(post("/subjects/s?format=serialized", body)).contains("'version':1,'id':2", descriptor);
      assertThat(post("/subjects/s/versions?normalize=true", body)).contains("'version':1,'id':2");
      assertThat(post("/compatibility/subjects/s/versions/1", body)).isEqualTo("{'is_compatible':true}");
    }
    assertThat(post("/subjects/other/versions", body(descriptor, WITH_IMPORT))).contains("message Order");
    assertThat(post("/subjects/other/versions", body(descriptor, PROTOBUF))).isEqualTo("42201");
  }

  @Test
  void onlyTheLevelNoneAllowsAnotherType() throws Exception {
    String path = "/subjects/shop%2Fmoney.proto/versions";
    assertThat(post(path, body("'int'", ""))).isEqualTo("40901");

    ApiServer.send("PUT", "/config/shop%2Fmoney.proto", MediaTypes.JSON, "{\"compatibility\":\"NONE\"}");
    assertThat(post(path, body("'int'", ""))).contains("'version':2");
  }

  @Test
  void theErrorForAnOpenObjectNamesTheLenientPolicy() throws Exception {
    String type = ",'schemaType':'JSON'";
    String added = body("{'type':'object','properties':{'a':{'type':'string'},'b':{'type':'string'}}}", type);
    post("/subjects/j/versions", body("{'type':'object','properties':{'a':{'type':'string'}}}", type));

    assertThat(ApiServer.post("/subjects/j/versions", MediaTypes.JSON, added).body()).contains("40901", "LENIENT");
    ApiServer.send("PUT", "/config/j", MediaTypes.JSON, "{\"compatibilityPolicy\":\"LENIENT\"}");
    assertThat(post("/subjects/j/versions", added)).contains("'version':2");
  }
}
