package io.ottla.controller.control;

import static io.ottla.controller.control.BalancingCluster.LOST_MS;
import static io.ottla.controller.control.BalancingCluster.STABLE_MS;
import static java.util.Collections.nCopies;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.LeaderRecoveryState;
import io.ottla.common.metadata.MetadataRecord.ConfigRecord;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.QuorumRecovery;
import io.ottla.common.metadata.ReplicaLimit;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.UncleanElections;
import io.ottla.common.wire.admin.BalanceResponse;
import io.ottla.common.wire.admin.BalanceResponse.Kind;
import io.ottla.common.wire.admin.BalanceResponse.Reason;
import io.ottla.common.wire.admin.CreateOffsetsTopicRequest;
import io.ottla.common.wire.admin.CreatePartitionsRequest;
import io.ottla.common.wire.admin.DecommissionBrokerRequest;
import io.ottla.common.wire.admin.DeleteTopicRequest;
import io.ottla.common.wire.admin.ElectLeadersRequest;
import io.ottla.common.wire.admin.ReassignPartitionsRequest;
import io.ottla.common.wire.admin.ReassignPartitionsRequest.Target;
import io.ottla.common.wire.broker.DiskReport;
import io.ottla.common.wire.broker.DiskReport.Disk;
import io.ottla.common.wire.broker.DiskReport.LogSize;
import io.ottla.controller.control.AlterPartitionCommand.Member;
import io.ottla.controller.control.AlterPartitionCommand.Proposal;
import io.ottla.controller.control.balance.BalanceInput;
import io.ottla.controller.control.balance.BalancePlan;
import io.ottla.controller.control.balance.BalancePlanner;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Automatic repair and balancing on the active controller. */
class BalancerTest {
  private static final String MODE = "replica.balance.mode";
  private static final List<Integer> FIRST_THREE = List.of(1, 2, 3);

  private final BalancingCluster world = new BalancingCluster(3);

  private List<Integer> target(UUID topic) {
    return world.cluster.partition(topic, 0).target();
  }

  private void reassign(String topic, int partition, @Nullable List<Integer> replicas) {
    assertThat(world.administer(new ReassignPartitionsRequest(List.of(new Target(topic, partition, replicas))))
        .answers()).allMatch(answer -> answer.error() == null);
  }

  /** Returns a manually assigned partition on brokers 1 to 3, in which broker 4 is replacing the lost broker 2. */
  private UUID replacing() {
    UUID topic = world.cluster.topic("t", List.of(FIRST_THREE));
    world.start(4);
    world.start(5);
    world.stop(2);
    world.pass(LOST_MS + 2_000);
    assertThat(target(topic)).containsExactly(1, 4, 3);
    return topic;
  }

  private BalanceInput awaitInput() {
    world.cluster.pass(STABLE_MS + 2_000, 1, 2, 3, 4);
    return world.cluster.control.nextBalanceInput(world.cluster.nowMs).orElseThrow();
  }

  @Test
  void aNewBrokerGetsItsShareOfEachTopicAfterAStableMinute() {
    world.topic("a", 12, 3);
    world.topic("b", 12, 3);
    world.pass(STABLE_MS / 2);
    world.start(4);
    world.pass(STABLE_MS - 2_000);
    assertThat(world.replicaChanges()).isZero();
    assertThat(world.obstacles()).containsExactly(Kind.BROKERS_CHANGED);

    world.pass(4_000);
    assertThat(world.moving()).hasSize(5).allMatch(state -> state.replicas().size() == 4);
    world.settle();

    assertThat(world.image().topics()).allSatisfy(topic -> topic.shares().forEach((_, share) -> {
      assertThat(share.replicas()).isEqualTo(9);
      assertThat(share.preferred()).isEqualTo(3);
    }));
    assertThat(world.plan().moves()).isEmpty();
    assertThat(world.obstacles()).isEmpty();
  }

  @Test
  void loadIsNotBalancedWhileABrokerRestartsOrIsDecommissioned() {
    world.topic("a", nCopies(8, List.of(1)));
    world.topic("b", List.of(List.of(2, 3)));
    world.stop(3);
    world.pass(STABLE_MS + 2_000);
    assertThat(world.replicaChanges()).isZero();
    assertThat(world.obstacles()).containsExactly(Kind.BROKER_RESTARTING);

    world.start(3);
    world.administer(new DecommissionBrokerRequest(3, false));
    world.pass(STABLE_MS + 2_000);
    assertThat(world.moving()).hasSize(1);
    assertThat(world.obstacles()).containsExactly(Kind.DECOMMISSIONING);
    world.settle();
    assertThat(world.counts()).containsExactly(5, 5, 0);
  }

  @Test
  void aLostBrokerIsReplacedOnlyAfterItsTimeWhichANewControllerRestarts() {
    world.set(MODE, "repair");
    world.topic("a", 6, 3);
    world.start(4);
    world.stop(2);
    world.pass(LOST_MS - 5_000);
    world.failOver();
    world.pass(LOST_MS - 5_000);
    assertThat(world.replicaChanges()).isZero();

    world.pass(7_000);
    world.settle();

    assertThat(world.counts()).as("the lost broker stays registered").containsExactly(6, 0, 6, 6);
    assertThat(world.image().configs(ConfigResource.broker(2))).isEmpty();
    world.start(5);
    world.pass(STABLE_MS + 2_000);
    assertThat(world.moving()).as("this mode does not balance load").isEmpty();
  }

  @Test
  void aBrokerThatRejoinsFirstKeepsItsReplicaAlsoAfterAFailover() {
    UUID topic = replacing();
    world.failOver();
    world.start(2);
    world.pass(1_000);
    assertThat(target(topic)).as("it is not in sync yet").containsExactly(1, 4, 3);

    world.cluster.alter(topic, 0, 1, 2, 3);
    world.pass(1_000);

    assertThat(world.cluster.partition(topic, 0).replicas()).isEqualTo(FIRST_THREE);
    assertThat(world.image().configs(ConfigResource.broker(2))).isEmpty();
  }

  @Test
  void anOperatorsReassignmentContinuesWhenTheLostBrokerReturns() {
    UUID topic = replacing();
    reassign("t", 0, List.of(1, 5, 3));
    world.start(2);
    world.cluster.alter(topic, 0, 1, 2, 3);
    world.pass(STABLE_MS + 2_000);

    assertThat(target(topic)).containsExactly(1, 5, 3);
  }

  @Test
  void deletingATopicRemovesTheMarksOfItsReplacements() {
    replacing();
    world.administer(new DeleteTopicRequest("t"));
    world.pass(1_000);

    assertThat(world.image().configs(ConfigResource.broker(2))).isEmpty();
  }

  @Test
  void aCopyKeepsItsSlotOnlyWhileItsLogReachesNewSizes() {
    world.set(MODE, "repair");
    world.set("replica.balance.max.moves.per.broker", 1);
    world.sizes.put(new TopicIdPartition(world.topic("slow", List.of(List.of(1))), 0), 100L);
    UUID degraded = world.topic("degraded", List.of(List.of(1, 2)));
    reassign("slow", 0, List.of(3));
    world.stop(2);
    for (long bytes : List.of(10L, 20L, 30L)) {
      world.copiedBytes = bytes;
      world.pass(RunningCopies.STALL_MS / 2);
    }
    world.copiedBytes = 20; // retention has overtaken the copy
    world.pass(RunningCopies.STALL_MS / 4);
    assertThat(target(degraded)).containsExactly(1, 2);

    world.copiedBytes = 30;
    world.pass(RunningCopies.STALL_MS / 4 + STABLE_MS);

    assertThat(target(degraded)).containsExactly(1, 3);
  }

  @Test
  void aBrokerWhoseCopiesHaveStalledGetsNoMoreToEvenOutCounts() {
    world.set("replica.balance.max.moves.per.broker", 1);
    world.topic("a", 12, 3);
    world.start(4);
    world.request(true);
    world.pass(2 * RunningCopies.STALL_MS);
    assertThat(world.moving()).hasSize(1);

    world.settle();
    assertThat(world.counts()).containsExactly(9, 9, 9, 9);
    assertThat(world.plan().running()).isFalse();
  }

  @Test
  void aLostTargetIsReplacedByAnother() {
    UUID topic = replacing();
    world.stop(4);
    world.pass(LOST_MS + 2_000);

    assertThat(world.cluster.partition(topic, 0).replicas()).containsExactly(1, 5, 3, 2);
  }

  @ParameterizedTest
  @CsvSource({"4, 1, 3", "3, 4, 1"})
  void aReplicaStaysOnItsFullDiskIfAnotherOneIsLostAndNoBrokerCanTakeIt(int lost, int first, int last) {
    UUID topic = world.topic("a", List.of(FIRST_THREE));
    world.sizes.put(new TopicIdPartition(topic, 0), 90L);
    world.capacities.put(1, 100L);
    world.start(4);
    world.pass(STABLE_MS + 2_000);
    assertThat(target(topic)).containsExactly(4, 2, 3);
    world.sizes.put(new TopicIdPartition(topic, 0), 95L);

    world.stop(lost);
    world.pass(LOST_MS + 2_000);
    world.settle();

    assertThat(world.cluster.partition(topic, 0).replicas()).containsExactly(first, 2, last);
  }

  @Test
  void theHighestEpochOfAnUncleanElectionIsStoredBeforeTheOldReplicasAreRemoved() {
    UUID topic = world.topic("a", List.of(List.of(2), List.of(1)));
    reassign("a", 1, List.of(2));
    world.settle();
    world.stop(2);
    reassign("a", 0, List.of(3));
    reassign("a", 1, List.of(3));
    int lastCleanEpoch = world.cluster.partition(topic, 1).leaderEpoch();
    TopicImage before = world.image().topic(topic).orElseThrow();
    assertThat(UncleanElections.happenedAfter(world.image(), before, -1)).isFalse();
    world.cluster.elect(new ElectLeadersRequest(ElectLeadersRequest.Type.UNCLEAN, "a", null));

    long brokerEpoch = world.cluster.broker(3).brokerEpoch();
    List<Proposal> recovered = Stream.of(1, 0).map(number -> {
      PartitionState state = world.cluster.partition(topic, number);
      return new Proposal(new TopicIdPartition(topic, number), state.leaderEpoch(), state.partitionEpoch(),
          List.of(new Member(3, brokerEpoch)), LeaderRecoveryState.RECOVERED);
    }).toList();
    world.cluster.run(world.cluster.control.alterPartitions(new AlterPartitionCommand(3, brokerEpoch, recovered)));
    world.settle();

    assertThat(world.counts()).containsExactly(0, 0, 2);
    assertThat(UncleanElections.happenedAfter(world.image(), before, lastCleanEpoch)).isTrue();
    assertThat(UncleanElections.happenedAfter(world.image(), before, lastCleanEpoch + 1)).isFalse();
  }

  @Test
  void aNewTopicPrefersARestartingBrokerToALostOneWithoutReplicas() {
    world.topic("old", 3, 3);
    world.start(4);
    world.stop(4, 3);

    UUID topic = world.topic("new", 6, 3);

    assertThat(world.image().topic(topic).orElseThrow().partitions())
        .allMatch(state -> state.replicas().containsAll(FIRST_THREE));
  }

  @Test
  void aNewTopicUsesAsFewLostBrokersAsPossibleAndIsRepairedWhenABrokerIsAdded() {
    world.set(MODE, "repair");
    world.start(4);
    world.start(5);
    world.stop(3, 4, 5);
    world.pass(LOST_MS + 2_000);
    world.topic("new", 6, 3);
    assertThat(world.counts()).containsExactly(6, 6, 0, 0, 6);

    world.start(6);
    world.settle();

    assertThat(world.counts()).containsExactly(6, 6, 0, 0, 0, 6);
  }

  @Test
  void aPartitionWithoutALeaderStaysUnchanged() {
    world.topic("a", List.of(List.of(2)));
    world.stop(2);
    world.pass(LOST_MS + 2_000);

    assertThat(world.replicaChanges()).isZero();
    assertThat(world.obstacles()).containsExactly(Kind.NO_LEADER);
  }

  @Test
  void nothingMovesWhileMoreThanFortyPercentAreFenced() {
    world.start(4);
    UUID topic = world.topic("a", List.of(List.of(1, 2), List.of(1, 3)));
    world.stop(2, 3);
    world.pass(LOST_MS + 2_000);
    assertThat(world.cluster.control.balancePaused()).isTrue();
    assertThat(world.request(true).running()).isFalse();
    assertThat(world.obstacles()).containsExactly(Kind.TOO_MANY_FENCED);

    world.start(3);
    world.pass(STABLE_MS - 2_000);
    assertThat(world.cluster.control.balancePaused()).isFalse();
    assertThat(world.replicaChanges()).as("the last broker gets time to start").isZero();
    world.pass(4_000);
    world.settle();
    assertThat(target(topic)).doesNotContain(2);

    world.stop(3);
    assertThat(world.cluster.control.balancePaused()).as("the replaced broker does not count").isFalse();
  }

  @Test
  void nothingMovesUntilAQuorumRecoveryIsFinished() {
    world.topic("a", nCopies(3, List.of(1)));
    world.cluster.append(QuorumRecovery.recordsOfStart(1));
    world.pass(STABLE_MS + 2_000);
    assertThat(world.request(true).running()).isFalse();
    assertThat(world.obstacles()).containsExactly(Kind.QUORUM_RECOVERY);
    assertThat(world.replicaChanges()).isZero();

    world.cluster.append(List.of(QuorumRecovery.recordOfFinish()));
    world.settle();
    assertThat(world.counts()).containsExactly(1, 1, 1);
  }

  @Test
  void aRequestedRunSurvivesAFailoverAndThenEnds() {
    world.set(MODE, "off");
    UUID topic = world.topic("a", nCopies(30, List.of(1)));
    IntStream.range(0, 30).forEach(number -> world.sizes.put(new TopicIdPartition(topic, number), 100L + number));
    world.pass(STABLE_MS + 2_000);
    BalanceResponse plan = world.plan();
    assertThat(world.replicaChanges()).isZero();
    assertThat(plan.totalBytes()).as("the smallest partitions move").isEqualTo(IntStream.range(100, 119).sum());
    assertThat(plan.moves().getFirst().description())
        .isEqualTo("Broker 1 has more replicas of the topic than broker 2.");

    assertThat(world.request(true).running()).isTrue();
    world.pass(2_000);
    assertThat(world.moving()).as("the limit applies to the sender").hasSize(5);
    world.failOver();
    world.settle();

    assertThat(world.counts()).allMatch(count -> count >= 9 && count <= 11);
    assertThat(world.plan().running()).isFalse();
  }

  @Test
  void settingTheModeToOffEndsARunThatHasNoMoveToCancel() {
    world.set(MODE, "off");
    world.topic("a", nCopies(3, List.of(1)));
    world.topic("b", List.of(List.of(2, 3)));
    world.stop(3);
    assertThat(world.request(true).running()).isTrue();

    world.set(MODE, "off");
    world.start(3);
    world.pass(STABLE_MS + 2_000);

    assertThat(world.plan().running()).isFalse();
    assertThat(world.replicaChanges()).isZero();
  }

  @Test
  void aCancellationEndsTheRunAndDelaysAutomaticBalancing() {
    UUID topic = world.topic("a", nCopies(2, List.of(1)));
    world.pass(STABLE_MS - 5_000);
    world.request(true);
    world.pass(2_000);

    reassign("a", 0, null);
    world.pass(STABLE_MS - 2_000);

    assertThat(world.plan().running()).isFalse();
    assertThat(world.moving()).isEmpty();
    world.pass(4_000);
    assertThat(world.cluster.partition(topic, 0).reassigning()).isTrue();
  }

  @Test
  void everyManualAssignmentExcludesItsTopic() {
    world.cluster.topic("created", nCopies(3, List.of(1)));
    world.topic("grown", 1, 1);
    world.administer(new CreatePartitionsRequest("grown", 4, false, nCopies(3, List.of(1))));
    world.topic("moved", nCopies(3, List.of(1)));
    reassign("moved", 0, List.of(1));
    world.pass(STABLE_MS + 2_000);

    assertThat(world.image().topics()).noneMatch(topic -> world.image().settings(topic).replicaBalanceEnabled());
    assertThat(world.replicaChanges()).isZero();
    assertThat(world.obstacles()).containsExactly(Kind.UNEVEN);
  }

  @Test
  void racksAreRestoredOnlyWhenEveryBrokerHasOne() {
    BalancingCluster racks = new BalancingCluster(0);
    racks.set(MODE, "repair");
    racks.start(1, "a");
    racks.start(2, "a");
    racks.start(3, null);
    UUID topic = racks.topic("t", List.of(List.of(1, 2)));
    racks.pass(STABLE_MS + 2_000);
    assertThat(racks.replicaChanges()).isZero();

    racks.stop(3);
    racks.start(3, "b");
    racks.pass(STABLE_MS + 2_000);
    assertThat(racks.cluster.partition(topic, 0).target()).containsExactly(1, 3);
  }

  @Test
  void aFullDiskIsRelievedOnceAndNoTargetIsOverfilled() {
    UUID topic = world.topic("a", List.of(List.of(1), List.of(1), List.of(2), List.of(2), List.of(3), List.of(3)));
    List<Long> bytes = List.of(50L, 45L, 20L, 20L, 10L, 10L);
    IntStream.range(0, 6).forEach(number -> world.sizes.put(new TopicIdPartition(topic, number), bytes.get(number)));
    FIRST_THREE.forEach(id -> world.capacities.put(id, 100L));
    world.pass(1_000);
    assertThat(world.plan().moves().getFirst().reason()).isEqualTo(Reason.FULL_DISK);

    world.pass(3 * STABLE_MS);
    assertThat(target(topic)).containsExactly(3);
    assertThat(world.cluster.partition(topic, 1).replicas()).as("the running move suffices").containsExactly(1);
    world.settle();
    assertThat(world.plan().brokers()).extracting(BalanceResponse.BrokerLoad::diskPercent).containsExactly(55, 40, 60);
  }

  /** Reports two disks of 100 bytes, which hold only these logs. */
  private void reportTwoDisks(int broker, LogSize... logs) {
    List<Disk> disks = Stream.of(0, 1)
        .map(disk -> new Disk(100, Stream.of(logs).filter(log -> log.disk() == disk).mapToLong(LogSize::bytes).sum()))
        .toList();
    long used = disks.stream().mapToLong(Disk::usedBytes).sum();
    world.cluster.control.reportDisk(broker, world.cluster.broker(broker).brokerEpoch(),
        new DiskReport(200, used, used, List.of(logs), 0, disks));
  }

  @Test
  void oneFullDiskOfSeveralIsRelievedOfItsOwnPartitions() {
    world.set("replica.balance.threshold.percent", 100);
    UUID topic = world.topic("a", Stream.of(1, 1, 1, 2, 2, 3, 3).map(List::of).toList());
    reportTwoDisks(1, new LogSize(topic, 0, 60, 0), new LogSize(topic, 1, 50, 1), new LogSize(topic, 2, 40, 1));

    assertThat(world.plan().moves()).singleElement()
        .matches(move -> move.partition() == 1 && move.reason() == Reason.FULL_DISK);
  }

  @ParameterizedTest
  @CsvSource({"0, 40, 2", "0, 50, 1", "0, 90, 0", "30, 30, 1", "60, 40, 2"})
  void newReplicasMustFitOnEachDiskThatTheirBrokerMayChoose(long usedBytes, long partitionBytes, int moves) {
    world.set(MODE, "off");
    UUID topic = world.topic("a", nCopies(2, List.of(1, 2)));
    UUID other = world.cluster.topic("b", List.of(List.of(3)));
    IntStream.range(0, 2).forEach(number -> world.sizes.put(new TopicIdPartition(topic, number), partitionBytes));
    world.stop(2);
    world.pass(LOST_MS + 2_000);
    reportTwoDisks(3, new LogSize(other, 0, usedBytes, 1));

    assertThat(world.plan().moves()).filteredOn(move -> move.reason() == Reason.LOST_BROKER).hasSize(moves);
  }

  @Test
  void aBrokerGetsNoReplicasBeyondItsLimitOrBeforeItsReport() {
    world.topic("a", 12, 3);
    RegisterBrokerCommand plain = world.cluster.registration(4);
    world.cluster.register(new RegisterBrokerCommand(plain.clusterId(), 4, plain.incarnationId(), plain.directoryIds(),
        plain.endpoints(), null, ReplicaLimit.featuresFor(2 * 64 * 1024), -1, plain.restartClass(), "sync"));
    world.cluster.beat(4);
    assertThat(world.plan().moves()).isEmpty();
    assertThat(world.obstacles()).contains(Kind.SIZES_UNKNOWN);

    world.cluster.control.reportDisk(4, world.cluster.broker(4).brokerEpoch(), BalancingCluster.EMPTY_DISK);
    assertThat(world.plan().brokers().getLast().plannedReplicas()).isEqualTo(2);
  }

  @Test
  void anInternalTopicFromBeforeTheUpgradeGetsItsReplicas() {
    BalancingCluster small = new BalancingCluster(1);
    String name = small.administer(new CreateOffsetsTopicRequest()).name();
    small.cluster.append(List.of(MissingReplicas.recordOfEnd(small.image(), name).orElseThrow()));
    small.start(2);
    small.pass(2_000);
    assertThat(small.replicaChanges()).isZero();

    small.start(3);
    small.settle();
    assertThat(small.counts()).containsExactly(50, 50, 50);
  }

  @Test
  void aPlanIsNotExecutedIfTheClusterChangedWhileItWasComputed() {
    world.topic("a", 4, 3);
    world.start(4);
    BalanceInput input = awaitInput();
    BalancePlan plan = BalancePlanner.plan(input);
    assertThat(plan.steps()).isNotEmpty();

    world.cluster.append(List.of(new ConfigRecord(ConfigResource.topic("a"), "replica.balance.enable", "false")));
    world.cluster.control.balancePlanned(input, plan, world.cluster.nowMs);
    world.cluster.periodicTasks();

    assertThat(world.replicaChanges()).isZero();
  }

  @Test
  void stepsWhoseEntryWasNotAppendedArePlannedAgain() {
    world.topic("a", 4, 3);
    world.start(4);
    BalanceInput input = awaitInput();
    world.cluster.control.balancePlanned(input, BalancePlanner.plan(input), world.cluster.nowMs);
    assertThat(world.cluster.control.nextPeriodicTask(world.cluster.nowMs)).isPresent();

    world.settle();

    assertThat(world.counts()).containsExactly(3, 3, 3, 3);
  }

  @Test
  void theRaftThreadStartsABoundedNumberOfStepsAtATime() {
    world.set("replica.balance.max.moves.per.broker", 1_000);
    world.topic("a", 1_000, 3);
    world.start(4);
    BalanceInput input = awaitInput();
    assertThat(world.moving()).as("the Raft thread does not plan").isEmpty();
    BalancePlan plan = BalancePlanner.plan(input);
    assertThat(plan.steps()).hasSizeGreaterThan(Balancer.MAX_STEPS);

    world.cluster.control.balancePlanned(input, plan, world.cluster.nowMs);

    assertThat(world.cluster.periodicTasks()).isOne();
    assertThat(world.moving()).hasSize(Balancer.MAX_STEPS).allMatch(PartitionState::hasLeader);
  }
}
