package io.ottla.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.cli.terminal.ExitCode;
import io.ottla.cluster.kit.Account;
import io.ottla.cluster.kit.BrokerApi;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Http;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.Operator;
import io.ottla.cluster.kit.Waiting;
import io.ottla.cluster.kit.WriteOutcome;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TopicDeletionDisabledException;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Settings that change at runtime, and the list of clients, in a cluster with ACLs and both protocols. */
@Tag("operations")
class RuntimeSettingsIT {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final String PASSWORD = "correct-horse-battery";
  private static final String VALUE = "confidential";

  @TempDir
  private static Path files;

  private final String passwordFile = Files.writeString(files.resolve("password"), PASSWORD).toString();
  @RegisterExtension
  final ClusterHarness cluster = ClusterHarness.of(1, 2).withKafka().with("authentication.mechanisms", "basic")
      .with("authorizer", "acl").with("super.users", "User:admin").with("bootstrap.admin.password.file", passwordFile)
      .with("offsets.topic.num.partitions", "1");
  private final Operator admin = as("admin");

  RuntimeSettingsIT() throws IOException {
  }

  private Operator as(String user) {
    return new Operator(cluster, Map.of("OTTLA_USER", user, "OTTLA_PASSWORD_FILE", passwordFile));
  }

  @Test
  void settingsTakeEffectWithoutARestartAndNoLevelLogsASecret() throws Exception {
    cluster.authenticateAs(new Account("admin", PASSWORD));
    try (Admin kafka = Admin.create(kafkaSettings())) {
      kafka.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.BROKER, ""),
          List.of(set("logging.level.io.ottla", "TRACE"), set("delete.topic.enable", "false")))).all().get();
      admin.run("users create alice --new-password-file " + passwordFile);
      admin.run("topics create orders");
      assertThatThrownBy(kafka.deleteTopics(List.of("orders")).all()::get)
          .hasCauseInstanceOf(TopicDeletionDisabledException.class);
    }
    assertThat(admin.attempt("topics delete orders --yes").err()).contains("delete.topic.enable");
    assertThat(admin.attempt("configs alter --config durability=os").err()).contains("is permanent");
    assertThat(admin.attempt("configs alter --config logging.level.root=debug").err()).contains("credentials");
    for (String denied : List.of("clients", "configs alter --config logging.level.io.ottla=off")) {
      assertThat(as("alice").attempt(denied).exitCode()).as(denied).isEqualTo(ExitCode.DENIED);
    }
    bothProtocolsAppearInTheListOfClients();
    aLoadedCoordinatorAppliesANewTimeout();
    aLowerMinimumLetsOneBrokerAcceptWrites();

    Operator.awaitLog(cluster.node(1), " DEBUG ");
    Operator.awaitLog(cluster.node(101), " DEBUG ");
    String basic = Base64.getEncoder().encodeToString(("admin:" + PASSWORD).getBytes(StandardCharsets.UTF_8));
    cluster.nodes().forEach(node -> assertThat(node.logFile()).content().doesNotContain(PASSWORD, basic, VALUE));
  }

  private void bothProtocolsAppearInTheListOfClients() throws Exception {
    try (var producer = new KafkaProducer<>(kafkaSettings(), new StringSerializer(), new StringSerializer())) {
      producer.send(new ProducerRecord<>("orders", VALUE.repeat(10_000))).get();
    }
    for (Node broker : cluster.brokers()) {
      String url = broker.clientUrl() + "/topics/orders/records";
      cluster.clientHttp().send("POST", url, Map.of("a", VALUE), Map.of("User-Agent", "shop"), LIMIT);
      assertThat(Http.text(cluster.clientHttp().post(url, "application/json", "{" + VALUE, LIMIT))).startsWith("4");
    }
    admin.await("clients --limit 1", "User:admin +127.0.0.1 +kafka .* billing");
    admin.await("clients --json", "\"shop\",\"requests\":2,\"bytes_in\":[1-9][0-9]+,\"bytes_out\":[1-9]");
    assertThat(admin.run("consume orders --from-beginning --max 1")).contains(VALUE);
  }

  private void aLoadedCoordinatorAppliesANewTimeout() {
    Waiting.until("the consumer exists", LIMIT, () -> Http.text(cluster.clientHttp().post(
        cluster.node(101).clientUrl() + "/consumers/readers", "application/json", "{\"name\":\"sleeper\"}", LIMIT))
        .startsWith("200"));
    assertThat(admin.run("groups describe readers --json")).contains("sleeper");
    admin.run(
        "configs alter --config consumer.instance.timeout.ms=1000 --config group.consumer.session.timeout.ms=1000");
    Waiting.until("the consumer is removed", LIMIT,
        () -> !admin.attempt("groups describe readers --json").out().contains("sleeper"));
  }

  private void aLowerMinimumLetsOneBrokerAcceptWrites() {
    cluster.node(102).kill();
    admin.await("brokers list", "102 .*fenced");
    admin.run("configs alter --config min.insync.replicas=1");
    assertThat(cluster.api(cluster.node(101)).produce("orders", List.of(BrokerApi.KeyedValue.text("k", VALUE)), LIMIT))
        .singleElement().isInstanceOf(WriteOutcome.Acknowledged.class);
  }

  private static AlterConfigOp set(String name, String value) {
    return new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
  }

  private Map<String, Object> kafkaSettings() {
    return Map.of("bootstrap.servers", cluster.bootstrapServers(), "client.id", "billing", "security.protocol",
        "SASL_PLAINTEXT", "sasl.mechanism", "PLAIN", "sasl.jaas.config",
        PlainLoginModule.class.getName() + " required username=\"admin\" password=\"" + PASSWORD + "\";");
  }
}
