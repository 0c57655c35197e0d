package io.ottla.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.marcnuri.helm.Helm;
import io.fabric8.kubernetes.api.model.ConfigMap;
import java.lang.reflect.InvocationTargetException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Overlays and chart give the same objects, and the oldest Kubernetes that they are for knows every field of them. */
@EnabledIf("io.ottla.deploy.Rendering#toolsAreThere")
@Tag("operations")
class RenderingTest {
  static List<Rendering.Pair> pairs() {
    return Rendering.pairs();
  }

  static List<Rendering> renderings() {
    return Rendering.all();
  }

  @ParameterizedTest
  @MethodSource("pairs")
  void theChartMakesWhatTheOverlayMakes(Rendering.Pair pair) {
    assertThat(comparable(pair.chart())).isNotEmpty().isEqualTo(comparable(pair.kustomization()));
  }

  /**
   * Without what must differ: who manages it, where the settings are kept, the namespace, which Helm is told elsewhere;
   * lists by name.
   */
  private static Map<String, JsonNode> comparable(Rendering rendering) {
    Map<String, JsonNode> objects = new TreeMap<>();
    for (JsonNode document : rendering.documents()) {
      ObjectNode copy = document.asObject().deepCopy();
      ObjectNode metadata = (ObjectNode) copy.path("metadata");
      metadata.remove("namespace");
      if (metadata.path("labels") instanceof ObjectNode labels) {
        labels.remove("app.kubernetes.io/managed-by");
      }
      if (metadata.path("annotations") instanceof ObjectNode annotations) {
        // KubernetesExternalTest compares the template with the objects.
        annotations.remove(List.of("meta.helm.sh/release-name", "meta.helm.sh/release-namespace",
            KubernetesExternalTest.TEMPLATE));
        if (annotations.isEmpty()) {
          metadata.remove("annotations");
        }
      }
      if (copy.at("/spec/template/spec/containers/0") instanceof ObjectNode container
          && container.remove("envFrom") != null) {
        rendering.all(ConfigMap.class).getFirst().getData()
            .forEach((name, value) -> container.withArray("env").addObject().put("name", name).put("value", value));
      }
      sort(copy);
      String kind = copy.path("kind").asString();
      if (!kind.equals("ConfigMap")) {
        objects.put(kind + " " + metadata.path("name").asString(), copy);
      }
    }
    return objects;
  }

  private static void sort(JsonNode node) {
    node.forEach(RenderingTest::sort);
    if (node instanceof ArrayNode list && !list.isEmpty() && list.get(0).has("name")) {
      List<JsonNode> elements = new ArrayList<>();
      list.forEach(elements::add);
      elements.sort(Comparator.comparing(one -> one.path("name").asString()));
      list.removeAll().addAll(elements);
    }
  }

  @ParameterizedTest
  @MethodSource("renderings")
  void theOldestKubernetesKnowsEveryField(Rendering rendering) {
    for (JsonNode document : rendering.documents()) {
      assertThatCode(() -> validate(document)).as(document.toString()).doesNotThrowAnyException();
    }
  }

  /** By the classes that Kubernetes' Java client has for that version, made from the API's own description. */
  private static void validate(JsonNode document) throws Throwable {
    try {
      Class.forName("io.kubernetes.client.openapi.models.V1" + document.path("kind").asString())
          .getMethod("validateJsonObject", JsonObject.class)
          .invoke(null, JsonParser.parseString(document.toString()).getAsJsonObject());
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }

  @Test
  void aFieldThatItDoesNotKnowIsNoticed() throws Exception {
    JsonNode pod = StrictManifests
        .documents("{apiVersion: v1, kind: Pod, spec: {containers: [{name: a, lifecycle: {stopSignal: SIGTERM}}]}}")
        .getFirst();
    assertThatThrownBy(() -> validate(pod)).hasMessageContaining("stopSignal");
  }

  @Test
  void theChartIsWellFormed() {
    assertThat(new Helm(Rendering.K8S.resolve("chart")).lint().call().isFailed()).isFalse();
  }

  @Test
  void aLoginCannotBeDeployedWithoutNodeSecrets() {
    assertThatThrownBy(() -> Rendering.template(List.of("tls=true", "login=true")))
        .hasMessageContaining("set nodeSecrets as well");
    assertThat(Rendering.overlay("{resources: [PATH/base], components: [PATH/components/tls, PATH/components/login]}"))
        .isEmpty();
  }

  @Test
  void anOverlayMayAddTheLoginToProductionAgain() {
    assertThat(comparable(Rendering.of("again",
        Rendering.overlay("{resources: [PATH/overlays/production], components: [PATH/components/login]}"))))
        .isEqualTo(comparable(Rendering.kustomize("overlays/production")));
  }

  @ParameterizedTest
  @CsvSource({"controllers.replicas=4, /controllers/replicas", "controller.replicas=3, controller",
      "image.tag=latest, /image/tag", "zones=many, /zones", "kafka=on, /kafka", "brokers.memory=1, /brokers/memory",
      "controllers.replicas=0, set brokers.replicas to 1", "login=true, set tls as well",
      "nodeTls=true, set nodeSecrets as well", "mirrorSources.secretName=My_Sources, /mirrorSources/secretName"})
  void valuesThatCannotBeRightAreRefused(String value, String named) {
    assertThatThrownBy(() -> Rendering.template(List.of(value))).hasMessageContaining(named);
  }
}
