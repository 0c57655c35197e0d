package io.ottla.deploy;

import com.marcnuri.helm.Helm;
import com.marcnuri.helm.TemplateCommand;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.ottla.cluster.kit.Programs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;

/**
 * What is applied to a Kubernetes cluster, made by the real tools: a kustomization by {@code kubectl}, or the chart by
 * Helm's own library.
 *
 * @param documents the objects as trees
 * @param objects the same in the API's model
 */
record Rendering(String name, List<JsonNode> documents, List<HasMetadata> objects) {
  /** The least version of Kubernetes that the manifests are for. */
  static final String KUBERNETES = "1.30.0";
  static final Path K8S = Path.of(System.getProperty("ottla.root", ".."), "k8s").toAbsolutePath().normalize();
  /** Each way to deploy, as kustomization and as values of the chart, and the rendering that both must give. */
  private static final Map<String, List<String>> VALUES = Map.of("", List.of(), "overlays/dev",
      List.of("values-dev.yaml"), "overlays/production", List.of("values-production.yaml"),
      "production in three zones, with five controllers, node ports for Kafka and mirror sources",
      List.of("values-production.yaml", "zones=strict", "controllers.replicas=5",
          "kafkaExternal.type=nodeport", "mirrorSources.secretName=ottla-mirror-sources"));
  private static final String LARGE = """
      resources: [PATH/overlays/production]
      components: [PATH/components/zones, PATH/components/five-controllers,
        PATH/components/kafka, PATH/components/kafka-external, PATH/components/mirror-sources]
      """;

  /** The same deployment made by both tools. */
  record Pair(Rendering kustomization, Rendering chart) {
    @Override
    public String toString() {
      return kustomization.name();
    }
  }

  private static final class Rendered {
    private static final List<Pair> PAIRS = VALUES.entrySet().stream()
        .map(way -> new Pair(kustomize(way.getKey()), template(way.getValue()))).toList();
  }

  static boolean toolsAreThere() {
    return Programs.isAvailable("kubectl") && Programs.isAvailable(
        System.getProperty("os.name").equals("Linux") && System.getProperty("os.arch").equals("amd64"),
        "Helm's native library needs Linux on amd64");
  }

  static List<Pair> pairs() {
    return Rendered.PAIRS;
  }

  static List<Rendering> all() {
    List<Rendering> all = new ArrayList<>();
    pairs().forEach(pair -> all.addAll(List.of(pair.kustomization(), pair.chart())));
    return all;
  }

  static Rendering of(String name, String yaml) {
    try {
      return new Rendering(name, StrictManifests.documents(yaml).stream().filter(one -> !one.isNull()).toList(),
          StrictManifests.read(yaml));
    } catch (IOException e) {
      throw new UncheckedIOException(name, e);
    }
  }

  static Rendering kustomize(String way) {
    Path folder = K8S.resolve(way);
    return of("k8s/" + way, Files.exists(folder) ? build(folder) : overlay(LARGE));
  }

  /** The YAML that a kustomization gives. {@code PATH} in its text stands for the directory {@code k8s}. */
  static String overlay(String kustomization) {
    try {
      Path folder = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "kustomize").toRealPath();
      Files.writeString(folder.resolve("kustomization.yaml"),
          kustomization.replace("PATH", "" + folder.relativize(K8S)));
      return build(folder);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String build(Path folder) {
    try {
      Process kubectl = new ProcessBuilder("kubectl", "kustomize", folder.toString())
          .redirectError(ProcessBuilder.Redirect.INHERIT).start();
      return new String(kubectl.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(folder.toString(), e);
    }
  }

  static Rendering template(List<String> values) {
    return of("k8s/chart " + String.join(" ", values), chart(values));
  }

  /** The YAML that the chart gives. Each of the values is a values file, or {@code name=value} as for {@code --set}. */
  static String chart(List<String> values) {
    Path chart = K8S.resolve("chart");
    TemplateCommand command = new Helm(chart).template().withName("ottla").withKubeVersion(KUBERNETES);
    for (String value : values) {
      int equals = value.indexOf('=');
      if (equals < 0) {
        command.withValuesFile(chart.resolve(value));
      } else {
        command.set(value.substring(0, equals), value.substring(equals + 1));
      }
    }
    return command.call();
  }

  StatefulSet set(String role) {
    return all(StatefulSet.class).stream().filter(set -> set.getMetadata().getName().equals(role)).findFirst()
        .orElseThrow();
  }

  Container container(String role) {
    return set(role).getSpec().getTemplate().getSpec().getContainers().getFirst();
  }

  /** The variables with a literal value that a node gets, from the ConfigMap and from its pod template. */
  Map<String, String> variables(String role) {
    Map<String, String> variables = new TreeMap<>();
    all(ConfigMap.class).forEach(map -> variables.putAll(map.getData()));
    container(role).getEnv().stream().filter(variable -> variable.getValue() != null)
        .forEach(variable -> variables.put(variable.getName(), variable.getValue()));
    return variables;
  }

  /** Returns the variables of the pod broker-102 in the namespace logs, expanded in order as the kubelet does. */
  Map<String, String> environment() {
    Map<String, String> fields = Map.of("metadata.name", "broker-102", "metadata.namespace", "logs",
        "metadata.labels['apps.kubernetes.io/pod-index']", "102", "status.hostIP", "192.0.2.7");
    Map<String, String> variables = new HashMap<>();
    for (EnvVar variable : container("broker").getEnv()) {
      String value = variable.getValue() != null ? variable.getValue()
          : fields.getOrDefault(variable.getValueFrom().getFieldRef().getFieldPath(), "");
      for (var earlier : variables.entrySet()) {
        value = value.replace("$(" + earlier.getKey() + ")", earlier.getValue());
      }
      variables.put(variable.getName(), value);
    }
    return variables;
  }

  <T extends HasMetadata> List<T> all(Class<T> type) {
    return objects.stream().filter(type::isInstance).map(type::cast).toList();
  }

  @Override
  public String toString() {
    return name;
  }
}
