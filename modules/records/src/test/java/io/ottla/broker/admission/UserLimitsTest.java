package io.ottla.broker.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.admission.UserLimits.TooManyConnectionsException;
import io.ottla.common.security.Caller;
import org.junit.jupiter.api.Test;

class UserLimitsTest {
  private static final Caller ALICE = Caller.user("alice", "10.0.0.1");
  private static final Caller BOB = Caller.user("bob", "10.0.0.1");

  private final UserLimits limits = new UserLimits(4, 4);

  private static final class FakeConnection implements UserLimits.Connection {
    boolean open = true;

    @Override
    public boolean isOpen() {
      return open;
    }
  }

  private FakeConnection connect(Caller caller) {
    FakeConnection connection = new FakeConnection();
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
    FakeConnection first = connect(ALICE);
    connect(ALICE);
    assertThatThrownBy(() -> connect(ALICE)).isInstanceOf(TooManyConnectionsException.class);
    limits.claim(ALICE, "CLIENT", first); // another request on a connection that is already counted
    limits.claim(ALICE, "STRIMZI", new FakeConnection());
    connect(BOB);
    first.open = false;
    connect(ALICE);
    assertThatThrownBy(() -> connect(ALICE)).isInstanceOf(TooManyConnectionsException.class);
  }

  @Test
  void aSharedConnectionCountsForTheUserOfItsLatestRequest() {
    FakeConnection shared = connect(ALICE);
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
