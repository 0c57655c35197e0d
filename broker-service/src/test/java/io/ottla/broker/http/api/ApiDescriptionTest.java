package io.ottla.broker.http.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.http.api.ApiDocument.Operation;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.formats.json.JsonDefaults;
import io.swagger.v3.oas.annotations.Hidden;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.core.io.ClassPathResource;
import org.springframework.web.method.HandlerMethod;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The OpenAPI document tells the truth. {@link ApiServer} compares every answer that any test gets with it; here every
 * operation is called, with its own examples and with whatever it refuses.
 */
class ApiDescriptionTest {
  private static final ObjectMapper MAPPER = JsonDefaults.mapper().build();
  /** Their examples need a reassignment, a controller or another thing that the fake cluster does not have. */
  private static final Set<String> ABOUT_CHANGES_UNDER_WAY = Set.of("describeReassignment", "describeDecommission",
      "cancelDecommission", "describeTransaction", "abortTransaction", "deleteGroup",
      "consoleMetadataLog", "describeBalance", "executeBalance");

  private FakeCluster cluster = ApiServer.freshCluster();

  @BeforeEach
  void empty() {
    cluster = ApiServer.freshCluster();
  }

  private static HttpResponse<String> call(Operation operation, String url, String contentType, String body,
      String... headers) throws Exception {
    HttpRequest.Builder request = HttpRequest.newBuilder(ApiServer.uri(url))
        .method(operation.method().toUpperCase(Locale.ROOT), BodyPublishers.ofString(body));
    if (!contentType.isEmpty()) {
      request.header("Content-Type", contentType);
    }
    if (headers.length > 0) {
      request.headers(headers);
    }
    return ApiServer.send(request.build());
  }

  @Test
  void everyOperationIsDescribedUnderANameThatStays() throws Exception {
    ApiDocument document = ApiServer.document();
    assertThat(document.json().path("openapi").asString()).startsWith("3.1");
    List<String> tags = document.json().path("tags").findValuesAsString("name");
    assertThat(document.operations()).allSatisfy(operation -> {
      assertThat(operation.node().path("summary").asString()).as(operation.toString()).isNotBlank();
      assertThat(tags).as(operation.toString()).contains(operation.node().path("tags").path(0).asString());
    });
    // Springdoc generates an id for an operation that has none, and appends a number to an id that occurs twice.
    assertThat(document.operations()).extracting(operation -> operation.node().path("operationId").asString())
        .doesNotHaveDuplicates().containsExactlyInAnyOrderElementsOf(declaredOperationIds());
  }

  @Test
  void noParameterHasTheTypeNull() throws Exception {
    assertThat(ApiServer.document().operations()).flatMap(one -> one.node().path("parameters").findValues("type"))
        .isNotEmpty().allMatch(JsonNode::isString);
  }

  private static List<String> declaredOperationIds() {
    return ApiServer.mapping().getHandlerMethods().values().stream().map(HandlerMethod::getMethod)
        .filter(handler -> !handler.isAnnotationPresent(Hidden.class))
        .filter(handler -> handler.getDeclaringClass().getName().startsWith("io.ottla."))
        .map(handler -> Optional.ofNullable(handler.getAnnotation(io.swagger.v3.oas.annotations.Operation.class))
            .map(io.swagger.v3.oas.annotations.Operation::operationId).orElse("no id: " + handler))
        .toList();
  }

  /** Users generate clients from the document. Add lines to the file for new operations, and never change one. */
  @Test
  void pathsOperationIdsParametersAndSchemasKeepTheNamesThatGeneratedClientsUse() throws Exception {
    ApiDocument document = ApiServer.document();
    List<String> names = new ArrayList<>();
    for (Operation operation : document.operations()) {
      StringBuilder line = new StringBuilder(operation + " " + operation.node().path("operationId").asString());
      // Optional parameters may follow the released parameters, which keep their positions.
      for (JsonNode parameter : operation.node().path("parameters")) {
        if (!parameter.path("required").asBoolean()) {
          names.add(line.toString());
        }
        line.append(' ').append(parameter.path("name").asString());
      }
      names.add(line.toString());
    }
    document.json().at("/components/schemas").propertyNames().forEach(name -> names.add("schema " + name));
    assertThat(names).containsAll(new ClassPathResource("generated-names.txt", getClass())
        .getContentAsString(StandardCharsets.UTF_8).lines().toList());
  }

  @Test
  void everyExampleWorksAsItIs() throws Exception {
    for (Operation operation : ApiServer.document().operations()) {
      if (QueueDefinitionsApiTest.isAboutQueues(operation) || RegistryApiTest.isAboutRegistry(operation)) {
        continue; // those tests run these examples
      }
      if (operation.path().contains("/storage/")) {
        continue; // these routes need a bucket, so ClusterCheckpointIT and DisasterRecoveryIT run them
      }
      if (operation.path().startsWith("/mirrors/")) {
        continue; // these routes need a source, so MirrorIT and StandbyGuideIT run them
      }
      if (isSlowStream(operation)) {
        try (OpenTail events = OpenTail.sse(operation.example())) {
          assertThat(events.status()).isEqualTo(200);
        }
        continue;
      }
      if (operation.id().startsWith("tail")) {
        try (OpenTail tail = OpenTail.sse(operation.example(),
            "Last-Event-ID", operation.path().equals("/topics/{topic}/records/") ? "0:0@" + new UUID(7, 7) : "")) {
          assertThat(tail.event()).as(operation.toString()).isEqualTo("retry: 1000");
          assertThat(tail.event()).as(operation.toString()).matches("(?s)event: (position|member)\n.*");
        }
        continue;
      }
      if (operation.node().path("operationId").asString().equals("describeSchema")) {
        cluster.change(
            List.of(new MetadataRecord.SchemaRecord(cluster.image().topic("orders").orElseThrow().id(), 1, "{}")));
      }
      // The fake cluster already has the example's topic, with another partition count.
      String url = operation.example() + (operation.id().equals("putTopic") ? "-new" : "");
      List<Map.Entry<String, String>> bodies = operation.bodies();
      for (Map.Entry<String, String> body : bodies.isEmpty() ? List.of(Map.entry("", "")) : bodies) {
        HttpResponse<String> answer = call(operation, url, body.getKey(), body.getValue());
        if (!ABOUT_CHANGES_UNDER_WAY.contains(operation.node().path("operationId").asString())) {
          assertThat(answer.statusCode()).as(operation + " " + body + " " + answer.body()).isBetween(200, 299);
        }
      }
    }
  }

  @Test
  void everyRefusalIsDocumented() throws Exception {
    for (Operation operation : ApiServer.document().operations()) {
      if (isSlowStream(operation)) {
        assertThat(call(operation, operation.example() + "?keepalive=no&max_hits=no", "", "").statusCode())
            .isEqualTo(400);
        continue;
      }
      String url = operation.example();
      Map.Entry<String, String> body = operation.bodies().isEmpty() ? Map.entry("", "") : operation.bodies().getFirst();
      for (String wrong : wrongUrls(operation)) {
        call(operation, wrong, body.getKey(), body.getValue());
      }
      call(operation, url, body.getKey(), body.getValue(), "Accept", "text/html");
      if (!operation.bodies().isEmpty()) {
        boolean anyBody = operation.node().at("/requestBody/content").has("text/plain");
        String unsupported = anyBody ? "application/vnd.kafka.v2+json" : "text/plain";
        assertThat(call(operation, url, unsupported, body.getValue()).statusCode()).isEqualTo(415);
        for (String wrong : new String[] {"", "{", "{}", "[]", "null", "{\"nope\":1}", "x".repeat(300_000)}) {
          call(operation, url, body.getKey(), wrong);
        }
      }
      for (ErrorCode code : new ErrorCode[] {ErrorCode.LEADER_NOT_AVAILABLE, ErrorCode.INDETERMINATE, ErrorCode.BUSY}) {
        cluster.failure = new OttlaException(code, "This is why.");
        call(operation, url, body.getKey(), body.getValue());
      }
      cluster.failure = new IllegalStateException("a bug");
      call(operation, url, body.getKey(), body.getValue());
      cluster.failure = null;
    }
  }

  /** Jackson's accessors throw for a value of another type. */
  @Test
  void aFieldOfTheWrongTypeIsNeverAnInternalError() throws Exception {
    for (Operation operation : ApiServer.document().operations()) {
      if (operation.bodies().isEmpty()
          || operation.path().matches("/(mirrors|queues|subscriptions)/.*|.*/storage/.*")) {
        continue; // the fake cluster does not implement these features, whose bodies are bound to records
      }
      Map.Entry<String, String> example = operation.bodies().getFirst();
      JsonNode body = MAPPER.readTree(example.getValue());
      for (String field : List.of("topic_id", "timestamp", "partition", "offset", "version", "id", "guid", "schemaType",
          "normalize", "compatibility", "mode", "nextId", "timeout")) {
        for (JsonNode parent : List.of(body, body.at("/offsets/0"), body.at("/timestamps/0"))) {
          if (parent instanceof ObjectNode object) {
            ObjectNode original = object.deepCopy();
            object.putArray(field).add(1);
            assertThat(call(operation, operation.example(), example.getKey(), body.toString()).statusCode())
                .as(operation + " " + body).isNotEqualTo(500);
            object.removeAll().setAll(original);
          }
        }
      }
    }
  }

  /** The stream of cluster events does not end, and a search waits for the partition that has no leader. */
  private static boolean isSlowStream(Operation operation) {
    return operation.id().equals("consoleEvents") || operation.id().equals("searchRecords");
  }

  private static List<String> wrongUrls(Operation operation) {
    List<String> urls = new ArrayList<>();
    String example = operation.example();
    for (JsonNode parameter : operation.node().path("parameters")) {
      String name = parameter.path("name").asString();
      for (String wrong : new String[] {"nope", "99"}) {
        urls.add(parameter.path("in").asString().equals("query")
            ? example.replaceAll("[?].*", "") + "?" + name + "=" + wrong
            : new Operation(operation.path().replace("{" + name + "}", wrong), "", operation.node()).example());
      }
    }
    return urls;
  }

  @Test
  void exampleAnswersHaveTheShapeThatIsGivenForThem() throws Exception {
    ApiDocument document = ApiServer.document();
    int examples = 0;
    for (Operation operation : document.operations()) {
      for (JsonNode response : operation.node().path("responses")) {
        for (JsonNode media : document.resolve(response).path("content")) {
          assertThat(media.has("schema")).as("%s has a schema for %s", operation, media).isTrue();
          if (media.has("example")) {
            assertThat(document.problems(media.path("schema"), media.path("example")))
                .as("%s %s", operation, media.path("example")).isEmpty();
            examples++;
          }
        }
      }
    }
    assertThat(examples).isGreaterThan(100);
  }

  @Test
  void theSchemaOfEveryRequestBodyAcceptsItsExamples() throws Exception {
    ApiDocument document = ApiServer.document();
    assertThat(document.operations()).allSatisfy(operation -> {
      for (Map.Entry<String, String> body : operation.bodies()) {
        JsonNode schema = operation.node().at("/requestBody/content").path(body.getKey()).path("schema");
        assertThat(document.problems(schema, MAPPER.readTree(body.getValue()))).as(body.toString()).isEmpty();
      }
    });
  }

  @Test
  void everyShapeOfAnObjectHasAName() throws Exception {
    for (Operation operation : ApiServer.document().operations()) {
      assertThat(operation.node().findParents("properties")).as(operation.toString()).isEmpty();
    }
  }

  @Test
  void everyLinkLeadsSomewhere() throws Exception {
    List<String> found = new ArrayList<>(List.of("/v3/clusters"));
    Pattern link = Pattern.compile("\"(?:self|related)\":\"http://[^/]+([^\"]+)\"");
    for (int i = 0; i < found.size(); i++) {
      HttpResponse<String> answer = ApiServer.get(found.get(i));
      assertThat(answer.statusCode()).as(found.get(i)).isIn(200, found.get(i).endsWith("/1/offset") ? 503 : 200);
      link.matcher(answer.body()).results().map(match -> match.group(1)).filter(url -> !found.contains(url)).distinct()
          .forEach(found::add);
    }
    assertThat(found).hasSizeGreaterThan(100).contains("/v3/clusters/c1/acls", "/v3/clusters/c1/consumer-groups",
        "/v3/clusters/c1/broker-configs", "/v3/clusters/c1/brokers/1/partition-replicas");
  }

  /** Swagger UI asks for the type that comes first. */
  @Test
  void theExampleOfAReadAsksForReadableRecords() throws Exception {
    JsonNode read = ApiServer.document().json().path("paths").path("/topics/{topic}/partitions/{partition}/records");
    assertThat(read.at("/get/responses/200/content").propertyNames().iterator().next())
        .isEqualTo("application/vnd.ottla.auto.v2+json");
  }

  @Test
  void examplesNameTheBrokersOfThisCluster() throws Exception {
    String document = MAPPER.writeValueAsString(ApiServer.document().json());
    assertThat(document).contains("\"replicas\":[3,2,1]").doesNotContainPattern("\\b101\\b");
  }

  @Test
  void thePageToTryItIsServedAndMayRunNoInlineScript() throws Exception {
    HttpResponse<String> moved = ApiServer.get("/swagger-ui.html");
    assertThat(moved.statusCode()).isEqualTo(302);
    HttpResponse<String> page = ApiServer.get("/swagger-ui/index.html");
    assertThat(page.statusCode()).isEqualTo(200);
    assertThat(page.headers().firstValue("Content-Security-Policy").orElse("")).contains("default-src 'self'")
        .contains("frame-ancestors 'none'");
    assertThat(page.body()).doesNotContainPattern("<script(?![^>]*src=)");
    assertThat(ApiServer.get("/swagger-ui/swagger-ui-bundle.js").statusCode()).isEqualTo(200);
  }

  @Test
  void thePageIsNotConfusedByTheApisOwnRules() throws Exception {
    HttpResponse<String> config = ApiServer.send(HttpRequest.newBuilder(ApiServer.uri("/openapi/swagger-config"))
        .header("Accept", "text/html").method("GET", BodyPublishers.noBody()).build());
    assertThat(config.statusCode()).isEqualTo(200);
    assertThat(config.body()).contains("/openapi");
  }
}
