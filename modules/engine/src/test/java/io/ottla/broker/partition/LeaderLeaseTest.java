package io.ottla.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.lifecycle.Leases;
import io.ottla.broker.log.Batches;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A leader responds from its local state only if the broker has a lease during that leadership (M20). */
class LeaderLeaseTest {
  private final GuardedCluster cluster = new GuardedCluster();
  private final GuardedCluster.Node leader = cluster.leader();
  private final Leadership leadership = Objects.requireNonNull(leader.partition.leadership());

  @BeforeEach
  void commitOneRecord() {
    var _ = leader.partition.append(Batches.of("first"), -1, 1_000);
    cluster.replicate();
    assertThat(leadership.isCertain()).isTrue();
    assertThat(leader.partition.committed().end()).isEqualTo(1);
  }

  @Test
  void aLeadershipIsCertainOnlyWhileTheLeaseIsValid() {
    Leases.revoke(leader.session);
    assertThat(leadership.isCertain()).isFalse();
    Leases.grant(leader.session);
    assertThat(leadership.isCertain()).isTrue();
  }

  @Test
  void aValidLeaseDoesNotCoverALeadershipThatHasEnded() {
    cluster.elect(2);
    leader.applyMetadata();
    assertThat(leadership.isCertain()).isFalse();

    cluster.elect(1);
    assertThat(leadership.isCertain()).isFalse();
    assertThat(Objects.requireNonNull(leader.partition.leadership()).isCertain()).isTrue();
  }

  @Test
  void aValidLeaseDoesNotCoverALeadershipThatDeferredMetadataHasEnded() {
    leader.replica.metadataDeferred(leadership.epoch());
    assertThat(leadership.isCertain()).isTrue();
    leader.replica.metadataDeferred(leadership.epoch() + 1);
    assertThat(leadership.isCertain()).isFalse();
  }

  @Test
  void aLaterLeaseDoesNotValidateAnEarlierEndOffset() {
    Leases.revoke(leader.session);
    cluster.elect(2);
    CommittedLog stale = leader.partition.committed();
    leader.applyMetadata();
    Leases.grant(leader.session);

    assertThatThrownBy(stale::end).isInstanceOfSatisfying(OttlaException.class,
        e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_LEADER));
    assertThatThrownBy(() -> stale.startOffset(new OffsetSpec.At(2), Isolation.READ_COMMITTED))
        .isInstanceOfSatisfying(OttlaException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_LEADER));
  }

  @Test
  void withoutALeaseOnlyAppendsThatWaitForTheIsrAreAccepted() {
    Leases.revoke(leader.session);
    for (int acks : new int[] {0, 1}) {
      assertThat(leader.partition.append(Batches.of("rejected"), acks, 1_000)).isCompletedWithValueMatching(
          outcome -> outcome instanceof AppendOutcome.Failed failed && failed.code() == ErrorCode.NOT_LEADER);
    }
    assertThat(leader.log.logEndOffset()).isEqualTo(1);

    var accepted = leader.partition.append(Batches.of("second"), -1, 1_000);
    cluster.replicate();
    assertThat(accepted).isCompletedWithValueMatching(AppendOutcome.Ok.class::isInstance);
  }
}
