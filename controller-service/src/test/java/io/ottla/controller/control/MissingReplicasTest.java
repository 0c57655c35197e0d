package io.ottla.controller.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.wire.admin.CreateOffsetsTopicRequest;
import io.ottla.common.wire.admin.CreateTopicRequest;
import io.ottla.common.wire.admin.ReassignPartitionsRequest;
import java.util.List;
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
    assertThat(cluster.image().configs(ConfigResource.topic("default"))).isEmpty();
  }

  @Test
  void aNewActiveControllerFindsTheTopicsInTheStoredLog() {
    create("default", 2, null);
    for (int id = 2; id <= 3; id++) {
      cluster.register(cluster.registration(id));
      cluster.beat(id);
    }

    assertThat(new ReassignmentTasks(BoundedEntry.MAX_RECORDS).growth(cluster.replayed())).hasSize(2);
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

  private void reassign(String topic, @Nullable List<Integer> replicas) {
    cluster.run(cluster.control
        .administer(new ReassignPartitionsRequest(List.of(new ReassignPartitionsRequest.Target(topic, 0, replicas)))));
    cluster.periodicTasks();
  }

  @Test
  void nothingIsStoredBelowLevel4() {
    assertThat(MissingReplicas.recordOfCreation(MetadataImage.EMPTY, "t", 3, 1)).isEmpty();
  }
}
