package io.ottla.broker.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.lifecycle.BrokerState;
import io.ottla.broker.lifecycle.BrokerStatus;
import io.ottla.broker.lifecycle.HealthSource;
import io.ottla.broker.lifecycle.ProducerCounts;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** The latch that keeps a restarted broker out of service until its replicas are back. */
class BrokerHealthTest {
  private final AtomicReference<BrokerStatus> status = new AtomicReference<>(status(BrokerState.FENCED, 0));
  private final AtomicLong nowMs = new AtomicLong(5_000);
  private final List<String> hung = new ArrayList<>();
  private final HealthSource source = new HealthSource() {
    @Override
    public List<String> hungLogDirs() {
      return hung;
    }

    @Override
    public BrokerStatus status() {
      return status.get();
    }

    @Override
    public ProducerCounts producers() {
      return ProducerCounts.NONE;
    }

    @Override
    public OptionalLong heartbeatAgeMs() {
      return OptionalLong.empty();
    }
  };
  private final BrokerHealth health = new BrokerHealth(source, nowMs::get, false);

  private static BrokerStatus status(BrokerState state, int catchingUp) {
    return status(state, catchingUp, catchingUp);
  }

  private static BrokerStatus status(BrokerState state, int neverInSync, int catchingUp) {
    return new BrokerStatus(state, 7, state != BrokerState.RUNNING, true, 3, 3, 40, 42, 3, neverInSync, catchingUp, 1,
        0,
        new TreeMap<>());
  }

  @Test
  void aBrokerThatDoesNotYetKnowItsReplicasHasNotCaughtUp() {
    assertThat(health.isCaughtUp()).isFalse();
    assertThat(health.replicas().getStatus()).isEqualTo(BrokerHealth.CATCHING_UP);
  }

  @Test
  void itIsDoneWhenEveryReplicaWasInSyncOnceAndStaysSo() {
    status.set(status(BrokerState.RUNNING, 1));
    assertThat(health.readiness().getStatus()).isEqualTo(BrokerHealth.CATCHING_UP);
    status.set(status(BrokerState.RUNNING, 0));
    assertThat(health.readiness().getStatus().getCode()).isEqualTo("UP");
    status.set(status(BrokerState.RUNNING, 2));
    assertThat(health.readiness().getStatus().getCode()).isEqualTo("UP");
    assertThat(health.replicas().getStatus()).isEqualTo(BrokerHealth.DEGRADED);
  }

  @Test
  void aPartitionWithoutLeaderKeepsNoBrokerOutOfServiceUntilItHasOne() {
    status.set(status(BrokerState.RUNNING, 1, 0));
    assertThat(health.readiness().getStatus().getCode()).isEqualTo("UP");
    assertThat(health.replicas().getStatus()).isEqualTo(BrokerHealth.DEGRADED);
    status.set(status(BrokerState.RUNNING, 1, 1));
    assertThat(health.readiness().getStatus()).isEqualTo(BrokerHealth.CATCHING_UP);
  }

  @Test
  void patienceEndsAfterTenMinutes() {
    status.set(status(BrokerState.RUNNING, 1));
    nowMs.addAndGet(BrokerHealth.MAX_CATCH_UP_MS - 1);
    assertThat(health.isCaughtUp()).isFalse();
    nowMs.addAndGet(1);
    assertThat(health.isCaughtUp()).isTrue();
  }

  @Test
  void readinessSaysWhenTestsMayMakeTheBrokerDoWrong() {
    assertThat(health.readiness().getDetails()).doesNotContainKey("faults");
    assertThat(new BrokerHealth(source, nowMs::get, true).readiness().getDetails()).containsEntry("faults",
        "ENABLED");
  }

  @Test
  void aHungDirectoryIsReportedWithoutAVerdictAndFailsNoProbe() {
    status.set(status(BrokerState.RUNNING, 0));
    hung.add("/data");

    assertThat(health.logDirs().getStatus()).isEqualTo(BrokerHealth.DEGRADED);
    assertThat(health.logDirs().getDetails()).containsEntry("/data", "hung");
    assertThat(health.readiness().getStatus().getCode()).isEqualTo("UP");
    assertThat(health.loops().getStatus().getCode()).isEqualTo("UP");
  }
}
