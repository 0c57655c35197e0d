package io.ottla.broker.http.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.config.Dialect;
import io.ottla.formats.json.JsonDefaults;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.ObjectMapper;

class RegistryApiTest {
  private static final ObjectMapper JSON = JsonDefaults.mapper().build();
  private static final String VERSIONS = "/subjects/s/versions";
  private static final String FIRST = order("");
  private static final String SECOND = order(",{'name':'note','type':'string','default':''}");
  private static final String INCOMPATIBLE = order(",{'name':'count','type':'int'}");
  static final String MONEY = "{'type':'record','name':'Money','fields':[{'name':'cents','type':'long'}]}";
  static final String PRICED = "{'type':'record','name':'Priced','fields':[{'name':'price','type':'Money'}]}";
  static final String REFERENCE = ",'references':[{'name':'Money','subject':'shop/money','version':-1}]";

  private final FakeCluster cluster = ApiServer.freshCluster();

  static boolean isAboutRegistry(ApiDocument.Operation operation) {
    return operation.node().at("/tags/0").asString().equals("Schema registry");
  }

  private static String order(String moreFields) {
    return "{'type':'record','name':'Order','fields':[{'name':'id','type':'long'}" + moreFields + "]}";
  }

  /** Returns a schema body. Both arguments use single quotes. */
  static String body(String schema, String moreFields) {
    return "{\"schema\":" + JSON.valueToTree(schema.replace('\'', '"')) + moreFields.replace('\'', '"') + "}";
  }

  private static String body(String schema) {
    return body(schema, "");
  }

  /** Returns the body of a success in single quotes, or the error code. */
  static String outcome(HttpResponse<String> response) throws Exception {
    return response.statusCode() == 200 ? response.body().replace('"', '\'')
        : JSON.readTree(response.body()).path("error_code").asString();
  }

  private static HttpResponse<String> send(String method, String path, String body) throws Exception {
    return ApiServer.send(method, path, MediaTypes.REGISTRY, body);
  }

  private static String post(String path, String body) throws Exception {
    return outcome(send("POST", path, body));
  }

  private static String put(String path, String body) throws Exception {
    return outcome(send("PUT", path, body.replace('\'', '"')));
  }

  private static String get(String path) throws Exception {
    return outcome(ApiServer.get(path));
  }

  private static String delete(String path) throws Exception {
    return outcome(send("DELETE", path, ""));
  }

  @Test
  void everyExampleWorksFromTopToBottom() throws Exception {
    List<ApiDocument.Operation> operations =
        ApiServer.document().operations().stream().filter(RegistryApiTest::isAboutRegistry).toList();
    assertThat(operations).hasSize(33);
    for (ApiDocument.Operation operation : operations) {
      List<String> bodies = operation.bodies().stream().map(Map.Entry::getValue).toList();
      for (String body : bodies.isEmpty() ? List.of("") : bodies) {
        HttpResponse<String> response = send(operation.method(), operation.example(), body);
        assertThat(response.statusCode()).as(operation + " " + response.body()).isEqualTo(200);
        assertThat(response.headers().allValues("Warning")).as(operation.toString()).isEmpty();
      }
    }
  }

  @Test
  void aKnownSchemaKeepsItsIdAndVersionWithoutTheController() throws Exception {
    assertThat(post(VERSIONS, body(FIRST))).startsWith("{'subject':'s','version':1,'id':1,'guid':'");
    assertThat(post(VERSIONS, body(SECOND))).contains("'version':2,'id':2");
    assertThat(post("/subjects/other/versions", body(SECOND))).contains("'version':1,'id':2");
    cluster.changes.clear();

    assertThat(post(VERSIONS, body(FIRST.replace(",", " ,\r\n"), ",'id':-1,'version':0,'schemaType':'',"
        + "'references':null,'metadata':{'tags':null},'ruleSet':{'domainRules':[]}"))).contains("'version':1,'id':1");
    assertThat(cluster.changes).isEmpty();
    assertThat(get("/schemas/ids/1/schema")).isEqualTo(FIRST);
    assertThat(get("/schemas/ids/2/versions"))
        .isEqualTo("[{'subject':'other','version':1},{'subject':'s','version':2}]");
    assertThat(get("/subjects?subjectPrefix=:*:&offset=1&limit=-1")).isEqualTo("['s']");
    assertThat(get("/schemas?latestOnly=TRUE&subjectPrefix=s")).contains("'version':2").doesNotContain("'version':1");
  }

  @Test
  void missingThingsHaveTheirOwnCodes() throws Exception {
    post(VERSIONS, body(FIRST));

    assertThat(get("/subjects/nope/versions/latest")).isEqualTo("40401");
    assertThat(post("/subjects/nope", body(FIRST))).isEqualTo("40401");
    assertThat(get(VERSIONS + "/2")).isEqualTo("40402");
    assertThat(post("/subjects/s", body(SECOND))).isEqualTo("40403");
    assertThat(get("/schemas/ids/2")).isEqualTo("40403");
    assertThat(get("/schemas/guids/nope")).isEqualTo("40403");
    assertThat(get("/config/nope")).isEqualTo("40408");
    assertThat(get("/mode/s")).isEqualTo("40409");
    assertThat(get(VERSIONS + "/0")).isEqualTo("42202");
    assertThat(get("/subjects/:.context:s/versions")).isEqualTo("42208");
    assertThat(get("/subjects/s;x/versions")).isEqualTo("42208");
  }

  @Test
  void invalidBodiesChangeNothing() throws Exception {
    for (String invalid : List.of("", "{}", "{\"schema\":{}}", body("{"), body(FIRST, ",'schemaType':'XML'"),
        body(PRICED, REFERENCE), body(FIRST, ",'references':[{}]"), body(FIRST, ",'metadata':7"))) {
      assertThat(post(VERSIONS, invalid)).as(invalid).isEqualTo("42201");
    }
    assertThat(post(VERSIONS, body(FIRST, ",'ruleSet':{'domainRules':[{'name':'encrypt'}]}"))).isEqualTo("42210");
    assertThat(put("/config", "{'compatibility':'SIDEWAYS'}")).isEqualTo("42203");
    assertThat(put("/config/s", "{'alias':'other'}")).isEqualTo("42203");
    assertThat(put("/mode", "{'mode':'OFF'}")).isEqualTo("42204");
    assertThat(cluster.changes).isEmpty();
  }

  @Test
  void theLevelSelectsTheDirectionAndTheVersions() throws Exception {
    String check = "/compatibility" + VERSIONS;
    assertThat(post(check + "/latest", body(FIRST))).isEqualTo("{'is_compatible':true}");
    post(VERSIONS, body(FIRST));
    assertThat(send("POST", VERSIONS, body(INCOMPATIBLE)).body()).contains("40901", "version 1", "count");
    assertThat(post(check + "/1?verbose=true", body(INCOMPATIBLE))).startsWith("{'is_compatible':false,'messages':['");

    put("/config/s", "{'compatibility':'forward'}");
    assertThat(post(check, body(INCOMPATIBLE))).contains("true");
    post(VERSIONS, body(SECOND));
    String withoutDefault = order(",{'name':'note','type':'string'}");
    put("/config/s", "{'compatibility':'BACKWARD'}");
    assertThat(post(check, body(withoutDefault))).contains("true");
    put("/config/s", "{'compatibility':'BACKWARD_TRANSITIVE'}");
    assertThat(post(check, body(withoutDefault))).contains("false");
    delete(VERSIONS + "/1");
    assertThat(post(check, body(withoutDefault))).contains("true");
  }

  @Test
  void aSoftDeletedVersionIsHiddenButItsIdResolves() throws Exception {
    post(VERSIONS, body(FIRST));
    assertThat(delete("/subjects/s?permanent=true")).isEqualTo("40405");
    assertThat(delete("/subjects/s")).isEqualTo("[1]");

    assertThat(get("/subjects")).isEqualTo("[]");
    assertThat(get("/subjects?deletedOnly=true")).isEqualTo("['s']");
    assertThat(get(VERSIONS)).isEqualTo("40401");
    assertThat(post("/subjects/s?deleted=true", body(FIRST))).contains("'deleted':true");
    assertThat(get("/schemas/ids/1")).contains("Order");
    assertThat(post(VERSIONS, body(FIRST))).contains("'version':2,'id':1");
    assertThat(delete(VERSIONS + "/1?permanent=true")).isEqualTo("1");
  }

  @Test
  void aReferenceIsPinnedToAVersionOfASubjectWithASlash() throws Exception {
    post("/subjects/shop%2Fmoney/versions", body(MONEY));

    assertThat(post(VERSIONS, body(PRICED, REFERENCE))).contains("'subject':'shop/money','version':1}]")
        .doesNotContain("cents");
    assertThat(post("/subjects/s", ApiServer.get(VERSIONS + "/1").body())).contains("'id':2");
    assertThat(get("/subjects/shop%2Fmoney/versions/1/referencedby")).isEqualTo("[2]");
    assertThat(delete("/subjects/shop%2Fmoney")).isEqualTo("42206");
  }

  @Test
  void metadataIsPartOfTheIdentityInAnyOrder() throws Exception {
    post(VERSIONS, body(FIRST));

    assertThat(post(VERSIONS, body(FIRST, ",'metadata':{'properties':{'b':'1','a':'2'}}"))).contains("'id':2",
        "'metadata':{'properties':{'a':'2','b':'1'}}");
    assertThat(post("/subjects/s", body(FIRST, ",'metadata':{'properties':{'a':'2','b':'1'}}"))).contains("'id':2");
  }

  @Test
  void configsMergeAndModesRestrictChanges() throws Exception {
    assertThat(get("/config")).isEqualTo("{'compatibilityLevel':'BACKWARD'}");
    assertThat(put("/config/s", "{'normalize':true}")).isEqualTo("{'normalize':true}");
    put("/config/s", "{'compatibility':'FULL','alias':null,'defaultMetadata':{'tags':null,'properties':{}}}");
    assertThat(delete("/config/s")).isEqualTo("{'compatibilityLevel':'FULL','normalize':true}");

    post(VERSIONS, body(FIRST));
    assertThat(put("/mode/s", "{'mode':'READONLY'}")).isEqualTo("{'mode':'READONLY'}");
    assertThat(post(VERSIONS, body(INCOMPATIBLE))).isEqualTo("42205");
    assertThat(post(VERSIONS, body(FIRST))).contains("'id':1");
  }

  @Test
  void anImportKeepsItsIdsAndMayHaveAnInvalidDefault() throws Exception {
    String old = order(",{'name':'note','type':'string','default':null}");
    String imported = body(old, ",'id':40,'version':7,'guid':'" + new UUID(1, 2) + "'");
    assertThat(post(VERSIONS, body(old))).isEqualTo("42201");
    assertThat(post(VERSIONS, imported)).isEqualTo("42205");

    put("/mode", "{'mode':'IMPORT'}");
    assertThat(post(VERSIONS, imported)).contains("'version':7,'id':40").isEqualTo(post(VERSIONS, imported));
    delete("/mode");
    assertThat(get("/schemas/guids/" + new UUID(1, 2))).contains("note");
    assertThat(post(VERSIONS, body(" " + old))).contains("'id':40");
    assertThat(post(VERSIONS, body(FIRST))).contains("'version':8,'id':41");
  }

  @Test
  void mediaTypesAreNegotiatedAndNoDialectApplies() throws Exception {
    for (String type : List.of(MediaTypes.REGISTRY, MediaTypes.REGISTRY_UNVERSIONED, MediaTypes.JSON)) {
      assertThat(ApiServer.get("/subjects", type + ", */*").headers().firstValue("Content-Type")).hasValue(type);
    }
    assertThat(ApiServer.get("/subjects").headers().firstValue("Content-Type")).hasValue(MediaTypes.REGISTRY);
    assertThat(outcome(ApiServer.post(VERSIONS, "application/octet-stream", body(FIRST)))).contains("'id':1");
    assertThat(outcome(ApiServer.get("/", MediaTypes.REGISTRY))).isEqualTo("{}");
    assertThat(get("/associations/resources/%2A/a%2Fb?resourceType=topic")).isEqualTo("404");
    assertThat(outcome(
        ApiServer.send(HttpRequest.newBuilder(URI.create(ApiServer.url(Dialect.STRIMZI) + "/schemas/ids/9")).build())))
        .isEqualTo("40403");
  }
}
