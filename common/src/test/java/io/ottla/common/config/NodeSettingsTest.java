package io.ottla.common.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.core.env.StandardEnvironment;

/** Settings as a Spring Boot application finds them: arguments, variables, files. */
final class NodeSettingsTest {
  private static final List<String> CONTROLLER = List.of("--process.roles=controller", "--node.id=1",
      "--controller.quorum.initial.voters=1@localhost:9090");

  @TempDir
  private Path directory;

  /** An application without beans, on a machine with these variables, in a directory of its own. */
  private NodeConfig config(List<String> arguments, Map<String, String> variables) {
    Map<String, Object> known = NodeSettings.variables(variables);
    SpringApplication application = new SpringApplication(Object.class);
    application.setWebApplicationType(WebApplicationType.NONE);
    application.setEnvironment(new StandardEnvironment() {
      @Override
      public Map<String, Object> getSystemEnvironment() {
        return known;
      }
    });
    List<String> all = with(arguments, "--spring.config.location=" + directory + "/", "--spring.main.banner-mode=off");
    try (var context = application.run(NodeSettings.arguments(all.toArray(String[]::new)))) {
      return NodeSettings.read(context.getEnvironment());
    }
  }

  private static List<String> with(List<String> arguments, String... more) {
    List<String> all = new ArrayList<>(arguments);
    all.addAll(List.of(more));
    return all;
  }

  private void file(String text) throws IOException {
    Files.writeString(directory.resolve("application.yml"), text);
  }

  @Test
  void argumentsWinOverVariablesAndVariablesOverTheFile() throws IOException {
    file("""
        process.roles: controller
        node:
          id: 3
        controller.quorum.initial.voters: [1@127.0.0.1:9090, 2@127.0.0.2:9090]
        num.partitions: 5
        min.insync.replicas: 1
        """);
    NodeConfig config = config(List.of("--node.id=2", "--logging.level.root=info"),
        Map.of("OTTLA_NODE_ID", "1", "OTTLA_NUM_PARTITIONS", "6", "OTTLA_LOGGING_LEVEL_ROOT", "warn"));
    assertThat(config.nodeId()).isEqualTo(2);
    assertThat(config.topics().partitions()).isEqualTo(6);
    assertThat(config.topics().minIsr()).isEqualTo(1);
    assertThat(config.initialVoters()).hasSize(2);
  }

  @Test
  void otherVariablesOfTheMachineNeverBind() {
    NodeConfig config = config(CONTROLLER,
        Map.of("NODE_ID", "7", "LOG_DIRS", "/nowhere", "LISTENERS_0", "x", "log_dir", "/no",
            "DURABILITY", "os", "MANAGEMENT_SERVER_PORT", "tcp://10.0.0.1:80", "HOME", "/", "OTTLA_SERVER",
            "http://h:1",
            "OTTLA_CONTROLLERS", "h:2"));
    assertThat(config).isEqualTo(config(CONTROLLER, Map.of()));
  }

  @Test
  void springBootsOwnVariablesBindWithAndWithoutThePrefix() {
    Map<String, Object> variables = NodeSettings.variables(Map.of("LOGGING_LEVEL_ROOT", "info",
        "OTTLA_LOGGING_LEVEL_IO_OTTLA", "debug", "SPRING_PROFILES_ACTIVE", "a", "OTTLA_SPRING_PROFILES_ACTIVE", "b",
        "HOME", "/home", "OTTLA_HOME", "/ottla", "DEBUG", "1", "MANAGEMENT_SERVER_PORT", "tcp://10.0.0.1:80"));
    assertThat(variables).containsExactlyInAnyOrderEntriesOf(Map.of("LOGGING_LEVEL_ROOT", "info",
        "LOGGING_LEVEL_IO_OTTLA", "debug", "SPRING_PROFILES_ACTIVE", "b", "HOME", "/home"));
  }

  @Test
  void theLastOfSeveralArgumentsForOneSettingCounts() {
    assertThat(config(with(CONTROLLER, "--node.id=2", "--log.dirs=/a", "--log.dirs=/b"), Map.of()))
        .isEqualTo(config(with(CONTROLLER, "--log.dirs=/b", "--node.id=2"), Map.of()));
  }

  @Test
  void unknownOrMalformedNamesAreRefusedWithTheNearestOne() throws IOException {
    assertRefused(List.of("--node.idd=2"), Map.of(), "did you mean --node.id?");
    assertRefused(List.of("--node.id"), Map.of(), "needs a value");
    assertRefused(List.of("node.id=2"), Map.of(), "is not --name=value");
    assertRefused(List.of(), Map.of("OTTLA_NODEID", "1"), "did you mean OTTLA_NODE_ID?");
    file("log:\n  dris: [/a, /b]");
    assertThatThrownBy(() -> config(CONTROLLER, Map.of())).isInstanceOf(ConfigException.class)
        .hasMessageContaining("unknown setting log.dris[0] in").hasMessageContaining("application.yml")
        .hasMessageContaining("did you mean log.dirs?");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      --log.retention.hours=168         | ottla configs alter --config log.retention.ms=VALUE
      --retention.bytes=1               | --config log.retention.bytes=VALUE
      --delete.topic.enable=false       | set this on the running cluster
      --ssl.keystore.location=x.jks     | spring.ssl.bundle.jks.NAME
      --replica.selector.class=x        | use the cluster setting replica.selector
      --broker.id=1                     | use node.id
      --controller.quorum.voters=1@a:1  | use controller.quorum.initial.voters
      --num.io.threads=8                | remove it
      --remote.log.storage.enable=true  | docs/reference/settings.md lists all node settings
      server.properties                 | --spring.config.additional-location=file:server.properties
      """)
  void kafkaSettingsGetTheirCounterpartAndNoDistantGuess(String argument, String advice) {
    assertThatThrownBy(() -> NodeSettings.arguments(argument)).isInstanceOf(ConfigException.class)
        .hasMessageContaining(advice).hasMessageNotContaining("did you mean");
  }

  @Test
  void theSuggestedArgumentReadsAPropertiesFile() throws IOException {
    Path file = Files.writeString(directory.resolve("server.properties"), "num.partitions=7\n");
    assertThat(config(with(CONTROLLER, "--spring.config.additional-location=file:" + file), Map.of()).topics()
        .partitions()).isEqualTo(7);
  }

  @Test
  void theCredentialsOfTheCliDoNotStopANode() {
    assertThat(NodeSettings
        .variables(Map.of("OTTLA_CERT_FILE", "a.crt", "OTTLA_KEY_FILE", "a.key", "OTTLA_CA_FILE", "ca.crt"))).isEmpty();
  }

  @Test
  void kubernetesServiceLinksAreIgnored() {
    Map<String, String> links = Map.of("OTTLA_SERVICE_HOST", "10.0.0.1", "OTTLA_SERVICE_PORT", "8082",
        "OTTLA_SERVICE_PORT_HTTP", "8082", "OTTLA_PORT", "tcp://10.0.0.1:8082", "OTTLA_PORT_8082_TCP",
        "tcp://10.0.0.1:8082", "OTTLA_BROKER_PORT_8082_TCP_ADDR", "10.0.0.2", "OTTLA_BROKER_PORT_8082_TCP_PROTO", "tcp",
        "OTTLA_MANAGEMENT_SERVER_PORT", "tcp://10.0.0.3:9091");
    assertThat(NodeSettings.variables(links)).isEmpty();
    assertRefused(CONTROLLER, Map.of("OTTLA_PORT", "8082"), "use listeners");
  }

  @Test
  void aSettingCanBeGivenAsSpringApplicationJson() {
    assertThat(config(CONTROLLER, Map.of("SPRING_APPLICATION_JSON", "{\"http.allowed.hosts\":\"localhost\"}")).proxies()
        .allowedHosts()).containsExactly("localhost");
  }

  @Test
  void resilience4jPropertiesAreAccepted() {
    String argument = "--resilience4j.retry.instances.controller.max-attempts=5";
    assertThat(NodeSettings.arguments(argument)).containsExactly(argument);
  }

  private void assertRefused(List<String> arguments, Map<String, String> variables, String message) {
    assertThatThrownBy(() -> config(arguments, variables)).isInstanceOf(ConfigException.class)
        .hasMessageContaining(message);
  }

  @Test
  void faultsAreForTestsThatSaySoOnTheCommandLine() throws IOException {
    assertThat(config(CONTROLLER, Map.of()).faults()).isFalse();
    assertThatThrownBy(() -> config(with(CONTROLLER, "--faults.enabled=true"), Map.of()))
        .isInstanceOf(ConfigException.class).hasMessageContaining("--spring.profiles.active=test");
    assertThatThrownBy(() -> config(CONTROLLER, Map.of("OTTLA_FAULTS_ENABLED", "true", "SPRING_PROFILES_ACTIVE", "test",
        "OTTLA_SPRING_PROFILES_ACTIVE", "test"))).isInstanceOf(ConfigException.class);
    assertThatThrownBy(() -> config(with(CONTROLLER, "--faults.enabled=true", "--spring.profiles.active=testing"),
        Map.of())).isInstanceOf(ConfigException.class);
    assertThat(config(with(CONTROLLER, "--spring.profiles.active=test"), Map.of()).faults()).isFalse();
    assertThat(config(with(CONTROLLER, "--faults.enabled=true", "--spring.profiles.active=a,test"), Map.of()).faults())
        .isTrue();
    file("faults.enabled: true\nspring.profiles.active: test");
    assertThatThrownBy(() -> config(CONTROLLER, Map.of())).isInstanceOf(ConfigException.class);
  }

  @Test
  void allUnknownNamesAndInvalidValuesAreListedTogether() throws IOException {
    file("""
        num.io.threads: 8
        log.retention.hours: 168
        durability: fast
        num.partitions: many
        min.insync.replicas: 0
        """);
    assertThatThrownBy(() -> config(CONTROLLER, Map.of())).message().hasLineCount(5).contains("num.io.threads",
        "log.retention.hours", "durability=fast", "num.partitions=many", "min.insync.replicas=0");
  }

  @Test
  void theLinesOfAPastedPrivateKeyAreNotListedAsUnknownNames() throws IOException {
    Files.writeString(directory.resolve("application.properties"), """
        spring.ssl.bundle.pem.web.keystore.private-key=-----BEGIN PRIVATE KEY-----
        hidden+1/A
        hidden2==
        -----END PRIVATE KEY-----
        num.io.threads=8
        """);
    assertThatThrownBy(() -> config(CONTROLLER, Map.of())).message().hasLineCount(2)
        .contains("a PEM block", "num.io.threads").doesNotContain("hidden");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      sasl.oauthbearer.jwks.endpoint.url | htps://issuer.test/keys?key=hidden | is not a URL
      sasl.oauthbearer.jwks.endpoint.url | http://issuer.test/keys?key=hidden | need an https URL
      remote.storage.url                 | s3://user:hidden@bucket            | must be s3://BUCKET
      """)
  void theErrorForAnInvalidUrlOmitsItsCredentials(String name, String url, String problem) {
    Map<String, String> settings = Map.of("process.roles", "broker", "node.id", "1",
        "controller.quorum.bootstrap.servers", "localhost:9090", "sasl.oauthbearer.jwks.endpoint.token.file", "token",
        name,
        url);
    assertThatThrownBy(() -> NodeSettings.read(settings)).message().contains(problem).doesNotContain("hidden");
  }
}
