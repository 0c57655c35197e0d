package io.ottla.deploy;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.ottla.formats.json.JsonFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.JacksonAnnotationIntrospector;
import tools.jackson.dataformat.yaml.YAMLFactory;
import tools.jackson.dataformat.yaml.YAMLMapper;
import tools.jackson.dataformat.yaml.YAMLReadFeature;
import tools.jackson.dataformat.yaml.YAMLSchema;

/**
 * Reads Kubernetes manifests into the API's own model and refuses every field the model does not have at that place.
 * (The model's classes keep unknown fields aside by themselves; that is switched off here, since the API server would
 * drop or refuse them.)
 */
final class StrictManifests {
  private static final Map<String, Class<? extends HasMetadata>> KINDS = Map.of("v1/Service", Service.class,
      "v1/ServiceAccount", ServiceAccount.class, "v1/ConfigMap", ConfigMap.class, "v1/Namespace", Namespace.class,
      "apps/v1/StatefulSet", StatefulSet.class,
      "policy/v1/PodDisruptionBudget", PodDisruptionBudget.class, "networking.k8s.io/v1/NetworkPolicy",
      NetworkPolicy.class);
  /** Reads a file mode such as 0440 as an octal number, as Kubernetes does. */
  private static final ObjectMapper YAML = YAMLMapper
      .builder(YAMLFactory.builder().yamlSchema(YAMLSchema.CORE).enable(YAMLReadFeature.PARSE_OCTAL_NUMBERS)
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION).build())
      .annotationIntrospector(new NoAnySetter()).enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES).build();

  private StrictManifests() {
  }

  private static final class NoAnySetter extends JacksonAnnotationIntrospector {
    private static final long serialVersionUID = 1L;

    @Override
    public Boolean hasAnySetter(MapperConfig<?> config, Annotated annotated) {
      return false;
    }
  }

  /** All objects of a YAML text; fails at the first unknown kind or field. */
  static List<HasMetadata> read(String yaml) throws IOException {
    List<HasMetadata> objects = new ArrayList<>();
    try {
      for (JsonNode document : documents(yaml)) {
        String kind = document.path("apiVersion").asString() + "/" + document.path("kind").asString();
        Class<? extends HasMetadata> type = KINDS.get(kind);
        if (type == null) {
          throw new IOException("unknown kind " + kind);
        }
        objects.add(YAML.treeToValue(document, type));
      }
    } catch (JacksonException e) {
      throw JsonFailure.checked(e);
    }
    return objects;
  }

  /** The documents of a YAML text, as trees. */
  static List<JsonNode> documents(String yaml) throws IOException {
    try (var values = YAML.readerFor(JsonNode.class).<JsonNode>readValues(yaml)) {
      return values.readAll();
    }
  }

  /** All objects of a folder's manifests, leaving out the kustomization itself. */
  static List<HasMetadata> readAll(Path folder) throws IOException {
    List<HasMetadata> objects = new ArrayList<>();
    for (Path file : manifests(folder)) {
      try {
        objects.addAll(read(Files.readString(file)));
      } catch (IOException e) {
        throw new IOException(file + ": " + e.getMessage(), e);
      }
    }
    return objects;
  }

  static List<Path> manifests(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.filter(file -> !file.getFileName().toString().equals("kustomization.yaml")).sorted().toList();
    }
  }
}
