package io.ottla.broker.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.catalog.CatalogOf;
import io.ottla.broker.catalog.MetadataLog;
import io.ottla.common.time.TimeInterval;
import io.ottla.common.wire.broker.HeartbeatResponse;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class HeartbeatLoopTest {
  private static final int SESSION_MS = 3_000;
  private static final long TRUE_MS = 1_800_000_000_000L;
  private static final long DAY_MS = 24 * 60 * 60_000L;

  private long nowMs;
  private final BrokerClock clock = new BrokerClock(() -> nowMs, () -> TRUE_MS + nowMs - 8 * DAY_MS, List.of());
  private final BrokerSession session =
      new BrokerSession(1, SESSION_MS, clock, clock::wallMs, new CatalogOf(MetadataLog.withBrokers(1)).catalog());

  private HeartbeatLoop start() {
    return start(() -> {
      throw new AssertionError("the test delivers the responses itself");
    });
  }

  private HeartbeatLoop start(Callable<HeartbeatResponse> responses) {
    session.joined("cluster");
    session.registered(1);
    ControllerCalls controllers = (ControllerCalls) Proxy.newProxyInstance(getClass().getClassLoader(),
        new Class<?>[] {ControllerCalls.class}, (_, _, _) -> responses.call());
    return new HeartbeatLoop(session, controllers, clock, 750, () -> 1, () -> true, () -> StorageReport.NONE,
        () -> null, _ -> {});
  }

  private void respond(HeartbeatLoop loop, long term, @Nullable TimeInterval clocks) {
    loop.onResponse(session.now(), new HeartbeatResponse(true, false, true, term, 1, clocks));
  }

  @Test
  void aNewBrokerStaysFencedUntilTheOtherClocksCorrectItsOwn() {
    HeartbeatLoop loop = start();
    assertThat(loop.request().wantFence()).isTrue();
    respond(loop, 1, null);
    assertThat(loop.request().wantFence()).isTrue();

    respond(loop, 1, TimeInterval.exactly(TRUE_MS));
    assertThat(loop.request().wantFence()).isFalse();
    assertThat(clock.forRecords()).isEqualTo(TRUE_MS);

    respond(loop, 2, null);
    assertThat(loop.request().wantFence()).as("a new controller does not fence it again").isFalse();
  }

  @Test
  void theWaitEndsWhenOneControllerHasMissedMostBrokersForASessionTimeout() {
    HeartbeatLoop loop = start();
    respond(loop, 1, null);
    nowMs += SESSION_MS;
    respond(loop, 2, null);
    assertThat(loop.request().wantFence()).isTrue();

    nowMs += SESSION_MS;
    respond(loop, 2, null);
    assertThat(loop.request().wantFence()).isFalse();
  }

  @Test
  void aBrokerThatKnowsTheTimeDoesNotWait() {
    clock.onClocksCompared(TimeInterval.exactly(TRUE_MS), nowMs);
    assertThat(start().request().wantFence()).isFalse();
  }

  @Test
  void aQueryOfTheCommitIndexWaitsForAHeartbeatThatStartsAfterIt() throws InterruptedException {
    AtomicLong commitIndex = new AtomicLong();
    HeartbeatLoop loop = start(() -> new HeartbeatResponse(true, false, true, 1, commitIndex.get(), null));
    assertThat(loop.fetchCommitIndex(1)).isEqualTo(HeartbeatLoop.NO_RESPONSE);
    try (loop) {
      loop.start();
      for (int i = 0; i < 20; i++) {
        long expected = commitIndex.incrementAndGet();
        assertThat(loop.fetchCommitIndex(60_000)).isEqualTo(expected);
      }
    }
    assertThat(loop.fetchCommitIndex(Long.MAX_VALUE)).isEqualTo(HeartbeatLoop.NO_RESPONSE);
    assertThat(loop.awaitControlledShutdown(Long.MAX_VALUE)).isFalse();
  }
}
