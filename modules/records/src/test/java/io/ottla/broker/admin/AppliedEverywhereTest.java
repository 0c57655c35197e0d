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

/** A metadata change is acknowledged only after every active broker has applied it. */
class AppliedEverywhereTest {
  private final MetadataLog log = MetadataLog.withBrokers(3);
  private final Set<Integer> lagging = new HashSet<>();
  private final List<Integer> queried = new ArrayList<>();
  private final List<Long> pausedAtMs = new ArrayList<>();
  private long nowMs;
  private final AppliedEverywhere applied = new AppliedEverywhere(new View(), this::query, () -> nowMs);

  private CompletableFuture<Boolean> query(Endpoint at, long index, long maxWaitMs) {
    int broker = at.port() - 9_000;
    queried.add(broker);
    if (lagging.contains(broker)) {
      nowMs += maxWaitMs;
      return CompletableFuture.completedFuture(false);
    }
    return CompletableFuture.completedFuture(true);
  }

  @Test
  void everyOtherBrokerIsQueriedOnce() {
    applied.await(log.end());
    assertThat(queried).containsExactlyInAnyOrder(2, 3);
  }

  @Test
  void theWaitForALaggingBrokerEndsWhenItIsFenced() {
    lagging.add(3);
    fenceAfter(2_000);
    applied.await(log.end());
    assertThat(nowMs).isEqualTo(2_000);
    assertThat(queried).containsOnlyOnce(2);
  }

  @Test
  void theWaitIsBounded() {
    lagging.add(3);
    applied.await(log.end());
    assertThat(nowMs).isBetween(5_000L, 6_000L);
  }

  @Test
  void aPauseFollowsEachUnsuccessfulRetry() {
    lagging.add(3);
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
