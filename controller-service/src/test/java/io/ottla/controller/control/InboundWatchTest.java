package io.ottla.controller.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.controller.runtime.InboundWatch;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class InboundWatchTest {
  private final TestCluster cluster = TestCluster.withBrokers(3);
  private final InboundWatch watch = new InboundWatch(1, cluster.settings);
  private long nowMs = 100;

  /** Returns the times at which the controller resigns during 10 s without a further heartbeat. */
  private List<Long> resignations() {
    return LongStream.iterate(nowMs, atMs -> atMs + 100).limit(100)
        .filter(atMs -> watch.shouldResign(true, cluster.image(), 0, atMs)).boxed().toList();
  }

  @Test
  void theControllerResignsOnceBeforeTheSessionsExpire() {
    assertThat(resignations()).containsExactly(2_000L);
  }

  @Test
  void aSuccessorThatHasNeverHeardFromTheBrokersStays() {
    watch.shouldResign(false, cluster.image(), 0, 50);
    assertThat(resignations()).isEmpty();
  }

  @Test
  void itsOwnPauseIsNoSilence() {
    nowMs = 2_500;
    assertThat(resignations()).containsExactly(4_500L);
  }

  @Test
  void oneSilentBrokerIsNoEvidence() {
    cluster.kill(3);
    assertThat(resignations()).isEmpty();
  }
}
