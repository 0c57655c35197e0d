package io.ottla.controller.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.metadata.PartitionState;
import io.ottla.common.wire.admin.BalanceRequest;
import io.ottla.common.wire.admin.BalanceResponse;
import io.ottla.common.wire.admin.CreateTopicRequest;
import io.ottla.common.wire.admin.ElectLeadersRequest;
import io.ottla.common.wire.admin.ReassignPartitionsRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a verdict on broker 3 changes (M42). */
class DegradedBrokerTest {
  private final ReportingCluster world = new ReportingCluster(3);
  private final TestCluster cluster = world.cluster;
  private final UUID topic = cluster.topic("t", List.of(List.of(3, 1, 2), List.of(1, 3, 2)));

  private static void assertState(PartitionState state, int leader, Integer... isr) {
    assertThat(state.leader()).isEqualTo(leader);
    assertThat(state.isr()).containsExactlyInAnyOrder(isr);
  }

  private void setMinIsr(String name, String value) {
    cluster.run(cluster.control
        .administer(TestCluster.alteration(name, Map.of("min.insync.replicas", Optional.of(value)), false)));
  }

  @AfterEach
  void noElectionWasUnclean() {
    assertThat(cluster.uncleanElections()).isZero();
  }

  @Test
  void theBrokerLeavesAndGetsItsLeadershipsBackAfterItsRecovery() {
    world.degrade(3);
    assertState(cluster.partition(topic, 0), 1, 1, 2);
    assertState(cluster.partition(topic, 1), 1, 1, 2);
    assertThat(cluster.image().isActive(3)).isTrue();

    world.flushMs.clear();
    world.pass(16_000);
    cluster.alter(topic, 0, 1, 2, 3);
    world.pass(61_000);
    assertState(cluster.partition(topic, 0), 3, 1, 2, 3);
  }

  @Test
  void itStaysInAnIsrThatNeedsItButDoesNotLead() {
    setMinIsr("t", "3");
    UUID pair = cluster.topic("pair", List.of(List.of(3, 1)));
    setMinIsr("pair", "1");
    UUID single = cluster.topic("single", List.of(List.of(3)));
    world.degrade(3);
    long index = cluster.image().index();

    cluster.run(cluster.control.administer(new ElectLeadersRequest(ElectLeadersRequest.Type.PREFERRED, null, null)));
    world.pass(130_000);

    assertThat(cluster.image().index()).isEqualTo(index);
    assertState(cluster.partition(topic, 0), 1, 1, 2, 3);
    assertState(cluster.partition(pair, 0), 1, 1, 3);
    assertState(cluster.partition(single, 0), 3, 3);
  }

  @Test
  void withTwoBrokersOnlyTheLeadershipMoves() {
    ReportingCluster two = new ReportingCluster(2);
    UUID pair = two.cluster.topic("pair", List.of(List.of(2, 1)));
    two.degrade(2);
    assertState(two.cluster.partition(pair, 0), 1, 1, 2);
  }

  @Test
  void aLoneLeaderYieldsToAnEligibleReplica() {
    cluster.alter(topic, 0, 3, 2);
    cluster.alter(topic, 0, 3);
    world.degrade(3);
    assertState(cluster.partition(topic, 0), 2, 2);
    assertThat(cluster.partition(topic, 0).elr()).containsExactly(3);
  }

  @Test
  void aLoneLeaderStaysIfTheEligibleReplicaIsFenced() {
    world.set("unclean.leader.election.enable", "true");
    cluster.alter(topic, 0, 3, 2);
    world.silent.add(2);
    world.pass(4_000);
    world.degrade(3);
    assertState(cluster.partition(topic, 0), 3, 3);
  }

  @Test
  void itRejoinsAfterACrashOfAnotherBrokerAndLeadsAsALastResort() {
    world.degrade(3);
    world.silent.add(2);
    world.pass(4_000);
    cluster.alter(topic, 0, 1, 3);
    world.pass(1_000);
    assertState(cluster.partition(topic, 0), 1, 1, 3);

    world.silent.add(1);
    world.pass(4_000);
    assertState(cluster.partition(topic, 0), 3, 3);
  }

  @Test
  void itLeavesAgainWhenARestartedBrokerHasCaughtUp() {
    world.degrade(3);
    cluster.kill(2);
    cluster.alter(topic, 0, 1, 3);
    cluster.join(2);
    cluster.alter(topic, 0, 1, 2, 3);
    world.pass(250);
    assertState(cluster.partition(topic, 0), 1, 1, 2);
  }

  @Test
  void aDisabledClusterOnlyReports() {
    world.set("broker.degraded.enable", "false");
    world.degrade(3);
    assertState(cluster.partition(topic, 0), 3, 1, 2, 3);
    world.set("broker.degraded.enable", "true");
    world.pass(250);
    assertState(cluster.partition(topic, 0), 1, 1, 2);
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void itGetsNewReplicasOnlyIfNoOtherBrokerCanTakeThem(int factor) {
    world.degrade(3);
    cluster.run(cluster.control.administer(new CreateTopicRequest("new", 6, factor, null, Map.of(), false)));
    world.pass(250);
    assertThat(cluster.image().topic("new").orElseThrow().partitions()).allSatisfy(state -> {
      assertThat(state.isReplica(3)).isEqualTo(factor == 3);
      assertThat(state.isr()).containsExactlyInAnyOrder(1, 2);
    });
  }

  @Test
  void aReassignmentToTheBrokerCompletes() {
    UUID pair = cluster.topic("pair", List.of(List.of(1, 2)));
    world.degrade(3);
    cluster.run(cluster.control.administer(
        new ReassignPartitionsRequest(List.of(new ReassignPartitionsRequest.Target("pair", 0, List.of(1, 2, 3))))));
    cluster.alter(pair, 0, 1, 2, 3);
    world.pass(250);
    assertThat(cluster.partition(pair, 0).reassigning()).isFalse();
    assertState(cluster.partition(pair, 0), 1, 1, 2);
  }

  @Test
  void balancingWaitsAndNamesTheCause() {
    world.degrade(3);
    BalanceResponse plan =
        cluster.control.balance(new BalanceRequest(false), cluster.nowMs).value().orElseThrow().respond();
    assertThat(plan.obstacles()).contains(new BalanceResponse.Obstacle(BalanceResponse.Kind.BROKER_DEGRADED,
        "Load is not balanced while " + world.verdict() + "."));
  }
}
