package io.ottla.broker.http.outbound;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.http.outbound.ActiveController.Address;
import io.ottla.common.wire.LeaderAddress;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** What is believed of who the active controller is. */
class ActiveControllerTest {
  private static final Address A = new Address("a", 1);
  private static final Address B = new Address("b", 2);

  private final ActiveController active = new ActiveController();

  private static LeaderAddress hint(Address at, long term) {
    return new LeaderAddress(0, term, at.host(), at.port());
  }

  @Test
  void theNewestTermIsBelieved() {
    active.onLeaderHint(hint(A, 4));
    active.onLeaderHint(hint(B, 5));
    active.onLeaderHint(hint(A, 4));
    active.onLeaderHint(null);
    assertThat(active.address()).isEqualTo(B);
  }

  /** Followers go on naming the leader that has just died. */
  @Test
  void aLeaderThatCouldNotBeReachedIsNotBelievedAgainInItsTerm() {
    active.onLeaderHint(hint(A, 4));
    active.failed(A);
    CompletableFuture<Void> news = active.nextChange();
    active.onLeaderHint(hint(A, 4));
    assertThat(active.address()).isNull();
    assertThat(news).isNotDone();
    active.onLeaderHint(hint(A, 5));
    assertThat(active.address()).as("elected again").isEqualTo(A);
    assertThat(news).isDone();
  }

  @Test
  void norIsItWhenTheSuccessorAnsweredBeforeItsTermIsKnown() {
    active.onLeaderHint(hint(A, 4));
    active.failed(A);
    active.onResponse(B);
    active.onLeaderHint(hint(A, 4));
    assertThat(active.address()).isEqualTo(B);
    active.termSeen(5);
    active.onLeaderHint(hint(new Address("c", 3), 4));
    assertThat(active.address()).as("outdated").isEqualTo(B);
  }

  @Test
  void anAnswerIsBelievedWhateverWasDoubted() {
    active.onLeaderHint(hint(A, 4));
    active.failed(A);
    active.onResponse(A);
    assertThat(active.address()).isEqualTo(A);
    assertThat(active.isElsewhere(A)).isFalse();
    assertThat(active.isElsewhere(B)).isTrue();
  }

  @Test
  void onlyTheOneThatIsKnownCanFail() {
    active.onLeaderHint(hint(A, 4));
    active.failed(B);
    assertThat(active.address()).isEqualTo(A);
    active.failed(A);
    assertThat(active.isElsewhere(B)).as("nobody is known").isFalse();
  }

  @Test
  void newsComesOnceAndOnlyWhenSomethingChanged() {
    active.onResponse(A);
    long changes = active.changes();
    CompletableFuture<Void> news = active.nextChange();
    active.onResponse(A);
    active.onLeaderHint(hint(A, 9));
    assertThat(news).isNotDone();
    assertThat(active.changes()).isEqualTo(changes);
    active.onResponse(B);
    assertThat(news).isDone();
    assertThat(active.nextChange()).isNotDone();
  }

  @Test
  void oneSearchesAtATime() {
    assertThat(active.trySearch()).isTrue();
    assertThat(active.trySearch()).isFalse();
    active.endSearch();
    assertThat(active.trySearch()).isTrue();
  }
}
