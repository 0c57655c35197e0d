package io.ottla.controller.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Scenarios from public bug reports on the slow-node detection of other systems. */
class DegradationScenariosTest {
  private final ReportingCluster world = new ReportingCluster(3);
  private final TestCluster cluster = world.cluster;
  private final UUID topic = cluster.topic("t", List.of(List.of(3, 1, 2)));

  private void assertLeadershipReturns() {
    cluster.alter(topic, 0, 1, 2, 3);
    world.pass(61_000);
    assertThat(cluster.partition(topic, 0).leader()).isEqualTo(3);
    assertThat(cluster.partition(topic, 0).isr()).containsExactlyInAnyOrder(1, 2, 3);
  }

  /** See tikv/pd#10128. */
  @Test
  void theBrokerReturnsAfterASettingAndTheControllerHaveChanged() {
    world.degrade(3);
    world.set("broker.degraded.latency.ms", "200");
    cluster.startFrom(cluster.image());
    world.pass(20_000);
    assertThat(world.verdict()).startsWith("broker 3");

    world.flushMs.clear();
    world.pass(16_000);
    assertThat(world.verdict()).isEmpty();
    assertLeadershipReturns();
  }

  /** See tikv/pd#10062. */
  @Test
  void disablingTheFeatureReturnsTheLeadershipsOfABrokerThatIsStillSlow() {
    world.degrade(3);
    world.set("broker.degraded.enable", "false");
    assertLeadershipReturns();
    assertThat(world.verdict()).startsWith("broker 3");
  }

  /** See tikv/pd#3690. */
  @Test
  void theLeadershipMovesWhileAnotherBrokerIsDown() {
    world.silent.add(1);
    world.pass(4_000);
    world.degrade(3);
    assertThat(cluster.partition(topic, 0).leader()).isEqualTo(2);
    assertThat(cluster.partition(topic, 0).isr()).containsExactlyInAnyOrder(2, 3);
  }

  /** See tikv/pd#4882. */
  @Test
  void aHungBrokerTakesTheVerdictFromABrokerThatIsOnlySlow() {
    world.roundTripMs = (from, to) -> from == 3 || to == 3 ? 150 : 2;
    world.pass(4_000);
    assertThat(cluster.partition(topic, 0).leader()).isEqualTo(1);

    for (long hungMs = 1_000; hungMs <= 15_000; hungMs += 1_000) {
      world.flushMs.put(1, hungMs);
      world.pass(1_000);
    }
    assertThat(world.verdict()).startsWith("broker 1");
    assertThat(cluster.partition(topic, 0).leader()).isEqualTo(2);
  }

  /** See tikv/tikv#17444. */
  @Test
  void anAddedBrokerMayBeSlowWhileItWarmsUp() {
    cluster.join(4);
    world.flushMs.put(4, 410L);
    world.pass(14_000);
    world.flushMs.clear();
    world.pass(10_000);
    assertThat(cluster.causes).noneMatch(cause -> cause.kind() == Cause.Kind.BROKER_DEGRADED);
  }

  /** See cruise-control-for-kafka/cruise-control#1185. */
  @Test
  void anOutlierIsDegradedOnlyAboveTheThreshold() {
    world.flushMs.putAll(Map.of(1, 0L, 2, 0L, 3, 100L));
    world.pass(30_000);
    assertThat(world.verdict()).isEmpty();

    world.flushMs.put(3, 101L);
    world.pass(4_000);
    assertThat(world.verdict()).startsWith("broker 3");
  }
}
