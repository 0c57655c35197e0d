package io.ottla.broker.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.catalog.MetadataLog;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.wire.broker.LatencyReport;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class LatencyMonitorTest {
  private static final CompletableFuture<Boolean> DONE = CompletableFuture.completedFuture(true);

  private final MetadataLog log = MetadataLog.withBrokers(3);
  private long nowMs;
  private int flushes;
  private CompletableFuture<Boolean> flush = DONE;
  private CompletableFuture<Boolean> ping = DONE;
  private final LatencyMonitor monitor = new LatencyMonitor(1, () -> nowMs, Map.of("/a", () -> DONE, "/b", () -> {
    flushes++;
    return flush;
  }), peer -> peer.brokerId() == 3 ? ping : DONE);

  private LatencyReport after(long ms) {
    for (long left = ms; left > 0; left -= LatencyMonitor.TICK_MS) {
      monitor.tick(log.image());
      nowMs += LatencyMonitor.TICK_MS;
    }
    return Objects.requireNonNull(monitor.report());
  }

  @Test
  void nothingIsProbedWhileTheBrokerStarts() {
    monitor.tick(MetadataImage.EMPTY);
    assertThat(monitor.report()).isNull();
    assertThat(flushes).isZero();
  }

  @Test
  void anIdleBrokerFlushesOnceASecond() {
    assertThat(after(10_000)).isEqualTo(new LatencyReport(0, 0, 0, "/a", Map.of(2, 0L, 3, 0L)));
    assertThat(flushes).isEqualTo(10);
  }

  @Test
  void aRunningFlushOfOneOfTwoDisksIsReportedAndNotRepeated() {
    flush = new CompletableFuture<>();
    assertThat(after(4_000)).returns(4_000L, LatencyReport::flushMs).returns("/b", LatencyReport::directory);
    assertThat(flushes).isOne();
    flush.complete(true);
    assertThat(after(200).flushMs()).isZero();
  }

  @Test
  void aQuickFailureIsNoQuickResponse() {
    ping = CompletableFuture.failedFuture(new IOException("refused"));
    assertThat(after(4_000).peerMs()).isEqualTo(Map.of(2, 0L, 3, 4_000L));
    ping = DONE;
    assertThat(after(1_000).peerMs()).containsEntry(3, 0L);
  }

  @Test
  void onlyRepeatedPausesCount() {
    after(500);
    nowMs += 2_500;
    assertThat(after(500).pauseMs()).isZero();
    nowMs += 1_700;
    assertThat(after(500)).returns(1_600L, LatencyReport::pauseMs).returns(40, LatencyReport::pausedPercent);
    assertThat(after(2_000).pauseMs()).isZero();
  }
}
