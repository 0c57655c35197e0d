package io.ottla.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import tools.jackson.databind.JsonNode;

/** An operation with one of its example bodies, filled in as Swagger UI does. The body and its type may be empty. */
record SwaggerExample(String method, String path, JsonNode operation, String contentType, String body) {
  /** Returns the examples of an OpenAPI document in the order of the page. */
  static List<SwaggerExample> allOf(JsonNode document) {
    List<SwaggerExample> all = new ArrayList<>();
    document.path("paths").forEachEntry((path, item) -> item
        .forEachEntry((method, operation) -> all.addAll(of(method.toUpperCase(Locale.ROOT), path, operation))));
    List<String> tags = document.path("tags").findValuesAsString("name");
    all.sort(Comparator.comparingInt(example -> tags.indexOf(example.operation().at("/tags/0").asString())));
    return all;
  }

  private static List<SwaggerExample> of(String method, String path, JsonNode operation) {
    List<SwaggerExample> examples = new ArrayList<>();
    operation.at("/requestBody/content").forEachEntry((type, media) -> {
      if (media.has("example")) {
        examples.add(new SwaggerExample(method, path, operation, type, media.path("example").toString()));
      }
      for (JsonNode named : media.path("examples")) {
        examples.add(new SwaggerExample(method, path, operation, type, named.path("value").toString()));
      }
    });
    return examples.isEmpty() ? List.of(new SwaggerExample(method, path, operation, "", "")) : examples;
  }

  String id() {
    return operation.path("operationId").asString();
  }

  /** Returns whether Swagger UI sends nothing until the user fills in a required parameter. */
  boolean needsInput() {
    return operation.path("parameters").valueStream()
        .anyMatch(parameter -> parameter.path("required").asBoolean() && value(parameter).isEmpty());
  }

  HttpRequest request(String server, Duration timeout) {
    HttpRequest.Builder request = HttpRequest.newBuilder().timeout(timeout);
    String url = server + path;
    StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
    for (JsonNode parameter : operation.path("parameters")) {
      String name = parameter.path("name").asString();
      String value = value(parameter);
      if (!value.isEmpty()) {
        switch (parameter.path("in").asString()) {
          case "path" -> url = url.replace("{" + name + "}", value);
          case "query" -> query.add(name + "=" + URLEncoder.encode(value, UTF_8));
          default -> request.header(name, value);
        }
      }
    }
    operation.at("/responses/200/content").propertyStream().findFirst()
        .ifPresent(first -> request.header("Accept", first.getKey()));
    if (!contentType.isEmpty()) {
      request.header("Content-Type", contentType);
    }
    return request.uri(URI.create(url + query)).method(method, BodyPublishers.ofString(body)).build();
  }

  private static String value(JsonNode parameter) {
    return parameter.path("example").asString(parameter.at("/schema/default").asString());
  }

  @Override
  public String toString() {
    return method + " " + path + " " + body;
  }
}
