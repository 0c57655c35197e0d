package io.ottla.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.config.Setting;
import io.ottla.formats.json.JsonDefaults;
import io.ottla.formats.security.NodeSecret;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.JsonNode;

/** What docker-compose.yml must keep: found by people who learnt it from an outage, easily lost in an edit. */
class ComposeFileTest {
  private static final Path ROOT = Path.of(System.getProperty("ottla.root", ".."));

  /** The file with its anchors and merges resolved. */
  private static JsonNode compose() throws IOException {
    return read("docker-compose.yml");
  }

  private static JsonNode read(String name) throws IOException {
    try (Reader file = Files.newBufferedReader(ROOT.resolve(name))) {
      return JsonDefaults.mapper().build().valueToTree(new Yaml().<Object>load(file));
    }
  }

  /** The services that are nodes. */
  private static List<JsonNode> services() throws IOException {
    List<JsonNode> services = new ArrayList<>();
    compose().path("services").forEach(services::add);
    services.removeIf(service -> variable(service, "OTTLA_PROCESS_ROLES").isEmpty());
    return services;
  }

  private static boolean isController(JsonNode service) {
    return variable(service, "OTTLA_PROCESS_ROLES").equals("controller");
  }

  private static String variable(JsonNode service, String name) {
    return service.path("environment").path(name).asString();
  }

  @Test
  void threeControllersAndThreeBrokersWithUniqueIds() throws IOException {
    assertThat(services().stream().filter(ComposeFileTest::isController)).hasSize(3);
    assertThat(services().stream().map(service -> variable(service, "OTTLA_NODE_ID"))).hasSize(6)
        .doesNotHaveDuplicates()
        .doesNotContain("");
  }

  @Test
  void tieredStorageGivesEveryBrokerTheSameKnownSettings() throws IOException {
    JsonNode added = read("docker/compose.tiered-storage.yml").path("services");

    assertThat(added.propertyNames()).containsExactlyElementsOf(services().stream()
        .filter(service -> !isController(service)).map(service -> service.path("hostname").asString()).toList());
    assertThat(added).containsOnly(added.path("broker-1"));
    assertThat(added.at("/broker-1/environment").propertyNames()).contains("OTTLA_REMOTE_STORAGE_URL")
        .isSubsetOf(Setting.all().stream().map(Setting::environmentName).toList());
  }

  @Test
  void theImageIsBuiltOnceAndUsedByAll() throws IOException {
    assertThat(services().stream().filter(service -> service.has("build"))).hasSize(1);
    assertThat(services().stream().map(service -> service.path("image").asString()).distinct()).hasSize(1)
        .doesNotContain("");
  }

  @Test
  void noNodeAsksARegistryForTheLocallyBuiltImage() throws IOException {
    assertThat(services()).extracting(service -> service.path("pull_policy").asString()).containsOnly("never");
  }

  @Test
  void controllersPublishNothingAndBrokersOnLoopbackOnly() throws IOException {
    for (JsonNode service : services()) {
      if (isController(service)) {
        assertThat(service.has("ports")).isFalse();
        assertThat(service.path("networks")).hasToString("[\"internal\"]");
      } else {
        assertThat(service.path("ports")).isNotEmpty().allMatch(port -> port.asString().startsWith("127.0.0.1:"));
      }
    }
    assertThat(compose().path("networks").path("internal").path("internal").asBoolean()).isTrue();
  }

  @Test
  void eachBrokerAdvertisesItsHostNameToContainersAndItsPublishedPortToTheHost() throws IOException {
    for (int i = 1; i <= 3; i++) {
      JsonNode broker = compose().path("services").path("broker-" + i);
      String published = "127.0.0.1:${OTTLA_KAFKA_PORT_" + i + ":-" + (9091 + i) + "}";
      assertThat(variable(broker, "OTTLA_LISTENERS"))
          .isEqualTo("CLIENT://0.0.0.0:8082,INTERNAL://0.0.0.0:9090,KAFKA://0.0.0.0:9092,KAFKA_HOST://0.0.0.0:19092");
      assertThat(variable(broker, "OTTLA_ADVERTISED_LISTENERS"))
          .isEqualTo("KAFKA://" + broker.path("hostname").asString() + ":9092,KAFKA_HOST://" + published);
      assertThat(broker.path("ports")).extracting(JsonNode::asString).contains(published + ":19092");
    }
  }

  @Test
  void everyNodeHasItsOwnVolumeAndTimeToStop() throws IOException {
    assertThat(services().stream().map(service -> service.path("volumes").path(0).asString())).doesNotHaveDuplicates()
        .allMatch(volume -> volume.endsWith(":/var/lib/ottla"));
    assertThat(services())
        .allMatch(service -> Integer.parseInt(service.path("stop_grace_period").asString().replace("s", "")) >= 60);
  }

  @Test
  void nobodyWaitsForAnothersHealth() throws IOException {
    assertThat(services()).extracting(service -> service.path("depends_on").toString())
        .containsOnly("{\"secrets\":{\"condition\":\"service_completed_successfully\"}}");
  }

  @Test
  void everyNodeHasTheBrokersSecretAndOnlyControllersHaveTheirOwn() throws IOException {
    for (JsonNode service : services()) {
      for (String role : List.of("broker", "controller")) {
        boolean needed = role.equals("broker") || isController(service);
        assertThat(service.path("volumes").toString().contains(role + "-secret:/run/secrets/" + role + ":ro"))
            .isEqualTo(needed);
        assertThat(variable(service, "OTTLA_" + role.toUpperCase(Locale.ROOT) + "_SECRET_FILE"))
            .isEqualTo(needed ? "/run/secrets/" + role + "/secret" : "");
      }
    }
  }

  @Test
  void theSecretsAreCreatedOnceAndDiffer(@TempDir Path directory) throws Exception {
    Path broker = Files.createDirectory(directory.resolve("broker")).resolve("secret");
    Path controller = Files.createDirectory(directory.resolve("controller")).resolve("secret");
    ProcessBuilder create = new ProcessBuilder(compose().at("/services/secrets/entrypoint").valueStream()
        .map(word -> word.asString().replace("$$", "$")).toList()).directory(directory.toFile());

    assertThat(create.start().waitFor()).isZero();
    String first = Files.readString(broker);
    assertThat(create.start().waitFor()).isZero();

    assertThat(Files.readString(broker)).isEqualTo(first);
    assertThat(NodeSecret.parse(first)).hasSize(1).isNotEqualTo(NodeSecret.parse(Files.readString(controller)));
  }

  @Test
  void containersRunWithoutPrivileges() throws IOException {
    for (JsonNode service : services()) {
      assertThat(service.path("user").asString()).isEqualTo("10001:10001");
      assertThat(service.path("read_only").asBoolean()).isTrue();
      assertThat(service.path("cap_drop")).hasToString("[\"ALL\"]");
      assertThat(service.path("healthcheck").path("test"))
          .hasToString("[\"CMD\",\"/opt/ottla/bin/healthcheck\",\"readiness\",\"20\",\"60\"]");
    }
  }

  @Test
  void everyVariableIsAKnownSettingAndTheVotersAreTheControllers() throws IOException {
    StringBuilder voters = new StringBuilder();
    for (JsonNode service : services()) {
      assertThat(service.path("environment").propertyNames())
          .isSubsetOf(KubernetesManifestTest.knownVariables());
      assertThat(variable(service, "OTTLA_HTTP_ALLOWED_HOSTS")).isEqualTo("localhost");
      if (isController(service)) {
        voters.append(voters.isEmpty() ? "" : ",").append(variable(service, "OTTLA_NODE_ID")).append('@')
            .append(service.path("hostname").asString()).append(":9090");
      }
    }
    assertThat(services())
        .allMatch(service -> variable(service, "OTTLA_CONTROLLER_QUORUM_INITIAL_VOTERS").contentEquals(voters));
  }
}
