package io.ottla.broker.kafka;

import static io.ottla.broker.kafka.TestClient.apiVersions;
import static io.ottla.broker.kafka.TestClient.handshake;
import static io.ottla.broker.kafka.TestClient.token;
import static io.ottla.broker.kafka.TestHandlers.principal;
import static io.ottla.broker.kafka.TestServer.SECRET;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData.AlterUserScramCredentialsResult;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AlterUserScramCredentialsResponse;
import org.apache.kafka.common.requests.SaslAuthenticateResponse;
import org.apache.kafka.common.requests.SaslHandshakeResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class KafkaAuthenticationTest {
  static final Map<String, String> BEARER = Map.of("authentication.mechanisms", "bearer",
      "sasl.oauthbearer.expected.issuer", "issuer", "sasl.oauthbearer.expected.audience", "ottla",
      "sasl.oauthbearer.jwks.endpoint.url", "https://127.0.0.1:1/keys");

  private final TestHandlers handlers = new TestHandlers();
  private final TestServer server = new TestServer(BEARER, handlers.apis());

  @AfterEach
  void stop() {
    server.close();
  }

  @Test
  void beforeAuthenticationOnlyApiVersionsAndSaslAreServed() throws IOException {
    try (TestClient none = server.connect(); TestClient halfway = server.connect()) {
      assertThat(none.call(apiVersions("test"), 3).errorCounts()).containsOnlyKeys(Errors.NONE);
      none.write(TestClient.announcement(ApiKeys.PRODUCE, 9, 1 << 20));
      halfway.call(handshake("PLAIN"), 1);
      halfway.send(new MetadataRequestData(), 9);

      assertThat(List.of(none.isClosedByServer(), halfway.isClosedByServer())).containsOnly(true);
      assertThat(server.closed(CloseReason.NOT_AUTHENTICATED)).isEqualTo(2);
      assertThat(server.meters.find("ottla.kafka.client.connections").tag("software", "test").gauge()).isNull();
    }
  }

  @Test
  void anAddressGetsHalfOfTheConnectionsUntilTheyAuthenticate() throws IOException {
    List<TestClient> silent = new ArrayList<>();
    try {
      for (int i = 0; i < 50; i++) {
        silent.add(server.connect());
      }
      try (TestClient excess = server.connect()) {
        assertThat(excess.isClosedByServer()).isTrue();
      }
      silent.getFirst().authenticate("alice-key", SECRET);
      try (TestClient next = server.connect()) {
        assertThat(next.call(apiVersions("test"), 3).errorCounts()).containsOnlyKeys(Errors.NONE);
      }
      assertThat(server.closed(CloseReason.CONNECTION_LIMIT)).isOne();
    } finally {
      for (TestClient client : silent) {
        client.close();
      }
    }
  }

  @Test
  void aClientThatDoesNotAuthenticateInTimeIsDisconnected() throws IOException {
    try (TestClient slow = server.connect(); TestClient alice = server.connect()) {
      alice.authenticate("alice-key", SECRET);

      server.advance(KafkaConnection.AUTHENTICATION_TIMEOUT_MS + 1);

      assertThat(slow.isClosedByServer()).isTrue();
      assertThat(principal(alice.metadata())).isEqualTo("User:alice");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"\0alice-key\0wrong", "bob\0alice-key\0" + SECRET, "alice-key"})
  void anInvalidPlainMessageGetsAnErrorAndEndsTheConnection(String message) throws IOException {
    try (TestClient client = server.connect()) {
      client.call(handshake("PLAIN"), 1);

      assertThat(client.call(token(message), 0).errorCounts()).containsOnlyKeys(Errors.SASL_AUTHENTICATION_FAILED);
      assertThat(client.isClosedByServer()).isTrue();
      assertThat(server.meters.get("ottla.auth").tags("mechanism", "basic", "result", "failure").counter().count())
          .isOne();
    }
  }

  @Test
  void anUnknownMechanismOrAMissingHandshakeIsAnError() throws IOException {
    try (TestClient unknown = server.connect(); TestClient hasty = server.connect()) {
      SaslHandshakeResponse response = (SaslHandshakeResponse) unknown.call(handshake("GSSAPI"), 1);

      assertThat(response.error()).isEqualTo(Errors.UNSUPPORTED_SASL_MECHANISM);
      assertThat(response.enabledMechanisms()).contains("PLAIN", "OAUTHBEARER");
      assertThat(hasty.call(token("\0alice-key\0" + SECRET), 2).errorCounts())
          .containsOnlyKeys(Errors.ILLEGAL_SASL_STATE);
    }
  }

  @Test
  void afterVersionZeroOfTheHandshakeTokensHaveNoHeader() throws IOException {
    byte[] token = ("\0alice-key\0" + SECRET).getBytes(StandardCharsets.UTF_8);
    try (TestClient client = server.connect()) {
      client.call(handshake("PLAIN"), 0);
      client.write(ByteBuffer.allocate(4 + token.length).putInt(token.length).put(token).array());

      assertThat(client.readFrame().remaining()).isZero();
      assertThat(principal(client.metadata())).isEqualTo("User:alice");
    }
  }

  @Test
  void aRejectedBearerTokenFailsAfterTheClientHasAcknowledgedTheChallenge() throws IOException {
    try (TestClient good = server.connect(); TestClient impostor = server.connect()) {
      good.call(handshake("OAUTHBEARER"), 1);
      good.call(token("n,a=alice,\1auth=Bearer alice-key." + SECRET + "\1extension=ignored\1\1"), 2);
      assertThat(principal(good.metadata())).isEqualTo("User:alice");

      impostor.call(handshake("OAUTHBEARER"), 1);
      SaslAuthenticateResponse challenge =
          (SaslAuthenticateResponse) impostor.call(token("n,a=bob,\1auth=Bearer alice-key." + SECRET + "\1\1"), 2);
      assertThat(challenge.saslAuthBytes()).asString(StandardCharsets.UTF_8).contains("invalid_token");
      assertThat(impostor.call(token("\1"), 2).errorCounts()).containsOnlyKeys(Errors.SASL_AUTHENTICATION_FAILED);
    }
  }

  @Test
  void aClientMayReauthenticateOnlyAsTheSameUser() throws IOException {
    try (TestClient client = server.connect()) {
      assertThat(client.authenticate("bob-key", SECRET).sessionLifetimeMs()).isPositive();
      assertThat(client.authenticate("bob-key", SECRET).error()).isEqualTo(Errors.NONE);
      assertThat(principal(client.metadata())).isEqualTo("User:bob");

      assertThat(client.authenticate("alice-key", SECRET).errorMessage()).contains("Cannot re-authenticate");
      assertThat(client.isClosedByServer()).isTrue();
    }
  }

  @Test
  void revokedOrExpiredCredentialsEndTheConnection() throws Exception {
    try (TestClient busy = server.connect(); TestClient waiting = server.connect(); TestClient bob = server.connect()) {
      assertThat(busy.authenticate("alice-key", SECRET).sessionLifetimeMs()).isZero();
      waiting.authenticate("alice-key", SECRET);
      bob.authenticate("bob-key", SECRET);
      waiting.send(new FetchRequestData(), 12);
      handlers.next();

      server.disableAlice();
      busy.send(new MetadataRequestData(), 9);
      assertThat(busy.isClosedByServer()).isTrue();
      server.advance(1);
      assertThat(waiting.isClosedByServer()).isTrue();
      assertThat(principal(bob.metadata())).isEqualTo("User:bob");

      server.advance(TestServer.BOB_EXPIRES_MS);
      assertThat(bob.isClosedByServer()).isTrue();
      assertThat(server.closed(CloseReason.CREDENTIALS_INVALID)).isEqualTo(3);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"NONE", "SASL_AUTHENTICATION_FAILED"})
  void aClientThatChangesItsOwnCredentialGetsTheResponseBeforeItIsDisconnected(Errors nextUser) throws Exception {
    AlterUserScramCredentialsResponseData response = new AlterUserScramCredentialsResponseData()
        .setResults(List.of(new AlterUserScramCredentialsResult().setUser("alice"),
            new AlterUserScramCredentialsResult().setUser("bob").setErrorCode(nextUser.code())));
    try (TestClient client = server.connect()) {
      client.authenticate("alice-key", SECRET);
      client.send(new AlterUserScramCredentialsRequestData(), 0);
      TestHandlers.Started change = handlers.next();

      server.disableAlice();
      server.advance(1);
      change.response().complete(new AlterUserScramCredentialsResponse(response));

      assertThat(client.receive().data()).isEqualTo(response);
      client.send(new MetadataRequestData(), 9);
      assertThat(client.isClosedByServer()).isTrue();
    }
  }

  @Test
  void oneUserGetsHalfOfTheConnections() throws IOException {
    List<TestClient> clients = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      clients.add(server.connect());
      clients.getLast().authenticate("alice-key", SECRET);
    }
    try (TestClient alice = server.connect(); TestClient bob = server.connect()) {
      alice.call(handshake("PLAIN"), 1);
      alice.send(token("\0alice-key\0" + SECRET), 2);

      assertThat(alice.isClosedByServer()).isTrue();
      assertThat(bob.authenticate("bob-key", SECRET).error()).isEqualTo(Errors.NONE);
    }
    for (TestClient client : clients) {
      client.close();
    }
  }

  @Test
  void whileAnonymousClientsAreAllowedSaslIsOptionalButCannotStartLater() throws IOException {
    try (TestServer mixed =
        new TestServer(Map.of("authentication.mechanisms", "basic", "allow.anonymous", "true"), handlers.apis());
        TestClient anonymous = mixed.connect();
        TestClient alice = mixed.connect()) {
      alice.authenticate("alice-key", SECRET);

      assertThat(principal(alice.metadata())).isEqualTo("User:alice");
      assertThat(principal(anonymous.metadata())).isEqualTo("User:ANONYMOUS");
      assertThat(anonymous.call(handshake("PLAIN"), 1).errorCounts()).containsOnlyKeys(Errors.ILLEGAL_SASL_STATE);
    }
  }
}
