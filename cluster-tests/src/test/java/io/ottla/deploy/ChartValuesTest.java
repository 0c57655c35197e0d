package io.ottla.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.KeyToPath;
import io.fabric8.kubernetes.api.model.LocalObjectReference;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.Toleration;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyEgressRule;
import io.ottla.common.config.NodeSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** How the chart's values, from a file or from {@code --set}, reach the pods. */
@EnabledIf("io.ottla.deploy.Rendering#toolsAreThere")
@Tag("operations")
class ChartValuesTest {
  @TempDir
  private Path directory = Path.of(".");

  private Rendering render(String valuesFile, String... set) throws IOException {
    List<String> values = new ArrayList<>(List.of(set));
    values.addFirst(Files.writeString(directory.resolve("values.yaml"), valuesFile).toString());
    return Rendering.template(values);
  }

  /** Helm deletes a ConfigMap whose name changed, and a pod that has not been replaced yet could then not restart. */
  @Test
  void settingsArePartOfThePodTemplate() throws IOException {
    Rendering rendering = render("settings: {http.max.poll.wait.ms: '30000'}");
    assertThat(rendering.all(ConfigMap.class)).isEmpty();
    for (String role : List.of("controller", "broker")) {
      assertThat(rendering.container(role).getEnvFrom()).isEmpty();
      assertThat(rendering.variables(role)).containsEntry("OTTLA_HTTP_MAX_POLL_WAIT_MS", "30000");
    }
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', value = {"5242880 | 5242880", "1099511627776 | 1099511627776",
      "-1 | -1", "0 | 0", "0.5 | 0.5", "false | false", "'007' | 007", "'9223372036854775807' | 9223372036854775807",
      "'RULE:^CN=(.*)$/$1/, $(POD_NAME) #' | RULE:^CN=(.*)$$/$$1/, $$(POD_NAME) #"})
  void aSettingReachesTheNodeAsItWasWritten(String yaml, String inPodTemplate) throws IOException {
    assertThat(render("settings: {some.name: " + yaml + "}").variables("broker")).containsEntry("OTTLA_SOME_NAME",
        inPodTemplate);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {"settings: {retention.ms: 9223372036854775807} | Put it in quotes",
      "settings: {broker.rack: a} | the chart already sets OTTLA_BROKER_RACK"})
  void aSettingThatWouldNotTakeEffectIsRejected(String values, String message) {
    assertThatThrownBy(() -> render(values)).hasMessageContaining(message);
  }

  @Test
  void setAcceptsNumbersAndDottedNamesAndOverridesTheValuesFile() throws IOException {
    Rendering rendering = render("settings: {num.partitions: 1, log.dirs: /var/lib/ottla/other}", "brokers.cpu=2",
        "image.tag=20261226", "settings.num.partitions=3");
    assertThat(rendering.variables("broker")).containsEntry("OTTLA_NUM_PARTITIONS", "3").containsEntry("OTTLA_LOG_DIRS",
        "/var/lib/ottla/other");
    assertThat(rendering.container("broker").getEnv()).extracting(EnvVar::getName).doesNotHaveDuplicates();
    assertThat(rendering.container("broker").getImage()).isEqualTo("ottla:20261226");
    assertThat(rendering.container("broker").getResources().getRequests()).containsEntry("cpu", new Quantity("2"));
  }

  private static List<NetworkPolicyEgressRule> egress(Rendering rendering, String role) {
    return rendering.all(NetworkPolicy.class).stream().filter(one -> one.getMetadata().getName().equals(role))
        .findFirst().orElseThrow().getSpec().getEgress();
  }

  @ParameterizedTest
  @CsvSource({"'',443", "http://store,80", "https://store:9000/,9000"})
  void onlyBrokersGetTheBucketItsSecretAndItsPort(String endpoint, int port) throws IOException {
    Rendering rendering = render("remoteStorage: {url: s3://logs/a, endpoint: '" + endpoint + "'}");

    Map<String, String> variables = rendering.variables("broker");
    assertThat(variables).containsEntry("OTTLA_REMOTE_STORAGE_URL", "s3://logs/a");
    assertThat(NodeSettings.variables(variables)).containsKeys("REMOTE_STORAGE_S3_CREDENTIALS_FILE",
        "REMOTE_STORAGE_SECRET_FILE");
    assertThat(rendering.container("broker").getVolumeMounts().getLast().getMountPath() + "/credentials")
        .isEqualTo(variables.get("OTTLA_REMOTE_STORAGE_S3_CREDENTIALS_FILE"));
    assertThat(rendering.set("broker").getSpec().getTemplate().getSpec().getVolumes().getLast().getSecret().getItems())
        .extracting(KeyToPath::getPath).containsExactly("credentials", "secret");
    assertThat(egress(rendering, "broker").getLast().getPorts().getFirst().getPort().getIntVal()).isEqualTo(port);
    Rendering plain = render("{}");
    assertThat(rendering.set("controller")).isEqualTo(plain.set("controller"));
    assertThat(egress(rendering, "controller")).isEqualTo(egress(plain, "controller"));
  }

  @Test
  void aPrivateCaOfTheBucketBecomesAnSslBundle() throws IOException {
    Rendering rendering = render("remoteStorage: {url: s3://logs, endpoint: 'https://store', privateCa: true}");

    assertThat(NodeSettings.variables(rendering.variables("broker")))
        .containsEntry("REMOTE_STORAGE_S3_SSL_BUNDLE", "bucket")
        .containsEntry("SPRING_SSL_BUNDLE_PEM_BUCKET_TRUSTSTORE_CERTIFICATE",
            rendering.container("broker").getVolumeMounts().getLast().getMountPath() + "/ca.crt");
    assertThat(rendering.set("broker").getSpec().getTemplate().getSpec().getVolumes().getLast().getSecret().getItems())
        .extracting(KeyToPath::getPath).containsExactly("credentials", "secret", "ca.crt");
  }

  @Test
  void aWebIdentityNeedsNoSecret() throws IOException {
    Rendering rendering = render("""
        remoteStorage:
          url: s3://logs
          credentials: sdk
          encryptUsers: false
          serviceAccountAnnotations: {example.com/role: logs}
          egress: [{ports: [{port: 8443}]}]
        """);

    assertThat(rendering.variables("broker")).containsEntry("OTTLA_REMOTE_STORAGE_S3_CREDENTIALS_PROVIDER", "sdk")
        .doesNotContainKeys("OTTLA_REMOTE_STORAGE_S3_CREDENTIALS_FILE", "OTTLA_REMOTE_STORAGE_SECRET_FILE");
    assertThat(rendering.set("broker").getSpec().getTemplate().getSpec().getVolumes()).hasSize(1);
    assertThat(rendering.all(ServiceAccount.class))
        .filteredOn(one -> one.getMetadata().getAnnotations().containsKey("example.com/role"))
        .extracting(one -> one.getMetadata().getName()).containsExactly("ottla-broker");
    assertThat(egress(rendering, "broker").getLast().getPorts().getFirst().getPort().getIntVal()).isEqualTo(8443);
  }

  @Test
  void onlyBrokersGetTheSourcesOfMirrorsAndMayConnectToThem() throws IOException {
    Rendering rendering = render("mirrorSources: {secretName: '2027'}");

    VolumeMount mount = rendering.container("broker").getVolumeMounts().getLast();
    assertThat(rendering.variables("broker")).containsEntry("OTTLA_MIRROR_SOURCES_DIR", mount.getMountPath());
    assertThat(mount.getSubPath()).as("Kubernetes does not update the files of a subPath").isNull();
    Volume volume = rendering.set("broker").getSpec().getTemplate().getSpec().getVolumes().getLast();
    assertThat(volume.getName()).isEqualTo(mount.getName());
    assertThat(volume.getSecret().getSecretName()).isEqualTo("2027");
    assertThat(volume.getSecret().getItems()).as("a selection of keys").isEmpty();
    assertThat(egress(rendering, "broker-mirror-sources").getFirst().getPorts().stream()
        .map(port -> port.getPort().getIntVal()).toList()).containsExactly(9092, 9093, 9094);
    assertThat(rendering.set("controller")).isEqualTo(render("{}").set("controller"));
  }

  @Test
  void theRulesForTheSourcesOfMirrorsReplaceTheDefaultAndApplyOnlyWithASecret() throws IOException {
    String rules = "mirrorSources: {egress: [{ports: [{port: 443}]}]}";

    assertThat(egress(render(rules, "mirrorSources.secretName=sources"), "broker-mirror-sources").stream()
        .flatMap(rule -> rule.getPorts().stream()).map(port -> port.getPort().getIntVal()).toList())
        .containsExactly(443);
    assertThat(render(rules).documents()).isEqualTo(render("{}").documents());
  }

  @Test
  void theValuesOfARoleAddToThoseOfAllPods() throws IOException {
    Rendering rendering = render("""
        imagePullSecrets: [one, {name: two}]
        nodeSelector: {pool: all, ssd: true}
        tolerations: [{key: all, operator: Exists}]
        podAnnotations: {prometheus.io/scrape: false}
        extraEnv: [{name: JAVA_GC, value: G1}, {name: OTTLA_BROKER_RACK, value: 7}]
        brokers:
          nodeSelector: {pool: storage}
          tolerations: [{key: storage, operator: Exists}]
          extraEnv: [{name: JAVA_GC, value: Z}]
        """);
    PodTemplateSpec broker = rendering.set("broker").getSpec().getTemplate();
    PodTemplateSpec controller = rendering.set("controller").getSpec().getTemplate();
    assertThat(controller.getSpec().getImagePullSecrets()).extracting(LocalObjectReference::getName)
        .containsExactly("one", "two");
    assertThat(controller.getSpec().getNodeSelector()).isEqualTo(Map.of("pool", "all", "ssd", "true"));
    assertThat(broker.getSpec().getNodeSelector()).isEqualTo(Map.of("pool", "storage", "ssd", "true"));
    assertThat(controller.getSpec().getTolerations()).extracting(Toleration::getKey).containsExactly("all");
    assertThat(broker.getSpec().getTolerations()).extracting(Toleration::getKey).containsExactly("all", "storage");
    assertThat(broker.getMetadata().getAnnotations()).containsEntry("prometheus.io/scrape", "false");
    assertThat(rendering.variables("controller")).containsEntry("JAVA_GC", "G1");
    assertThat(rendering.variables("broker")).containsEntry("JAVA_GC", "Z").containsEntry("OTTLA_BROKER_RACK", "7");
    assertThat(rendering.container("broker").getEnv()).extracting(EnvVar::getName).doesNotHaveDuplicates();
  }

  /** {@code helm upgrade --reuse-values} does not add the defaults of a newer chart. */
  @Test
  void valuesThatTheFirstReleaseDidNotHaveMayBeAbsent() throws IOException {
    assertThat(render("{imagePullSecrets: null, extraEnv: null, nodeSelector: null, tolerations: null,"
        + " podAnnotations: null, podMonitor: null, kafka: null, kafkaExternal: null, mirrorSources: null}")
        .documents()).isEqualTo(render("{}").documents());
  }

  @Test
  void theChartAndTheComponentGiveTheSamePodMonitor() throws IOException {
    JsonNode monitor = podMonitor(Rendering.chart(List.of("podMonitor.enabled=true")));
    assertThat(monitor)
        .isEqualTo(
            podMonitor(Rendering.overlay("{resources: [PATH/base], components: [PATH/components/pod-monitor]}")));
    assertThat(monitor.at("/podMetricsEndpoints/0/port").asString()).isEqualTo("management");
    assertThat(monitor.findValuesAsString("targetLabel")).contains("job", "cluster");
  }

  private static JsonNode podMonitor(String yaml) throws IOException {
    return StrictManifests.documents(yaml).stream().filter(one -> one.path("kind").asString().equals("PodMonitor"))
        .findFirst().orElseThrow().path("spec");
  }
}
