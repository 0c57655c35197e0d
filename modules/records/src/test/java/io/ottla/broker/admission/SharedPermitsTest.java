package io.ottla.broker.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.security.Caller;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class SharedPermitsTest {
  private static final Caller ALICE = Caller.user("alice", "127.0.0.1");
  private static final Caller BOB = Caller.user("bob", "127.0.0.1");

  private final SharedPermits permits = new SharedPermits(4);

  private List<CompletableFuture<Boolean>> request(Caller caller, int count) {
    return Stream.generate(() -> permits.request(caller)).limit(count).toList();
  }

  @Test
  void theQueuedRequestsOfOneUserDoNotBlockAnotherUser() {
    List<CompletableFuture<Boolean>> alice = request(ALICE, 5);
    List<CompletableFuture<Boolean>> bob = request(BOB, 2);
    assertThat(bob).map(CompletableFuture::isDone).containsExactly(true, false);

    permits.release(BOB);
    assertThat(bob.getLast()).isDone();
    permits.release(ALICE);
    assertThat(alice).map(CompletableFuture::isDone).containsExactly(true, true, true, true, false);
  }

  @Test
  void anonymousClientsUseAllPermitsAndATimedOutRequestTakesNone() {
    Caller anonymous = Caller.anonymous("127.0.0.1");
    assertThat(request(anonymous, 4)).allMatch(CompletableFuture::isDone);
    assertThat(permits.tryAcquire(ALICE, 0)).isFalse();

    permits.release(anonymous);
    assertThat(request(BOB, 2)).map(CompletableFuture::isDone).containsExactly(true, false);
  }
}
