package io.ottla.broker.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.ottla.common.config.ClientSecurity;
import io.ottla.common.config.NodeSettings;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.security.ApiKey;
import io.ottla.common.security.Caller;
import io.ottla.common.security.EndedSessions;
import io.ottla.common.security.User;
import io.ottla.common.wire.admin.EndSessionsRequest;
import io.ottla.formats.security.Hmac;
import io.ottla.formats.security.NodeSecret;
import io.ottla.formats.security.PasswordVerifier;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SessionsTest {
  private static final String PASSWORD = "correct horse";
  private static final User ALICE = new User("alice", PasswordVerifier.of(PASSWORD, new SecureRandom()), true);
  private static final List<NodeSecret> SECRET = NodeSecret.parse("a".repeat(32));
  private static final Credentials KEY = new Credentials.Bearer("k1.secret");

  private MetadataImage image = MetadataImage.EMPTY;
  private long nowMs = 1_000_000;
  private final Authenticator authenticator = new Authenticator(settings("basic"), () -> image.security(), null,
      () -> 0, () -> nowMs, new SimpleMeterRegistry());
  private final Sessions sessions = broker(SECRET);

  @BeforeEach
  void createUsers() {
    change(new MetadataRecord.FeatureLevel(MetadataLevel.FEATURE, MetadataLevel.RELEASE_0_4));
    change(new MetadataRecord.UserRecord(ALICE));
    change(new MetadataRecord.UserRecord(new User("admin", ALICE.verifier(), true)));
    change(new MetadataRecord.ApiKeyRecord(new ApiKey("k1", "alice", ApiKey.hashOf("secret"), "", 0, ApiKey.NEVER)));
  }

  @AfterEach
  void close() {
    authenticator.close();
  }

  private void change(MetadataRecord record) {
    image = MetadataDelta.of(image, Math.max(0, image.index()) + 1, 1, List.of(record)).image();
  }

  private Sessions broker(List<NodeSecret> secrets) {
    return new Sessions(authenticator, settings("basic"), () -> image, () -> secrets, () -> nowMs);
  }

  private static ClientSecurity settings(String mechanisms) {
    return NodeSettings.read(Map.of("process.roles", "broker", "node.id", "1", "controller.quorum.bootstrap.servers",
        "127.0.0.1:1", "ssl.bundle.client", "web", "authorizer", "none", "authentication.mechanisms", mechanisms))
        .security();
  }

  private String signIn() {
    return sessions.start(new Credentials.Password("alice", PASSWORD), "h", this);
  }

  private static void assertEnded(Sessions broker, String token) {
    assertThatThrownBy(() -> broker.resume(token, "h"), token).isInstanceOfSatisfying(OttlaException.class,
        e -> assertThat(e.code()).isEqualTo(ErrorCode.AUTHENTICATION_FAILED));
  }

  @Test
  void everyBrokerWithTheSecretAcceptsASession() {
    String token = signIn();
    Authentication resumed = broker(NodeSecret.parse("b".repeat(32) + "\n" + "a".repeat(32))).resume(token, "h")
        .authentication();
    assertThat(resumed.caller()).isEqualTo(Caller.user("alice", "h"));
    assertThat(resumed.byPassword()).isFalse();
    assertEnded(broker(NodeSecret.parse("b".repeat(32))), token);
    assertEnded(broker(List.of()), token);
  }

  @Test
  void withoutASharedSecretTheKeyIsRandomAndTheStoredHashCannotForgeASession() {
    Sessions one = broker(List.of());
    Sessions other = broker(List.of());
    String local = one.start(KEY, "h", this);
    one.resume(local, "h");
    assertEnded(other, local);

    MetadataImage backup = image;
    change(new MetadataRecord.ScramSeed("random"));
    String token = one.start(KEY, "h", this);
    assertThat(other.resume(token, "h").authentication().caller().principal()).isEqualTo("User:alice");
    String payload = token.substring(0, token.indexOf('.'));
    assertEnded(one, payload + "."
        + Hmac.of(new SecretKeySpec(ApiKey.hashOf("secret").getBytes(UTF_8), "HmacSHA256"), payload));

    image = backup;
    change(new MetadataRecord.ScramSeed("of the restored cluster"));
    assertEnded(one, token);
  }

  @Test
  void aSessionKeyDependsOnTheSharedSecretTheSeedAndThePassword() {
    change(new MetadataRecord.ScramSeed("random"));
    assertThat(sessions.resume(tokenSignedWith("random" + ALICE.verifier()), "h").authentication().caller().principal())
        .isEqualTo("User:alice");
    assertEnded(sessions, tokenSignedWith(ALICE.verifier()));
  }

  private static String tokenSignedWith(String material) {
    String payload = Hmac.text("""
        {"user":"alice","groups":[],"keyId":null,"external":false,"usedMs":1000000,"endMs":2000000}""");
    String key = Hmac.of(SECRET.getFirst().key(), "console session", material);
    return payload + "." + Hmac.of(new SecretKeySpec(key.getBytes(UTF_8), "HmacSHA256"), payload);
  }

  @Test
  void aSignOutEndsEveryCopyRenewalAndStreamButNoLaterSession() {
    String token = signIn();
    EndSessionsRequest end = sessions.signOut(token).orElseThrow();
    assertThat(end).isEqualTo(new EndSessionsRequest("alice", image.index()));
    nowMs += Sessions.MAX_IDLE_MS - 1;
    Sessions.Resumed stream = sessions.resume(token, "h");
    change(new MetadataRecord.EndSessions(EndedSessions.keyOf("alice"), image.index() + 1));
    assertEnded(sessions, token);
    assertEnded(sessions, Objects.requireNonNull(stream.renewal()));
    assertThat(stream.authentication().stillValid().getAsBoolean()).isFalse();
    assertThat(sessions.signOut(token)).isEmpty();
    sessions.resume(signIn(), "h").authentication().revalidate();
  }

  @Test
  void aSessionFromAPasswordEndsWithTheMechanismBasic() {
    assertEnded(new Sessions(authenticator, settings("mtls"), () -> image, () -> SECRET, () -> nowMs), signIn());
  }

  @Test
  void aSessionEndsAfterThirtyIdleMinutesOrEightHours() {
    String first = signIn();
    long startMs = nowMs;
    String token = first;
    while (nowMs + Sessions.MAX_IDLE_MS - 1 < startMs + Sessions.MAX_AGE_MS) {
      nowMs += Sessions.MAX_IDLE_MS - 1;
      token = Objects.requireNonNull(sessions.resume(token, "h").renewal());
    }
    assertEnded(sessions, first);
    Authentication stream = sessions.resume(token, "h").authentication();
    nowMs = startMs + Sessions.MAX_AGE_MS;
    assertEnded(sessions, token);
    assertThat(stream.stillValid().getAsBoolean()).isFalse();
  }

  @Test
  void aSessionEndsWithItsCredential() {
    String byPassword = signIn();
    String byKey = sessions.start(KEY, "h", this);
    Authentication stream = sessions.resume(byPassword, "h").authentication();
    change(new MetadataRecord.UserRecord(new User("alice", ALICE.verifier(), false)));
    assertEnded(sessions, byPassword);
    assertEnded(sessions, byKey);
    assertThat(stream.stillValid().getAsBoolean()).isFalse();

    change(new MetadataRecord.UserRecord(new User("alice", ALICE.verifier() + "x", true)));
    assertEnded(sessions, byPassword);
    assertThat(sessions.resume(byKey, "h").authentication().caller().principal()).isEqualTo("User:alice");
    change(new MetadataRecord.RemoveApiKey("k1"));
    assertEnded(sessions, byKey);
  }

  @Test
  void aModifiedOrMalformedTokenIsRejected() {
    String[] parts = signIn().split("\\.", 2);
    String claims = new String(Base64.getUrlDecoder().decode(parts[0]), UTF_8);
    for (String changed : List.of(claims.replace("alice", "admin"), claims.replace("false", "true"),
        claims.replace("[]", "[\"ops\"]"), claims.replace("[]", "[null]"), claims.replace("\"alice\"", "null"), "{}",
        "{\"external\":true}", "null", "[]", "")) {
      assertEnded(sessions, Hmac.text(changed) + "." + parts[1]);
    }
    for (String token : List.of("", ".", "%.%", parts[0], parts[0] + ".", parts[0] + "." + parts[1] + "A")) {
      assertEnded(sessions, token);
    }
  }
}
