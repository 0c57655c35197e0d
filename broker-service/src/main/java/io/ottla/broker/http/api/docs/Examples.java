package io.ottla.broker.http.api.docs;

import io.ottla.formats.json.JsonDefaults;
import io.swagger.v3.oas.models.Components;
import io.swagger.v3.oas.models.Operation;
import io.swagger.v3.oas.models.media.MediaType;
import io.swagger.v3.oas.models.media.Schema;
import io.swagger.v3.oas.models.parameters.Parameter;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Rewrites the examples of the annotations for this cluster. Its active brokers replace the ids 101 to 103, and
 * {@link HarmlessExamples} replaces the names.
 */
record Examples(List<Integer> brokers) {
  private static final ObjectMapper JSON = JsonDefaults.mapper().enable(JsonReadFeature.ALLOW_SINGLE_QUOTES).build();
  private static final Pattern BROKER = Pattern.compile("\\b10([1-3])\\b");
  private static final Pattern BROKERS = Pattern.compile("\\[(\\d+(?:,\\d+)+)]");
  private static final String COLLECTION = "Collection";

  /** Parses a JSON example, and expands links and resource names that start with a slash for a sample cluster. */
  static JsonNode parse(String json) {
    try {
      return JSON.readTree(json.replaceAll("'(self|related)':'/", "'$1':'http://localhost:8081/v3/clusters/c1/")
          .replace("'resource_name':'/", "'resource_name':'crn:///kafka=c1/"));
    } catch (JacksonException e) {
      throw new IllegalStateException("This example is not valid JSON: " + json, e);
    }
  }

  /** Documents the path parameters, copies response examples from their schemas, and inserts real broker ids. */
  void addTo(Operation operation, Components components) {
    if (operation.getParameters() != null) {
      operation.getParameters().stream().filter(one -> one.getIn().equals("path")).forEach(this::describe);
      operation.getParameters().forEach(parameter -> HarmlessExamples.apply(operation.getOperationId(), parameter));
    }
    if (operation.getRequestBody() != null) {
      operation.getRequestBody().getContent().values().forEach(this::adapt);
    }
    operation.getResponses().values().stream().filter(response -> response.getContent() != null)
        .flatMap(response -> response.getContent().values().stream()).forEach(media -> {
          if (media.getExample() == null && media.getSchema().get$ref() != null) {
            Optional.ofNullable(of(media.getSchema().get$ref().replaceAll(".*/", ""), components))
                .ifPresent(media::setExample);
          }
          adapt(media);
        });
  }

  /** Removes a schema's example once the responses have copied it, because only the copies get the real broker ids. */
  static void removeFrom(Schema<?> schema) {
    schema.setExample(null);
    schema.setExampleSetFlag(false);
  }

  private void describe(Parameter parameter) {
    switch (parameter.getName()) {
      case "cluster" -> parameter.description("The cluster's ID, from `GET /v3/clusters`, or `-`.").example("-");
      case "topic" -> describe(parameter, "The topic's name.", "orders");
      case "partition" -> describe(parameter, "The partition's number, starting at 0.", "0");
      case "offset" -> describe(parameter, "The record's offset.", "0");
      case "group" -> describe(parameter, "The consumer group's name. Its first consumer creates it.", "readers");
      case "instance", "consumer" -> describe(parameter, "The consumer's name in its group.", "reader-1");
      case "queue" -> describe(parameter, "The queue's name.", "jobs");
      case "subscription" -> describe(parameter, "The subscription's name.", "billing-hook");
      case "mirror" -> describe(parameter, "The mirror's name.", "swagger-mirror");
      case "transaction" -> describe(parameter, "The transactional ID.", "billing-1");
      case "broker" -> describe(parameter, "The broker's ID.", "101");
      case "user" -> describe(parameter, "The user's name.", "alice");
      case "key" -> describe(parameter, "The API key's ID.", "5f1d9a20c4e83b77");
      case "source" -> describe(parameter, "The id of a cluster in the bucket.", "c1");
      case "subject" -> describe(parameter, "The subject's name, with a slash encoded as `%2F`.", "payments-value");
      case "version" -> describe(parameter, "A number from 1, or `latest`.", "latest");
      case "id" -> describe(parameter, "The schema's ID.", "1");
      case "guid" -> describe(parameter, "The schema's GUID.", "b040db4b-fdae-23ea-4a07-95f3973b98c8");
      case "name" -> describe(parameter, "The setting's name.", "retention.ms");
      default -> throw new IllegalStateException("Describe the path parameter " + parameter.getName() + " here.");
    }
  }

  private void describe(Parameter parameter, String description, String example) {
    parameter.description(description)
        .example(adapt(parameter.getExample() == null ? example : parameter.getExample().toString()));
  }

  /** Returns the example of a schema, or null. The example of a collection contains the example of its element. */
  private static @Nullable JsonNode of(String name, Components components) {
    boolean isCollection = name.startsWith(COLLECTION);
    Schema<?> schema = components.getSchemas().get(isCollection ? name.substring(COLLECTION.length()) : name);
    JsonNode element = schema == null || schema.getExample() == null ? null : JSON.valueToTree(schema.getExample());
    if (element == null || !isCollection) {
      return element;
    }
    String self = element.path("metadata").path("self").asString();
    ObjectNode collection = JSON.createObjectNode().put("kind", element.path("kind").asString() + "List");
    collection.putObject("metadata").put("self", self.substring(0, self.lastIndexOf('/'))).putNull("next");
    collection.putArray("data").add(element);
    return collection;
  }

  private void adapt(MediaType media) {
    if (media.getExample() != null) {
      media.setExample(adaptJson(media.getExample()));
    }
    if (media.getExamples() != null) {
      // Swagger copies the name of an example into its description.
      media.getExamples().values().forEach(example -> example.description(null).value(adaptJson(example.getValue())));
    }
  }

  /** Parses an example and inserts the real broker ids. Swagger leaves an example with single quotes unparsed. */
  private JsonNode adaptJson(Object example) {
    String json = example instanceof String text ? text : JSON.valueToTree(example).toString();
    return parse(HarmlessExamples.rename(adapt(json)));
  }

  /**
   * Replaces the broker ids 101 to 103 with the cluster's ids. If the cluster has fewer than three brokers, the last
   * broker replaces the missing ones, and duplicates are removed from lists.
   */
  private String adapt(String text) {
    if (brokers.isEmpty()) {
      return text;
    }
    String replaced = BROKER.matcher(text).replaceAll(
        found -> brokers.get(Math.min(Integer.parseInt(found.group(1)), brokers.size()) - 1).toString());
    return BROKERS.matcher(replaced).replaceAll(
        found -> Arrays.stream(found.group(1).split(",")).distinct().collect(Collectors.joining(",", "[", "]")));
  }
}
