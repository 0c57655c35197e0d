package io.ottla.broker.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.ottla.broker.boot.TestCertificate;
import io.ottla.common.config.NodeSettings;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.security.ApiKey;
import io.ottla.common.security.SecurityImage;
import io.ottla.common.security.User;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class AuthenticatorTest {
  private static final String PASSWORD = "correct horse";
  private static final String HOST = "127.0.0.2";

  private SecurityImage image = SecurityImage.EMPTY;
  private long nowMs;
  private final Authenticator authenticator = new Authenticator(
      NodeSettings.read(Map.of("process.roles", "broker", "node.id", "1", "controller.quorum.bootstrap.servers",
          "127.0.0.1:1", "ssl.bundle.client", "web", "authorizer", "none", "authentication.mechanisms", "basic,mtls",
          "ssl.principal.mapping.rules", "RULE:CN=(.*)/$1/")).security(),
      () -> image, null, () -> nowMs, () -> nowMs, new SimpleMeterRegistry());

  @BeforeEach
  void createUser() throws GeneralSecurityException {
    put(alice(PASSWORD, true));
  }

  @AfterEach
  void close() {
    authenticator.close();
  }

  /** One hash round keeps the tests fast. */
  private static User alice(String password, boolean enabled) throws GeneralSecurityException {
    byte[] salt = {1};
    byte[] hash = SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
        .generateSecret(new PBEKeySpec(password.toCharArray(), salt, 1, 256)).getEncoded();
    return new User("alice", "pbkdf2-sha256$1$AQ==$" + Base64.getEncoder().encodeToString(hash), enabled);
  }

  private void put(User user) {
    image = new SecurityImage(image.changedAt() + 1, image.users().plus(user.name(), user),
        image.keys().plus("k1", new ApiKey("k1", "alice", ApiKey.hashOf("secret"), "", 0, 1_000_000)), image.acls(),
        image.quotas());
  }

  private static Credentials basic(String name, String password) {
    return new Credentials.Password(name, password);
  }

  private String attempt(String password, String host, Object connection) {
    try {
      return authenticator.authenticate(basic("alice", password), host, connection).caller().principal();
    } catch (OttlaException e) {
      return e.code() + " " + e.getMessage();
    }
  }

  private void guessUntilBackOff() {
    for (int guess = 0; guess < 4; guess++) {
      assertThat(attempt("guess " + guess, HOST, new Object())).startsWith("AUTHENTICATION_FAILED");
    }
  }

  @Test
  void duringBackOffACachedPasswordGetsTheSameResponseAsAWrongOne() {
    assertThat(attempt(PASSWORD, HOST, new Object())).isEqualTo("User:alice");
    guessUntilBackOff();
    assertThat(attempt(PASSWORD, HOST, new Object())).startsWith("THROTTLED")
        .isEqualTo(attempt("wrong", HOST, new Object()));
    assertThat(attempt(PASSWORD, "127.0.0.3", new Object())).isEqualTo("User:alice");
    nowMs += 1_000;
    assertThat(attempt(PASSWORD, HOST, new Object())).isEqualTo("User:alice");
  }

  @Test
  void authenticatedConnectionsAndRequestsContinueDuringBackOff() {
    Object first = new Object();
    Object second = new Object();
    Authentication request = authenticator.authenticate(basic("alice", PASSWORD), HOST, first);
    assertThat(attempt(PASSWORD, HOST, second)).isEqualTo("User:alice");
    guessUntilBackOff();
    request.revalidate();
    assertThat(List.of(attempt(PASSWORD, HOST, first), attempt(PASSWORD, HOST, second))).containsOnly("User:alice");
  }

  @Test
  void anAuthenticatedConnectionOfAProxyCannotBeUsedToTestGuesses() {
    Object pooled = new Object();
    Object ofAnotherClient = new Object();
    attempt(PASSWORD, HOST, pooled);
    attempt(PASSWORD, "127.0.0.3", ofAnotherClient);
    guessUntilBackOff();
    assertThat(attempt("wrong", HOST, pooled)).startsWith("THROTTLED");
    assertThat(attempt(PASSWORD, HOST, pooled)).startsWith("THROTTLED");
    assertThat(attempt(PASSWORD, HOST, ofAnotherClient)).startsWith("THROTTLED");
  }

  @Test
  void oldFailuresAreForgotten() {
    guessUntilBackOff();
    nowMs += 3_600_000;
    guessUntilBackOff();
    assertThat(attempt("wrong", HOST, new Object())).endsWith("in 1 s.");
  }

  @Test
  void guessesThatFindTheQueueFullCountAgainstACachedPassword() throws Exception {
    ExecutorService threads = Executors.newSingleThreadExecutor();
    User alice = alice(PASSWORD, true);
    try (PasswordAuthenticator passwords = new PasswordAuthenticator(new Passwords(threads), () -> nowMs)) {
      passwords.verify("alice", alice, PASSWORD, fingerprint(0), HOST, new Object());
      threads.shutdown(); // rejects tasks, as a full queue does
      for (int guess = 0; guess < 4; guess++) {
        assertThatThrownBy(() -> passwords.verify("alice", alice, "wrong", fingerprint(1), HOST, new Object()))
            .isInstanceOfSatisfying(OttlaException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.BUSY));
      }
      assertThat(passwords.admits("alice", fingerprint(0), HOST, new Object())).isFalse();
    }
  }

  @Test
  void aRequestWithAnApiKeySurvivesAPasswordChangeButNotADisabledUser() throws Exception {
    Authentication byKey = authenticator.authenticate(new Credentials.Bearer("k1.secret"), HOST, new Object());
    put(alice("another password", true));
    byKey.revalidate();
    put(alice("another password", false));
    assertThatThrownBy(byKey::revalidate).hasMessageContaining("expired or were revoked");
  }

  @Test
  void revalidationFailsAfterAPasswordChangesOrAKeyExpires() throws Exception {
    Authentication byPassword = authenticator.authenticate(basic("alice", PASSWORD), HOST, new Object());
    Authentication byKey = authenticator.authenticate(new Credentials.Bearer("k1.secret"), HOST, new Object());
    assertThat(byPassword.byPassword()).isTrue();
    assertThat(byKey.byPassword()).isFalse();
    nowMs = 1_000_000;
    byPassword.revalidate();
    assertThatThrownBy(byKey::revalidate).hasMessageContaining("expired or were revoked");
    put(alice("another password", true));
    assertThatThrownBy(byPassword::revalidate).hasMessageContaining("expired or were revoked");
  }

  @Test
  void aCertificateIsAuditedOnceAndRejectedWhileItsUserIsDisabledAndAfterItsExpiry() throws Exception {
    X509Certificate certificate = TestCertificate.of("alice").certificate();
    Credentials presented = new Credentials.Certificate(certificate, 60_000);
    try (AuditLines audit = new AuditLines()) {
      Authentication request = authenticator.authenticate(presented, HOST, new Object());
      nowMs += 5_000;
      authenticator.authenticate(presented, "127.0.0.3", new Object());
      assertThat(audit.of("login")).containsExactly(
          "event=login principal=\"User:alice\" source=127.0.0.2 mechanism=mtls");
      assertThatThrownBy(
          () -> authenticator.authenticate(basic("CN=alice", certificate.getSerialNumber() + " 60000"), HOST, this))
          .as("a password does not match the cached certificate").hasMessageContaining("not valid");

      put(alice(PASSWORD, false));
      assertThatThrownBy(request::revalidate).isInstanceOf(OttlaException.class);
      assertThatThrownBy(() -> authenticator.authenticate(presented, HOST, new Object()))
          .hasMessage("User alice is disabled.");
      put(alice(PASSWORD, true));
      assertThat(authenticator.authenticate(presented, HOST, new Object()).byPassword())
          .isFalse();

      Credentials renewedChain = new Credentials.Certificate(certificate, 120_000);
      authenticator.authenticate(renewedChain, HOST, new Object());
      nowMs = 59_999;
      request.revalidate();
      nowMs = 60_000;
      assertThatThrownBy(request::revalidate).isInstanceOf(OttlaException.class);
      assertThatThrownBy(() -> authenticator.authenticate(presented, HOST, new Object()))
          .hasMessageContaining("expired at 1970-01-01T00:01:00Z");
      authenticator.authenticate(renewedChain, HOST, new Object()).revalidate();
    }
  }

  @Test
  void malformedCredentialsAreAudited() {
    try (AuditLines audit = new AuditLines()) {
      assertThatThrownBy(
          () -> authenticator.authenticate(new Credentials.Malformed("other", "unknown scheme"), "127.0.0.4",
              new Object()))
          .isInstanceOf(OttlaException.class);
      assertThat(audit.of("login_refused")).singleElement().asString().contains("mechanism=other");
    }
  }

  @Test
  void theCacheDistinguishesWhereTheNameEndsAndThePasswordStarts() {
    authenticator.authenticate(basic("alice", PASSWORD), HOST, new Object());
    assertThatThrownBy(() -> authenticator.authenticate(basic("alic", "e" + PASSWORD), HOST, new Object()))
        .hasMessageContaining("not valid");
  }

  @Test
  void aVeryLongUserNameIsRejected() {
    assertThatThrownBy(() -> authenticator.authenticate(basic("x".repeat(257), PASSWORD), HOST, new Object()))
        .hasMessageContaining("longer than 256");
  }

  @Test
  void theCacheHoldsFewerLoginsWhenTheyHaveManyGroups() {
    Set<String> groups = IntStream.range(0, 200).mapToObj(i -> "Group:" + i).collect(Collectors.toSet());
    IdentityCache cache = new IdentityCache(100_000);
    IntStream.range(0, 100).forEach(i -> cache.put(fingerprint(i), VerifiedIdentity.external("u", groups, 0)));
    assertThat(IntStream.range(0, 100).filter(i -> cache.get(fingerprint(i)) != null)).hasSizeBetween(2, 7)
        .contains(99);
  }

  private static ByteBuffer fingerprint(int number) {
    return ByteBuffer.wrap(new byte[] {(byte) number});
  }
}
