package io.ottla.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.ottla.cluster.kit.Release;
import io.ottla.formats.json.JsonDefaults;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.ObjectMapper;

/** Renders the Kubernetes examples of the manual, and compares its figures with the manifests. */
@EnabledIf("io.ottla.deploy.Rendering#toolsAreThere")
@Tag("operations")
class KubernetesManualTest {
  private static final long GIB = 1L << 30;

  private static String manual() throws IOException {
    return Files.readString(Rendering.K8S.resolveSibling("docs/guides/kubernetes.md"));
  }

  /** The first YAML block after a heading. */
  private static String example(String heading) throws IOException {
    return Pattern.compile("\n##+ " + heading + "\n.*?```yaml\n(.*?)```", Pattern.DOTALL).matcher(manual()).results()
        .findFirst().orElseThrow().group(1);
  }

  @ParameterizedTest
  @CsvSource({"base", "overlays/production"})
  void theExampleOverlayAppliesItsComponentsImageSettingsAndVolumeSize(String base) throws IOException {
    String overlay = example("Your own overlay").replace("../../base", "../../" + base).replace("../..", "PATH");
    Rendering rendering = Rendering.of(base, Rendering.overlay(overlay + example("Growing a volume")));
    assertThat(rendering.set("controller").getSpec().getReplicas()).isEqualTo(5);
    assertThat(rendering.container("broker").getImage()).isEqualTo("registry.example.com/ottla:" + Release.VERSION);
    assertThat(rendering.variables("broker")).containsKeys("OTTLA_HTTP_MAX_POLL_WAIT_MS",
        "OTTLA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS");
    assertThat(rendering.set("broker").getSpec().getTemplate().getSpec().getTopologySpreadConstraints()).singleElement()
        .satisfies(spread -> assertThat(spread.getWhenUnsatisfiable()).isEqualTo("DoNotSchedule"));
    assertThat(claims(rendering.set("broker"))).containsEntry("storage", new Quantity("100Gi"));
  }

  @Test
  void theExampleValuesAreAccepted(@TempDir Path directory) throws IOException {
    Path values = Files.writeString(directory.resolve("values.yaml"), example("Helm values"));
    Rendering rendering = Rendering.template(List.of(values.toString()));
    assertThat(rendering.container("broker").getImage()).isEqualTo("registry.example.com/ottla:20261226");
    assertThat(rendering.variables("broker")).containsEntry("OTTLA_MESSAGE_MAX_BYTES", "5242880");
  }

  @Test
  void theExampleValuesForExternalClientsAreAccepted(@TempDir Path directory) throws IOException {
    Path values = Files.writeString(directory.resolve("values.yaml"), example("Kafka clients outside Kubernetes"));
    assertThat(Rendering.template(List.of(values.toString())).environment().get("EXTRA_ADVERTISED_LISTENERS"))
        .endsWith(",KAFKA_EXTERNAL://broker-102.kafka.example.com:9094");
  }

  @Test
  void theExampleSourceOfAMirrorFindsItsCertificateInTheMountedSecret(@TempDir Path directory) throws IOException {
    Path values = Files.writeString(directory.resolve("values.yaml"), example("Mirror sources"));
    String sources = Rendering.template(List.of(values.toString())).variables("broker").get("OTTLA_MIRROR_SOURCES_DIR");
    assertThat(manual()).contains("ssl.truststore.location=" + sources + "/old-ca.crt\n", "--from-file=old-ca.crt");
  }

  @Test
  void theExampleOverlayForNodePortsAdvertisesItsHostNames() throws IOException {
    String overlay = example("Node ports with kustomize").replace("../..", "PATH");
    assertThat(Rendering.of("node ports", Rendering.overlay(overlay)).environment().get("EXTRA_ADVERTISED_LISTENERS"))
        .isEqualTo(
            "KAFKA://broker-102.broker-internal.logs.svc:9092,KAFKA_EXTERNAL://broker-102.kafka.example.com:30102");
  }

  @ParameterizedTest
  @CsvSource({"'', `k8s`", "overlays/dev, dev", "overlays/production, production"})
  void theManualStatesWhatThePodsRequest(String overlay, String row) throws IOException {
    Rendering rendering = Rendering.kustomize(overlay);
    Function<StatefulSet, Map<String, Quantity>> requests = set -> rendering.container(set.getMetadata().getName())
        .getResources().getRequests();
    assertThat(manual()).contains("| %s | %s | %s GiB | %s GiB |".formatted(row, total(rendering, requests, "cpu", 1),
        total(rendering, requests, "memory", GIB), total(rendering, KubernetesManualTest::claims, "storage", GIB)));
  }

  /** The manual removes the volumes of a cluster by this label. */
  @Test
  void theSelectorThatRemovesAClusterMatchesEveryClaim() throws IOException {
    assertThat(manual()).contains("kubectl delete pvc --selector app.kubernetes.io/name=ottla\n");
    assertThat(Rendering.all().stream().flatMap(rendering -> rendering.all(StatefulSet.class).stream())
        .flatMap(set -> set.getSpec().getVolumeClaimTemplates().stream()).map(PersistentVolumeClaim::getMetadata))
        .isNotEmpty()
        .allSatisfy(claim -> assertThat(claim.getLabels()).containsEntry("app.kubernetes.io/name", "ottla"));
  }

  /** Runs the guide's loop with a stand-in for kubectl, in a cluster that has lost the claim of one controller. */
  @ParameterizedTest
  @CsvSource({"''", "overlays/production"})
  void thePodsOfAQuorumRecoveryMountEveryNodesDataAtThePathThatTheGuideUses(String overlay, @TempDir Path directory)
      throws Exception {
    Rendering rendering = Rendering.kustomize(overlay);
    ObjectMapper json = JsonDefaults.mapper().build();
    String guide = Files.readString(Script.ROOT.resolve("docs/guides/quorum-recovery.md"));
    int loop = guide.indexOf("nodes=(");
    for (String role : List.of("controller", "broker")) {
      json.writeValue(directory.resolve(role).toFile(), rendering.set(role));
      assertThat(guide).contains("quorum inspect " + rendering.variables(role).get("OTTLA_LOG_DIRS") + " ");
    }
    Script.standIn(directory, "loop", "set -euo pipefail\n" + guide.substring(loop, guide.indexOf("```", loop)));
    Script.standIn(directory, "kubectl", """
        case "$1 $2" in
          'get statefulset') cat "$3" ;;
          'get pvc') [ "$3" != data-controller-2 ] ;;
          'create -f') cat > object && mv object "$(jq -r .metadata.name object)" ;;
        esac
        """);

    assertThat(Script.run(directory, Map.of(), directory.resolve("loop").toString())).isEqualTo(new Script(0, ""));

    assertThat(directory.resolve("data-controller-1")).doesNotExist();
    assertThat(json.readValue(directory.resolve("data-controller-2").toFile(), PersistentVolumeClaim.class).getSpec())
        .isEqualTo(rendering.set("controller").getSpec().getVolumeClaimTemplates().getFirst().getSpec());
    for (StatefulSet set : rendering.all(StatefulSet.class)) {
      String role = set.getMetadata().getName();
      for (int index = 0; index < set.getSpec().getReplicas(); index++) {
        String node = role + "-" + (set.getSpec().getOrdinals().getStart() + index);
        PodSpec pod = json.readValue(directory.resolve("recover-" + node).toFile(), Pod.class).getSpec();
        List<VolumeMount> mounts = pod.getContainers().getFirst().getVolumeMounts();
        assertThat(mounts).isEqualTo(rendering.container(role).getVolumeMounts());
        assertThat(pod.getVolumes().stream().map(Volume::getName))
            .containsAll(mounts.stream().map(VolumeMount::getName).toList());
        assertThat(pod.getVolumes().getLast().getPersistentVolumeClaim().getClaimName()).isEqualTo("data-" + node);
      }
    }
  }

  private static Map<String, Quantity> claims(StatefulSet set) {
    return set.getSpec().getVolumeClaimTemplates().getFirst().getSpec().getResources().getRequests();
  }

  private static String total(Rendering rendering, Function<StatefulSet, Map<String, Quantity>> requests,
      String resource, long unit) {
    return rendering.all(StatefulSet.class).stream()
        .map(set -> Objects.requireNonNull(requests.apply(set).get(resource)).getNumericalAmount()
            .multiply(BigDecimal.valueOf(set.getSpec().getReplicas())))
        .reduce(BigDecimal.ZERO, BigDecimal::add).divide(BigDecimal.valueOf(unit)).stripTrailingZeros().toPlainString();
  }
}
