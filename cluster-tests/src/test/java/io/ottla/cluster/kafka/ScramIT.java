package io.ottla.cluster.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.InProcessCli;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.Programs;
import io.ottla.cluster.kit.SharedCluster;
import io.ottla.formats.json.JsonDefaults;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialAlteration;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Kafka clients authenticate with SCRAM. The command line acts as the anonymous super user. */
@Tag("security")
class ScramIT {
  private static final ScramMechanism SHA_256 = ScramMechanism.SCRAM_SHA_256;
  private static final ScramMechanism SHA_512 = ScramMechanism.SCRAM_SHA_512;
  private static final List<ScramMechanism> BOTH = List.of(SHA_256, SHA_512);
  private static final String PASSWORD = "a phrase of words";

  @RegisterExtension
  static final SharedCluster SHARED = new SharedCluster(ClusterHarness.combined(1).withKafka()
      .with("authentication.mechanisms", "basic").with("allow.anonymous", "true").with("authorizer", "acl")
      .with("super.users", "User:ANONYMOUS;User:root").with("listener.security.protocol.map", "KAFKA:SASL_PLAINTEXT"));

  @TempDir
  static Path home;

  @BeforeAll
  static void createRoot() throws IOException {
    ottla("users", "create", "root", "--scram", "--new-password-file", passwordFile(PASSWORD));
  }

  private static Node node() {
    return SHARED.cluster().brokers().getFirst();
  }

  private static String passwordFile(String password) throws IOException {
    return Files.writeString(home.resolve("password"), password).toString();
  }

  private static String ottla(String... arguments) {
    Map<String, String> environment = new HashMap<>(SHARED.cluster().environment());
    environment.put("OTTLA_CONTROLLERS", node().internalAddress());
    InProcessCli result = InProcessCli.run(home, environment,
        Stream.concat(Stream.of(arguments), Stream.of("--server", node().clientUrl())).toArray(String[]::new));
    assertThat(result.exitCode()).as(result.err()).isZero();
    return result.out();
  }

  private static Admin client(ScramMechanism mechanism, String name, String password) {
    return Admin.create(settings(mechanism, name, password));
  }

  private static Map<String, Object> settings(ScramMechanism mechanism, String name, String password) {
    return Map.of("bootstrap.servers", SHARED.cluster().bootstrapServers(), "security.protocol",
        "SASL_PLAINTEXT", "sasl.mechanism", mechanism.mechanismName(), "sasl.jaas.config",
        "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"" + name + "\" password=\""
            + password + "\";");
  }

  private static KafkaProducer<String, String> producer(String name, String password) {
    return new KafkaProducer<>(settings(SHA_512, name, password), new StringSerializer(), new StringSerializer());
  }

  private static long send(KafkaProducer<String, String> producer) throws Exception {
    return producer.send(new ProducerRecord<>("invoices", "value")).get().offset();
  }

  private static JsonNode createKey(String user) throws IOException {
    return JsonDefaults.mapper().build().readTree(ottla("keys", "create", user, "--json"));
  }

  private static void authenticate(ScramMechanism mechanism, String name, String password) throws Exception {
    try (Admin admin = client(mechanism, name, password)) {
      admin.listTopics().names().get();
    }
  }

  private static void assertRejected(ScramMechanism mechanism, String name, String password) {
    assertThatThrownBy(() -> authenticate(mechanism, name, password)).cause()
        .isInstanceOf(SaslAuthenticationException.class).hasMessageContaining("are not valid");
  }

  private static void alter(UserScramCredentialAlteration... alterations) throws Exception {
    try (Admin root = client(SHA_512, "root", PASSWORD)) {
      root.alterUserScramCredentials(List.of(alterations)).all().get();
    }
  }

  private static UserScramCredentialUpsertion upsertion(String user, ScramMechanism mechanism) {
    return new UserScramCredentialUpsertion(user, new ScramCredentialInfo(mechanism, 8192), PASSWORD);
  }

  @Test
  void credentialsFromTheAdminClientSurviveARestartAndCanBeDeleted() throws Exception {
    alter(upsertion("app", SHA_256), upsertion("app", SHA_512));
    node().kill();
    node().start();
    SHARED.cluster().awaitReady(node());
    for (ScramMechanism mechanism : BOTH) {
      authenticate(mechanism, "app", PASSWORD);
    }
    try (Admin root = client(SHA_256, "root", PASSWORD); Admin app = client(SHA_256, "app", PASSWORD)) {
      assertThat(root.describeUserScramCredentials().description("app").get().credentialInfos())
          .containsExactly(new ScramCredentialInfo(SHA_256, 8192), new ScramCredentialInfo(SHA_512, 8192));
      assertThatThrownBy(() -> app.alterUserScramCredentials(List.of(upsertion("root", SHA_256))).all().get())
          .hasCauseInstanceOf(ClusterAuthorizationException.class);

      alter(new UserScramCredentialDeletion("app", SHA_256));
      assertThatThrownBy(() -> app.listTopics().names().get()).as("the open connection")
          .hasCauseInstanceOf(SaslAuthenticationException.class);
    }
    authenticate(SHA_512, "app", PASSWORD);
    alter(new UserScramCredentialDeletion("app", SHA_512));
    assertThat(ottla("users", "list")).contains("root").doesNotContain("app");
  }

  @Test
  void anOldPasswordAndAnUnknownUserAreRejected() throws Exception {
    alter(upsertion("alice", SHA_512));
    ottla("users", "password", "alice", "--new-password-file", passwordFile("another phrase"));
    authenticate(SHA_512, "alice", "another phrase");
    assertRejected(SHA_512, "alice", PASSWORD);
    assertRejected(SHA_256, "nobody", PASSWORD);
  }

  @Test
  void anApiKeyWorksUntilItIsDeletedAndAgainAfterARestore() throws Exception {
    JsonNode key = createKey("root");
    String id = key.path("key").asString();
    String secret = key.path("secret").asString();
    authenticate(SHA_256, id, secret);
    String backup = home.resolve("backup").toString();
    ottla("backup", backup);
    ottla("keys", "delete", id);
    assertRejected(SHA_256, id, secret);
    ottla("restore", backup, "--only-users");
    authenticate(SHA_512, id, secret);
  }

  /** Follows "Rotating credentials" in docs/reference/security.md. */
  @Test
  void twoApiKeysRotateAProducersCredentialWithoutAFailedSend() throws Exception {
    ottla("topics", "create", "invoices");
    ottla("users", "create", "billing", "--scram", "--new-password-file", passwordFile(PASSWORD));
    ottla("acls", "add", "--allow-principal", "User:billing", "--operation", "WRITE", "--topic", "invoices");
    JsonNode oldKey = createKey("billing");
    String oldId = oldKey.path("key").asString();
    String oldSecret = oldKey.path("secret").asString();
    // A rejected producer may retry until its delivery timeout, so admin clients show which connections end.
    try (var oldInstance = producer(oldId, oldSecret);
        Admin withOldKey = client(SHA_512, oldId, oldSecret);
        Admin withPassword = client(SHA_512, "billing", PASSWORD)) {
      assertThat(send(oldInstance)).isZero();

      JsonNode newKey = createKey("billing");
      try (var newInstance = producer(newKey.path("key").asString(), newKey.path("secret").asString())) {
        assertThat(List.of(send(newInstance), send(oldInstance))).containsExactly(1L, 2L);
        for (Admin open : List.of(withOldKey, withPassword)) {
          assertThat(open.listTopics().names().get()).containsExactly("invoices");
        }

        ottla("keys", "delete", oldId);
        ottla("users", "password", "billing", "--new-password-file", passwordFile("another phrase"));
        assertThat(send(newInstance)).isEqualTo(3);
        for (Admin open : List.of(withOldKey, withPassword)) {
          assertThatThrownBy(() -> open.listTopics().names().get())
              .hasCauseInstanceOf(SaslAuthenticationException.class);
        }
      }
    }
  }

  @Test
  void kcatAuthenticatesWithBothMechanisms() throws Exception {
    for (ScramMechanism mechanism : BOTH) {
      assertThat(kcat(mechanism, "root", PASSWORD, 60)).contains("1 brokers");
    }
    assertThat(kcat(SHA_256, "stranger", PASSWORD, 3)).contains("Failed to acquire metadata");
  }

  private static String kcat(ScramMechanism mechanism, String name, String password, int seconds) throws Exception {
    Path output = home.resolve("kcat.out");
    Process kcat = new ProcessBuilder(Programs.require("kcat").toString(), "-L", "-m", Integer.toString(seconds), "-b",
        SHARED.cluster().bootstrapServers(), "-X", "security.protocol=SASL_PLAINTEXT", "-X",
        "sasl.mechanism=" + mechanism.mechanismName(), "-X", "sasl.username=" + name, "-X",
        "sasl.password=" + password).redirectErrorStream(true).redirectOutput(output.toFile()).start();
    try {
      assertThat(kcat.waitFor(2, TimeUnit.MINUTES)).isTrue();
      return Files.readString(output);
    } finally {
      kcat.destroyForcibly();
    }
  }
}
