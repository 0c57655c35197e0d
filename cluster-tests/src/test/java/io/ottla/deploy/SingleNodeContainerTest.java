package io.ottla.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.config.Listener;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.config.NodeSettings;
import io.ottla.common.config.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The settings with which the image's start script runs a container that has no roles. */
@Tag("always")
class SingleNodeContainerTest {
  @TempDir
  private Path directory = Path.of(".");

  @Test
  void aContainerWithoutSettingsIsASingleNodeCluster() throws Exception {
    Script run = start(Map.of());
    NodeConfig config = config(run);

    assertThat(run.output()).contains("single-node cluster", "-jar /opt/ottla/standalone/app.jar");
    assertThat(config.roles()).containsExactlyInAnyOrder(Role.CONTROLLER, Role.BROKER);
    assertThat(config.listener("CLIENT")).isEqualTo(new Listener("CLIENT", "0.0.0.0", 8082));
    assertThat(config.published(config.listener("CLIENT"))).as("URLs follow the request's Host").isNull();
    assertThat(config.kafkaListeners()).containsExactly(new Listener("KAFKA", "0.0.0.0", 9092));
    assertThat(config.advertised("KAFKA")).isEqualTo(new Listener("KAFKA", "localhost", 9092));
    assertThat(config.managementHost()).isEqualTo("0.0.0.0");
  }

  @Test
  void theQuorumDoesNotDependOnTheContainersHostName() throws Exception {
    NodeConfig config = config(start(Map.of()));
    Listener loopback = new Listener("INTERNAL", "127.0.0.1", 9090);

    assertThat(config.formingVoters()).hasSize(1);
    assertThat(config.bootstrapServers()).containsExactly(loopback);
    assertThat(config.listener("INTERNAL")).isEqualTo(loopback);
    assertThat(config.advertised("INTERNAL")).isEqualTo(loopback);
  }

  @ParameterizedTest
  @CsvSource({"docker.example,19092", "192.0.2.1,65535", "my_service,9092", "[::1],1"})
  void oneVariableSetsTheAdvertisedKafkaAddress(String host, int port) throws Exception {
    NodeConfig config = config(start(Map.of("ADVERTISED_KAFKA_ADDRESS", host + ":" + port)));

    assertThat(config.advertised("KAFKA").port()).isEqualTo(port);
    assertThat(settings()).containsEntry("advertised.listeners", "KAFKA://" + host + ":" + port);
    assertThat(config.listener("KAFKA").port()).isEqualTo(9092);
  }

  @ParameterizedTest
  @ValueSource(strings = {"localhost", "9092", ":9092", "a:0", "a:65536", "a:09092", "PLAINTEXT://a:1", "a:1,b:2"})
  void aMalformedKafkaAddressIsRejected(String address) throws Exception {
    assertRejected(start(Map.of("ADVERTISED_KAFKA_ADDRESS", address)), "ADVERTISED_KAFKA_ADDRESS", address);
  }

  @Test
  void otherSettingsAndExtraListenersAreCombinedWithTheDefault() throws Exception {
    Script run = start(Map.of("OTTLA_AUTO_CREATE_TOPICS_ENABLE", "true", "OTTLA_HTTP_ALLOWED_HOSTS", "ottla.example",
        "EXTRA_LISTENERS", "KAFKA_NETWORK://0.0.0.0:19092", "EXTRA_ADVERTISED_LISTENERS",
        "KAFKA_NETWORK://ottla:19092"), "--num.partitions=3");
    NodeConfig config = config(run);

    assertThat(run.output()).contains("app.jar --num.partitions=3");
    assertThat(settings()).containsEntry("auto.create.topics.enable", "true")
        .containsEntry("http.allowed.hosts", "ottla.example");
    assertThat(config.kafkaListeners().stream().map(listener -> config.advertised(listener.name())))
        .containsExactly(new Listener("KAFKA", "localhost", 9092), new Listener("KAFKA_NETWORK", "ottla", 19092));
  }

  @ParameterizedTest
  @ValueSource(strings = {"EXTRA_LISTENERS", "EXTRA_ADVERTISED_LISTENERS"})
  void aSecondListenerNamedKafkaIsRejected(String variable) throws Exception {
    assertRejected(start(Map.of(variable, "KAFKA://a:1")), "ADVERTISED_KAFKA_ADDRESS");
  }

  /** An empty value counts, because it usually comes from a variable that a deployment file failed to resolve. */
  @ParameterizedTest
  @ValueSource(strings = {"OTTLA_PROCESS_ROLES", "OTTLA_NODE_ID", "OTTLA_CLUSTER_ID",
      "OTTLA_CONTROLLER_QUORUM_INITIAL_VOTERS",
      "OTTLA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS", "OTTLA_LISTENERS", "OTTLA_ADVERTISED_LISTENERS",
      "SPRING_APPLICATION_JSON", "SPRING_CONFIG_ADDITIONALLOCATION", "OTTLA_SPRING_CONFIG_IMPORT"})
  void aClusterSettingInAVariableRequiresRoles(String variable) throws Exception {
    assertRejected(start(Map.of(variable, "")), "set OTTLA_PROCESS_ROLES", "has " + variable);
  }

  @ParameterizedTest
  @ValueSource(strings = {"process.roles", "node.id", "controller.quorum.initial.voters",
      "spring.config.additional-location"})
  void aClusterSettingInAnArgumentOrSystemPropertyRequiresRoles(String name) throws Exception {
    assertRejected(start(Map.of(), "--durability=os", "--" + name + "="), "has --" + name);
    assertRejected(start(Map.of("JAVA_OPTS", "-Xmx1g -D" + name + "=2")), "has -D" + name);
  }

  @ParameterizedTest
  @ValueSource(strings = {"application.yml", "config/application.properties"})
  void aSettingsFileRequiresRoles(String file) throws Exception {
    Files.createDirectory(directory.resolve("config"));
    Files.writeString(directory.resolve(file), "node.id: 2");
    assertRejected(start(Map.of()), "set OTTLA_PROCESS_ROLES", file);
  }

  @ParameterizedTest
  @ValueSource(strings = {"controller", "broker", "controller,broker"})
  void aContainerWithRolesGetsNoDefaults(String roles) throws Exception {
    Script run = start(Map.of("OTTLA_PROCESS_ROLES", roles, "ADVERTISED_KAFKA_ADDRESS", "a:1"));
    assertThat(run.output()).contains("ADVERTISED_KAFKA_ADDRESS has no effect");
    assertThat(settings()).containsOnlyKeys("process.roles", "log.dirs");

    assertThat(start(Map.of(), "--process.roles=" + roles).status()).isZero();
    assertThat(settings()).containsOnlyKeys("log.dirs");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {"controller | INTERNAL://0.0.0.0:9090",
      "broker | CLIENT://0.0.0.0:8082,INTERNAL://0.0.0.0:9090"})
  void aContainerWithRolesListensOnAllInterfacesUnlessASettingOverridesThat(String roles, String listeners)
      throws Exception {
    assertThat(start(Map.of("OTTLA_PROCESS_ROLES", roles)).output())
        .contains(" -Dottla.default.listeners=" + listeners + " ");
  }

  @ParameterizedTest
  @ValueSource(strings = {"metadata", "partitions"})
  void theDataOfANodeWithRolesRequiresRoles(String data) throws Exception {
    Files.createDirectory(directory.resolve(data));

    assertRejected(start(Map.of()), directory + " holds the data of a node that ran with OTTLA_PROCESS_ROLES");
    assertThat(directory.resolve("single-node")).doesNotExist();
  }

  @Test
  void aSingleNodeStartsAgainOnItsOwnData() throws Exception {
    assertThat(start(Map.of()).status()).isZero();
    Files.createDirectory(directory.resolve("metadata"));
    Files.createDirectory(directory.resolve("partitions"));

    assertThat(config(start(Map.of())).roles()).containsExactlyInAnyOrder(Role.CONTROLLER, Role.BROKER);
  }

  @Test
  void theCommandLineToolUsesTheLocalControllerOnlyOnASingleNode() throws Exception {
    start(Map.of(), "--process.roles=broker");
    assertThat(controllersOfTheCommandLineTool()).isEmpty();

    start(Map.of());
    assertThat(controllersOfTheCommandLineTool()).isEqualTo("127.0.0.1:9090");
  }

  private String controllersOfTheCommandLineTool() throws Exception {
    Script.standIn(directory, "java", "echo \"$OTTLA_CONTROLLERS\"");
    return Script.run(directory, Map.of("OTTLA_LOG_DIRS", directory.toString()), "docker/bin/ottla").output().strip();
  }

  private Script start(Map<String, String> variables, String... arguments) throws Exception {
    Script.standIn(directory, "java", "echo \"$*\"; env | grep ^OTTLA_ > variables");
    Map<String, String> environment = new HashMap<>(variables);
    environment.put("OTTLA_LOG_DIRS", directory.toString());
    return Script.run(directory, environment, "docker/bin/start", arguments);
  }

  private void assertRejected(Script run, String... message) {
    assertThat(run.status()).as(run.output()).isEqualTo(2);
    assertThat(run.output()).contains(message);
    assertThat(directory.resolve("variables")).as("the JVM was not started").doesNotExist();
  }

  private NodeConfig config(Script run) throws IOException {
    assertThat(run.status()).as(run.output()).isZero();
    return NodeSettings.read(settings());
  }

  /** Returns the settings in the environment of the JVM. */
  private Map<String, String> settings() throws IOException {
    Map<String, String> settings = new HashMap<>();
    for (String line : Files.readAllLines(directory.resolve("variables"))) {
      String[] variable = line.substring("OTTLA_".length()).split("=", 2);
      settings.put(variable[0].toLowerCase(Locale.ROOT).replace('_', '.'), variable[1]);
    }
    return settings;
  }
}
