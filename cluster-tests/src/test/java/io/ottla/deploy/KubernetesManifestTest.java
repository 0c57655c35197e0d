package io.ottla.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyIngressRule;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.ottla.common.config.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/** What everything that is applied to Kubernetes must keep to, whichever overlay or chart made it. */
@EnabledIf("io.ottla.deploy.Rendering#toolsAreThere")
@Tag("operations")
class KubernetesManifestTest {
  private static final int CLIENT = 8082;
  private static final int INTERNAL = 9090;
  private static final int MANAGEMENT = 9091;
  private static final int STOPPING_SECONDS = 60;

  /** A set of nodes with all that is deployed beside it. */
  record Nodes(Rendering rendering, StatefulSet set) {
    Map<String, String> labels() {
      return set.getSpec().getTemplate().getMetadata().getLabels();
    }

    PodSpec pod() {
      return set.getSpec().getTemplate().getSpec();
    }

    Container container() {
      return pod().getContainers().getFirst();
    }

    EnvVar environment(String name) {
      return container().getEnv().stream().filter(variable -> variable.getName().equals(name)).findFirst()
          .orElseThrow();
    }

    boolean controllers() {
      return environment("OTTLA_PROCESS_ROLES").getValue().contains("controller");
    }

    /** The names under which the others find the pods. */
    List<String> addresses() {
      String name = set.getMetadata().getName();
      return IntStream.range(0, set.getSpec().getReplicas()).map(i -> set.getSpec().getOrdinals().getStart() + i)
          .mapToObj(id -> name + "-" + id + "." + set.getSpec().getServiceName() + ":" + INTERNAL).toList();
    }

    @Override
    public String toString() {
      return rendering + ": " + set.getMetadata().getName();
    }
  }

  static List<Rendering> renderings() {
    return Rendering.all();
  }

  static Stream<Nodes> nodes() {
    return renderings().stream().flatMap(KubernetesManifestTest::nodes);
  }

  private static Stream<Nodes> nodes(Rendering rendering) {
    return rendering.all(StatefulSet.class).stream().map(set -> new Nodes(rendering, set));
  }

  private static Map<String, String> settings(Rendering rendering) {
    return rendering.variables("broker");
  }

  @Test
  void theKustomizationListsEveryManifest() throws IOException {
    Path base = Rendering.K8S.resolve("base");
    List<String> listed = new ArrayList<>();
    for (JsonNode resource : StrictManifests.documents(Files.readString(base.resolve("kustomization.yaml"))).getFirst()
        .path("resources")) {
      listed.add(resource.asString());
    }
    assertThat(listed).containsExactlyInAnyOrderElementsOf(
        StrictManifests.manifests(base).stream().map(file -> "" + file.getFileName()).toList());
  }

  @ParameterizedTest
  @MethodSource("nodes")
  void podsAreProbedOnTheManagementPort(Nodes nodes) {
    Container container = nodes.container();
    for (Probe probe : List.of(container.getStartupProbe(), container.getLivenessProbe(),
        container.getReadinessProbe())) {
      assertThat(probe.getHttpGet().getPort().getStrVal()).isEqualTo("management");
    }
    assertThat(container.getStartupProbe().getHttpGet().getPath()).isEqualTo("/actuator/health/liveness");
    assertThat(container.getLivenessProbe().getHttpGet().getPath()).isEqualTo("/actuator/health/liveness");
    assertThat(container.getReadinessProbe().getHttpGet().getPath()).isEqualTo("/actuator/health/readiness");
    assertThat(container.getPorts())
        .anyMatch(port -> port.getName().equals("management") && port.getContainerPort() == MANAGEMENT);
  }

  @ParameterizedTest
  @MethodSource("nodes")
  void podsRunWithoutAnyPrivilege(Nodes nodes) {
    PodSpec pod = nodes.pod();
    assertThat(pod.getContainers()).hasSize(1);
    assertThat(pod.getInitContainers()).isEmpty();
    assertThat(pod.getSecurityContext().getRunAsNonRoot()).isTrue();
    assertThat(pod.getSecurityContext().getRunAsUser()).isEqualTo(10_001L);
    assertThat(pod.getSecurityContext().getFsGroup()).isEqualTo(10_001L);
    assertThat(pod.getSecurityContext().getSeccompProfile().getType()).isEqualTo("RuntimeDefault");
    assertThat(pod.getAutomountServiceAccountToken()).isFalse();
    assertThat(pod.getEnableServiceLinks()).isFalse();
    assertThat(pod.getHostNetwork()).isNull();
    assertThat(pod.getHostPID()).isNull();
    var security = nodes.container().getSecurityContext();
    assertThat(security.getAllowPrivilegeEscalation()).isFalse();
    assertThat(security.getReadOnlyRootFilesystem()).isTrue();
    assertThat(security.getCapabilities().getDrop()).containsExactly("ALL");
    assertThat(security.getPrivileged()).isNull();
    assertThat(pod.getVolumes()).allMatch(volume -> volume.getHostPath() == null);
  }

  @ParameterizedTest
  @MethodSource("nodes")
  void podsHaveAnAccountOfTheirOwn(Nodes nodes) {
    assertThat(nodes.rendering().all(ServiceAccount.class))
        .anyMatch(account -> account.getMetadata().getName().equals(nodes.pod().getServiceAccountName())
            && !account.getAutomountServiceAccountToken());
  }

  @ParameterizedTest
  @MethodSource("nodes")
  void memoryIsReservedAsLimitedAndTheImageIsPinned(Nodes nodes) {
    var resources = nodes.container().getResources();
    assertThat(resources.getRequests().get("memory")).isEqualTo(resources.getLimits().get("memory"));
    assertThat(resources.getRequests()).containsKey("cpu");
    assertThat(resources.getLimits()).doesNotContainKey("cpu");
    assertThat(nodes.container().getImage()).matches("[a-z/.-]+:\\d+\\.\\d+\\.\\d+(-SNAPSHOT)?");
  }

  @ParameterizedTest
  @MethodSource("nodes")
  void dataOutlivesPodsAndScaling(Nodes nodes) {
    var spec = nodes.set().getSpec();
    var retention = spec.getPersistentVolumeClaimRetentionPolicy();
    assertThat(List.of(retention.getWhenDeleted(), retention.getWhenScaled())).containsOnly("Retain");
    assertThat(spec.getVolumeClaimTemplates()).hasSize(1);
    String claim = spec.getVolumeClaimTemplates().getFirst().getMetadata().getName();
    assertThat(nodes.container().getVolumeMounts())
        .anyMatch(mount -> mount.getName().equals(claim) && mount.getMountPath().equals("/var/lib/ottla"));
    assertThat(spec.getPodManagementPolicy()).isEqualTo("Parallel");
  }

  @ParameterizedTest
  @MethodSource("nodes")
  void selectorsAreThePodsLabelsAndTheBudgetIsTheSetsOwn(Nodes nodes) {
    int replicas = nodes.set().getSpec().getReplicas();
    assertThat(nodes.set().getSpec().getSelector().getMatchLabels()).isEqualTo(nodes.labels());
    List<PodDisruptionBudget> budgets = nodes.rendering().all(PodDisruptionBudget.class).stream()
        .filter(budget -> budget.getSpec().getSelector().getMatchLabels().equals(nodes.labels())).toList();
    assertThat(budgets).hasSize(replicas == 1 ? 0 : 1);
    for (PodDisruptionBudget budget : budgets) {
      assertThat(budget.getSpec().getMaxUnavailable().getIntVal()).isBetween(1, (replicas - 1) / 2);
      assertThat(budget.getSpec().getUnhealthyPodEvictionPolicy()).isEqualTo("AlwaysAllow");
    }
  }

  @ParameterizedTest
  @MethodSource("nodes")
  void onlyAScriptRestartsOneOfSeveral(Nodes nodes) {
    assertThat(nodes.set().getSpec().getUpdateStrategy().getType())
        .isEqualTo(nodes.set().getSpec().getReplicas() == 1 ? "RollingUpdate" : "OnDelete");
  }

  @ParameterizedTest
  @MethodSource("nodes")
  void peersFindEachOtherByAHeadlessServiceThatPublishesNotReadyPods(Nodes nodes) {
    Service service = nodes.rendering().all(Service.class).stream()
        .filter(one -> one.getMetadata().getName().equals(nodes.set().getSpec().getServiceName())).findFirst()
        .orElseThrow();
    assertThat(service.getSpec().getClusterIP()).isEqualTo("None");
    assertThat(service.getSpec().getPublishNotReadyAddresses()).isTrue();
    assertThat(service.getSpec().getSelector()).isEqualTo(nodes.labels());
    assertThat(service.getSpec().getPorts()).extracting(ServicePort::getPort).containsExactly(INTERNAL);
  }

  @ParameterizedTest
  @MethodSource("renderings")
  void clientsReachBrokersOnlyAndOnlyTheClientPort(Rendering rendering) {
    List<Service> forClients = rendering.all(Service.class).stream()
        .filter(service -> !"None".equals(service.getSpec().getClusterIP()))
        .filter(service -> !service.getMetadata().getName().matches("ottla-kafka|(ottla-kafka|broker-\\d+)-external"))
        .toList();
    assertThat(forClients).hasSize(1);
    Service service = forClients.getFirst();
    assertThat(nodes(rendering).filter(nodes -> nodes.set().getMetadata().getName().equals("broker")))
        .allMatch(nodes -> nodes.labels().equals(service.getSpec().getSelector())).hasSize(1);
    assertThat(service.getSpec().getPorts()).extracting(ServicePort::getPort).containsExactly(CLIENT);
    assertThat(service.getSpec().getPublishNotReadyAddresses()).isNull();
    assertThat(service.getSpec().getType()).isEqualTo("ClusterIP");
  }

  @ParameterizedTest
  @MethodSource("nodes")
  void everyPodHasANetworkPolicyForBothDirections(Nodes nodes) {
    assertThat(nodes.rendering().all(NetworkPolicy.class))
        .anyMatch(policy -> policy.getSpec().getPodSelector().getMatchLabels().equals(nodes.labels())
            && policy.getSpec().getPolicyTypes().containsAll(List.of("Ingress", "Egress")));
  }

  @ParameterizedTest
  @MethodSource("renderings")
  void theInternalPortIsOpenToNodesOnlyAndOnlyTheExternalPortIsOpenToAll(Rendering rendering) {
    for (NetworkPolicy policy : rendering.all(NetworkPolicy.class)) {
      for (NetworkPolicyIngressRule rule : policy.getSpec().getIngress()) {
        boolean internal = rule.getPorts().stream().anyMatch(port -> "internal".equals(port.getPort().getStrVal()));
        boolean external = rule.getPorts().stream().map(port -> port.getPort().getStrVal()).toList()
            .equals(List.of("kafka-external"));
        if (!external) {
          assertThat(rule.getFrom()).as(policy.getMetadata().getName()).isNotEmpty();
        }
        if (!isProduction(rendering)) {
          assertThat(rule.getFrom()).allMatch(from -> from.getNamespaceSelector() == null
              || (rule.getPorts().size() == 1 && rule.getPorts().getFirst().getPort().getStrVal().equals("management")
                  && from.getNamespaceSelector().getMatchLabels().containsValue("monitoring")));
        }
        if (internal) {
          assertThat(rule.getFrom()).allMatch(from -> from.getNamespaceSelector() == null
              && from.getPodSelector().getMatchLabels().equals(Map.of("app.kubernetes.io/name", "ottla")));
        }
      }
    }
  }

  /** Restoring users needs the controllers' secret and a broker's client port. */
  @ParameterizedTest
  @MethodSource("nodes")
  void theCommandLineInAControllersContainerReachesTheBrokers(Nodes nodes) {
    if (!nodes.set().getMetadata().getName().equals("controller")) {
      return;
    }
    Map<String, String> brokers = nodes.rendering().set("broker").getSpec().getSelector().getMatchLabels();
    assertThat(policy(nodes.rendering(), "controller").getSpec().getEgress())
        .anyMatch(rule -> rule.getPorts().stream().anyMatch(port -> port.getPort().getIntVal() == CLIENT)
            && rule.getTo().stream().anyMatch(to -> to.getPodSelector().getMatchLabels().equals(brokers)));
    assertThat(policy(nodes.rendering(), "broker").getSpec().getIngress())
        .anyMatch(rule -> rule.getPorts().stream().anyMatch(port -> "client".equals(port.getPort().getStrVal()))
            && rule.getFrom().stream().anyMatch(
                from -> nodes.labels().entrySet().containsAll(from.getPodSelector().getMatchLabels().entrySet())));
  }

  private static NetworkPolicy policy(Rendering rendering, String name) {
    return rendering.all(NetworkPolicy.class).stream().filter(policy -> policy.getMetadata().getName().equals(name))
        .findFirst().orElseThrow();
  }

  @ParameterizedTest
  @MethodSource("renderings")
  void outsideProductionAllPodsLeaveOneOfTwoCpusToKubernetes(Rendering rendering) {
    double cpus = nodes(rendering).mapToDouble(nodes -> nodes.set().getSpec().getReplicas()
        * nodes.container().getResources().getRequests().getOrDefault("cpu", new Quantity("0")).getNumericalAmount()
            .doubleValue())
        .sum();
    assertThat(cpus <= 1).as("%s CPUs", cpus).isEqualTo(!isProduction(rendering));
  }

  @ParameterizedTest
  @MethodSource("nodes")
  void annotationsLeadPrometheusToTheManagementPort(Nodes nodes) {
    assertThat(nodes.set().getSpec().getTemplate().getMetadata().getAnnotations())
        .containsEntry("prometheus.io/scrape", "true").containsEntry("prometheus.io/port", "" + MANAGEMENT)
        .containsEntry("prometheus.io/path", "/actuator/prometheus");
  }

  /**
   * Kubernetes rejects a change of these fields, so an installation of an earlier release could not be upgraded in
   * place.
   */
  @ParameterizedTest
  @MethodSource("nodes")
  void theImmutableFieldsOfASetAreThoseOfTheFirstRelease(Nodes nodes) throws IOException {
    String role = nodes.set().getMetadata().getName();
    boolean production = isProduction(nodes.rendering());
    String storage = switch (role) {
      case "controller" -> production ? "20Gi" : "10Gi";
      default -> production ? "500Gi" : nodes.controllers() ? "5Gi" : "50Gi";
    };
    JsonNode released = StrictManifests.documents("""
        serviceName: ROLE-internal
        podManagementPolicy: Parallel
        revisionHistoryLimit: 5
        selector: {matchLabels: {app.kubernetes.io/name: ottla, app.kubernetes.io/component: ROLE}}
        volumeClaimTemplates:
          - metadata: {name: data, labels: {app.kubernetes.io/name: ottla, app.kubernetes.io/component: ROLE}}
            spec: {accessModes: [ReadWriteOnce], volumeMode: Filesystem, resources: {requests: {storage: %s}}%s}
        """.formatted(storage, production ? ", storageClassName: ottla" : "").replace("ROLE", role)).getFirst();
    JsonNode spec = nodes.rendering().documents().stream()
        .filter(
            one -> one.path("kind").asString().equals("StatefulSet")
                && one.at("/metadata/name").asString().equals(role))
        .findFirst().orElseThrow().path("spec");
    released.properties().forEach(field -> assertThat(spec.path(field.getKey())).isEqualTo(field.getValue()));
  }

  private static boolean isProduction(Rendering rendering) {
    return rendering.name().contains("production");
  }

  @ParameterizedTest
  @MethodSource("renderings")
  void theVotersAreControllerPodsAndAllOfThemAreAsked(Rendering rendering) {
    List<String> addresses = nodes(rendering).filter(Nodes::controllers).flatMap(nodes -> nodes.addresses().stream())
        .toList();
    List<String> voters = List
        .of(settings(rendering).getOrDefault("OTTLA_CONTROLLER_QUORUM_INITIAL_VOTERS", "").split(","));
    assertThat(addresses.size() % 2).isEqualTo(1);
    assertThat(voters).hasSize(Math.min(3, addresses.size())).allSatisfy(voter -> {
      String[] parts = voter.split("@");
      assertThat(addresses).contains(parts[1]);
      assertThat(parts[1]).matches("[a-z]+-" + parts[0] + "\\..*");
    });
    assertThat(settings(rendering).getOrDefault("OTTLA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS",
        String.join(",", voters).replaceAll("\\d+@", "")).split(",")).containsExactlyElementsOf(addresses);
  }

  @ParameterizedTest
  @MethodSource("renderings")
  void nodeIdsOfControllersAndBrokersDoNotMeet(Rendering rendering) {
    TreeSet<Integer> ids = new TreeSet<>();
    for (Nodes nodes : nodes(rendering).toList()) {
      int first = nodes.set().getSpec().getOrdinals().getStart();
      IntStream.range(first, first + nodes.set().getSpec().getReplicas())
          .forEach(id -> assertThat(ids.add(id)).as("id " + id).isTrue());
      assertThat(first >= 101).isEqualTo(nodes.set().getMetadata().getName().equals("broker"));
      assertThat(nodes.environment("OTTLA_NODE_ID").getValueFrom().getFieldRef().getFieldPath())
          .isEqualTo("metadata.labels['apps.kubernetes.io/pod-index']");
      assertThat(nodes.environment("OTTLA_PROCESS_ROLES").getValue()).endsWith(nodes.set().getMetadata().getName());
    }
  }

  @ParameterizedTest
  @MethodSource("nodes")
  void advertisedNamesAreThoseOfTheHeadlessService(Nodes nodes) {
    assertThat(nodes.environment("OTTLA_ADVERTISED_LISTENERS").getValue())
        .contains("INTERNAL://$(POD_NAME)." + nodes.set().getSpec().getServiceName() + ":" + INTERNAL);
    List<String> names = nodes.container().getEnv().stream().map(EnvVar::getName).toList();
    assertThat(names.indexOf("POD_NAME")).isLessThan(names.indexOf("OTTLA_ADVERTISED_LISTENERS"));
  }

  @ParameterizedTest
  @MethodSource("renderings")
  void everyVariableIsAKnownSetting(Rendering rendering) {
    TreeSet<String> variables = new TreeSet<>(settings(rendering).keySet());
    nodes(rendering).flatMap(nodes -> nodes.container().getEnv().stream()).map(EnvVar::getName)
        .filter(name -> name.startsWith("OTTLA_")).forEach(variables::add);
    variables.removeIf(name -> !name.startsWith("OTTLA_"));
    variables.remove("OTTLA_SERVER"); // of the command line inside the container
    assertThat(knownVariables()).containsAll(variables);
  }

  /** The environment variable of each setting in the catalogue. */
  static List<String> knownVariables() {
    return Setting.all().stream()
        .map(setting -> "OTTLA_" + setting.name().toUpperCase(java.util.Locale.ROOT).replace('.', '_')).toList();
  }

  @ParameterizedTest
  @MethodSource("nodes")
  void thereIsTimeToStopGracefully(Nodes nodes) {
    var lifecycle = nodes.container().getLifecycle();
    long before = lifecycle == null ? 0 : lifecycle.getPreStop().getSleep().getSeconds();
    assertThat(nodes.pod().getTerminationGracePeriodSeconds()).isGreaterThanOrEqualTo(before + STOPPING_SECONDS);
  }

  @ParameterizedTest
  @MethodSource("renderings")
  void nothingSecretIsInTheManifestsAndOnlyControllersGetWhatGivesAVote(Rendering rendering) {
    assertThat(rendering.documents()).noneMatch(document -> document.path("kind").asString().equals("Secret"));
    for (Nodes nodes : nodes(rendering).toList()) {
      String volumes = nodes.pod().getVolumes().toString();
      assertThat(volumes.contains("ottla-broker-secret")).isEqualTo(isProduction(rendering));
      assertThat(volumes.contains("ottla-controller-secret")).isEqualTo(isProduction(rendering) && nodes.controllers());
    }
  }

  @ParameterizedTest
  @MethodSource("nodes")
  void inProductionClientsAuthenticateAndANewClusterHasAnAdministrator(Nodes nodes) {
    if (!isProduction(nodes.rendering())) {
      return;
    }
    assertThat(nodes.environment("OTTLA_AUTHORIZER").getValue()).isEqualTo("acl");
    assertThat(nodes.container().getVolumeMounts())
        .anyMatch(mount -> mount.getMountPath().equals("/run/secrets/ottla-admin"));
    assertThat(nodes.environment(
        nodes.controllers() ? "OTTLA_BOOTSTRAP_ADMIN_PASSWORD_FILE" : "OTTLA_AUTHENTICATION_MECHANISMS").getValue())
        .isEqualTo(nodes.controllers() ? "/run/secrets/ottla-admin/password" : "basic");
  }

  /** Each role has a certificate of its own: with that of a broker nobody can answer in place of a controller. */
  @ParameterizedTest
  @MethodSource("nodes")
  void inProductionNodesShowEachOtherCertificates(Nodes nodes) throws IOException {
    String files = "SPRING_SSL_BUNDLE_PEM_NODES_";
    List<EnvVar> own = nodes.container().getEnv().stream().filter(one -> one.getName().startsWith(files)).toList();
    if (!isProduction(nodes.rendering())) {
      assertThat(own).isEmpty();
      return;
    }
    assertThat(nodes.environment("OTTLA_SSL_BUNDLE_INTERNAL").getValue()).isEqualTo("nodes");
    assertThat(nodes.environment(files + "RELOADONUPDATE").getValue()).isEqualTo("true");
    String place = nodes.container().getVolumeMounts().stream().filter(mount -> mount.getName().equals("node-tls"))
        .findFirst().orElseThrow().getMountPath();
    assertThat(own).extracting(EnvVar::getValue).contains(place + "/tls.crt", place + "/tls.key", place + "/ca.crt");
    String secret = nodes.pod().getVolumes().stream().filter(volume -> volume.getName().equals("node-tls")).findFirst()
        .orElseThrow().getSecret().getSecretName();
    JsonNode wanted = StrictManifests
        .documents(Files.readString(Rendering.K8S.resolve("components/node-tls/cert-manager.yaml"))).stream()
        .map(one -> one.path("spec")).filter(spec -> spec.path("secretName").asString().equals(secret)).findFirst()
        .orElseThrow();
    assertThat(wanted.path("dnsNames")).as("any pod of the headless service").extracting(JsonNode::asString)
        .containsExactly("*." + nodes.set().getSpec().getServiceName());
    assertThat(wanted.path("usages")).extracting(JsonNode::asString).contains("server auth", "client auth");
  }

  @ParameterizedTest
  @MethodSource("nodes")
  void inProductionTwoNodesAreNeverOnAHostAndZonesAreUsed(Nodes nodes) {
    if (!isProduction(nodes.rendering())) {
      return;
    }
    var rule = nodes.pod().getAffinity().getPodAntiAffinity();
    assertThat(rule.getPreferredDuringSchedulingIgnoredDuringExecution()).isEmpty();
    assertThat(rule.getRequiredDuringSchedulingIgnoredDuringExecution()).singleElement().satisfies(term -> {
      assertThat(term.getTopologyKey()).isEqualTo("kubernetes.io/hostname");
      assertThat(term.getLabelSelector().getMatchLabels()).isEqualTo(nodes.labels());
    });
    assertThat(nodes.pod().getTopologySpreadConstraints()).singleElement().satisfies(spread -> {
      assertThat(spread.getTopologyKey()).isEqualTo("topology.kubernetes.io/zone");
      assertThat(spread.getLabelSelector().getMatchLabels()).isEqualTo(nodes.labels());
    });
  }

  @ParameterizedTest
  @MethodSource("renderings")
  void everythingIsLabelledAndNoDeletionRemovesTheNamespaceWithItsVolumes(Rendering rendering) {
    for (HasMetadata object : rendering.objects()) {
      assertThat(object).isNotInstanceOf(Namespace.class);
      assertThat(object.getMetadata().getLabels()).as(object.toString())
          .containsEntry("app.kubernetes.io/part-of", "ottla").containsKey("app.kubernetes.io/managed-by");
    }
  }
}
