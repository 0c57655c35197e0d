package io.ottla.common.security.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.ottla.common.config.Role;
import io.ottla.common.random.RandomSource;
import io.ottla.formats.security.CallerSession;
import io.ottla.formats.security.CallerSession.Signature;
import io.ottla.formats.security.Hmac;
import io.ottla.formats.security.NodeSecret;
import io.ottla.formats.security.NodeSecrets;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Sessions between two nodes, without a wire between them. */
class SessionTest {
  private static final String VOTE = "/raft/v1/vote";
  private static final byte[] BODY = "{\"term\":7}".getBytes(StandardCharsets.UTF_8);

  private final Random chance = new Random(1);
  private final RandomSource random = new RandomSource() {
    @Override
    public int nextInt(int bound) {
      return chance.nextInt(bound);
    }

    @Override
    public long nextLong() {
      return chance.nextLong();
    }
  };
  private final ServedSessions served = new ServedSessions(random);

  private static String secret(char letter) {
    return String.valueOf(letter).repeat(32);
  }

  /** Letters stand for secrets. */
  private static List<NodeSecret> secrets(String letters) {
    return letters.isEmpty()
        ? List.of()
        : NodeSecret.parse(String.join("\n", letters.chars().mapToObj(one -> secret((char) one)).toList()));
  }

  private static NodeSecrets broker(String letters) {
    return new NodeSecrets(List.of(), secrets(letters));
  }

  private static NodeSecrets controller() {
    return new NodeSecrets(secrets("c"), secrets("b"));
  }

  private CallerSession begin(ServedSessions at, NodeSecrets callee, NodeSecrets caller) throws NodeAuthException {
    CallerSession.Hello hello = CallerSession.Hello.of(caller, random.nextUuid().toString(), "");
    CallerSession session = hello.complete(at.begin(callee, "", hello.text(), 0));
    assertThat(session).isNotNull();
    return session;
  }

  private ServedSessions.Call check(NodeSecrets secrets, Signature signature) throws NodeAuthException {
    return served.check(secrets, "POST", VOTE, signature.text(), 0);
  }

  private static void assertRefused(NodeAuthFailure reason, ThrowingCallable call) {
    assertThatExceptionOfType(NodeAuthException.class).isThrownBy(call)
        .satisfies(refusal -> assertThat(refusal.reason()).isEqualTo(reason));
  }

  @Test
  void bothSidesProveThatTheyKnowTheSecret() throws Exception {
    Signature signature = begin(served, controller(), controller()).sign("POST", VOTE, BODY);
    ServedSessions.Call call = check(controller(), signature);
    call.requireBody(BODY);
    assertThat(call.role()).isEqualTo(Role.CONTROLLER);
    assertThat(signature.verifyResponse(call.signResponse(200, BODY), 200, BODY)).isTrue();
    assertThat(signature.verifyResponse(call.signResponse(200, BODY), 503, BODY)).isFalse();
    assertThat(signature.verifyResponse(call.signResponse(200, BODY), 200, new byte[1])).isFalse();
    assertThat(signature.verifyResponse(call.signResponse(200, null), 200, BODY)).as("too large to be signed").isTrue();
    assertThat(signature.verifyResponse("", 200, BODY)).isFalse();
  }

  @Test
  void aPeerThatDoesNotKnowTheSecretGetsNoCall() {
    CallerSession.Hello hello = CallerSession.Hello.of(broker("b"), "nonce", "");
    for (String answer : List.of("", "id", "id.", ".", "id." + Hmac.of(secrets("x").getFirst().key(), "welcome"))) {
      assertThat(hello.complete(answer)).as(answer).isNull();
    }
  }

  @Test
  void aBrokersSessionIsNoControllers() throws Exception {
    CallerSession session = begin(served, controller(), broker("b"));
    assertThat(check(controller(), session.sign("POST", VOTE, BODY)).role()).isEqualTo(Role.BROKER);
  }

  @Test
  void whatWasChangedOnTheWayIsRefused() throws Exception {
    CallerSession session = begin(served, controller(), controller());
    String good = session.sign("POST", VOTE, BODY).text();
    String[] parts = good.split("\\.");
    assertRefused(NodeAuthFailure.BAD_MAC, () -> served.check(controller(), "GET", VOTE, good, 0));
    assertRefused(NodeAuthFailure.BAD_MAC, () -> served.check(controller(), "POST", VOTE + "?x=1", good, 0));
    assertRefused(NodeAuthFailure.BAD_MAC, () -> served.check(controller(), "POST", VOTE,
        String.join(".", parts[0], "2", parts[2], parts[3]), 0));
    assertRefused(NodeAuthFailure.BAD_MAC, () -> served.check(controller(), "POST", VOTE,
        String.join(".", parts[0], parts[1], Hmac.digest(new byte[1]), parts[3]), 0));
    assertRefused(NodeAuthFailure.NO_CREDENTIAL, () -> served.check(controller(), "POST", VOTE, "", 0));
    assertRefused(NodeAuthFailure.UNKNOWN_SESSION, () -> served.check(controller(), "POST", VOTE, "a.1.b.c", 0));
    ServedSessions.Call call = served.check(controller(), "POST", VOTE, good, 0);
    assertRefused(NodeAuthFailure.BAD_MAC, () -> call.requireBody(new byte[1]));
  }

  /** Many requests are under way at once, and come in any order; whoever listens can send them again. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void eachRequestPassesOnceInWhateverOrder(long seed) throws Exception {
    CallerSession session = begin(served, broker("b"), broker("b"));
    Random order = new Random(seed);
    Set<Long> passed = new HashSet<>();
    List<Signature> underWay = new ArrayList<>(); // the oldest first
    int sent = 0;
    while (sent < 12_000 || !underWay.isEmpty()) {
      if (sent < 12_000 && order.nextInt(100) < 60) {
        underWay.add(session.sign("POST", VOTE, BODY));
        sent++;
      } else if (!underWay.isEmpty()) {
        boolean late = sent - underWay.getFirst().number() > ReplayWindow.SIZE - 100;
        Signature next = underWay.remove(late ? 0 : order.nextInt(underWay.size()));
        assertThat(passed.add(check(broker("b"), next).number())).isTrue();
        if (order.nextInt(10) == 0) {
          assertRefused(NodeAuthFailure.REPLAY, () -> check(broker("b"), next));
        }
      }
    }
    assertThat(passed).hasSize(sent);
  }

  @Test
  void aRequestThatIsFarBehindOthersIsTakenForAReplay() throws Exception {
    CallerSession session = begin(served, broker("b"), broker("b"));
    Signature late = session.sign("POST", VOTE, BODY);
    for (int i = 1; i < ReplayWindow.SIZE; i++) {
      session.sign("POST", VOTE, BODY);
    }
    check(broker("b"), session.sign("POST", VOTE, BODY));
    assertRefused(NodeAuthFailure.REPLAY, () -> check(broker("b"), late));
  }

  @Test
  void aNodeThatStartedAgainKnowsNoSession() throws Exception {
    CallerSession old = begin(new ServedSessions(random), broker("b"), broker("b"));
    assertRefused(NodeAuthFailure.UNKNOWN_SESSION, () -> check(broker("b"), old.sign("POST", VOTE, BODY)));
    check(broker("b"), begin(served, broker("b"), broker("b")).sign("POST", VOTE, BODY));
  }

  @Test
  void sessionsEndAfterAnHour() throws Exception {
    CallerSession session = begin(served, broker("b"), broker("b"));
    served.check(broker("b"), "POST", VOTE, session.sign("POST", VOTE, BODY).text(), 3_600_000);
    assertRefused(NodeAuthFailure.UNKNOWN_SESSION,
        () -> served.check(broker("b"), "POST", VOTE, session.sign("POST", VOTE, BODY).text(), 3_600_001));
  }

  /** At every step of a rotation some nodes have taken it and others not yet. */
  @ParameterizedTest
  @CsvSource({"o, o", "o, on", "on, o", "on, on", "on, no", "no, on", "no, no", "no, n", "n, no", "n, n", "o, no"})
  void nodesKnowEachOtherDuringARotation(String caller, String callee) throws Exception {
    check(broker(callee), begin(served, broker(callee), broker(caller)).sign("POST", VOTE, BODY));
  }

  @Test
  void theSessionsOfASecretEndWithIt() throws Exception {
    CallerSession session = begin(served, broker("on"), broker("o"));
    check(broker("no"), session.sign("POST", VOTE, BODY));
    assertRefused(NodeAuthFailure.UNKNOWN_SESSION, () -> check(broker("n"), session.sign("POST", VOTE, BODY)));
    assertRefused(NodeAuthFailure.BAD_MAC, () -> begin(served, broker("n"), broker("o")));
  }

  @ParameterizedTest
  @CsvSource({"'', '', true", "a, '', true", "'', a, true", "a, a, true", "a, b, false"})
  void theSameSecretInAnotherClusterIsNotEnough(String caller, String callee, boolean allowed) throws Exception {
    String hello = CallerSession.Hello.of(broker("b"), "nonce", caller).text();
    if (allowed) {
      served.begin(broker("b"), callee, hello, 0);
    } else {
      assertRefused(NodeAuthFailure.CLUSTER_ID, () -> served.begin(broker("b"), callee, hello, 0));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", ".", "..", "...", "a.b", "a.b.c.d.e.f"})
  void nonsenseBeginsNoSession(String hello) {
    assertThatExceptionOfType(NodeAuthException.class)
        .isThrownBy(() -> served.begin(controller(), "", hello, 0));
  }

  @Test
  void aFileHoldsOneSecretOrTwo() {
    assertThat(NodeSecret.parse("\n  " + secret('a') + "  \r\n\n" + secret('b')))
        .isEqualTo(NodeSecret.parse(secret('a') + "\n" + secret('b') + "\n")).hasSize(2);
    assertThat(NodeSecret.parse(secret('a')).toString()).isEqualTo("[***]");
    assertThatIllegalArgumentException().isThrownBy(() -> NodeSecret.parse("\n")).withMessageContaining("0 secrets");
    assertThatIllegalArgumentException().isThrownBy(() -> secrets("abc")).withMessageContaining("3 secrets");
    assertThatIllegalArgumentException().isThrownBy(() -> NodeSecret.parse("short")).withMessageContaining("openssl");
  }
}
