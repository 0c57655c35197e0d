package io.ottla.common.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Defaults, the whole mapping of keys, and each refusal. */
class NodeConfigTest {
  private static final Map<String, String> CONTROLLER = Map.of("process.roles", "controller", "node.id", "1",
      "controller.quorum.initial.voters", "1@a:9090,2@b:9090,3@c:9090", "listeners", "INTERNAL://0.0.0.0:9090");

  private static NodeConfig read(Map<String, String> values) {
    Map<String, String> all = new HashMap<>(values);
    all.put(NodeConfig.HOST_NAME, "this-host");
    return NodeSettings.read(all);
  }

  private static Map<String, String> with(String... pairs) {
    Map<String, String> values = new HashMap<>(CONTROLLER);
    for (int i = 0; i < pairs.length; i += 2) {
      values.put(pairs[i], pairs[i + 1]);
    }
    return values;
  }

  @Test
  void defaultsAreTheDocumentedOnes() {
    NodeConfig config = read(CONTROLLER);
    assertThat(config.roles()).containsExactly(Role.CONTROLLER);
    assertThat(config.bootstrapServers()).hasSize(3);
    assertThat(config.advertised("INTERNAL").host()).isEqualTo("this-host");
    assertThat(config.quorum()).isEqualTo(new NodeConfig.QuorumTiming(100, 1000, 1400, 1200, 200));
    assertThat(config.broker().durability()).isEqualTo(Durability.SYNC);
    assertThat(config.topics().minIsr()).isEqualTo(2);
    assertThat(config.metadataDir()).hasToString("data/metadata");
  }

  @Test
  void logDirectoriesAreOneOrSeveral() {
    assertThat(read(CONTROLLER).logDirs()).containsExactly(Path.of("data"));
    assertThat(read(with("log.dir", "/one")).logDirs()).containsExactly(Path.of("/one"));
    NodeConfig several = read(with("log.dirs", "/a, /b", "log.dir", "/one"));
    assertThat(several.logDirs()).as("log.dirs wins").containsExactly(Path.of("/a"), Path.of("/b"));
    assertThat(several.metadataDir()).isEqualTo(Path.of("/a/metadata"));
    assertThatThrownBy(() -> read(with("log.dirs", "/a,/b/../a"))).isInstanceOf(ConfigException.class)
        .hasMessageContaining("log.dirs names /a twice");
  }

  /** Names that Spring binds, read from the constructors, against those in the documentation. */
  @Test
  void everySettingIsInForceUnderItsName() {
    assertThat(Setting.all()).hasSizeGreaterThan(50).extracting(Setting::name).doesNotHaveDuplicates().contains(
        "node.id",
        "controller.quorum.heartbeat.interval.ms", "http.max.records");
    Set<String> text = Set.of("cluster.id", "broker.rack", "management.server.address", "log.dir", "log.dirs",
        "metadata.log.dir", "ssl.bundle.client", "ssl.bundle.internal", "broker.secret.file", "controller.secret.file",
        "sasl.oauthbearer.expected.issuer", "sasl.oauthbearer.expected.audience", "sasl.oauthbearer.sub.claim.name",
        "sasl.oauthbearer.jwks.endpoint.ssl.bundle", "sasl.oauthbearer.jwks.endpoint.token.file",
        "sasl.oauthbearer.groups.claim.name", "bootstrap.admin.password.file", "kafka.api.max.versions",
        "remote.storage.s3.credentials.file", "remote.storage.cache.dir", "remote.storage.secret.file",
        "remote.storage.s3.ssl.bundle", "mirror.sources.dir");
    Setting.all().stream().map(Setting::name).filter(name -> !text.contains(name)).forEach(
        name -> assertThatThrownBy(() -> read(with(name, "?"))).as(name).hasMessageStartingWith(name));
  }

  @Test
  void aBlankValueCountsAsNotGiven() {
    NodeConfig config = read(with("log.segment.bytes", "", "management.server.address", " ", "broker.rack", "",
        "log.dirs", " "));
    assertThat(config.broker()).isEqualTo(read(CONTROLLER).broker());
    assertThat(config.managementHost()).isEqualTo("0.0.0.0");
    assertThat(read(with("log.dirs", "/a, ,/b,")).logDirs()).containsExactly(Path.of("/a"), Path.of("/b"));
  }

  @Test
  void blanksAroundAValueDoNotCount() {
    assertThat(read(with("broker.rack", " a ", "num.partitions", " 3 ", "unclean.leader.election.enable", " true ",
        "durability", " os ", "management.server.address", " h ", "log.dir", " /a ", "node.id", "1 ")))
        .isEqualTo(read(with("broker.rack", "a", "num.partitions", "3", "unclean.leader.election.enable", "true",
            "durability", "os", "management.server.address", "h", "log.dir", "/a")));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {"process.roles|chef|not a role", "node.id|-1|whole number",
      "node.id|x|whole number", "num.partitions|0x10|whole number", "num.partitions|1 0|whole number",
      "num.partitions|99999999999|at most 2147483647",
      "controller.quorum.initial.voters|3@this-host:9090|address with node 3", "durability|maybe|sync, interval or os",
      "http.api.dialect|kafka|confluent, strimzi or redpanda",
      "controller.quorum.heartbeat.interval.ms|201|a fifth", "broker.heartbeat.interval.ms|2000|a third",
      "controller.quorum.election.timeout.min.ms|1400|below", "controller.quorum.request.timeout.ms|1000|below",
      "min.insync.replicas|4|must not exceed", "management.server.port|9090|listener's port",
      "management.server.port|70000|not a port", "listeners|INTERNAL://h|not host:port",
      "listeners|INTERNAL:h:1|not NAME",
      "listeners|OTHER://h:1,INTERNAL://h:2|unknown name", "listeners|CLIENT://h:1|no INTERNAL",
      "controller.quorum.initial.voters|1@a:1,1@b:2|twice", "controller.quorum.initial.voters|a:1|not id@host:port",
      "unclean.leader.election.enable|yes|true or false", "message.max.bytes|999999999|must hold",
      "message.max.bytes|163|at least 164",
      "replica.fetch.wait.max.ms|99999|must not exceed", "http.cors.allowed.origins|shop.example|is not scheme",
      "num.partitions|10000|at most 9990", "offsets.topic.num.partitions|10000|at most 9990",
      "http.max.records|0|between 1"})
  void aWrongValueIsRefusedWithTheRemedy(String name, String value, String message) {
    assertThatThrownBy(() -> read(with(name, value))).isInstanceOf(ConfigException.class).hasMessageContaining(message);
  }

  @ParameterizedTest
  @CsvSource({"controller.quorum.request.timeout.ms, 250, 100, 1000, 1400, 1200, 750",
      "controller.quorum.request.timeout.ms, 80, 50, 300, 600, 500, 300",
      "controller.quorum.election.timeout.min.ms, 400, 50, 400, 600, 500, 300",
      "controller.quorum.election.timeout.max.ms, 900, 50, 300, 900, 500, 300",
      "controller.quorum.check.quorum.window.ms, 400, 50, 300, 600, 400, 300",
      "broker.session.timeout.ms, 1000, 50, 300, 600, 500, 300"})
  void aTimingThatContradictsTheDefaultsSelectsShortTimings(String name, String value, int heartbeatMs, int minMs,
      int maxMs, int checkQuorumMs, int brokerHeartbeatMs) {
    NodeConfig config = read(with(name, value));
    assertThat(config.quorum()).isEqualTo(
        new NodeConfig.QuorumTiming(heartbeatMs, minMs, maxMs, checkQuorumMs, config.quorum().requestTimeoutMs()));
    assertThat(config.broker().heartbeatMs()).isEqualTo(brokerHeartbeatMs);
  }

  @Test
  void listenersForClientsTalkTlsUnlessToldOtherwise() {
    String listeners = "CLIENT://h:1,INTERNAL://h:2,STRIMZI://h:3";
    NodeConfig open = read(with("listeners", listeners));
    NodeConfig closed = read(with("listeners", listeners, "ssl.bundle.client", "web", "listener.security.protocol.map",
        "STRIMZI:PLAINTEXT"));
    assertThat(open.security().isEncrypted(open.listener("CLIENT"))).isFalse();
    assertThat(closed.security().isEncrypted(closed.listener("CLIENT"))).isTrue();
    assertThat(closed.security().isEncrypted(closed.listener("STRIMZI"))).isFalse();
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {"CLIENT://0.0.0.0:1|authentication.mechanisms=basic|in plain text",
      "CLIENT://127.0.0.1:1|authentication.mechanisms=basic|",
      "CLIENT://0.0.0.0:1|authentication.mechanisms=basic ssl.bundle.client=web|",
      "CLIENT://0.0.0.0:1|authentication.mechanisms=basic listener.security.protocol.map=CLIENT:PLAINTEXT|",
      "CLIENT://127.0.0.1:1|authentication.mechanisms=bearer|expected.issuer",
      "CLIENT://127.0.0.1:1|authentication.mechanisms=basic authorizer=|set authorizer=acl and super.users",
      "CLIENT://127.0.0.1:1|authorizer=acl super.users=User:a|needs authentication.mechanisms",
      "CLIENT://127.0.0.1:1|authorizer=acl authentication.mechanisms=basic|needs super.users",
      "CLIENT://127.0.0.1:1|super.users=admin|neither User:name",
      "CLIENT://127.0.0.1:1|authentication.mechanisms=digest|not an authentication mechanism"})
  void aListenerIsClosedInAWayThatHolds(String listener, String settings, String problem) {
    Map<String, String> all =
        with("listeners", listener + ",INTERNAL://127.0.0.1:2", "process.roles", "broker", "authorizer", "none");
    for (String setting : settings.split(" ")) {
      all.put(setting.substring(0, setting.indexOf('=')), setting.substring(setting.indexOf('=') + 1));
    }
    if (problem == null) {
      assertThat(read(all).security().mechanisms()).containsExactly(Mechanism.BASIC);
    } else {
      assertThatThrownBy(() -> read(all)).isInstanceOf(ConfigException.class).hasMessageContaining(problem);
    }
  }

  /** Nobody logs in there, but what clients of brokers change is decided there again. */
  @Test
  void aControllerKnowsRightsWithoutWaysToLogIn() {
    assertThat(
        read(with("authorizer", "acl", "super.users", "User:a", "listeners", "INTERNAL://localhost:2")).security()
            .enforcesAcls())
        .isTrue();
  }

  @ParameterizedTest
  @CsvSource({"controller, acl, ''", "broker, acl, basic", "broker, none, basic"})
  void aNodeOfAClusterThatAuthenticatesClientsProtectsItsInternalListener(String role, String authorizer,
      String mechanisms) {
    String client = role.equals("broker") ? "CLIENT://127.0.0.1:1," : "";
    Map<String, String> open = with("process.roles", role, "authorizer", authorizer, "super.users", "User:a",
        "authentication.mechanisms", mechanisms, "listeners", client + "INTERNAL://127.example:2");
    assertThatThrownBy(() -> read(open)).hasMessageContainingAll("INTERNAL://127.example:2", "broker.secret.file");

    for (Map<String, String> remedy : List.of(Map.of("listeners", client + "INTERNAL://127.0.0.1:2"),
        Map.of("secret.optional", "true"),
        Map.of("broker.secret.file", "b", "controller.secret.file", client.isEmpty() ? "c" : ""))) {
      Map<String, String> closed = new HashMap<>(open);
      closed.putAll(remedy);
      assertThatCode(() -> read(closed)).as(remedy.toString()).doesNotThrowAnyException();
    }
  }

  @Test
  void withoutListenersANodeOfALocalClusterBindsEveryPortToLoopback() {
    NodeConfig config = read(with("process.roles", "controller,broker", "listeners", "",
        "controller.quorum.initial.voters", "1@localhost:9090"));
    assertThat(config.listeners()).hasToString("[CLIENT://127.0.0.1:8082, INTERNAL://127.0.0.1:9090]")
        .isEqualTo(config.advertised());
    assertThat(config.managementHost()).isEqualTo("127.0.0.1");
    assertThat(read(with("listeners", "", "controller.quorum.initial.voters", "2@127.0.0.2:9090,1@[::1]:9090"))
        .listeners()).hasToString("[INTERNAL://[::1]:9090]");
  }

  @ParameterizedTest
  @CsvSource({"controller.quorum.initial.voters, 1@a:9090", "controller.quorum.bootstrap.servers, 10.0.0.1:9090",
      "advertised.listeners, CLIENT://a:8082"})
  void aClusterThatSpansMachinesNeedsListeners(String name, String address) {
    Map<String, String> settings = with("process.roles", "broker", "listeners", "", "controller.quorum.initial.voters",
        "1@localhost:9090", name, address);
    assertThatThrownBy(() -> read(settings)).isInstanceOf(ConfigException.class)
        .hasMessageEndingWith("set listeners=CLIENT://0.0.0.0:8082,INTERNAL://0.0.0.0:9090");
  }

  @Test
  void clientsOfSeveralProxiesHaveListenersOfTheirOwn() {
    NodeConfig config = read(with("listeners", "CLIENT://0.0.0.0:1,INTERNAL://h:2,STRIMZI://h:3", "http.api.dialect",
        "redpanda", "advertised.listeners", "STRIMZI://public:80"));
    Listener client = config.listener("CLIENT");
    Listener strimzi = config.listener("STRIMZI");
    assertThat(config.clientListeners())
        .containsExactly(Map.entry(client, Dialect.REDPANDA), Map.entry(strimzi, Dialect.STRIMZI));
    assertThat(config.published(client)).isNull();
    assertThat(config.published(strimzi)).isEqualTo(new Listener("STRIMZI", "public", 80));
  }

  @Test
  void aControllerThatTheInitialVotersDoNotNameJoinsThem() {
    NodeConfig config = read(with("node.id", "4"));
    assertThat(config.formingVoters()).isEmpty();
    assertThat(config.bootstrapServers()).hasSize(3);
    assertThat(read(CONTROLLER).formingVoters()).hasSize(3);
  }

  @Test
  void aBrokerNeedsToKnowControllers() {
    assertThatThrownBy(() -> read(Map.of("process.roles", "broker", "node.id", "101")))
        .hasMessageContaining("no controllers known");
  }

  @Test
  void theDefaultDialectDiffersFromANamedOne() {
    Listener client = new Listener(Listener.CLIENT, "h", 1);
    NodeConfig unset = read(with("listeners", "CLIENT://h:1,INTERNAL://h:2,CONFLUENT://h:3"));
    assertThat(unset.clientListeners()).containsEntry(client, Dialect.CONFLUENT);
    assertThat(unset.namesDialect(client)).isFalse();
    assertThat(unset.namesDialect(unset.listener("CONFLUENT"))).isTrue();
    assertThat(read(with("http.api.dialect", "confluent")).namesDialect(client)).isTrue();
  }
}
