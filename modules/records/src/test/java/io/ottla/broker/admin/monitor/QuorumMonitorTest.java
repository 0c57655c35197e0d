package io.ottla.broker.admin.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.admin.monitor.ClusterEvent.QuorumChanged;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class QuorumMonitorTest {
  private final FakeNodes nodes = new FakeNodes();
  private final AtomicLong nowMs = new AtomicLong();
  private final QuorumMonitor monitor =
      new QuorumMonitor(nodes, List.of(new NodeQueries.Address("127.0.0.1", 1)), () -> "c1",
          new TermHistory(nowMs::get), nowMs::get);

  private void elect(int leader, long term, int... running) {
    nodes.status.clear();
    for (int id : running) {
      nodes.status.put(id,
          CompletableFuture.completedFuture(Statuses.of(id, id == leader ? "LEADER" : "FOLLOWER", term, leader)));
    }
  }

  private @Nullable QuorumChanged pollAfter(long ms) {
    nowMs.addAndGet(ms);
    return monitor.poll();
  }

  @BeforeEach
  void discoverTheVoters() {
    elect(1, 3, 1, 2, 3);
    assertThat(pollAfter(0)).as("before the discovered voters have responded").isNull();
    assertThat(pollAfter(QuorumMonitor.POLL_INTERVAL_MS)).isEqualTo(new QuorumChanged(3L, 1, List.of()));
  }

  @Test
  void streamsShareOneRoundOfQueriesPerInterval() {
    elect(2, 4, 2, 3);
    assertThat(pollAfter(QuorumMonitor.POLL_INTERVAL_MS - 1)).isEqualTo(new QuorumChanged(3L, 1, List.of()));
    assertThat(pollAfter(1)).isEqualTo(new QuorumChanged(4L, 2, List.of(1)));
  }

  @Test
  void aStalledLeaderDoesNotHideItsSuccessor() {
    elect(2, 4, 2, 3);
    nodes.status.put(1, new CompletableFuture<>());
    assertThat(pollAfter(QuorumMonitor.POLL_INTERVAL_MS)).extracting(QuorumChanged::term, QuorumChanged::leaderId)
        .containsExactly(4L, 2);
  }

  @Test
  void aControllerOfAnotherClusterIsUnreachable() {
    nodes.status.put(3, CompletableFuture.completedFuture(Statuses.starting(3, "other")));
    assertThat(pollAfter(QuorumMonitor.POLL_INTERVAL_MS)).isEqualTo(new QuorumChanged(3L, 1, List.of(3)));
  }

  @Test
  void responsesFromBeforeAPauseAreDiscarded() {
    nodes.status.put(3, new CompletableFuture<>());
    assertThat(pollAfter(QuorumMonitor.STALE_MS)).isNull();
  }
}
