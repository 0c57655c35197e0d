package io.ottla.broker.http.api.docs.swagger;

import io.ottla.broker.http.api.docs.swagger.EverydayOperations.Section;
import io.ottla.broker.http.api.docs.swagger.EverydayOperations.Step;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Derives the OpenAPI document of an {@link ApiGroup} from the complete document. */
final class GroupDocument {
  private static final String EVERYDAY_INTRODUCTION = """
      Open an operation and press **Execute**. The examples work from top to bottom, on the topic `swagger-example`. \
      The menu at the top has the other operations, and all parameters and media types.""";
  private static final String INTRODUCTION = """
      The examples use names that start with `swagger-`. Most of them need the topic `swagger-example`, which the \
      first everyday operation creates.""";

  /** These operations change the whole registry, and have no parameter whose example could be a placeholder. */
  private static final Set<String> NEED_CONFIRMATION =
      Set.of("setRegistryConfig", "deleteRegistryConfig", "setRegistryMode", "deleteRegistryMode");

  private final JsonNode complete;
  private final Map<String, Route> routes = new LinkedHashMap<>();
  private final ObjectNode document = JsonNodeFactory.instance.objectNode();

  private record Route(String path, String method, JsonNode operation) {}

  private GroupDocument(JsonNode complete) {
    this.complete = complete;
    complete.path("paths").forEachEntry((path, item) -> item.forEachEntry(
        (method, operation) -> routes.put(operation.path("operationId").asString(),
            new Route(path, method, operation))));
  }

  static JsonNode of(ApiGroup group, JsonNode complete) {
    return new GroupDocument(complete).build(group);
  }

  private JsonNode build(ApiGroup group) {
    document.set("openapi", complete.path("openapi"));
    document.putObject("info").put("title", "Ottla: " + group.title())
        .put("version", complete.at("/info/version").asString())
        .put("description", group == ApiGroup.EVERYDAY ? EVERYDAY_INTRODUCTION : INTRODUCTION);
    // The URL is relative to /openapi/GROUP, so one document works under every path prefix.
    document.putArray("servers").addObject().put("url", "..");
    if (complete.has("security")) {
      document.set("security", complete.path("security"));
      document.withObjectProperty("components").set("securitySchemes", complete.at("/components/securitySchemes"));
    }
    if (group == ApiGroup.EVERYDAY) {
      EverydayOperations.SECTIONS.forEach(this::addSection);
    } else {
      group.tags().forEach(this::addTag);
    }
    addComponentsOf(document.path("paths"));
    return document;
  }

  private void addSection(Section section) {
    document.withArrayProperty("tags").addObject().put("name", section.name())
        .put("description", section.description());
    for (Step step : section.steps()) {
      ObjectNode operation = add(step.operationId(), section.name());
      operation.withArrayProperty("parameters").removeIf(parameter -> !parameter.path("required").asBoolean()
          && !step.options().contains(parameter.path("name").asString()));
      if (operation.at("/requestBody/content") instanceof ObjectNode mediaTypes) {
        mediaTypes.retain(mediaTypes.propertyNames().iterator().next());
      }
    }
  }

  private void addTag(String tag) {
    document.withArrayProperty("tags")
        .add(complete.path("tags").valueStream().filter(known -> known.path("name").asString().equals(tag)).findFirst()
            .orElseGet(() -> document.objectNode().put("name", tag)));
    routes.forEach((id, route) -> {
      if (ApiGroup.tagOf(id, route.operation().at("/tags/0").asString()).equals(tag)) {
        add(id, tag);
      }
    });
  }

  private ObjectNode add(String operationId, String tag) {
    Route route = Objects.requireNonNull(routes.get(operationId), operationId);
    ObjectNode operation = route.operation().asObject().deepCopy();
    operation.putArray("tags").add(tag);
    if (NEED_CONFIRMATION.contains(operationId)) {
      operation.withArrayProperty("parameters").addObject().put("name", "Confirm").put("in", "header")
          .put("required", true)
          .put("description", "This operation affects all subjects. Enter `yes` to send it. Only Swagger UI requires "
              + "this header.")
          .putObject("schema").put("type", "string");
    }
    document.withObjectProperty("paths").withObjectProperty(route.path()).set(route.method(), operation);
    return operation;
  }

  /** Copies the components to which a node refers, directly or through other components. */
  private void addComponentsOf(JsonNode node) {
    for (String reference : node.findValuesAsString("$ref")) {
      String pointer = reference.substring("#".length());
      if (document.at(pointer).isMissingNode()) {
        JsonNode component = complete.requiredAt(pointer);
        int slash = pointer.lastIndexOf('/');
        document.withObject(pointer.substring(0, slash)).set(pointer.substring(slash + 1), component);
        addComponentsOf(component);
      }
    }
  }
}
