package io.ottla.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.memory.HeldMemory;
import io.ottla.common.record.BatchBuilder;
import io.ottla.common.record.BatchCleaning;
import io.ottla.common.record.Record;
import io.ottla.common.record.RecordBatches;
import io.ottla.common.record.TransactionMarker;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A transaction becomes readable only when its marker is on every in-sync replica. */
class StableReadTest {
  private static final long PRODUCER = 1;

  private final GuardedCluster cluster = new GuardedCluster();

  @BeforeEach
  void openTransaction() {
    BatchBuilder builder = new BatchBuilder(0);
    builder.producer(PRODUCER, (short) 0, 0);
    builder.transactional();
    builder.add(GuardedCluster.NOW, new byte[1], new byte[1], List.of());
    var appended = cluster.leader().partition.append(builder.build(), -1, 1_000);
    cluster.replicate();
    assertThat(appended.join()).isInstanceOf(AppendOutcome.Ok.class);
  }

  private void end(boolean commit) {
    DirectPartition leader = cluster.leader().partition.direct();
    TransactionMarker marker = new TransactionMarker(PRODUCER, (short) 0, 0, 1, commit);
    var _ = leader.appendMarker(marker, leader.beginVerification(marker), 1_000);
  }

  private ReadOutcome.Ok read() {
    return (ReadOutcome.Ok) cluster.leader().partition
        .read(OffsetSpec.earliest(), Isolation.READ_COMMITTED, 1_000, 1, 0, HeldMemory.unlimited()).join();
  }

  private static List<Record> records(ReadOutcome.Ok found) {
    return RecordBatches.records(found.batches(), 0, Long.MAX_VALUE);
  }

  @Test
  void aWaitEndsWhenTheMarkerIsReplicatedAndNotWhenItIsAppended() {
    DelayedPoll poll = waitAtStart();
    end(true);
    assertThat(poll.result()).isNotDone();
    assertThat(read().nextOffset()).isZero();
    cluster.replicate();
    assertThat(poll.result()).isDone();
    assertThat(records(read())).hasSize(1);
  }

  @Test
  void aRangeOfMarkersIsNotHiddenIfItIncludesCompactedRecords() {
    end(true);
    cluster.replicate();
    assertThat(BatchCleaning.isHidden(readAtMarker(1), 0)).isTrue();

    for (int i = 0; i < 30; i++) {
      BatchBuilder builder = new BatchBuilder(0);
      builder.add(GuardedCluster.NOW, new byte[2], new byte[1], List.of());
      var _ = cluster.leader().partition.append(builder.build(), -1, 1_000);
      cluster.replicate();
    }
    cluster.leader().compact();
    assertThat(cluster.leader().batches(1).getFirst().isControl()).isTrue();
    for (int maxBytes : List.of(1, 150)) {
      ByteBuffer skipped = readAtMarker(maxBytes);
      assertThat(RecordBatches.verified(skipped).getFirst().nextOffset()).isGreaterThan(2);
      assertThat(BatchCleaning.isHidden(skipped, 0)).isFalse();
    }
  }

  private ByteBuffer readAtMarker(int maxBytes) {
    return ((ReadOutcome.Ok) cluster.leader().partition
        .read(new OffsetSpec.At(1), Isolation.READ_COMMITTED, maxBytes, 0, 0, HeldMemory.unlimited()).join()).batches();
  }

  private DelayedPoll waitAtStart() {
    Purgatory purgatory = cluster.leader().partition.direct().purgatory();
    assertThat(purgatory.admit()).isTrue();
    DelayedPoll poll = new DelayedPoll(purgatory, Isolation.READ_COMMITTED);
    assertThat(cluster.leader().partition.reads(ReplicaChoice.LEADER).await(poll, 0)).isTrue();
    return poll;
  }

  @Test
  void aNewLeaderKeepsTheTransactionHiddenIfTheMarkerWasLostAndAfterItsAbort() {
    end(true);
    cluster.elect(2);
    cluster.replicate();
    assertThat(List.of(read().lastStableOffset(), read().highWatermark())).containsExactly(0L, 1L);
    end(false);
    cluster.replicate();
    for (int broker : GuardedCluster.IDS) {
      cluster.elect(broker);
      cluster.replicate();
      assertThat(records(read())).isEmpty();
      assertThat(read().nextOffset()).isEqualTo(2);
    }
  }
}
