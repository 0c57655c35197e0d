package io.ottla.broker.http.api.docs;

import static java.util.Objects.requireNonNull;

import io.ottla.broker.http.api.MediaTypes;
import io.swagger.v3.core.util.Yaml31;
import io.swagger.v3.oas.models.Components;
import io.swagger.v3.oas.models.OpenAPI;
import io.swagger.v3.oas.models.Operation;
import io.swagger.v3.oas.models.media.Content;
import io.swagger.v3.oas.models.media.MediaType;
import io.swagger.v3.oas.models.parameters.RequestBody;
import io.swagger.v3.oas.models.responses.ApiResponse;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Merges the parts of the description that are still in {@code description.yaml}. Any section may be absent. Replace
 * request and response examples with {@link ApiDoc}, on the method and on the response record respectively.
 */
final class DescriptionFile {
  private DescriptionFile() {
  }

  static void merge(OpenAPI api, Map<String, ApiDoc> docs) {
    OpenAPI file;
    try (InputStream in = DescriptionFile.class.getResourceAsStream("description.yaml")) {
      file = Yaml31.mapper().readValue(in, OpenAPI.class);
    } catch (IOException e) {
      throw new UncheckedIOException("description.yaml cannot be read", e);
    }
    Components shared = file.getComponents() == null ? new Components() : file.getComponents();
    orEmpty(shared.getSchemas()).forEach(api.getComponents()::addSchemas);
    orEmpty(shared.getExamples())
        .forEach((name, example) -> requireNonNull(api.getComponents().getSchemas().get(name))
            .setExample(example.getValue()));
    api.getPaths().values().stream().flatMap(item -> item.readOperations().stream()).forEach(operation -> {
      RequestBody body = orEmpty(shared.getRequestBodies()).get(operation.getOperationId());
      if (body != null) {
        MediaType examples = requireNonNull(body.getContent().get(MediaTypes.JSON));
        operation.getRequestBody().getContent().values().forEach(media -> {
          media.setExamples(examples.getExamples());
          if (examples.getExample() != null) {
            media.setExample(examples.getExample());
          }
        });
      }
    });
    orEmpty(file.getPaths()).forEach((path, item) -> item.readOperationsMap().forEach((method, written) -> {
      Operation target = requireNonNull(requireNonNull(api.getPaths().get(path)).readOperationsMap().get(method));
      docs.put(written.getOperationId(), docs.get(target.getOperationId()));
      target.summary(written.getSummary()).description(written.getDescription()).tags(written.getTags())
          .operationId(written.getOperationId()).requestBody(written.getRequestBody());
      if (written.getParameters() != null) {
        written.getParameters().forEach(parameter -> target
            .addParametersItem(shared.getParameters().get(parameter.get$ref().replaceAll(".*/", ""))));
      }
      ApiResponse generated = target.getResponses().get("200");
      Content content = generated == null ? null : generated.getContent();
      written.getResponses().values().stream().filter(one -> one.getContent() == null)
          .forEach(one -> one.setContent(content));
      target.setResponses(written.getResponses());
    }));
  }

  private static <V> Map<String, V> orEmpty(@Nullable Map<String, V> map) {
    return map == null ? Map.of() : map;
  }
}
