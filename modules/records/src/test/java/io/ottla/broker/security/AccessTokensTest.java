package io.ottla.broker.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.OctetKeyPair;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jose.util.JSONObjectUtils;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.ottla.broker.boot.TestCertificate;
import io.ottla.common.config.ClientSecurity;
import io.ottla.common.config.ConfigException;
import io.ottla.common.config.NodeSettings;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.security.Caller;
import io.ottla.common.security.SecurityImage;
import io.ottla.common.security.User;
import io.ottla.formats.security.NodeSecret;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;

/** Tokens of a mock issuer on loopback, which signs with Ed25519. */
class AccessTokensTest {
  private static final long NOW_SECONDS = 1_800_000_000;
  private static final String HOST = "127.0.0.5";

  private final DefaultSslBundleRegistry bundles = new DefaultSslBundleRegistry();
  private final Map<String, String> settings = new HashMap<>(Map.of("process.roles", "broker", "node.id", "1",
      "controller.quorum.bootstrap.servers", "127.0.0.1:1", "ssl.bundle.client", "web", "authorizer", "none",
      "authentication.mechanisms",
      "bearer", "sasl.oauthbearer.expected.issuer", "https://issuer.test", "sasl.oauthbearer.expected.audience",
      "ottla"));
  /** The Authorization header of each fetch of the key set. */
  private final List<String> fetches = new CopyOnWriteArrayList<>();
  private HttpServer issuer;
  private KeyPair key;
  private volatile String keySet = "";
  private SecurityImage image = SecurityImage.EMPTY;
  private long elapsedMs;

  @BeforeEach
  void startIssuer() throws Exception {
    rotateKey("one");
    issuer = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0, "/", this::serveKeys);
    issuer.start();
    settings.put("sasl.oauthbearer.jwks.endpoint.url", "http://127.0.0.1:" + issuer.getAddress().getPort() + "/keys");
  }

  @AfterEach
  void stopIssuer() {
    issuer.stop(0);
  }

  private void rotateKey(String id) throws GeneralSecurityException {
    key = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
    byte[] encoded = key.getPublic().getEncoded();
    keySet = new JWKSet(new OctetKeyPair.Builder(Curve.Ed25519,
        Base64URL.encode(Arrays.copyOfRange(encoded, encoded.length - 32, encoded.length))).keyID(id).build())
        .toString();
  }

  private void serveKeys(HttpExchange exchange) throws IOException {
    try (exchange) {
      fetches.add(String.valueOf(exchange.getRequestHeaders().getFirst("Authorization")));
      byte[] body = keySet.getBytes(StandardCharsets.UTF_8);
      exchange.sendResponseHeaders(body.length == 0 ? 500 : 200, 0);
      exchange.getResponseBody().write(body);
    }
  }

  private Authenticator authenticator() {
    ClientSecurity security = NodeSettings.read(settings).security();
    return new Authenticator(security, () -> image, new AccessTokens(security.issuer(), bundles, () -> elapsedMs),
        () -> elapsedMs, () -> NOW_SECONDS * 1_000 + elapsedMs, new SimpleMeterRegistry());
  }

  /** A valid token with some header fields and claims replaced; both are JSON members in single quotes. */
  private String token(String header, String claims) throws Exception {
    String signed = part(Map.of("alg", "EdDSA", "kid", "one"), header) + "."
        + part(Map.of("iss", "https://issuer.test", "aud", "ottla", "sub", "alice", "exp", NOW_SECONDS + 300), claims);
    Signature signature = Signature.getInstance("Ed25519");
    signature.initSign(key.getPrivate());
    signature.update(signed.getBytes(StandardCharsets.US_ASCII));
    return signed + "." + Base64URL.encode(signature.sign());
  }

  private static Base64URL part(Map<String, Object> defaults, String changes) throws Exception {
    Map<String, Object> members = new HashMap<>(defaults);
    members.putAll(JSONObjectUtils.parse("{" + changes.replace('\'', '"') + "}"));
    return Base64URL.encode(JSONObjectUtils.toJSONString(members));
  }

  private static Caller caller(Authenticator authenticator, String token) {
    return authenticator.authenticate(new Credentials.Bearer(token), HOST, new Object()).caller();
  }

  private static void assertFails(Authenticator authenticator, String token, ErrorCode code) {
    assertThatThrownBy(() -> caller(authenticator, token)).isInstanceOfSatisfying(OttlaException.class,
        e -> assertThat(e.code()).as(e.getMessage()).isEqualTo(code));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "'typ':'JWT'", "'typ':'at+jwt'", "'typ':'application/at+jwt'", "'alg':'Ed25519'"})
  void accessTokensAreAccepted(String header) throws Exception {
    try (Authenticator authenticator = authenticator()) {
      assertThat(caller(authenticator, token(header, "'typ':'Bearer'")).principal()).isEqualTo("User:alice");
    }
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
      ""                 | 'iss':'https://issuer.test/' | issuer is 'https://issuer.test/', but sasl.oauthbearer
      ""                 | 'aud':['account']            | audience is [account], but sasl.oauthbearer
      ""                 | 'exp':1700000000             | expired at 2023-11-14T22:13:20Z
      ""                 | 'nbf':1800000200             | not valid before
      ""                 | 'exp':null                   | no expiry
      ""                 | 'typ':'ID'                   | not an access token
      ""                 | 'cnf':{'jkt':'x'}            | claim cnf
      ""                 | 'sub':null                   | no claim 'sub'
      'typ':'logout+jwt' | ""                           | logout+jwt
      'kid':'other'      | ""                           | has no EdDSA key with id 'other'
      'alg':'HS256'      | ""                           | HS256 is not supported
      'alg':'RS256'      | ""                           | has no RS256 key
      'crit':['x'],'x':1 | ""                           | Invalid signature
      """)
  void theAuditLogHasTheReasonForEachRejectedToken(String header, String claims, String reason) throws Exception {
    String token = token(header, claims);
    try (Authenticator authenticator = authenticator(); AuditLines audit = new AuditLines()) {
      assertFails(authenticator, token, ErrorCode.AUTHENTICATION_FAILED);
      assertThat(audit.of("login_refused")).singleElement().asString().contains(reason).doesNotContain(token);
    }
  }

  @Test
  void aTokenSignedWithAnotherKeyOrMalformedIsRejected() throws Exception {
    key = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
    String forged = token("", "");
    try (Authenticator authenticator = authenticator()) {
      for (String token : List.of(forged, forged.substring(0, forged.length() - 10), "opaque", "a.b.c", "")) {
        assertFails(authenticator, token, ErrorCode.AUTHENTICATION_FAILED);
      }
    }
  }

  @Test
  void withoutKeysTheErrorIsRetriableUntilTheIssuerIsBack() throws Exception {
    String published = keySet;
    keySet = "";
    String token = token("", "");
    try (Authenticator authenticator = authenticator()) {
      IntStream.range(0, 10).forEach(_ -> assertFails(authenticator, token, ErrorCode.BUSY));
      assertThat(fetches).hasSize(2);
      keySet = published;
      elapsedMs += 2_000;
      assertThat(caller(authenticator, token).principal()).isEqualTo("User:alice");
    }
  }

  @Test
  void theLogOmitsTheCredentialsInTheUrlOfTheKeySet() throws Exception {
    String address = "127.0.0.1:" + issuer.getAddress().getPort() + "/keys";
    settings.put("sasl.oauthbearer.jwks.endpoint.url", "http://user:hidden@" + address + "?key=hidden");
    String published = keySet;
    keySet = "";
    try (AuditLines log = new AuditLines(IssuerKeys.class); Authenticator authenticator = authenticator()) {
      assertFails(authenticator, token("", ""), ErrorCode.BUSY);
      keySet = published;
      elapsedMs += 2_000;
      assertThat(caller(authenticator, token("", "")).principal()).isEqualTo("User:alice");
      for (String event : List.of("token_keys_unavailable", "token_keys_fetched")) {
        assertThat(log.of(event)).singleElement().asString().contains("url=http://" + address).doesNotContain("hidden");
      }
    }
  }

  @Test
  void unknownKeysCauseTwoFetchesPerWindow() throws Exception {
    try (Authenticator authenticator = authenticator()) {
      for (int window = 1; window <= 2; window++) {
        for (int i = 0; i < 10; i++) {
          assertFails(authenticator, token("'kid':'unknown-" + i + "'", ""), ErrorCode.AUTHENTICATION_FAILED);
        }
        assertThat(fetches).hasSize(2 * window);
        elapsedMs += 30_000;
      }
    }
  }

  @Test
  void duringAnOutageKnownKeysWorkAndANewKeyIsRetriable() throws Exception {
    try (Authenticator authenticator = authenticator()) {
      caller(authenticator, token("", ""));
      String ofOldKey = token("", "'jti':'2'");
      rotateKey("two");
      String published = keySet;
      keySet = "<html>";
      assertFails(authenticator, token("'kid':'two'", ""), ErrorCode.BUSY);
      assertThat(caller(authenticator, ofOldKey).principal()).isEqualTo("User:alice");
      keySet = published;
      elapsedMs += 30_000;
      assertThat(caller(authenticator, token("'kid':'two'", "")).principal()).isEqualTo("User:alice");
    }
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
      realm_access.roles           | 'realm_access':{'roles':['dev']}                | Group:dev
      resource_access.my.app.roles | 'resource_access':{'my.app':{'roles':['dev']}}  | Group:dev
      https://example.com/roles    | 'https://example.com/roles':['dev']             | Group:dev
      a.b                          | 'a.b':'dev','a':{'b':'ops'}                     | Group:dev
      groups                       | 'groups':'dev,ops'                              | Group:dev,ops
      """)
  void aClaimIsFoundByNameOrByPath(String setting, String claims, String group) throws Exception {
    settings.put("sasl.oauthbearer.groups.claim.name", setting);
    settings.put("sasl.oauthbearer.sub.claim.name", "kubernetes.io.serviceaccount.name");
    try (Authenticator authenticator = authenticator()) {
      Caller caller = caller(authenticator, token("", claims + ",'kubernetes.io':{'serviceaccount':{'name':'cart'}}"));
      assertThat(caller.principal()).isEqualTo("User:cart");
      assertThat(caller.groups()).containsExactly(group);
    }
  }

  @Test
  void aTokenWithTwoHundredGroupsIsAccepted() throws Exception {
    List<String> groups = IntStream.range(0, 200).mapToObj(i -> "'" + new UUID(1, i) + "'").toList();
    String token = token("", "'groups':" + groups);
    assertThat(token).hasSizeGreaterThan(10_000);
    try (Authenticator authenticator = authenticator()) {
      assertThat(caller(authenticator, token).groups()).hasSize(200);
    }
  }

  @ParameterizedTest
  @CsvSource({"authentication.mechanisms, basic", "sasl.oauthbearer.expected.issuer, https://other.test",
      "sasl.oauthbearer.expected.audience, other", "sasl.oauthbearer.groups.claim.name, roles"})
  void aConsoleSessionEndsWhenTheSettingsThatAcceptedItsTokenChange(String setting, String value) throws Exception {
    try (Authenticator authenticator = authenticator()) {
      List<NodeSecret> secret = NodeSecret.parse("a".repeat(32));
      Supplier<Sessions> restarted = () -> new Sessions(authenticator, NodeSettings.read(settings).security(),
          () -> MetadataImage.EMPTY, () -> secret, () -> NOW_SECONDS * 1_000);
      String session = restarted.get().start(new Credentials.Bearer(token("", "")), "h", this);
      restarted.get().resume(session, "h");
      settings.put(setting, value);
      assertThatThrownBy(() -> restarted.get().resume(session, "h")).hasMessageContaining("session has ended");
    }
  }

  @Test
  void aCachedTokenIsRejectedWhenItsUserIsDisabled() throws Exception {
    String token = token("", "");
    try (Authenticator authenticator = authenticator()) {
      caller(authenticator, token);
      image = new SecurityImage(1, image.users().plus("alice", new User("alice", "v", false)), image.keys(),
          image.acls(), image.quotas());
      assertFails(authenticator, token, ErrorCode.AUTHENTICATION_FAILED);
    }
  }

  @Test
  void keysAreFetchedWithAPrivateCaAndARotatingToken(@TempDir Path directory) throws Exception {
    TestCertificate certificate = TestCertificate.of("issuer");
    certificate.writeTo(directory);
    issuer.stop(0);
    HttpsServer https = HttpsServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0, "/",
        this::serveKeys);
    https.setHttpsConfigurator(new HttpsConfigurator(certificate.trusting(certificate)));
    https.start();
    issuer = https;
    Path tokenFile = Files.writeString(directory.resolve("token"), "first\n");
    settings.put("sasl.oauthbearer.jwks.endpoint.url", "https://127.0.0.1:" + https.getAddress().getPort() + "/keys");
    settings.put("sasl.oauthbearer.jwks.endpoint.token.file", tokenFile.toString());
    try (Authenticator withoutCa = authenticator()) {
      assertFails(withoutCa, token("", ""), ErrorCode.BUSY);
    }

    settings.put("sasl.oauthbearer.jwks.endpoint.ssl.bundle", "issuer");
    assertThatThrownBy(this::authenticator).isInstanceOf(ConfigException.class)
        .hasMessageContaining("spring.ssl.bundle.pem.issuer.truststore.certificate");
    bundles.registerBundle("issuer", SslBundle
        .of(new PemSslStoreBundle(null, PemSslStoreDetails.forCertificate(directory.resolve("tls.crt").toString()))));
    try (Authenticator authenticator = authenticator()) {
      caller(authenticator, token("", ""));
      Files.writeString(tokenFile, "second\n");
      rotateKey("two");
      caller(authenticator, token("'kid':'two'", ""));
    }
    assertThat(fetches).containsExactly("Bearer first", "Bearer second");
  }

  @Test
  void theTokenForTheKeySetIsNotSentOverPlainHttp() {
    settings.put("sasl.oauthbearer.jwks.endpoint.token.file", "token");
    assertThatThrownBy(() -> NodeSettings.read(settings)).isInstanceOf(ConfigException.class)
        .hasMessageContaining("https");
  }
}
