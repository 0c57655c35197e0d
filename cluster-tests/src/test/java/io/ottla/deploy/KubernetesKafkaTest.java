package io.ottla.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Which Kubernetes deployments serve the Kafka protocol, and at which addresses. */
@EnabledIf("io.ottla.deploy.Rendering#toolsAreThere")
@Tag("operations")
class KubernetesKafkaTest {
  static Stream<Rendering> withKafka() {
    return Rendering.pairs().stream().filter(pair -> !pair.toString().equals("k8s/overlays/production"))
        .flatMap(pair -> Stream.of(pair.kustomization(), pair.chart()));
  }

  @ParameterizedTest
  @MethodSource("withKafka")
  void aBrokerAdvertisesItsPodToTheClusterAndALoopbackPortToPortForwards(Rendering rendering) {
    boolean nodePorts = rendering.name().contains("production");
    assertThat(rendering.environment())
        .containsEntry("EXTRA_LISTENERS",
            "KAFKA://0.0.0.0:9092,KAFKA_HOST://127.0.0.1:19102" + (nodePorts ? ",KAFKA_EXTERNAL://0.0.0.0:9094" : ""))
        .containsEntry("EXTRA_ADVERTISED_LISTENERS", "KAFKA://broker-102.broker-internal.logs.svc:9092"
            + (nodePorts ? ",KAFKA_EXTERNAL://192.0.2.7:30102" : ""));
  }

  @ParameterizedTest
  @MethodSource("withKafka")
  void theBootstrapServiceAndTheNetworkPolicyLeadToTheKafkaPort(Rendering rendering) {
    assertThat(rendering.container("broker").getPorts())
        .anyMatch(port -> port.getName().equals("kafka") && port.getContainerPort() == 9092);
    assertThat(rendering.all(Service.class)).filteredOn(one -> one.getMetadata().getName().equals("ottla-kafka"))
        .singleElement().satisfies(service -> {
          assertThat(service.getSpec().getType()).isEqualTo("ClusterIP");
          assertThat(service.getSpec().getSelector())
              .isEqualTo(rendering.set("broker").getSpec().getSelector().getMatchLabels());
          assertThat(service.getSpec().getPorts().getFirst().getTargetPort().getStrVal()).isEqualTo("kafka");
        });
    assertThat(rendering.all(NetworkPolicy.class))
        .filteredOn(policy -> policy.getSpec().getIngress().stream().flatMap(rule -> rule.getPorts().stream())
            .anyMatch(port -> "kafka".equals(port.getPort().getStrVal())))
        .extracting(policy -> policy.getMetadata().getName()).containsExactly("broker");
  }

  @Test
  void theBaseAndProductionOpenNoKafkaPortUnlessConfigured() {
    for (Rendering rendering : List.of(Rendering.kustomize("base"), Rendering.kustomize("overlays/production"),
        Rendering.template(List.of("values-production.yaml")), Rendering.template(List.of("kafka=false")))) {
      assertThat(rendering.variables("broker")).doesNotContainKey("EXTRA_LISTENERS");
      assertThat(rendering.container("broker").getPorts()).extracting(ContainerPort::getName).doesNotContain("kafka");
      assertThat(rendering.all(Service.class)).noneMatch(one -> one.getMetadata().getName().equals("ottla-kafka"));
    }
  }
}
