package io.ottla.controller.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.Degradation;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord.FeatureLevel;
import io.ottla.common.metadata.MetadataRecord.PartitionChange;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.wire.admin.CreateTopicRequest;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class FullDirectoriesTest {
  private static final UUID SECOND = new UUID(78, 1);

  private final TestCluster cluster = TestCluster.withBrokers(3);
  private final UUID topic = cluster.topic("orders", List.of(List.of(1, 2, 3), List.of(2, 3, 1)));

  private PartitionState first() {
    return cluster.partition(topic, 0);
  }

  @Test
  void oneChangeMovesTheLeadershipAndRemovesTheReplicaFromTheIsr() {
    cluster.fill(1);

    assertThat(cluster.log.getLast()).hasSize(2).allMatch(PartitionChange.class::isInstance);
    assertThat(first().leader()).isEqualTo(2);
    assertThat(first().isr()).containsExactly(2, 3);
    assertThat(cluster.partition(topic, 1).isr()).containsExactly(2, 3);
    assertThat(cluster.replayed().fullDirectories().pathsOf(1)).containsExactly("/data");
  }

  @Test
  void nothingMovesWithoutMinIsrMembersThatHaveSpace() {
    cluster.fill(1);
    PartitionState before = first();

    cluster.fill(2);
    cluster.fill(3);
    assertThat(first()).isEqualTo(before);

    cluster.beat(3);
    cluster.periodicTasks();
    cluster.alter(topic, 0, 2, 3);
    assertThat(first().leader()).isEqualTo(2);
  }

  @Test
  void aFullLeaderYieldsOnceEnoughMembersHaveJoined() {
    cluster.alter(topic, 0, 1, 2);
    cluster.fill(1);
    assertThat(first().leader()).isEqualTo(1);

    cluster.alter(topic, 0, 1, 2, 3);
    cluster.periodicTasks();

    assertThat(first().isr()).containsExactly(2, 3);
  }

  @Test
  void aFullReplicaLeadsOnlyAsALastResort() {
    UUID other = cluster.topic("other", List.of(List.of(3, 1, 2)));
    cluster.report(1, TestCluster.directory(1));
    cluster.fill(3);

    cluster.kill(3);
    assertThat(cluster.partition(other, 0).leader()).isEqualTo(2);

    cluster.kill(2);
    assertThat(cluster.partition(other, 0).leader()).isEqualTo(1);
  }

  @Test
  void leadershipDoesNotReturnToAFullReplicaInTheIsr() {
    cluster.fill(1);
    cluster.kill(3);
    cluster.alter(topic, 0, 1, 2);
    assertThat(PreferredLeaderBalancer.next(cluster.image(), 0, Set.of(), _ -> true).moves()).isEmpty();

    cluster.beat(1);

    assertThat(PreferredLeaderBalancer.next(cluster.image(), 0, Set.of(), _ -> true).moves()).hasSize(1);
  }

  @Test
  void aNewActiveControllerCompletesTheMove() {
    cluster.report(1, TestCluster.directory(1));

    cluster.startFrom(cluster.image());

    assertThat(first().leader()).isEqualTo(2);
  }

  @Test
  void aDegradedBrokerStaysInTheIsrAndLeadsIfTheOthersAreFull() {
    cluster.report(2, TestCluster.directory(2));
    cluster.report(3, TestCluster.directory(3));
    cluster.append(List.of(new Degradation(1, cluster.broker(1).brokerEpoch(), 60_000, "slow").toRecord()));

    cluster.periodicTasks();
    assertThat(first().leader()).isEqualTo(1);
    assertThat(first().isr()).containsExactly(1, 2, 3);

    cluster.alter(topic, 0, 1);
    assertThat(cluster.periodicTasks()).isZero();
  }

  @Test
  void onlyTheReplicasInTheFullDirectoryMove() {
    RegisterBrokerCommand one = cluster.registration(4);
    cluster.register(new RegisterBrokerCommand(one.clusterId(), 4, one.incarnationId(),
        List.of(TestCluster.directory(4), SECOND), one.endpoints(), null, one.features(), -1, one.restartClass(),
        one.durability()));
    cluster.beat(4);
    UUID both = cluster.topic("both", List.of(List.of(4, 2, 3), List.of(4, 2, 3)));
    cluster.run(cluster.control.heartbeat(new HeartbeatCommand(4, cluster.broker(4).brokerEpoch(), 1_000, false, false,
        List.of(), List.of(), List.of(new HeartbeatCommand.Location(new TopicIdPartition(both, 0), SECOND)), null),
        cluster.nowMs));

    cluster.report(4, SECOND);
    cluster.periodicTasks();

    assertThat(cluster.partition(both, 0).leader()).isEqualTo(2);
    assertThat(cluster.partition(both, 1).leader()).isEqualTo(4);
  }

  @Test
  void aFullBrokerGetsNewReplicasOnlyIfTheyCannotBePlacedElsewhere() {
    cluster.fill(1);

    assertThat(create("two", 2)).noneMatch(state -> state.isReplica(1));
    assertThat(create("three", 3)).allMatch(state -> state.preferredLeader() != 1 && !state.isr().contains(1));

    cluster.fill(2);
    cluster.fill(3);
    assertThat(create("all", 3)).allMatch(PartitionState::hasLeader);
  }

  private List<PartitionState> create(String name, int factor) {
    cluster.run(cluster.control
        .administer(new CreateTopicRequest(name, 6, factor, null, new TreeMap<>(), false)));
    cluster.periodicTasks();
    return cluster.image().topic(name).orElseThrow().partitions();
  }

  @Test
  void nothingIsStoredBelowLevelSix() {
    TestCluster old = new TestCluster(Map.of());
    old.append(List.of(new FeatureLevel(MetadataLevel.FEATURE, MetadataLevel.RELEASE_0_4)));
    old.join(1);
    int entries = old.log.size();

    old.fill(1);

    assertThat(old.log).hasSize(entries);
  }
}
