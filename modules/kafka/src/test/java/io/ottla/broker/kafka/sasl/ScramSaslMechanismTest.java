package io.ottla.broker.kafka.sasl;

import static io.ottla.common.security.ScramMechanism.SCRAM_SHA_256;
import static io.ottla.common.security.ScramMechanism.SCRAM_SHA_512;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.ottla.broker.security.AuditLines;
import io.ottla.broker.security.Authentication;
import io.ottla.broker.security.Authenticator;
import io.ottla.broker.security.Credentials;
import io.ottla.common.config.NodeSettings;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.MetadataRecord.ScramCredentialRecord;
import io.ottla.common.metadata.MetadataRecord.UserRecord;
import io.ottla.common.security.ApiKey;
import io.ottla.common.security.ScramCredential;
import io.ottla.common.security.ScramMechanism;
import io.ottla.common.security.User;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramSaslClient;
import org.apache.kafka.common.utils.Utils;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs the SCRAM client of Kafka's Java library against the mechanism and the authenticator. */
class ScramSaslMechanismTest {
  private static final String USER = "a=2Cb";
  private static final String PASSWORD = "pässwörd \uD83D\uDD11";
  private static final String WRONG = "The user name and password, or the API key and secret, are not valid.";

  private MetadataImage image = MetadataImage.EMPTY;
  private long nowMs;
  private String host = "127.0.0.2";
  private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
  private Authenticator authenticator = authenticator("basic");

  private Authenticator authenticator(String mechanisms) {
    return new Authenticator(NodeSettings.read(Map.of("process.roles", "broker", "node.id", "1",
        "controller.quorum.bootstrap.servers", "127.0.0.1:1", "ssl.bundle.client", "web", "authorizer", "none",
        "authentication.mechanisms",
        mechanisms)).security(), () -> image.security(), null, () -> nowMs, () -> nowMs, meters);
  }

  @BeforeEach
  void createUserAndKey() {
    apply(new MetadataRecord.FeatureLevel(MetadataLevel.FEATURE, MetadataLevel.RELEASE_0_4),
        new MetadataRecord.ScramSeed("seed"),
        new UserRecord(new User(USER, User.NO_PASSWORD, true)),
        new MetadataRecord.ApiKeyRecord(new ApiKey("k1", USER, "h", "", 0, 1_000_000)),
        credential(null, SCRAM_SHA_256, PASSWORD), credential("k1", SCRAM_SHA_256, "secret"));
  }

  @AfterEach
  void close() {
    authenticator.close();
  }

  private void apply(MetadataRecord... records) {
    image = MetadataDelta.apply(image, image.index() + 1, 1, List.of(records));
  }

  private static MetadataRecord credential(@Nullable String key, ScramMechanism mechanism, String secret) {
    byte[] salt = {1, 2, 3};
    return new ScramCredentialRecord(ScramCredential.of(new ScramCredential.Id(USER, key, mechanism), salt, 4096,
        mechanism.saltedPassword(secret, salt, 4096)));
  }

  private SaslMechanism.Attempt start(ScramMechanism mechanism) {
    return new ScramSaslMechanism(mechanism, authenticator).start(host, this);
  }

  /** An exchange in which the client has computed its proof, but has not sent it. */
  private final class Exchange {
    private final ScramSaslClient client;
    private final SaslMechanism.Attempt server;
    private final byte[] clientFirst;
    private final byte[] clientFinal;

    Exchange(ScramMechanism mechanism, String name, String password) throws Exception {
      client = new ScramSaslClient(
          org.apache.kafka.common.security.scram.internals.ScramMechanism.forMechanismName(mechanism.saslName()),
          callbacks -> {
            for (Callback callback : callbacks) {
              if (callback instanceof NameCallback user) {
                user.setName(name);
              } else if (callback instanceof PasswordCallback secret) {
                secret.setPassword(password.toCharArray());
              }
            }
          });
      server = start(mechanism);
      clientFirst = client.evaluateChallenge(new byte[0]);
      clientFinal = client.evaluateChallenge(Utils.toArray(server.evaluate(clientFirst).reply()));
    }

    Authentication finish() throws Exception {
      SaslMechanism.Step step = server.evaluate(clientFinal);
      client.evaluateChallenge(Utils.toArray(step.reply()));
      assertThat(client.isComplete()).as("the client accepts the server's signature").isTrue();
      return Objects.requireNonNull(step.authentication());
    }
  }

  private Authentication authenticate(String name, String password) throws Exception {
    return new Exchange(SCRAM_SHA_256, name, password).finish();
  }

  private static void assertFails(ErrorCode code, ThrowingCallable call) {
    assertThatThrownBy(call).isInstanceOfSatisfying(OttlaException.class, e -> assertThat(e.code()).isEqualTo(code));
  }

  @ParameterizedTest
  @EnumSource
  void aUserAuthenticatesAndIsCountedAndAudited(ScramMechanism mechanism) throws Exception {
    apply(credential(null, mechanism, PASSWORD));
    host = "127.0.9." + mechanism.keyBytes();
    try (AuditLines audit = new AuditLines()) {
      assertThat(new Exchange(mechanism, USER, PASSWORD).finish().caller().principal()).isEqualTo("User:" + USER);
      assertThat(audit.of("login")).singleElement().asString().contains(USER, "mechanism=scram");
    }
    assertThat(meters.get("ottla.auth").tags("mechanism", "scram", "result", "success").counter().count()).isOne();
  }

  @Test
  void everyWrongCredentialFailsInTheSecondRoundWithTheSameMessage() throws Exception {
    for (Exchange exchange : List.of(new Exchange(SCRAM_SHA_256, USER, "wrong"),
        new Exchange(SCRAM_SHA_256, "eve", PASSWORD), new Exchange(SCRAM_SHA_512, USER, PASSWORD),
        new Exchange(SCRAM_SHA_256, "k1", PASSWORD))) {
      assertThatThrownBy(exchange::finish).hasMessage(WRONG);
    }
    apply(new UserRecord(new User(USER, User.NO_PASSWORD, false)));
    assertThatThrownBy(new Exchange(SCRAM_SHA_256, USER, PASSWORD)::finish).hasMessage(WRONG);
    assertThatThrownBy(new Exchange(SCRAM_SHA_256, "k1", "secret")::finish).hasMessage(WRONG);
    assertThat(meters.get("ottla.auth").tags("mechanism", "scram", "result", "failure").counter().count()).isEqualTo(6);
  }

  /** Runs an exchange with a valid proof, and with the given GS2 header in each of the two messages. */
  private @Nullable Authentication authenticateWithHeaders(String first, String repeated) throws Exception {
    SaslMechanism.Attempt server = start(SCRAM_SHA_256);
    String bare = "n=k1,r=nonce";
    String challenge = UTF_8.decode(server.evaluate((first + bare).getBytes(UTF_8)).reply()).toString();
    String unproved = "c=" + Base64.getEncoder().encodeToString(repeated.getBytes(UTF_8)) + ","
        + challenge.substring(0, challenge.indexOf(','));
    ScramFormatter formatter =
        new ScramFormatter(org.apache.kafka.common.security.scram.internals.ScramMechanism.SCRAM_SHA_256);
    byte[] key = formatter.clientKey(formatter.saltedPassword("secret", new byte[] {1, 2, 3}, 4096));
    byte[] signature =
        formatter.hmac(formatter.storedKey(key), (bare + "," + challenge + "," + unproved).getBytes(UTF_8));
    String proof = Base64.getEncoder().encodeToString(ScramFormatter.xor(key, signature));
    return server.evaluate((unproved + ",p=" + proof).getBytes(UTF_8)).authentication();
  }

  @Test
  void theFinalMessageMustRepeatTheHeaderOfTheFirst() throws Exception {
    assertThat(authenticateWithHeaders("n,,", "n,,")).isNotNull();
    assertThat(authenticateWithHeaders("y,,", "y,,")).isNotNull();
    assertThat(authenticateWithHeaders("n,a=k1,", "n,a=k1,")).isNotNull();
    assertThat(authenticateWithHeaders("n,a=k1,", "n,,")).isNotNull();
    assertThatThrownBy(() -> authenticateWithHeaders("n,,", "other")).hasMessageContaining("repeat the header");
    assertThatThrownBy(() -> authenticateWithHeaders("n,,", "y,,")).hasMessageContaining("repeat the header");
    assertThatThrownBy(() -> authenticateWithHeaders("p=tls-unique,,", "p=tls-unique,,"))
        .hasMessageContaining("channel binding is not supported");
  }

  private String challengeFor(String name) {
    byte[] first = ("n,,n=" + name + ",r=nonce").getBytes(UTF_8);
    return UTF_8.decode(start(SCRAM_SHA_256).evaluate(first).reply()).toString().replaceFirst("r=[^,]*,", "");
  }

  @Test
  void anUnknownNameGetsTheSameSaltFromAnotherBroker() {
    String challenge = challengeFor("eve");
    authenticator.close();
    authenticator = authenticator("basic");
    assertThat(challengeFor("eve")).isEqualTo(challenge).endsWith(",i=4096").isNotEqualTo(challengeFor("amy"));
  }

  @Test
  void replacingACredentialRevokesItsSessionsAndPendingExchanges() throws Exception {
    Authentication user = authenticate(USER, PASSWORD);
    Authentication key = authenticate("k1", "secret");
    Exchange pending = new Exchange(SCRAM_SHA_256, USER, PASSWORD);
    apply(credential(null, SCRAM_SHA_512, "another mechanism"));
    user.revalidate();

    apply(credential(null, SCRAM_SHA_256, "a new password"));
    assertFails(ErrorCode.AUTHENTICATION_FAILED, user::revalidate);
    assertThatThrownBy(pending::finish).hasMessage(WRONG);
    key.revalidate();
    pending = new Exchange(SCRAM_SHA_256, "k1", "secret");
    apply(new MetadataRecord.RemoveApiKey("k1"));
    assertFails(ErrorCode.AUTHENTICATION_FAILED, key::revalidate);
    assertThatThrownBy(pending::finish).hasMessage(WRONG);
  }

  @Test
  void anApiKeyWorksWithoutPasswordAuthenticationUntilItExpires() throws Exception {
    authenticator.close();
    authenticator = authenticator("mtls");
    assertThatThrownBy(() -> authenticate(USER, PASSWORD)).hasMessageContaining("not enabled");
    Authentication key = authenticate("k1", "secret");
    assertThat(key.caller().principal()).isEqualTo("User:" + USER);
    assertThat(key.byPassword()).isFalse();
    assertThat(key.expiresMs()).isEqualTo(1_000_000);
    nowMs = 1_000_000;
    assertThatThrownBy(() -> authenticate("k1", "secret")).hasMessage(WRONG);
  }

  @Test
  void wrongProofsStartTheBackOffOfPasswordsAlsoForPendingExchanges() throws Exception {
    Exchange pending = new Exchange(SCRAM_SHA_256, USER, PASSWORD);
    for (int guess = 0; guess < 4; guess++) {
      assertFails(ErrorCode.AUTHENTICATION_FAILED, () -> authenticate(USER, "wrong"));
    }
    assertFails(ErrorCode.THROTTLED, pending::finish);
    assertFails(ErrorCode.THROTTLED, () -> authenticator.authenticate(new Credentials.Password(USER, "x"), host, this));
    authenticate("k1", "secret").revalidate();
    nowMs += 1_000;
    authenticate(USER, PASSWORD).revalidate();
  }

  @Test
  void aRecordedExchangeCannotBeReplayed() throws Exception {
    Exchange recorded = new Exchange(SCRAM_SHA_256, USER, PASSWORD);
    SaslMechanism.Attempt replay = start(SCRAM_SHA_256);
    replay.evaluate(recorded.clientFirst);
    assertThatThrownBy(() -> replay.evaluate(recorded.clientFinal)).hasMessageContaining("nonce");
  }

  @Test
  void invalidFirstMessagesAreRejectedWithoutBeingQuoted() {
    int max = ScramSaslMechanism.MAX_MESSAGE_BYTES;
    for (String message : List.of("", "\0alice\0hidden", "p=tls-unique,,n=a,r=hidden", "n,a=b,n=a,r=hidden",
        "n,,n=a,r=hidden,tokenauth=true", "n,,n=" + "a".repeat(max - 9) + ",r=x", "n,,n=a,r=" + "x".repeat(max))) {
      assertThatThrownBy(() -> start(SCRAM_SHA_256).evaluate(message.getBytes(UTF_8)), "%s", message)
          .isInstanceOf(OttlaException.class).hasMessageNotContaining("hidden");
    }
    assertThat(meters.get("ottla.auth").tags("mechanism", "scram", "result", "failure").counter().count()).isEqualTo(7);
  }

  @Test
  void aCorruptedFinalMessageNeverAuthenticates() throws Exception {
    Random random = new Random(1);
    Exchange recorded = new Exchange(SCRAM_SHA_256, "k1", "secret");
    for (int round = 0; round < 200; round++) {
      SaslMechanism.Attempt attempt = start(SCRAM_SHA_256);
      String nonce = UTF_8.decode(attempt.evaluate(recorded.clientFirst).reply()).toString().split(",", 2)[0];
      byte[] message = ("c=biws," + nonce + ",p=" + "AAAA".repeat(random.nextInt(360))).getBytes(UTF_8);
      message[random.nextInt(message.length)] = (byte) random.nextInt(128);
      assertFails(ErrorCode.AUTHENTICATION_FAILED, () -> attempt.evaluate(message));
    }
  }
}
