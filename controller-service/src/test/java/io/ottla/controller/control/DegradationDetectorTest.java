package io.ottla.controller.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a verdict starts and ends. */
class DegradationDetectorTest {
  private final ReportingCluster world = new ReportingCluster(3);

  private void assertNoVerdict() {
    world.pass(30_000);
    assertThat(world.cluster.causes).noneMatch(cause -> cause.kind() == Cause.Kind.BROKER_DEGRADED);
  }

  private long secondsUntilRecovery() {
    world.flushMs.clear();
    long startMs = world.cluster.nowMs;
    while (!world.verdict().isEmpty() && world.cluster.nowMs - startMs < 700_000) {
      world.pass(250);
    }
    return Math.round((world.cluster.nowMs - startMs) / 1_000.0);
  }

  @Test
  void aSlowDiskIsDegradedAfterThreeSeconds() {
    world.flushMs.put(3, 410L);
    world.pass(2_750);
    assertThat(world.verdict()).isEmpty();
    world.pass(1_250);
    assertThat(world.verdict())
        .isEqualTo("broker 3 is degraded: flushes in /data take 410 ms, and 2 ms on other brokers");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {"400|round trips to it take 400 ms, and 2 ms between other brokers",
      "4000|other brokers get no response at its internal address"})
  void twoPeersReportABadLink(int ms, String reason) {
    world.roundTripMs = (from, to) -> from == 3 || to == 3 ? ms : 2;
    world.pass(4_000);
    assertThat(world.verdict()).isEqualTo("broker 3 is degraded: " + reason);
  }

  @Test
  void pausesAreNamedInsteadOfTheirEffects() {
    world.pauseMs.put(3, 1_500L);
    world.degrade(3);
    assertThat(world.verdict()).endsWith("it pauses repeatedly for 1500 ms, and other brokers for 2 ms");
  }

  @Test
  void occasionalPausesAreNoFault() {
    world.pauseMs.put(3, 200L);
    assertNoVerdict();
  }

  @Test
  void allDisksAreSlow() {
    world.flushMs.putAll(Map.of(1, 100L, 2, 300L, 3, 900L));
    assertNoVerdict();
  }

  @Test
  void twoOfThreeDisksAreSlow() {
    world.flushMs.putAll(Map.of(2, 400L, 3, 400L));
    assertNoVerdict();
  }

  @Test
  void allBrokersAreShortOfCpu() {
    world.pauseMs.putAll(Map.of(1, 150L, 2, 200L, 3, 900L));
    world.roundTripMs = (_, to) -> 100 * to;
    assertNoVerdict();
  }

  @Test
  void aBrokerWithMostOfTheTrafficOrWithABacklogHasSpikes() {
    for (int spike = 0; spike < 20; spike++) {
      world.flushMs.put(3, 500L);
      world.pass(2_000);
      world.flushMs.put(3, 90L);
      world.pass(500);
    }
    assertNoVerdict();
  }

  @Test
  void onlyTheLinkBetweenTwoBrokersIsBad() {
    world.roundTripMs = (from, to) -> from + to == 5 ? 4_000 : 2;
    assertNoVerdict();
  }

  @Test
  void oneBrokerBlamesBothPeers() {
    world.roundTripMs = (from, _) -> from == 1 ? 4_000 : 2;
    assertNoVerdict();
  }

  @Test
  void aSingleBrokerIsNoOutlier() {
    ReportingCluster single = new ReportingCluster(1);
    single.flushMs.put(1, 9_000L);
    single.pass(10_000);
    assertThat(single.verdict()).isEmpty();
  }

  @Test
  void aRestartEndsTheVerdictAndHasTimeToWarmUp() {
    world.degrade(3);
    world.cluster.kill(3);
    world.cluster.join(3);
    world.pass(17_000);
    assertThat(world.verdict()).isEmpty();
    world.degrade(3);
  }

  @Test
  void evidenceThatSpansAPauseOfTheControllerIsDiscarded() {
    world.flushMs.put(3, 410L);
    world.pass(1_500);
    world.cluster.nowMs += 2_000;
    world.pass(1_000);
    assertThat(world.verdict()).isEmpty();
    world.degrade(3);
  }

  @Test
  void theRecoveryPeriodDoublesUpToTenMinutesAndResetsAfterAnHour() {
    for (long expected : new long[] {15, 30, 60, 120, 240, 480, 600, 600}) {
      world.degrade(3);
      assertThat(secondsUntilRecovery()).isEqualTo(expected);
    }
    world.pass(3_600_000);
    world.degrade(3);
    assertThat(secondsUntilRecovery()).isEqualTo(15);
  }

  @ParameterizedTest
  @CsvSource({"750, 4", "1500, 15"})
  void aSlowSecondRestartsTheRecoveryPeriod(long slowMs, long remainingSeconds) {
    world.degrade(3);
    world.flushMs.clear();
    world.pass(10_000);
    world.roundTripMs = (_, to) -> to == 3 ? 400 : 2;
    world.pass(slowMs);
    world.roundTripMs = (_, _) -> 2;
    assertThat(secondsUntilRecovery()).isEqualTo(remainingSeconds);
  }

  @Test
  void aFaultThatComesAndGoesEveryTwentySecondsReturnsOnlyOnce() {
    for (int cycle = 0; cycle < 10; cycle++) {
      world.degrade(3);
      world.pass(16_000);
      world.flushMs.clear();
      world.pass(20_000);
    }
    assertThat(world.cluster.causes).filteredOn(cause -> cause.kind() == Cause.Kind.BROKER_RECOVERED).hasSize(1);
  }

  @Test
  void aNewControllerKeepsTheVerdictAndItsPeriod() {
    world.degrade(3);
    secondsUntilRecovery();
    world.degrade(3);
    world.cluster.startFrom(world.cluster.image());
    world.pass(40_000);
    assertThat(secondsUntilRecovery()).isEqualTo(30);
    world.degrade(3);
    assertThat(secondsUntilRecovery()).isEqualTo(60);
  }

  @Test
  void theCrashOfOneWitnessDoesNotEndTheVerdict() {
    world.roundTripMs = (_, to) -> to == 3 ? 400 : 2;
    world.pass(4_000);
    world.silent.add(1);
    world.pass(30_000);
    assertThat(world.verdict()).startsWith("broker 3");
  }

  @Test
  void aSecondSlowBrokerGetsTheVerdictOnlyWhenTheFirstIsHealthyOrDown() {
    ReportingCluster five = new ReportingCluster(5);
    five.degrade(3);
    five.flushMs.put(1, 900L);
    five.pass(30_000);
    assertThat(five.verdict()).startsWith("broker 3");
    five.flushMs.remove(3);
    five.degrade(1);
    five.silent.add(1);
    five.degrade(2);
  }

  private void fenceThreeTimes(Integer... brokers) {
    for (int round = 0; round < 3; round++) {
      world.silent.addAll(List.of(brokers));
      world.pass(4_000);
      world.silent.clear();
      world.pass(2_000);
    }
  }

  @Test
  void repeatedFencingIsAVerdictAndThenARelapse() {
    fenceThreeTimes(3);
    assertThat(world.verdict()).endsWith("it was fenced 3 times within a minute");
    secondsUntilRecovery();
    fenceThreeTimes(3);
    assertThat(secondsUntilRecovery()).isBetween(27L, 30L);
  }

  @Test
  void theFencingOfSeveralBrokersIsNoVerdict() {
    fenceThreeTimes(2, 3);
    assertNoVerdict();
  }

  @Test
  void aHigherThresholdEndsTheVerdict() {
    world.degrade(3);
    world.set("broker.degraded.latency.ms", "500");
    world.pass(16_000);
    assertThat(world.verdict()).isEmpty();
  }

  @Test
  void aControllerThatPausesWithItsOwnBrokerStillDecides() {
    world.pauseMs.put(3, 800L);
    for (int pause = 0; pause < 6; pause++) {
      world.cluster.nowMs += 800;
      world.pass(1_000);
    }
    assertThat(world.verdict()).startsWith("broker 3");
  }
}
