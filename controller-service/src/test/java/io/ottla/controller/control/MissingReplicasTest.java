package io.ottla.controller.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.settings.ClusterConfigs;
import io.ottla.common.wire.admin.AlterClusterConfigsRequest;
import io.ottla.common.wire.admin.AlterTopicConfigsRequest.Change;
import io.ottla.common.wire.admin.CreateOffsetsTopicRequest;
import io.ottla.common.wire.admin.CreateTopicRequest;
import io.ottla.common.wire.admin.DecommissionBrokerRequest;
import io.ottla.common.wire.admin.RaiseReplicationFactorRequest;
import io.ottla.common.wire.admin.ReassignPartitionsRequest;
import io.ottla.common.wire.admin.ReassignPartitionsResponse;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Topics that are created while a cluster has fewer brokers than its default replication factor of 3. */
class MissingReplicasTest {
  private final TestCluster cluster = TestCluster.withBrokers(1);

  private void create(String name, int partitions, @Nullable Integer factor) {
    assertThat(cluster.run(cluster.control.administer(
        new CreateTopicRequest(name, partitions, factor, null, new TreeMap<>(), false))).value()).isPresent();
    cluster.periodicTasks();
  }

  private List<PartitionState> partitions(String topic) {
    return cluster.image().topic(topic).orElseThrow().partitions();
  }

  /** Lets the added replicas catch up, and returns how many reassignments that completes. */
  private int catchUp() {
    int completed = 0;
    for (TopicImage topic : cluster.image().topics()) {
      for (int number = 0; number < topic.partitions().size(); number++) {
        PartitionState state = topic.partitions().get(number);
        if (state.reassigning()) {
          cluster.alter(topic.id(), number, state.replicas().toArray(Integer[]::new));
          completed++;
        }
      }
    }
    cluster.periodicTasks();
    return completed;
  }

  @Test
  void topicsWithTheDefaultFactorGrowInBatchesOnceThereAreEnoughBrokers() {
    create("default", 70, null);
    create("chosen", 1, 1);
    cluster.run(cluster.control.administer(new CreateOffsetsTopicRequest()));
    cluster.join(2);
    assertThat(catchUp()).isZero();

    cluster.join(3);
    assertThat(List.of(catchUp(), catchUp(), catchUp())).containsExactly(100, 20, 0);
    for (String topic : List.of("default", "__consumer_offsets")) {
      assertThat(partitions(topic)).allSatisfy(state -> assertThat(state.isr()).containsExactlyInAnyOrder(1, 2, 3));
    }
    assertThat(partitions("chosen").getFirst().replicas()).containsExactly(1);
    assertThat(cluster.image().configs(ConfigResource.topic("default"))).containsOnlyKeys("key.format");
  }

  @Test
  void aNewActiveControllerFindsTheTopicsInTheStoredLog() {
    create("default", 2, null);
    for (int id = 2; id <= 3; id++) {
      cluster.register(cluster.registration(id));
      cluster.beat(id);
    }

    assertThat(new ReassignmentTasks(BoundedEntry.MAX_RECORDS).growth(cluster.replayed(),
        () -> new DiskBudget(cluster.replayed(), Map.of()))).hasSize(2);
  }

  @Test
  void anOperatorsReassignmentOrCancellationIsFinal() {
    create("placed", 1, null);
    create("cancelled", 1, null);
    cluster.join(2);
    reassign("placed", List.of(1, 2));
    catchUp();
    cluster.join(3);
    reassign("cancelled", null);

    assertThat(partitions("placed").getFirst().replicas()).containsExactly(1, 2);
    assertThat(partitions("cancelled").getFirst().replicas()).containsExactly(1);
  }

  @Test
  void aClusterOfTwoBrokersCanReplaceOneAfterItHasDeclinedTheMissingReplicas() {
    cluster.join(2);
    create("default", 2, null);
    cluster.run(cluster.control.administer(new CreateOffsetsTopicRequest()));
    assertThat(cluster.run(cluster.control.administer(new AlterClusterConfigsRequest(
        List.of(new Change(ClusterConfigs.DEFAULT_REPLICATION_FACTOR, "2")), false))).value()).isPresent();
    reassign("__consumer_offsets", partitions("__consumer_offsets").getFirst().replicas());

    cluster.join(3);
    assertThat(catchUp()).isZero();
    decommission(1);
    catchUp();

    assertThat(partitions("default"))
        .allSatisfy(state -> assertThat(state.replicas()).containsExactlyInAnyOrder(2, 3));
  }

  @Test
  void aNewBrokerThatFailsWhileItCatchesUpCanBeDecommissioned() {
    create("default", 120, null);
    cluster.join(2);
    cluster.join(3);
    cluster.periodicTasks();
    cluster.kill(3);
    cluster.join(4);

    decommission(3);

    assertThat(cluster.image().broker(3)).isEmpty();
    assertThat(List.of(catchUp(), catchUp())).containsExactly(100, 20);
    assertThat(partitions("default")).allSatisfy(state -> assertThat(state.isr()).containsExactlyInAnyOrder(1, 2, 4));
  }

  @Test
  void theRecordsThatEndTheTaskCountAgainstTheSizeOfAnEntry() {
    List<String> topics = List.of("a", "b", "c");
    topics.forEach(topic -> create(topic, 1, null));

    Decision<ReassignPartitionsResponse> decision = ReassignPartitions.decide(cluster.image(), new BoundedEntry(4),
        new ReassignPartitionsRequest(
            topics.stream().map(topic -> new ReassignPartitionsRequest.Target(topic, 0, List.of(1))).toList()),
        new DiskBudget(cluster.image(), Map.of()));

    assertThat(decision.records()).as("each topic is also excluded from balancing").hasSize(4);
    assertThat(decision.value().orElseThrow().answers()).extracting(answer -> answer.error())
        .containsExactly(null, null, ErrorCode.BUSY);
  }

  private void decommission(int brokerId) {
    assertThat(cluster.run(cluster.control.administer(new DecommissionBrokerRequest(brokerId, false))).value())
        .isPresent();
    cluster.periodicTasks();
  }

  private void reassign(String topic, @Nullable List<Integer> replicas) {
    cluster.run(cluster.control
        .administer(new ReassignPartitionsRequest(List.of(new ReassignPartitionsRequest.Target(topic, 0, replicas)))));
    cluster.periodicTasks();
  }

  @Test
  void aRequestedFactorExceedsTheDefaultAndKeepsBalancingEnabled() {
    create("t", 120, 1);
    cluster.append(List.of(new MetadataRecord.ConfigRecord(ConfigResource.CLUSTER, "default.replication.factor", "1")));
    var raise = new RaiseReplicationFactorRequest("t", 2);
    assertThat(cluster.control.administer(raise).error()).contains(ErrorCode.INVALID_REPLICATION_FACTOR);
    cluster.join(2);
    cluster.run(cluster.control.administer(raise));
    cluster.periodicTasks();

    assertThat(List.of(catchUp(), catchUp())).containsExactly(100, 20);
    assertThat(partitions("t")).allMatch(state -> state.replicas().equals(List.of(1, 2)));
    assertThat(cluster.image().configs(ConfigResource.topic("t"))).doesNotContainKeys("replica.balance.enable",
        "ottla.wanted.replication.factor");
    assertThat(cluster.control.administer(new RaiseReplicationFactorRequest("t", 1)).result()).asString()
        .contains("can only be raised");
  }

  @Test
  void aPartitionWithoutALeaderGetsNoEmptyReplicaThatAnUncleanElectionCouldChoose() {
    create("t", 1, 1);
    cluster.append(
        List.of(new MetadataRecord.ConfigRecord(ConfigResource.topic("t"), "unclean.leader.election.enable", "true")));
    cluster.join(2);
    cluster.join(3);
    cluster.kill(1);

    assertThat(cluster.run(cluster.control.administer(new RaiseReplicationFactorRequest("t", 2))).value()).isPresent();
    cluster.periodicTasks();
    assertThat(partitions("t").getFirst().replicas()).containsExactly(1);

    cluster.join(1);
    cluster.periodicTasks();
    assertThat(catchUp()).isOne();
    assertThat(partitions("t").getFirst().isr()).hasSize(2).contains(1);
  }
}
