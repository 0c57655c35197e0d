package io.ottla.broker.http.api;

import io.ottla.formats.json.JsonDefaults;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;
import wiremock.com.networknt.schema.InputFormat;
import wiremock.com.networknt.schema.JsonSchema;
import wiremock.com.networknt.schema.JsonSchemaFactory;
import wiremock.com.networknt.schema.SpecVersion;

/**
 * An OpenAPI document as a judge: does an answer look exactly as it says? It knows nothing but the served document, and
 * judges with the JSON Schema validator that WireMock brings. Not thread-safe.
 */
public final class ApiDocument {
  private static final ObjectMapper MAPPER = JsonDefaults.mapper().build();
  /** Headers that HTTP itself, Spring's caution (for paths that end like a file's name) or every answer may have. */
  private static final Set<String> COMMON_HEADERS = Set.of("content-type", "content-length", "transfer-encoding",
      "date",
      "connection", "keep-alive", "cache-control", "x-content-type-options", "x-request-id", "vary",
      "content-disposition", "content-security-policy", "x-accel-buffering");

  private final JsonNode document;
  private final List<Operation> operations = new ArrayList<>();
  private final JsonSchemaFactory schemas = JsonSchemaFactory.getInstance(SpecVersion.VersionFlag.V202012);
  private final Map<JsonNode, JsonSchema> compiled = new HashMap<>();

  /** Reads a document. */
  public ApiDocument(String json) {
    document = parse(json);
    document.path("paths").properties().forEach(path -> path.getValue().properties()
        .forEach(method -> operations.add(new Operation(path.getKey(), method.getKey(), method.getValue()))));
  }

  /** Reads a document, and points its examples at the topic, users and brokers of {@link FakeCluster}. */
  static ApiDocument forFakeCluster(String json) {
    return new ApiDocument(json.replace("swagger-example", "orders").replace("swagger-", "")
        .replace("YOUR-CLUSTER-ID", "c1").replace("\"999999\"", "\"3\""));
  }

  /** One operation, with its own examples. */
  public record Operation(String path, String method, JsonNode node) {
    public String id() {
      return node.path("operationId").asString();
    }

    /** The path with the example of each parameter in it; query parameters that have an example are sent too. */
    public String example() {
      String url = path;
      StringBuilder query = new StringBuilder();
      for (JsonNode parameter : node.path("parameters")) {
        String name = parameter.path("name").asString();
        if (parameter.path("in").asString().equals("path")) {
          url = url.replace("{" + name + "}", parameter.path("example").asString("?"));
        } else if (parameter.has("example")) {
          query.append(query.isEmpty() ? '?' : '&').append(name).append('=')
              .append(parameter.path("example").asString());
        }
      }
      return url + query;
    }

    /** Example bodies by their media type, in the document's order. */
    public List<Map.Entry<String, String>> bodies() {
      List<Map.Entry<String, String>> bodies = new ArrayList<>();
      node.path("requestBody").path("content").properties().forEach(content -> {
        if (content.getValue().has("example")) {
          bodies.add(Map.entry(content.getKey(), content.getValue().path("example").toString()));
        }
        content.getValue().path("examples")
            .forEach(example -> bodies.add(Map.entry(content.getKey(), example.path("value").toString())));
      });
      return bodies;
    }

    boolean serves(String otherMethod, String otherPath) {
      return method.equalsIgnoreCase(otherMethod) && Pattern.matches(
          Pattern.quote(path).replaceAll("\\{[a-z]+}", "\\\\E[^/]+\\\\Q"), otherPath);
    }

    @Override
    public String toString() {
      return method.toUpperCase(Locale.ROOT) + " " + path;
    }
  }

  /** The whole document. */
  public JsonNode json() {
    return document;
  }

  /** All operations in the document's order. */
  public List<Operation> operations() {
    return operations;
  }

  /**
   * How an answer differs from what the document says of it; empty when it does not, or when no operation was called.
   */
  public List<String> differences(HttpResponse<String> answer) {
    String path = answer.request().uri().getRawPath().replaceAll("(.)/+$", "$1").replaceAll("^/kafka(?=/v3)", "");
    return operations.stream().filter(operation -> operation.serves(answer.request().method(), path))
        .min(Comparator.comparingLong(operation -> operation.path().chars().filter(c -> c == '{').count()))
        .map(operation -> differences(operation, answer)).orElse(List.of());
  }

  private List<String> differences(Operation operation, HttpResponse<String> answer) {
    JsonNode described = resolve(operation.node().path("responses").path("" + answer.statusCode()));
    if (described.isMissingNode()) {
      return List.of("status " + answer.statusCode() + " is not documented for " + operation + ": " + answer.body());
    }
    List<String> differences = new ArrayList<>(headers(described.path("headers"), answer));
    JsonNode content = described.path("content");
    String type = answer.headers().firstValue("Content-Type").orElse("").replaceAll(";.*", "");
    if (content.has("*/*")) {
      // A record's value has any type and may be empty. The names of its headers are not known in advance.
      differences.removeIf(difference -> difference.matches("header (record-header|record-base64-header|ce)-.*"));
    } else if (answer.body().isEmpty() != content.isEmpty()) {
      differences.add(content.isEmpty() ? "no body is documented" : "a body is documented");
    } else if (content.has(type) && (type.equals(TailType.SSE) || type.equals(TailType.LINES))) {
      return differences; // the document has no schema for the events of a stream
    } else if (!answer.body().isEmpty()) {
      differences.addAll(content.has(type)
          ? problems(content.path(type).path("schema"), parse(answer.body()))
          : List.of("media type " + type + " is not documented"));
    }
    return differences.stream()
        .map(difference -> operation + " " + answer.statusCode() + ": " + difference + " in " + answer.body()).toList();
  }

  private List<String> headers(JsonNode described, HttpResponse<String> answer) {
    List<String> differences = new ArrayList<>();
    Set<String> documented = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    described.properties().forEach(header -> {
      documented.add(header.getKey());
      if (resolve(header.getValue()).path("required").asBoolean()
          && answer.headers().firstValue(header.getKey()).isEmpty()) {
        differences.add("header " + header.getKey() + " is missing");
      }
    });
    answer.headers().map().keySet().stream()
        .filter(name -> !documented.contains(name) && !COMMON_HEADERS.contains(name.toLowerCase(Locale.ROOT)))
        .forEach(name -> differences.add("header " + name + " is not documented"));
    return differences;
  }

  /**
   * What is wrong with a value according to a schema of this document, where fields that are not named are wrong too.
   */
  public List<String> problems(JsonNode schema, JsonNode value) {
    return compiled.computeIfAbsent(schema, this::compile).validate(value.toString(), InputFormat.JSON).stream()
        .map(error -> error.getInstanceLocation() + " " + error.getMessage()).toList();
  }

  private JsonSchema compile(JsonNode schema) {
    ObjectNode whole = MAPPER.createObjectNode();
    whole.set("components", document.path("components").deepCopy());
    whole.putArray("allOf").add(schema.deepCopy());
    closeObjects(whole);
    return schemas.getSchema(whole.toString(), InputFormat.JSON);
  }

  private static void closeObjects(JsonNode node) {
    if (node instanceof ObjectNode object && object.path("properties").isObject()
        && !object.has("additionalProperties")) {
      object.put("additionalProperties", false);
    }
    node.forEach(ApiDocument::closeObjects);
  }

  /** What a reference stands for. */
  public JsonNode resolve(JsonNode node) {
    return node.has("$ref") ? document.at(node.path("$ref").asString().substring(1)) : node;
  }

  private static JsonNode parse(String json) {
    try {
      return MAPPER.readTree(json);
    } catch (JacksonException e) {
      throw new IllegalArgumentException("not JSON: " + json, e);
    }
  }
}
