package io.ottla.broker.http.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.TopicSchema;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.ResourceType;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.Charset;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SchemaApiTest {
  private static final String PATH = "/topics/orders/schema";

  private final FakeCluster cluster = ApiServer.freshCluster();

  private static HttpResponse<String> put(String schema) throws Exception {
    return ApiServer.send("PUT", PATH, "application/schema+json", schema);
  }

  private static HttpResponse<String> delete() throws Exception {
    return ApiServer.send(HttpRequest.newBuilder(ApiServer.uri(PATH)).DELETE().build());
  }

  private static String summary(HttpResponse<String> response) {
    assertThat(response.headers().firstValue("Content-Type").orElseThrow()).startsWith("application/json");
    return response.statusCode() + " " + response.body();
  }

  @Test
  void aSchemaIsSetReplacedReadAndDeleted() throws Exception {
    assertThat(summary(ApiServer.get(PATH))).startsWith("404 {\"error_code\":40413");
    assertThat(summary(put("{\"minimum\":1,\"title\":\"ä\"}"))).isEqualTo("201 {\"topic\":\"orders\",\"version\":1}");
    assertThat(summary(put("{ \"title\": \"ä\", \"minimum\": 1.0 }"))).startsWith("200").endsWith(":1}");
    assertThat(summary(put("{\"maximum\": 1e400}"))).startsWith("200").endsWith(":2}");
    HttpResponse<String> read = ApiServer.get(PATH, "application/schema+json");
    assertThat(summary(read)).isEqualTo("200 {\"maximum\": 1e400}");
    assertThat(read.headers().firstValue("Schema-Version")).contains("2");
    assertThat(List.of(delete().statusCode(), delete().statusCode(), ApiServer.get(PATH).statusCode()))
        .containsExactly(204, 204, 404);
    assertThat(summary(ApiServer.get("/topics/nope/schema"))).startsWith("404 {\"error_code\":40401");
  }

  @Test
  void aBodyThatIsNotAUsableSchemaChangesNothing() throws Exception {
    assertThat(summary(put("{\"type\":1}"))).startsWith("422 {\"error_code\":42213");
    assertThat(summary(put("{\n\"type\""))).startsWith("400 {\"error_code\":400").contains("line 2");
    assertThat(put("").statusCode()).isEqualTo(400);
    assertThat(ApiServer.send("PUT", PATH, "text/plain", "{}").statusCode()).isEqualTo(415);
    assertThat(cluster.changes).isEmpty();
  }

  @Test
  void aSchemaMayHave64KiB() throws Exception {
    String largest = "{\"title\":\"" + "x".repeat(TopicSchema.MAX_BYTES - 12) + "\"}";
    assertThat(put(largest).statusCode()).isEqualTo(201);
    assertThat(summary(put(largest + " "))).startsWith("413 {\"error_code\":413");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE"})
  void aByteOrderMarkIsNotPartOfTheSchema(Charset charset) throws Exception {
    ApiServer.send(HttpRequest.newBuilder(ApiServer.uri(PATH)).header("Content-Type", "application/json")
        .PUT(HttpRequest.BodyPublishers.ofByteArray(((char) 0xfeff + "{\"title\":\"ä\"}\r\n").getBytes(charset)))
        .build());
    assertThat(ApiServer.get(PATH).body()).isEqualTo("{\"title\":\"ä\"}");
  }

  @Test
  void aNewSchemaWithPartsThatHaveNoEffectIsRejectedUnlessForced() throws Exception {
    String misspelled = "{\"type\":\"object\",\"requried\":[\"id\"]}";
    assertThat(summary(put("{\"amount\":5}"))).startsWith("422 {\"error_code\":42213")
        .contains("accepts every JSON value");
    assertThat(summary(put(misspelled))).startsWith("422").contains("Did you mean 'required'?", "force=true");
    assertThat(cluster.changes).isEmpty();

    assertThat(ApiServer.send("PUT", PATH + "?force=true", "application/json", misspelled).statusCode()).isEqualTo(201);
    assertThat(put(misspelled).statusCode()).as("unchanged").isEqualTo(200);
    assertThat(put("{\"type\":\"string\",\"nullable\":true}").statusCode()).isEqualTo(200);
  }

  @ParameterizedTest
  @ValueSource(strings = {"PUT", "DELETE"})
  void aForeignPageCannotChangeASchema(String method) throws Exception {
    assertThat(summary(ApiServer.send(HttpRequest.newBuilder(ApiServer.uri(PATH))
        .headers("Content-Type", "application/json", "Origin", "https://other.example")
        .method(method, HttpRequest.BodyPublishers.ofString("{}")).build()))).startsWith("403 {\"error_code\":40301");
    assertThat(cluster.changes).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"/topics/orders,application/vnd.kafka.json.v2+json",
      "/topics/orders/records?split=none,application/json"})
  void aRejectedProduceRequestListsTheViolations(String path, String type) throws Exception {
    cluster.failure = new OttlaException(ErrorCode.SCHEMA_VIOLATION, "No.",
        Map.of("errors", List.of(Map.of("record", 0, "path", "/a", "message", "m"))));
    HttpResponse<String> response = ApiServer.send("POST", path, type, "{\"records\":[{\"value\":1}]}");
    assertThat(response.statusCode()).isEqualTo(422);
    assertThat(response.body()).contains("42211", "\"outcome\":\"refused\"", "\"errors\":[{", "\"path\":\"/a\"");
  }

  @Test
  @Tag("schemas")
  void aSchemaNeedsThePermissionsForSettings() throws Exception {
    try (ClosedServer server = new ClosedServer(Map.of())) {
      String path = "/topics/a-1/schema";
      assertThat(server.get("alice", path).statusCode()).isEqualTo(403);
      server.cluster
          .change(List.of(ClosedServer.allow("alice", AclOperation.DESCRIBE_CONFIGS, ResourceType.TOPIC, "a-1")));
      assertThat(server.get("alice", path).body()).contains("40413");
      for (String method : List.of("PUT", "DELETE")) {
        assertThat(server.send("alice", method, path, "application/json", "{").body()).contains("ALTER_CONFIGS");
      }
      server.cluster
          .change(List.of(ClosedServer.allow("alice", AclOperation.ALTER_CONFIGS, ResourceType.TOPIC, "a-1")));
      assertThat(server.send("alice", "PUT", path, "application/json", "{}").statusCode()).isEqualTo(201);
    }
  }
}
