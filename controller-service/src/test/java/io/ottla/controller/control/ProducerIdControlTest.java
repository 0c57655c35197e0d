package io.ottla.controller.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.wire.broker.AllocateProducerIdsRequest;
import io.ottla.common.wire.broker.AllocateProducerIdsResponse;
import org.junit.jupiter.api.Test;

/** P36, I39. */
class ProducerIdControlTest {
  private final TestCluster cluster = TestCluster.withBrokers(2);

  private Decision<AllocateProducerIdsResponse> allocate(int brokerId) {
    return cluster.run(cluster.control
        .allocateProducerIds(new AllocateProducerIdsRequest(null, brokerId, cluster.broker(brokerId).brokerEpoch())));
  }

  @Test
  void everyBlockIsGivenOnce() {
    assertThat(allocate(1).value()).contains(new AllocateProducerIdsResponse(0, 1_000));
    assertThat(allocate(2).value()).contains(new AllocateProducerIdsResponse(1_000, 1_000));
    assertThat(allocate(1).value()).contains(new AllocateProducerIdsResponse(2_000, 1_000));
    assertThat(cluster.replayed().nextProducerId()).isEqualTo(3_000);
  }

  /** Blocks that are not yet committed are taken as well, and told only afterwards. */
  @Test
  void aBlockThatIsNotCommittedIsNotGivenAgain() {
    cluster.holdCommits = true;
    assertThat(allocate(1).records()).hasSize(1);
    Decision<AllocateProducerIdsResponse> second = allocate(2);
    assertThat(second.value()).contains(new AllocateProducerIdsResponse(1_000, 1_000));
    assertThat(cluster.control.committed().nextProducerId()).isZero();
  }

  /** A failover: the successor knows what is committed, and whoever was told a block was told after that. */
  @Test
  void aSuccessorGoesOnBehindTheLastCommittedBlock() {
    allocate(1);
    cluster.holdCommits = true;
    allocate(1);
    cluster.control.resign();
    cluster.control.activate(cluster.nowMs);
    assertThat(cluster.control
        .allocateProducerIds(new AllocateProducerIdsRequest(null, 2, cluster.broker(2).brokerEpoch())).value())
        .contains(new AllocateProducerIdsResponse(1_000, 1_000));
  }

  @Test
  void onlyABrokersPresentRegistrationGetsIds() {
    assertThat(cluster.control.allocateProducerIds(new AllocateProducerIdsRequest(null, 9, 1)).error())
        .contains(ErrorCode.UNKNOWN_BROKER);
    long epoch = cluster.broker(1).brokerEpoch();
    assertThat(cluster.control.allocateProducerIds(new AllocateProducerIdsRequest(null, 1, epoch - 1)).error())
        .contains(ErrorCode.STALE_BROKER_EPOCH);
    cluster.control.resign();
    assertThatThrownBy(() -> cluster.control.allocateProducerIds(new AllocateProducerIdsRequest(null, 1, epoch)))
        .isInstanceOfSatisfying(OttlaException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_CONTROLLER));
  }
}
