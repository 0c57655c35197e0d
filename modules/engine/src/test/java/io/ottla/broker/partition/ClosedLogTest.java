package io.ottla.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.log.Batches;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.error.Outcome;
import io.ottla.common.memory.HeldMemory;
import java.util.Objects;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A log is closed while it is in use, as when its partition is reassigned. */
class ClosedLogTest {
  private final GuardedCluster cluster = new GuardedCluster();
  private final GuardedCluster.Node leader = cluster.leader();

  @BeforeEach
  void writeSeveralSegments() {
    for (int i = 0; i < 30; i++) {
      var _ = leader.partition.append(Batches.of("record " + i), -1, 1_000);
    }
    cluster.replicate();
  }

  private static void assertNotLeader(ThrowingCallable call) {
    assertThatThrownBy(call).isInstanceOfSatisfying(OttlaException.class,
        e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_LEADER));
  }

  @Test
  void aCoordinatorsLoadEndsWithItsLeadership() {
    Leadership leadership = Objects.requireNonNull(leader.partition.leadership());
    assertNotLeader(() -> leadership.replay(_ -> {
      leader.replica.close();
      leader.log.close();
    }));
  }

  @Test
  void readersAreSentToTheNextLeader() {
    leader.log.close();
    assertThat(leader.partition
        .read(new OffsetSpec.At(0), Isolation.READ_COMMITTED, 1_000, 0, 0, HeldMemory.unlimited()).join())
        .isInstanceOfSatisfying(ReadOutcome.Failed.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_LEADER));
    assertNotLeader(() -> leader.partition.direct().reading(() -> leader.log.reader().read(0, 1_000, 30)));
    assertThat(leader.partition.timeOfOriginal(null, 0)).isNull();
  }

  @Test
  void theOutcomeOfAChangeIsUnknown() {
    leader.log.close();
    assertThat(leader.partition.append(Batches.of("late"), -1, 1_000).join()).isInstanceOfSatisfying(
        AppendOutcome.Failed.class, e -> assertThat(e.code().outcome()).isEqualTo(Outcome.UNKNOWN));
  }

  @Test
  void theOutcomeOfADeletionIsUnknown() {
    leader.log.close();
    assertThatThrownBy(() -> leader.partition.deleteRecords(10, 1_000).join()).isInstanceOfSatisfying(
        OttlaException.class, e -> assertThat(e.code().outcome()).isEqualTo(Outcome.UNKNOWN));
  }

  @Test
  void maintenanceIgnoresAClosedLogButNotAViolatedInvariant() {
    leader.replica.close();
    leader.log.close();
    leader.replica.maintain("retention", () -> leader.log.deletion().removeRetired(0));
    assertThatThrownBy(() -> leader.replica.maintain("retention", () -> {
      throw new IllegalStateException("a bug");
    })).hasMessage("a bug");
  }
}
