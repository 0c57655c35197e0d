package io.ottla.broker.http.api.docs;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.ottla.broker.http.api.MediaTypes;
import io.swagger.v3.core.util.Yaml31;
import io.swagger.v3.oas.models.Components;
import io.swagger.v3.oas.models.OpenAPI;
import io.swagger.v3.oas.models.Operation;
import io.swagger.v3.oas.models.PathItem;
import io.swagger.v3.oas.models.media.Content;
import io.swagger.v3.oas.models.media.MediaType;
import io.swagger.v3.oas.models.parameters.Parameter;
import io.swagger.v3.oas.models.parameters.RequestBody;
import io.swagger.v3.oas.models.responses.ApiResponse;
import io.swagger.v3.oas.models.responses.ApiResponses;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springdoc.core.customizers.OpenApiCustomizer;

/**
 * Completes the description that is generated from the controllers. {@code description.yaml}, itself a piece of
 * OpenAPI, has what their code cannot say: the order of the paths, examples, errors, and records, which are parsed and
 * written by hand.
 */
public final class ApiDescription implements OpenApiCustomizer {
  private static final ObjectMapper YAML = Yaml31.mapper();

  private final Supplier<String> clusterId;
  private final Supplier<List<Integer>> brokers;

  /**
   * Describes the API of one cluster.
   *
   * @param clusterId this cluster's id, the example wherever a path asks for it
   * @param brokers ids of the brokers in service, which examples name
   */
  public ApiDescription(Supplier<String> clusterId, Supplier<List<Integer>> brokers) {
    this.clusterId = clusterId;
    this.brokers = brokers;
  }

  @Override
  public void customise(OpenAPI generated) {
    OpenAPI words = words();
    Components target = generated.getComponents();
    words.getComponents().getSchemas().forEach(target::addSchemas);
    words.getComponents().getHeaders().forEach(target::addHeaders);
    Refusals refusals = new Refusals(words.getComponents().getResponses(), target);
    Examples examples = new Examples(words.getComponents().getExamples(), brokers.get());
    Map<String, PathItem> ordered = new LinkedHashMap<>();
    words.getPaths().forEach((path, item) -> {
      PathItem served = generated.getPaths().remove(path);
      if (served == null) {
        throw new IllegalStateException("description.yaml names " + path + ", which no controller serves");
      }
      served.readOperationsMap().forEach((method, operation) -> {
        Operation byHand = item.readOperationsMap().get(method);
        if (byHand != null) {
          merge(operation, byHand, words.getComponents());
        } else if (operation.getRequestBody() != null) {
          addExamples(operation.getRequestBody(),
              words.getComponents().getRequestBodies().get(operation.getOperationId()));
        }
        refusals.addTo(path, method, operation);
        exemplify(operation, words.getComponents(), examples);
      });
      ordered.put(path, served);
    });
    if (!generated.getPaths().isEmpty()) {
      throw new IllegalStateException("description.yaml does not name " + generated.getPaths().keySet());
    }
    generated.getPaths().putAll(ordered);
    generated.info(words.getInfo()).tags(words.getTags());
  }

  private static OpenAPI words() {
    try (InputStream in = ApiDescription.class.getResourceAsStream("description.yaml")) {
      return YAML.readValue(in, OpenAPI.class);
    } catch (IOException e) {
      throw new UncheckedIOException("description.yaml cannot be read", e);
    }
  }

  private static void addExamples(RequestBody body, @Nullable RequestBody words) {
    MediaType examples = words == null ? null : words.getContent().get(MediaTypes.JSON);
    if (examples == null) {
      throw new IllegalStateException("description.yaml has no example for a request body");
    }
    body.getContent().values().forEach(media -> {
      media.setExamples(examples.getExamples());
      if (examples.getExample() != null) {
        media.setExample(examples.getExample());
      }
    });
  }

  private static void merge(Operation target, Operation words, Components shared) {
    target.summary(words.getSummary()).description(words.getDescription()).tags(words.getTags())
        .operationId(words.getOperationId());
    RequestBody body = words.getRequestBody();
    if (body != null) {
      target.setRequestBody(body.get$ref() == null ? body : shared.getRequestBodies().get(name(body.get$ref())));
    }
    for (Parameter parameter : words.getParameters() == null ? List.<Parameter>of() : words.getParameters()) {
      if (parameter.get$ref() != null) {
        target.addParametersItem(shared.getParameters().get(name(parameter.get$ref())));
      } else if (parameter.getIn().equals("query")) {
        target.addParametersItem(parameter);
      } else {
        target.getParameters().stream().filter(known -> known.getName().equals(parameter.getName()))
            .forEach(known -> known.example(parameter.getExample()));
      }
    }
    ApiResponse generated = target.getResponses().get("200");
    Content shape = generated == null ? null : generated.getContent();
    ApiResponses responses = new ApiResponses();
    words.getResponses().forEach((status, response) -> {
      if (shape != null && response.getContent() == null && response.get$ref() == null && !status.equals("204")) {
        response.setContent(copy(shape));
      }
      responses.addApiResponse(status, response);
    });
    target.setResponses(responses);
  }

  private static String name(String reference) {
    return reference.substring(reference.lastIndexOf('/') + 1);
  }

  private static Content copy(Content generated) {
    Content content = new Content();
    generated.forEach((type, media) -> content.addMediaType(type, new MediaType().schema(media.getSchema())));
    return content;
  }

  private void exemplify(Operation operation, Components words, Examples examples) {
    for (Parameter parameter : operation.getParameters() == null ? List.<Parameter>of() : operation.getParameters()) {
      Parameter known = words.getParameters().get(parameter.getName());
      if (parameter.getIn().equals("path") && known != null) {
        Object example = parameter.getExample() == null ? known.getExample() : parameter.getExample();
        parameter.description(known.getDescription())
            .example(example == null ? clusterId.get() : examples.localise(example.toString()));
      }
    }
    if (operation.getRequestBody() != null) {
      operation.getRequestBody().getContent().values().forEach(media -> localise(media, examples));
    }
    operation.getResponses().values().stream().filter(response -> response.getContent() != null)
        .flatMap(response -> response.getContent().values().stream()).forEach(media -> {
          if (media.getExample() == null && media.getSchema().get$ref() != null) {
            media.setExample(examples.of(name(media.getSchema().get$ref())));
          }
          localise(media, examples);
        });
  }

  private static void localise(MediaType media, Examples examples) {
    if (media.getExample() != null) {
      media.setExample(examples.localise(media.getExample()));
    }
    if (media.getExamples() != null) {
      media.getExamples().values().forEach(example -> example.setValue(examples.localise(example.getValue())));
    }
  }
}
