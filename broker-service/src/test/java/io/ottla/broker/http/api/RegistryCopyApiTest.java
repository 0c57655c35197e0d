package io.ottla.broker.http.api;

import static io.ottla.broker.http.api.RegistryApiTest.body;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** The routes and the parameter with which backups and imports copy a registry. */
class RegistryCopyApiTest {
  private final FakeCluster cluster = ApiServer.freshCluster();

  private static String call(String request, String body) throws Exception {
    String[] parts = request.split(" ", 2);
    return RegistryApiTest.outcome(ApiServer.send(parts[0], parts[1], MediaTypes.REGISTRY, body.replace('\'', '"')));
  }

  @Test
  void anExportHasTheCounterAndOnlyTheSettingsThatAreSet() throws Exception {
    call("POST /subjects/gone/versions", body("'int'", ""));
    call("DELETE /subjects/gone", "");
    assertThat(call("GET /schemas/export", "")).contains("'id':1", "'deleted':true");
    call("DELETE /subjects/gone?permanent=true", "");
    call("PUT /config", "{'compatibility':'FULL'}");
    call("PUT /config/s", "{'normalize':true}");
    call("PUT /mode/s", "{'mode':'READONLY'}");

    assertThat(call("GET /schemas/export", "")).isEqualTo("{'nextId':2,'config':{'compatibility':'FULL'},'schemas':[],"
        + "'subjects':[{'subject':'s','config':{'normalize':true},'mode':'READONLY','versions':[]}],'hiddenIds':[]}");
  }

  @Test
  void anExportHasEachSchemaOnce() throws Exception {
    for (String subject : List.of("a", "b")) {
      call("POST /subjects/" + subject + "/versions", body("'double'", ",'metadata':{'properties':{'k':'v'}}"));
    }
    assertThat(call("GET /schemas/export", "")).containsOnlyOnce("double")
        .containsOnlyOnce("'metadata':{'properties':{'k':'v'}}").contains("'schemas':[{'id':1,'guid':'",
            "{'subject':'a','versions':[{'version':1,'id':1}]},{'subject':'b','versions':[{'version':1,'id':1}]}");
  }

  @Test
  void anImportCanOverrideTheNormalizationOfItsSubject() throws Exception {
    call("PUT /config/a", "{'normalize':true}");
    String schema = body("{'type':'int','z':1,'a':2}", ",'id':7");
    for (String subject : List.of("a", "b")) {
      assertThat(call("POST /subjects/" + subject + "/versions?force=true&normalize=false", schema)).contains("'id':7");
    }
  }

  @Test
  void theOriginOfAnImportDecidesWhetherAMapCountsInMessagePaths() throws Exception {
    String text = "syntax = 'proto3'; message A { map<string, string> tags = 1; message B {} }";
    String request = "POST /subjects/s/versions?force=true";
    String fields = ",'schemaType':'PROTOBUF','id':";

    assertThat(call(request, body(text, fields + "1,'origin':'OTTLA'"))).containsSubsequence("map<", "message B");
    assertThat(call(request, body(text, fields + "2,'origin':'OTHER'"))).containsSubsequence("message B", "map<");
    assertThat(call(request, body(text, fields + "3,'origin':'ELSEWHERE'"))).isEqualTo("42201");
  }

  @Test
  void theNextIdOnlyRises() throws Exception {
    assertThat(call("PUT /schemas/next-id", "{'nextId':40}")).isEqualTo("{'nextId':40}");
    assertThat(call("PUT /schemas/next-id", "{'nextId':5}")).isEqualTo("{'nextId':5}");
    assertThat(call("PUT /schemas/next-id", "{'next_id':50}")).isEqualTo("42201");
    assertThat(call("POST /subjects/s/versions", body("'int'", ""))).contains("'id':40");
    call("PUT /mode", "{'mode':'READONLY'}");
    assertThat(call("PUT /schemas/next-id", "{'nextId':60}")).isEqualTo("42205");
  }

  @Test
  void aForcedImportNeedsNoChangeOfTheModeButRespectsReadOnly() throws Exception {
    assertThat(call("POST /subjects/s/versions", body("'int'", ",'id':7"))).isEqualTo("42205");
    assertThat(call("POST /subjects/s/versions?force=true", body("'int'", ",'id':7"))).contains("'id':7");
    assertThat(call("POST /subjects/s/versions?force=true", body("'string'", ""))).as("no import").isEqualTo("40901");
    call("PUT /mode/s", "{'mode':'READONLY'}");
    assertThat(call("POST /subjects/s/versions?force=true", body("'long'", ",'id':8"))).isEqualTo("42205");
  }
}
