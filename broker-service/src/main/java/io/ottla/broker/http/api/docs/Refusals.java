package io.ottla.broker.http.api.docs;

import static java.util.Objects.requireNonNull;

import io.ottla.broker.http.api.MediaTypes;
import io.swagger.v3.oas.models.Components;
import io.swagger.v3.oas.models.Operation;
import io.swagger.v3.oas.models.PathItem.HttpMethod;
import io.swagger.v3.oas.models.media.Content;
import io.swagger.v3.oas.models.media.JsonSchema;
import io.swagger.v3.oas.models.media.MediaType;
import io.swagger.v3.oas.models.media.Schema;
import io.swagger.v3.oas.models.responses.ApiResponse;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The errors of an operation. {@code description.yaml} has the words and an example for each; what follows from the
 * kind of the operation, its media types, and which errors every operation of that kind has, is added here.
 */
final class Refusals {
  private static final String RESOURCES = "/v3";
  private static final String TOPICS = "/topics";
  private static final Map<String, String> ALWAYS = Map.of("400", "BadRequest", "401", "Unauthenticated", "403",
      "Unauthorized", "406", "NotAcceptable", "429", "Throttled", "500", "Failed", "503", "Unavailable");
  private static final Map<String, String> WITH_CHANGE = Map.of("409", "Conflict");
  private static final Map<String, String> WITH_BODY = Map.of("408", "TooSlow", "413", "TooLarge", "415",
      "UnsupportedType", "422", "Incomplete");

  private final Map<String, ApiResponse> words;
  private final Components target;

  Refusals(Map<String, ApiResponse> words, Components target) {
    this.words = words;
    this.target = target;
  }

  /**
   * Completes the errors of an operation that has its successes already, and references to the words of special errors.
   */
  void addTo(String path, HttpMethod method, Operation operation) {
    Map<String, String> errors = new TreeMap<>(ALWAYS);
    if (path.contains("{")) {
      errors.put("404", "NotFound");
    }
    if (path.startsWith(RESOURCES) && method != HttpMethod.GET) {
      errors.putAll(WITH_CHANGE);
    }
    if (operation.getRequestBody() != null) {
      errors.putAll(WITH_BODY);
    }
    operation.getResponses().forEach((status, response) -> {
      if (response.get$ref() != null) {
        errors.put(status, response.get$ref().substring(response.get$ref().lastIndexOf('/') + 1));
      }
    });
    Set<String> types = types(path, operation);
    String schema = operation.getResponses().containsKey("204") && path.startsWith(TOPICS) ? "ProduceError"
        : "Error";
    String suffix = path.startsWith(RESOURCES) ? "Resource"
        : types.size() > 1 ? "Records" : schema.replace("Error", "");
    errors.forEach((status, name) -> {
      target.addResponses(name + suffix, response(requireNonNull(words.get(name), name), types, schema));
      operation.getResponses().put(status, new ApiResponse().$ref("#/components/responses/" + name + suffix));
    });
  }

  /**
   * An error is written as the success would have been, or as the path's own type when it comes before that is known.
   */
  private static Set<String> types(String path, Operation operation) {
    Set<String> types = new LinkedHashSet<>(List.of(MediaTypes.natural(path)));
    ApiResponse success = operation.getResponses().get("200");
    if (success != null && success.getContent() != null) {
      types.addAll(success.getContent().keySet());
    }
    return types;
  }

  private static ApiResponse response(ApiResponse words, Set<String> types, String schema) {
    Content content = new Content();
    Object example = words.getContent().values().iterator().next().getExample();
    Schema<?> shape = new JsonSchema().$ref("#/components/schemas/" + schema);
    types.forEach(type -> content.addMediaType(type, new MediaType().schema(shape).example(example)));
    return new ApiResponse().description(words.getDescription()).headers(words.getHeaders()).content(content);
  }
}
