package io.ottla.cluster.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.sun.net.httpserver.HttpServer;
import io.ottla.broker.boot.TestCertificate;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.SharedCluster;
import io.ottla.formats.json.JsonDefaults;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.security.auth.callback.Callback;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerToken;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerTokenCallback;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Kafka's Java client on a node with TLS, all authentication mechanisms, ACLs and quotas. */
@Tag("security")
class KafkaSecurityIT {
  private static final String PASSWORD = "correct horse battery";
  private static final String ISSUER = "https://issuer.test";
  private static final Duration LIMIT = Duration.ofSeconds(90);
  private static final Path FILES = ClusterHarness.place("KafkaSecurityIT-files");
  private static final ECKey SIGNING_KEY;
  private static final HttpServer KEY_SET;

  static {
    try {
      TestCertificate.of("broker").writeTo(FILES.resolve("broker"));
      TestCertificate.of("carol").writeTo(FILES.resolve("carol"));
      Files.writeString(FILES.resolve("password"), PASSWORD);
      SIGNING_KEY = new ECKeyGenerator(Curve.P_256).keyID("one").generate();
      byte[] keys = new JWKSet(SIGNING_KEY.toPublicJWK()).toString().getBytes(StandardCharsets.UTF_8);
      KEY_SET = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/", exchange -> {
        exchange.sendResponseHeaders(200, keys.length);
        exchange.getResponseBody().write(keys);
        exchange.close();
      });
      KEY_SET.start();
    } catch (IOException | GeneralSecurityException | InterruptedException | JOSEException e) {
      throw new IllegalStateException("Cannot create the keys", e);
    }
  }

  @RegisterExtension
  static final SharedCluster SHARED = new SharedCluster(ClusterHarness.combined(1).withKafka()
      .with("ssl.bundle.client", "web").with("listener.security.protocol.map", "CLIENT:PLAINTEXT")
      .with("spring.ssl.bundle.pem.web.keystore.certificate", FILES + "/broker/tls.crt")
      .with("spring.ssl.bundle.pem.web.keystore.private-key", FILES + "/broker/tls.key")
      .with("spring.ssl.bundle.pem.web.truststore.certificate", FILES + "/carol/tls.crt")
      .with("authentication.mechanisms", "basic,bearer,mtls").with("ssl.principal.mapping.rules", "RULE:CN=(.*)/$1/")
      .with("sasl.oauthbearer.expected.issuer", ISSUER).with("sasl.oauthbearer.expected.audience", "ottla")
      .with("sasl.oauthbearer.jwks.endpoint.url", "http://127.0.0.1:" + KEY_SET.getAddress().getPort() + "/")
      .with("bootstrap.admin.password.file", FILES + "/password").with("offsets.topic.num.partitions", "1")
      .with("authorizer", "acl").with("super.users", "User:admin"));

  private static String clusterPath = "";

  /** Issues a new token for dave for each authentication. The JAAS option {@code seconds} sets its expiry. */
  public static final class Tokens implements AuthenticateCallbackHandler {
    private long seconds;

    @Override
    public void configure(Map<String, ?> settings, String mechanism, List<AppConfigurationEntry> jaas) {
      seconds = Long.parseLong((String) jaas.getFirst().getOptions().get("seconds"));
    }

    @Override
    public void handle(Callback[] callbacks) {
      if (callbacks[0] instanceof OAuthBearerTokenCallback callback) {
        callback.token(new Token(seconds, Set.of(), System.currentTimeMillis() + 3_600_000, "dave", 0L));
      }
    }

    @Override
    public void close() {
    }
  }

  private record Token(long seconds, Set<String> scope, long lifetimeMs, String principalName, Long startTimeMs)
      implements
        OAuthBearerToken {
    @Override
    public String value() {
      SignedJWT token = new SignedJWT(new JWSHeader.Builder(JWSAlgorithm.ES256).keyID("one").build(),
          new JWTClaimsSet.Builder().issuer(ISSUER).audience("ottla").subject(principalName)
              .expirationTime(Date.from(Instant.now().plusSeconds(seconds))).build());
      try {
        token.sign(new ECDSASigner(SIGNING_KEY));
      } catch (JOSEException e) {
        throw new IllegalStateException("Cannot sign the token", e);
      }
      return token.serialize();
    }
  }

  @BeforeAll
  static void createUsersAndTopics() throws Exception {
    clusterPath = "/v3/clusters/"
        + JsonDefaults.mapper().build().readTree(rest("GET", "/v3/clusters", "")).at("/data/0/cluster_id").asString();
    rest("POST", clusterPath + "/users", "{\"user_name\":\"alice\",\"password\":\"" + PASSWORD + "\"}");
    for (String topic : List.of("alice", "carol", "dave", "secret")) {
      rest("POST", clusterPath + "/topics", "{\"topic_name\":\"" + topic + "\",\"partitions_count\":1}");
    }
    for (String user : List.of("alice", "carol", "dave")) {
      allow(user, "ALL", "TOPIC", user);
    }
    allow("alice", "READ", "GROUP", "alice");
    allow("alice", "DESCRIBE", "TOPIC", "secret");
  }

  @AfterAll
  static void stopIssuer() {
    KEY_SET.stop(0);
  }

  @Test
  void aUserWithAPasswordCanDoOnlyWhatItsAclsAllow() throws Exception {
    Map<String, Object> alice = plain("alice", PASSWORD);
    try (KafkaProducer<String, String> producer = producer(alice)) {
      producer.send(new ProducerRecord<>("alice", "hello")).get();
      assertThatThrownBy(producer.send(new ProducerRecord<>("secret", "hello"))::get)
          .hasCauseInstanceOf(TopicAuthorizationException.class);
    }
    try (KafkaConsumer<String, String> member = consumer(alice, "alice");
        KafkaConsumer<String, String> intruder = consumer(alice, "other");
        Admin admin = Admin.create(alice)) {
      member.subscribe(List.of("alice"));
      assertThat(member.poll(LIMIT)).singleElement().matches(record -> record.value().equals("hello"));
      member.unsubscribe();

      member.assign(List.of(new TopicPartition("secret", 0)));
      member.seek(new TopicPartition("secret", 0), 0);
      assertThatThrownBy(() -> member.poll(LIMIT)).isInstanceOf(TopicAuthorizationException.class);
      intruder.subscribe(List.of("alice"));
      assertThatThrownBy(() -> intruder.poll(LIMIT)).isInstanceOf(GroupAuthorizationException.class);
      assertThatThrownBy(admin.createTopics(List.of(new NewTopic("new", 1, (short) 1))).all()::get)
          .hasCauseInstanceOf(TopicAuthorizationException.class);
    }
    String source = "principal=\"User:alice\" source=127.0.0.1 ";
    assertLogged("event=login " + source + "mechanism=basic", "event=kafka_client " + source,
        "software=\"apache-kafka-java\"", "event=denied " + source + "operation=WRITE resource=\"TOPIC:secret\"",
        "event=denied " + source + "operation=READ resource=\"TOPIC:secret\"", "resource=\"GROUP:other\"",
        "event=denied " + source + "operation=CREATE");
  }

  @Test
  void aWrongPasswordIsRejectedAndAudited() throws Exception {
    try (Admin admin = Admin.create(plain("mallory", "wrong password"))) {
      assertThatThrownBy(admin.listTopics().names()::get).hasCauseInstanceOf(SaslAuthenticationException.class);
    }
    assertLogged("event=login_refused name=\"mallory\"");
  }

  @Test
  void aClientWithATokenReauthenticatesBeforeTheTokenExpires() throws Exception {
    try (Admin admin = Admin.create(oauth(300))) {
      assertThat(admin.listTopics().names().get()).containsExactly("dave");
    }
    // The broker allows 60 s of clock skew, so these tokens are valid for about 4 s.
    try (KafkaProducer<String, String> producer = producer(oauth(-56))) {
      await().atMost(LIMIT).pollInterval(Duration.ofMillis(50)).until(() -> {
        producer.send(new ProducerRecord<>("dave", "hello")).get();
        return metric(producer, "successful-reauthentication-total") > 0;
      });
    }
  }

  @Test
  void aClientWithACertificateIsSlowedDownByItsQuota() throws Exception {
    rest("POST", clusterPath + "/quotas:alter",
        "{\"data\":[{\"user_name\":\"carol\",\"name\":\"producer_byte_rate\",\"value\":100000}]}");
    Map<String, Object> carol = settings("SSL");
    carol
        .putAll(Map.of("ssl.keystore.type", "PEM", "ssl.keystore.key", Files.readString(FILES.resolve("carol/tls.key")),
            "ssl.keystore.certificate.chain", Files.readString(FILES.resolve("carol/tls.crt"))));
    try (KafkaProducer<String, String> producer = producer(carol)) {
      producer.send(new ProducerRecord<>("carol", "x".repeat(250_000))).get();
      assertThat(producer.send(new ProducerRecord<>("carol", "hello")).get().offset()).isOne();

      assertThat(metric(producer, "produce-throttle-time-max")).isPositive();
    }
    assertLogged("event=login principal=\"User:carol\" source=127.0.0.1 mechanism=mtls");
  }

  private static void assertLogged(String... texts) {
    await().atMost(LIMIT).untilAsserted(
        () -> assertThat(Files.readString(SHARED.cluster().brokers().getFirst().logFile())).contains(texts));
  }

  private static double metric(KafkaProducer<?, ?> producer, String name) {
    return producer.metrics().entrySet().stream().filter(metric -> metric.getKey().name().equals(name))
        .mapToDouble(metric -> (Double) metric.getValue().metricValue()).sum();
  }

  private static Map<String, Object> settings(String protocol) {
    return new HashMap<>(Map.of("bootstrap.servers", SHARED.cluster().bootstrapServers(), "security.protocol", protocol,
        "ssl.truststore.type", "PEM", "ssl.truststore.location", FILES + "/broker/tls.crt"));
  }

  private static Map<String, Object> plain(String user, String password) {
    Map<String, Object> settings = settings("SASL_SSL");
    settings.putAll(Map.of("sasl.mechanism", "PLAIN", "sasl.jaas.config",
        PlainLoginModule.class.getName() + " required username=\"" + user + "\" password=\"" + password + "\";"));
    return settings;
  }

  private static Map<String, Object> oauth(int seconds) {
    Map<String, Object> settings = settings("SASL_SSL");
    settings.putAll(Map.of("sasl.mechanism", "OAUTHBEARER", "sasl.login.callback.handler.class", Tokens.class,
        "sasl.jaas.config", OAuthBearerLoginModule.class.getName() + " required seconds=\"" + seconds + "\";"));
    return settings;
  }

  private static KafkaProducer<String, String> producer(Map<String, Object> settings) {
    return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
  }

  private static KafkaConsumer<String, String> consumer(Map<String, Object> settings, String group) {
    Map<String, Object> all = new HashMap<>(settings);
    all.putAll(Map.of("group.id", group, "auto.offset.reset", "earliest", "enable.auto.commit", false));
    return new KafkaConsumer<>(all, new StringDeserializer(), new StringDeserializer());
  }

  private static void allow(String user, String operation, String type, String name) throws Exception {
    rest("POST", clusterPath + "/acls", """
        {"resource_type":"%s","resource_name":"%s","pattern_type":"LITERAL","principal":"User:%s","host":"*",
         "operation":"%s","permission":"ALLOW"}""".formatted(type, name, user, operation));
  }

  private static String rest(String method, String path, String body) throws Exception {
    HttpRequest request = HttpRequest.newBuilder(URI.create(SHARED.cluster().brokers().getFirst().clientUrl() + path))
        .header("Content-Type", "application/json").header("Authorization",
            "Basic " + Base64.getEncoder().encodeToString(("admin:" + PASSWORD).getBytes(StandardCharsets.UTF_8)))
        .method(method, HttpRequest.BodyPublishers.ofString(body)).build();
    try (HttpClient client = HttpClient.newHttpClient()) {
      HttpResponse<String> response = client.send(request, HttpResponse.BodyHandlers.ofString());
      assertThat(response.statusCode()).as(response.body()).isBetween(200, 204);
      return response.body();
    }
  }
}
