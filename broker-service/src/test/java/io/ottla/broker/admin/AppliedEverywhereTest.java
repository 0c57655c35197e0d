package io.ottla.broker.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.catalog.MetadataLog;
import io.ottla.broker.catalog.MetadataLogView;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord.BrokerChange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A change is acknowledged when every broker in service has it. */
class AppliedEverywhereTest {
  private final MetadataLog log = MetadataLog.withBrokers(3);
  private final Set<Integer> behind = new HashSet<>();
  private final List<Integer> asked = new ArrayList<>();
  private final List<Long> pausedAtMs = new ArrayList<>();
  private long nowMs;
  private final AppliedEverywhere applied = new AppliedEverywhere(new View(), this::ask, () -> nowMs);

  private CompletableFuture<Boolean> ask(Endpoint at, long index, long maxWaitMs) {
    int broker = at.port() - 9_000;
    asked.add(broker);
    if (behind.contains(broker)) {
      nowMs += maxWaitMs;
      return CompletableFuture.completedFuture(false);
    }
    return CompletableFuture.completedFuture(true);
  }

  @Test
  void everyOtherBrokerIsAskedOnce() {
    applied.await(log.end());
    assertThat(asked).containsExactlyInAnyOrder(2, 3);
  }

  @Test
  void whoDoesNotAnswerIsWaitedForUntilItIsFenced() {
    behind.add(3);
    fenceAfter(2_000);
    applied.await(log.end());
    assertThat(nowMs).isEqualTo(2_000);
    assertThat(asked).containsOnlyOnce(2);
  }

  @Test
  void theWaitIsBounded() {
    behind.add(3);
    applied.await(log.end());
    assertThat(nowMs).isBetween(5_000L, 6_000L);
  }

  @Test
  void aPauseFollowsEachUnsuccessfulRetry() {
    behind.add(3);
    fenceAfter(2_000);
    applied.await(log.end());
    assertThat(pausedAtMs).containsExactly(1_000L, 1_500L, 2_000L);
  }

  private long fencedAtMs = Long.MAX_VALUE;

  private void fenceAfter(long ms) {
    fencedAtMs = ms;
  }

  private final class View extends MetadataLogView {
    View() {
      super(1, log);
    }

    @Override
    public void pauseUntilChanged(MetadataImage seen, Duration pause) {
      pausedAtMs.add(nowMs);
    }

    @Override
    public MetadataImage image() {
      if (nowMs >= fencedAtMs) {
        fencedAtMs = Long.MAX_VALUE;
        log.add(BrokerChange.fence(3, log.image().broker(3).orElseThrow().brokerEpoch()));
      }
      return log.image();
    }
  }
}
