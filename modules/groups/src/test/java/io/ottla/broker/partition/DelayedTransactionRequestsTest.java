package io.ottla.broker.partition;

import static io.ottla.broker.log.TransactionalLogs.batch;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.coordinator.core.Participants;
import io.ottla.broker.coordinator.core.Producer;
import io.ottla.broker.log.TransactionalLogs;
import io.ottla.broker.transaction.LocalMarkers;
import io.ottla.broker.transaction.MarkerCalls;
import io.ottla.broker.transaction.core.TransactionDescription;
import io.ottla.broker.transaction.core.TransactionState;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.record.TransactionMarker;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Batches and markers that arrive late, at a leader that may know nothing of their producer's earlier markers. */
class DelayedTransactionRequestsTest {
  private static final long PRODUCER = 2;
  /** As for an atomic write, the marker of the transaction in epoch 0 has the epoch of the next transaction. */
  private static final TransactionMarker FIRST_ABORT = new TransactionMarker(PRODUCER, (short) 1, 0, 1, false);

  private final GuardedCluster cluster = new GuardedCluster();
  private final List<CompletableFuture<Long>> verifications = new ArrayList<>();
  private final List<Integer> partitionsPerVerification = new ArrayList<>();
  private final List<CompletableFuture<TransactionDescription>> descriptions = new ArrayList<>();
  private final VerifiedAppends appends = new VerifiedAppends((_, _, _, partitions) -> {
    partitionsPerVerification.add(partitions.size());
    verifications.add(new CompletableFuture<>());
    return verifications.getLast();
  });
  private final LocalMarkers markers = new LocalMarkers(_ -> cluster.leader().partition.direct(), _ -> {
    descriptions.add(new CompletableFuture<>());
    return descriptions.getLast();
  });

  private CompletableFuture<AppendOutcome> send(int epoch, int sequence, String record) {
    return appends.append(cluster.leader().partition, "write", batch(PRODUCER, epoch, sequence, record), 1_000);
  }

  private CompletableFuture<MarkerCalls.Written> write(TransactionMarker marker) {
    CompletableFuture<MarkerCalls.Written> written = markers.write("write", marker, List.of(cluster.id), 1_000);
    cluster.replicate();
    return written;
  }

  private void describe(int epoch, TransactionState state) {
    descriptions.getLast().complete(
        new TransactionDescription("write", new Producer(PRODUCER, (short) epoch), state, 1, 0, Participants.NONE));
    cluster.replicate();
  }

  /** Deletes all records, and elects a replica that has lost its disk since and whose producers have expired. */
  private void electLeaderWithoutMarkers() {
    cluster.leader().partition.deleteRecords(cluster.leader().log.logEndOffset(), 600_000);
    cluster.replicate();
    cluster.replaceDisk(3);
    cluster.elect(3);
    cluster.replicate();
    cluster.leader().log.producers().expire(Long.MAX_VALUE);
    assertThat(cluster.leader().log.producers().find(PRODUCER)).isNull();
  }

  private void openSecondTransaction() {
    var _ = write(FIRST_ABORT);
    electLeaderWithoutMarkers();
    var _ = send(1, 0, "b=1");
    verifications.getLast().complete(2L);
    cluster.replicate();
  }

  private static void assertRejected(CompletableFuture<AppendOutcome> outcome, ErrorCode code) {
    assertThat(outcome.getNow(null)).isInstanceOfSatisfying(AppendOutcome.Failed.class,
        failed -> assertThat(failed.code()).isEqualTo(code));
  }

  private void assertStableWith(String... records) {
    cluster.replicate();
    GuardedCluster.Node leader = cluster.leader();
    long end = leader.log.logEndOffset();
    assertThat(leader.log.lastStableOffset(end)).isEqualTo(end);
    assertThat(TransactionalLogs.readCommitted(leader.log, leader.log.logStartOffset(), end, 1_000).values())
        .containsExactly(records);
  }

  @Test
  void aBatchThatArrivesAfterItsMarkerWasDeletedAndADiskWasLostOpensNoTransaction() {
    var _ = write(FIRST_ABORT);
    electLeaderWithoutMarkers();
    var late = send(0, 0, "a=1");
    verifications.getLast().completeExceptionally(ErrorCode.PRODUCER_FENCED.exception("aborted"));
    assertRejected(late, ErrorCode.INVALID_TXN_STATE);
    assertStableWith();
  }

  @Test
  void aMarkerDuringTheVerificationRejectsTheBatchEvenIfTheLogHasForgottenTheMarker() {
    var late = send(0, 0, "a=1");
    var _ = write(FIRST_ABORT);
    cluster.leader().log.producers().expire(Long.MAX_VALUE);
    assertThat(cluster.leader().log.producers().find(PRODUCER)).isNull();
    verifications.getLast().complete(1L);
    assertRejected(late, ErrorCode.INVALID_PRODUCER_EPOCH);
    assertStableWith();
  }

  @Test
  void aLeaderChangeDuringTheVerificationRejectsTheBatchBecauseAnotherLeaderMayHaveWrittenTheMarker() {
    var late = send(0, 0, "a=1");
    cluster.elect(2);
    cluster.replicate();
    var _ = write(FIRST_ABORT);
    cluster.elect(1);
    verifications.getLast().complete(1L);
    assertRejected(late, ErrorCode.NOT_LEADER);
    assertStableWith();
  }

  @Test
  void theMarkerOfThePreviousTransactionDoesNotDisturbAVerification() {
    var first = send(1, 0, "b=1");
    var _ = write(FIRST_ABORT);
    verifications.getLast().complete(2L);
    var second = send(1, 1, "b=2");
    var _ = write(new TransactionMarker(PRODUCER, (short) 2, 0, 2, true));
    assertThat(List.of(first, second)).allMatch(one -> one.getNow(null) instanceof AppendOutcome.Ok);
    assertThat(verifications).as("only the first batch is verified").hasSize(1);
    assertStableWith("b=1", "b=2");
  }

  @Test
  void batchesThatArriveDuringAVerificationShareTheNextOne() {
    var first = send(0, 0, "a=1");
    var others = List.of(send(0, 0, "a=1"), send(0, 0, "a=1"));
    verifications.getFirst().completeExceptionally(ErrorCode.REQUEST_TIMED_OUT.exception("no response"));
    assertRejected(first, ErrorCode.LEADER_NOT_AVAILABLE);
    assertThat(others).noneMatch(CompletableFuture::isDone);

    verifications.getLast().complete(1L);
    var _ = write(new TransactionMarker(PRODUCER, (short) 1, 0, 1, true));
    assertThat(partitionsPerVerification).containsExactly(1, 2);
    assertThat(others).allMatch(one -> one.getNow(null) instanceof AppendOutcome.Ok);
    assertStableWith("a=1");
  }

  @Test
  void aCopyOfADeletedMarkerDoesNotEndTheNextTransaction() {
    openSecondTransaction();
    var _ = write(FIRST_ABORT);
    var _ = write(new TransactionMarker(PRODUCER, (short) 2, 0, 2, true));
    assertThat(descriptions).isEmpty();
    assertStableWith("b=1");
  }

  @Test
  void aMarkerWhoseConfirmationFailsIsNotReportedAsWrittenAndItsRetrySucceeds() {
    openSecondTransaction();
    cluster.elect(1);
    cluster.replicate();
    TransactionMarker commit = new TransactionMarker(PRODUCER, (short) 1, 0, 2, true);
    var first = write(commit);
    descriptions.getLast().completeExceptionally(ErrorCode.NOT_COORDINATOR.exception("loading"));
    assertThat(first.join().partitions()).isEmpty();

    var retry = write(commit);
    describe(1, TransactionState.PREPARE_COMMIT);
    assertThat(retry.join().partitions()).containsExactly(cluster.id);
    assertStableWith("b=1");
  }

  @Test
  void afterALeaderChangeOnlyAMarkerThatTheCoordinatorConfirmsEndsATransactionOfTheSameEpoch() {
    openSecondTransaction();
    cluster.elect(1);
    cluster.replicate();
    cluster.elect(3);
    cluster.replicate();
    for (TransactionState state : List.of(TransactionState.ONGOING, TransactionState.PREPARE_COMMIT)) {
      var copy = write(FIRST_ABORT);
      describe(1, state);
      assertThat(copy.join().partitions()).isEmpty();
    }

    var commit = write(new TransactionMarker(PRODUCER, (short) 1, 0, 2, true));
    describe(1, TransactionState.PREPARE_COMMIT);
    assertThat(commit.join().partitions()).containsExactly(cluster.id);
    assertStableWith("b=1");
  }
}
