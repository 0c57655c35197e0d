package io.ottla.broker.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.common.security.Caller;
import org.junit.jupiter.api.Test;

class UserLimitsTest {
  private static final Caller ALICE = Caller.user("alice", "10.0.0.1");
  private static final Caller BOB = Caller.user("bob", "10.0.0.1");

  private final UserLimits limits = new UserLimits(4, 4);

  private FakeTransport connect(Caller caller) {
    FakeTransport connection = new FakeTransport();
    limits.claim(caller, "CLIENT", connection);
    return connection;
  }

  @Test
  void aUserGetsHalfOfTheLongLivedRequestsFromAllAddressesTogether() {
    limits.beginLongLived(ALICE);
    limits.beginLongLived(Caller.user("alice", "10.0.0.2"));
    assertThatThrownBy(() -> limits.beginLongLived(ALICE)).isInstanceOf(ThrottledException.class)
        .hasMessageContaining("User:alice already has 2 waiting reads");
    limits.beginLongLived(BOB);
    limits.endLongLived(ALICE);
    limits.beginLongLived(ALICE);
    assertThatThrownBy(() -> limits.beginLongLived(ALICE)).isInstanceOf(ThrottledException.class);
  }

  @Test
  void aUserGetsHalfOfTheConnectionsOfEachListener() {
    FakeTransport first = connect(ALICE);
    connect(ALICE);
    assertThatThrownBy(() -> connect(ALICE)).isInstanceOf(TooManyConnectionsException.class);
    limits.claim(ALICE, "CLIENT", first); // another request on a connection that is already counted
    limits.claim(ALICE, "STRIMZI", new FakeTransport());
    connect(BOB);
    first.open = false;
    connect(ALICE);
    assertThatThrownBy(() -> connect(ALICE)).isInstanceOf(TooManyConnectionsException.class);
  }

  @Test
  void aSharedConnectionCountsForTheUserOfItsLatestRequest() {
    FakeTransport shared = connect(ALICE);
    connect(ALICE);
    connect(BOB);
    limits.claim(BOB, "CLIENT", shared);
    connect(ALICE);
    assertThatThrownBy(() -> connect(BOB)).isInstanceOf(TooManyConnectionsException.class);
  }

  @Test
  void anonymousClientsKeepTheFullLimits() {
    Caller anonymous = Caller.anonymous("10.0.0.1");
    for (int i = 0; i < 10; i++) {
      limits.beginLongLived(anonymous);
      connect(anonymous);
    }
    assertThat(limits.trackedConnections()).isZero();
  }

  @Test
  void closedConnectionsOfUsersThatNeverReturnAreForgotten() {
    for (int i = 0; i < 1_000; i++) {
      connect(Caller.user("user-" + i, "10.0.0.1")).open = false;
    }
    assertThat(limits.trackedConnections()).isLessThanOrEqualTo(4);
  }
}
