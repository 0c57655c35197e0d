package io.ottla.broker.http.api;

import static io.ottla.broker.http.api.RegistryApiTest.MONEY;
import static io.ottla.broker.http.api.RegistryApiTest.PRICED;
import static io.ottla.broker.http.api.RegistryApiTest.REFERENCE;
import static io.ottla.broker.http.api.RegistryApiTest.body;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.security.AuditLines;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Alice reads and writes the topics {@code a-*}, and bob reads {@code b1}. */
@Tag("always")
class RegistryAccessApiTest {
  private static final String DENIED = "40301";
  private static final String MONEY_PATH = "/subjects/shop%2Fmoney";

  private static ClosedServer server;

  @BeforeAll
  static void start() throws Exception {
    server = new ClosedServer(Map.of());
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @BeforeEach
  void registerSchemas() throws Exception {
    server.reset();
    call("admin", "POST " + MONEY_PATH + "/versions", body(MONEY, ""));
    assertThat(call("admin", "POST /subjects/b1-value/versions", body(PRICED, REFERENCE))).contains("'id':2");
  }

  private static String call(String user, String request, String body) throws Exception {
    String[] parts = request.split(" ", 2);
    return RegistryApiTest.outcome(server.send(user, parts[0], parts[1], MediaTypes.REGISTRY, body));
  }

  @Test
  void aTopicsReaderReadsItsSchemaAndTheReferencedVersionsOnly() throws Exception {
    call("admin", "POST " + MONEY_PATH + "/versions", body(MONEY.replace("'fields'", "'doc':'new','fields'"), ""));
    String pinned = body(PRICED, REFERENCE.replace("-1", "1"));

    assertThat(call("bob", "GET /subjects", "")).isEqualTo("['b1-value']");
    assertThat(call("bob", "GET /schemas/ids/1", "")).contains("cents");
    assertThat(call("bob", "GET " + MONEY_PATH + "/versions/1", "")).contains("cents");
    assertThat(call("bob", "POST " + MONEY_PATH, body(MONEY, ""))).contains("'id':1");
    assertThat(call("bob", "POST /subjects/b1-value/versions", pinned)).contains("'id':2");
    assertThat(call("bob", "GET /schemas/ids/1/subjects", "")).isEqualTo("[]");
    call("admin", "PUT /mode/shop%2Fmoney", "{\"mode\":\"READONLY\"}");
    assertThat(call("bob", "GET /schemas/export", "")).contains("'id':1", "'id':2", "'hiddenIds':[3]")
        .doesNotContain("'id':3", "READONLY");
    for (String request : List.of("GET /schemas/ids/3", "GET " + MONEY_PATH + "/versions/2",
        "GET " + MONEY_PATH + "/versions", "POST /subjects/b1-value/versions", "DELETE /subjects/b1-value",
        "DELETE /config/b1-value", "DELETE /mode")) {
      assertThat(call("bob", request, request.startsWith("POST") ? body("'int'", "") : "")).as(request)
          .isEqualTo(DENIED);
    }
  }

  @Test
  void aReaderOfOneReferencedVersionCannotProbeForTheOthers() throws Exception {
    String second = body(MONEY.replace("'fields'", "'doc':'new','fields'"), "");
    call("admin", "POST " + MONEY_PATH + "/versions", second);

    for (String path : List.of(MONEY_PATH, MONEY_PATH + "/versions")) {
      assertThat(server.send("bob", "POST", path, MediaTypes.REGISTRY, second).body()).contains(DENIED)
          .isEqualTo(server.send("bob", "POST", path, MediaTypes.REGISTRY, body("'int'", "")).body());
    }
    assertThat(call("bob", "POST /compatibility/subjects/b1-value/versions", body(PRICED, REFERENCE)))
        .isEqualTo(DENIED);
  }

  @Test
  void anotherUserLearnsNeitherSchemasNorSubjects() throws Exception {
    String guid = server.cluster.image().registry().schema(2).orElseThrow().guid().toString();
    for (String path : List.of("/schemas/ids/1", "/schemas/ids/2/schema", "/schemas/ids/2/versions",
        "/schemas/guids/" + guid)) {
      assertThat(server.get("alice", path).body()).as(path).contains(DENIED).doesNotContain("b1", "money");
    }
    assertThat(call("alice", "GET /schemas", "")).isEqualTo("[]");
    assertThat(call("alice", "GET /schemas/export", ""))
        .isEqualTo("{'nextId':3,'schemas':[],'subjects':[],'hiddenIds':[1,2]}");
    for (String fields : List.of(REFERENCE, REFERENCE + ",'id':9")) {
      assertThat(call("alice", "POST /compatibility/subjects/a-1-value/versions", body(PRICED, fields)))
          .isEqualTo(DENIED);
    }
    assertThat(call("alice", "GET /associations/resources/-/b1", "")).isEqualTo("404");
  }

  @Test
  void aTopicsWriterRegistersButDoesNotImport() throws Exception {
    try (AuditLines audit = new AuditLines()) {
      assertThat(call("alice", "POST /subjects/a-1-value/versions", body(MONEY, ""))).contains("'id':1");
      assertThat(audit.of("changed")).singleElement().asString().contains("User:alice", "a-1-value")
          .doesNotContain("cents");
    }
    assertThat(call("alice", "POST /subjects/a-2-value/versions?force=true", body(MONEY, ",'id':1")))
        .isEqualTo(DENIED);
  }
}
