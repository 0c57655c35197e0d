package io.ottla.broker.partition;

import static io.ottla.broker.log.TransactionalLogs.batch;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.ottla.broker.log.Batches;
import io.ottla.broker.log.TransactionalLogs;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.record.BatchFormat;
import io.ottla.common.record.Compression;
import io.ottla.common.record.RecordBatches;
import io.ottla.common.record.TransactionMarker;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class TransactionalPartitionTest {
  private final GuardedCluster cluster = new GuardedCluster();
  private final DecompressionLimit decompression = DecompressionLimit.rejecting();

  private DirectPartition leader() {
    return cluster.leader().partition.direct();
  }

  private CompletableFuture<AppendOutcome> send(ByteBuffer batch, long verifiedSerial) {
    VerificationGuard guard = leader().beginVerification(batch);
    return leader().append(batch, false, new DirectPartition.AppendOptions(1, 1_000, HeldMemory.unlimited()),
        decompression, null, guard == null ? null : guard.verified(verifiedSerial));
  }

  private CompletableFuture<AppendOutcome> end(long serial, boolean commit) {
    TransactionMarker marker = new TransactionMarker(1, (short) 0, 0, serial, commit);
    return leader().appendMarker(marker, leader().beginVerification(marker), 1_000);
  }

  private long latest(boolean readCommitted) {
    return leader().lookUp(new OffsetQuery.Latest(), DirectPartition.NO_EPOCH, readCommitted, decompression)
        .orElseThrow().offset();
  }

  private void assertCommittedEverywhere(String... records) {
    for (int broker : GuardedCluster.IDS) {
      GuardedCluster.Node node = cluster.node(broker);
      assertThat(node.log.lastStableOffset(node.replica.highWatermark())).isEqualTo(node.log.logEndOffset());
      assertThat(TransactionalLogs.readCommitted(node.log, 0, node.replica.highWatermark(), 1).values())
          .containsExactly(records);
    }
  }

  private void assertNoRetry(ByteBuffer batch, long verifiedSerial) {
    assertThatThrownBy(() -> send(batch, verifiedSerial)).isInstanceOfSatisfying(OttlaException.class,
        e -> assertThat(e.code()).isEqualTo(ErrorCode.OUT_OF_ORDER_SEQUENCE));
  }

  @Test
  void aBatchIsNotAcknowledgedAsTheRetryOfAnAbortedBatch() {
    var _ = send(batch(1, 0, 0, "a=1"), 1);
    var _ = end(1, false);
    cluster.replicate();

    assertNoRetry(batch(1, 0, 0, "a=1"), 2);
    var _ = send(batch(1, 0, 1, "b=1"), 2);
    assertNoRetry(batch(1, 0, 0, "a=1"), 2);
  }

  @Test
  void aTransactionThatADelayedBatchHasEnteredCannotWriteItsOwnBatch() {
    var _ = end(1, false);
    var _ = send(batch(1, 0, 0, "a=aborted"), 2);
    cluster.replicate();
    cluster.elect(2);
    cluster.replicate();

    assertNoRetry(batch(1, 0, 0, "a=next"), 2);
  }

  @Test
  void aRetryMayHaveOtherTimestampsAndAnotherCodec() {
    var _ = send(batch(1, 0, 0, "a=1", "b=2"), 1);
    ByteBuffer rebuilt = Batches.keyed(Compression.GZIP, Batches.NOW + 5, "a=1", "b=2");
    rebuilt.putShort(BatchFormat.ATTRIBUTES,
        (short) (rebuilt.getShort(BatchFormat.ATTRIBUTES) | BatchFormat.TRANSACTIONAL_BIT));
    BatchFormat.stampProducer(rebuilt, 0, 1, (short) 0, 0);

    var retry = send(rebuilt, 1);
    var _ = end(1, true);
    cluster.replicate();

    assertThat(retry).isCompletedWithValueMatching(AppendOutcome.Ok.class::isInstance);
    assertCommittedEverywhere("a=1", "b=2");
  }

  @Test
  void aMarkerAndItsCopyAreAcknowledgedOnlyWhenTheMarkerIsCommitted() {
    var data = send(batch(1, 0, 0, "a=1"), 1);
    cluster.replicate();
    var requests = List.of(end(1, true), end(1, true));
    cluster.leader().replica.flusher().flush();
    assertThat(requests).noneMatch(CompletableFuture::isDone);
    assertThat(latest(true)).isZero();
    assertThat(latest(false)).isEqualTo(1);
    assertThat(leader().lookUp(new OffsetQuery.AtTime(0), DirectPartition.NO_EPOCH, true, decompression)).isEmpty();

    cluster.replicate();
    assertThat(data).isCompletedWithValueMatching(AppendOutcome.Ok.class::isInstance);
    assertThat(requests).allMatch(request -> request.isDone() && request.join() instanceof AppendOutcome.Ok);
    assertThat(latest(true)).isEqualTo(2);
    assertCommittedEverywhere("a=1");
  }

  @Test
  void aMarkerThatALeaderChangeLosesHasAnUnknownOutcomeAndItsRetryIsAppended() {
    var _ = send(batch(1, 0, 0, "a=1"), 1);
    cluster.replicate();
    var requests = List.of(end(1, false), end(1, false));
    cluster.elect(2);
    cluster.replicate();
    assertThat(requests).allMatch(request -> request.isDone() && request.join() instanceof AppendOutcome.Failed failed
        && failed.code() == ErrorCode.INDETERMINATE);
    assertThat(cluster.node(1).log.reader().abortedTransactions(0, 2)).isEmpty();
    assertThat(latest(true)).isZero();
    assertThat(leader().beginVerification(batch(1, 0, 1, "a=2"))).isNull();

    var _ = end(1, false);
    var _ = send(batch(1, 0, 1, "b=1"), 2);
    var _ = end(2, true);
    cluster.replicate();
    assertCommittedEverywhere("b=1");
  }

  @Test
  void aLeaderThatHasMissedAMarkerRejectsTheNextTransactionWithARetriableError() {
    var _ = send(batch(1, 0, 0, "a=1"), 1);
    cluster.replicate();

    assertThatThrownBy(() -> send(batch(1, 1, 0, "b=1"), 2)).isInstanceOfSatisfying(OttlaException.class,
        e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_LEADER));

    var _ = leader().appendMarker(new TransactionMarker(1, (short) 1, 0, 1, true), null, 1_000);
    var _ = send(batch(1, 1, 0, "b=1"), 2);
    var _ = leader().appendMarker(new TransactionMarker(1, (short) 2, 0, 2, true), null, 1_000);
    cluster.replicate();
    assertCommittedEverywhere("a=1", "b=1");
  }

  /** Leaves the new leader as an unclean election does: with a transaction's record, but without its marker. */
  private void loseAMarker() {
    var _ = send(batch(1, 0, 0, "a=1"), 1);
    cluster.replicate();
    var _ = end(1, true);
    cluster.elect(2);
    var _ = send(batch(2, 0, 0, "b=1"), 1);
    var _ = leader().appendMarker(new TransactionMarker(2, (short) 1, 0, 1, true), null, 1_000);
    cluster.replicate();
  }

  @Test
  void aTransactionWithoutItsMarkerHasAnAgeAndBlocksReadersUntilAnOperatorAbortsIt() {
    loseAMarker();
    assertThat(latest(true)).isZero();
    assertThat(cluster.leader().log.producers().oldestOpenTransactionMs()).isPresent();

    var aborted = leader().abortHanging(1, (short) 0, 0, 1_000);
    cluster.replicate();
    assertThat(aborted).isCompletedWithValueMatching(AppendOutcome.Ok.class::isInstance);
    assertThat(cluster.leader().log.producers().oldestOpenTransactionMs()).isEmpty();
    assertCommittedEverywhere("b=1");
  }

  @Test
  void aLeaderReportsThatALaterMarkerHasEndedATransactionWithoutItsMarker() {
    Logger logger = (Logger) LoggerFactory.getLogger(TransactionGuards.class);
    ListAppender<ILoggingEvent> events = new ListAppender<>();
    events.start();
    logger.addAppender(events);
    try {
      loseAMarker();
      var _ = leader().appendMarker(new TransactionMarker(1, (short) 2, 0, 2, false), null, 1_000);
    } finally {
      logger.detachAppender(events);
    }

    assertThat(events.list).singleElement().extracting(ILoggingEvent::getFormattedMessage).asString()
        .contains("event=transaction_outcome_lost", "producerId=1 firstOffset=0 markerOffset=3 committed=false");
  }

  @Test
  void aReplicaThatCopiesACompactedLogKnowsItsTransactions() {
    for (int serial = 1; serial <= 30; serial++) {
      var _ = send(batch(1, 0, serial - 1, "k" + serial % 2 + "=" + serial), serial);
      var _ = end(serial, serial % 3 != 0);
    }
    var _ = send(batch(1, 0, 30, "k0=open"), 31);
    cluster.replicate();
    cluster.leader().compact();
    cluster.replaceDisk(3);
    cluster.elect(3);
    cluster.replicate();
    assertThat(latest(true)).isEqualTo(60);
    var _ = end(30, true);
    assertThat(cluster.leader().log.logEndOffset()).isEqualTo(61);

    var aborted = leader().abortHanging(1, (short) 0, 60, 1_000);
    cluster.replicate();
    assertThat(aborted).isCompletedWithValueMatching(AppendOutcome.Ok.class::isInstance);
    assertThat(TransactionalLogs.readCommitted(cluster.leader().log, 0, 62, 200).values()).endsWith("k0=28", "k1=29")
        .doesNotContain("k1=27", "k0=2");
  }

  @Test
  void aReadAdvancesToAStableOffsetInsideAPlaceholderAfterARestart() {
    var _ = send(batch(2, 0, 0, "k=0"), 1);
    var _ = send(batch(2, 0, 1, "k=1"), 1);
    for (int sequence = 0; sequence < 4; sequence++) {
      var _ = send(batch(1, 0, sequence, "k=first"), 1);
    }
    var _ = send(batch(2, 0, 2, "k=2"), 1);
    TransactionMarker other = new TransactionMarker(2, (short) 0, 0, 1, true);
    var _ = leader().appendMarker(other, leader().beginVerification(other), 1_000);
    var _ = end(1, true);
    for (int sequence = 4; sequence < 30; sequence++) {
      var _ = send(batch(1, 0, sequence, "k=second"), 2);
    }
    var _ = end(2, true);
    cluster.replicate();
    cluster.leader().compact();
    cluster.restartLeader(8);
    assertThat(cluster.leader().batches(0).getFirst().nextOffset()).as("end of the placeholder").isEqualTo(6);
    assertReadsAdvanceTo(2, Isolation.READ_COMMITTED);

    cluster.restartLeader(4);
    assertReadsAdvanceTo(4, Isolation.READ_UNCOMMITTED);
  }

  private void assertReadsAdvanceTo(long limit, Isolation isolation) {
    assertThat(cluster.leader().partition.committed().limit(isolation)).isEqualTo(limit);
    ReadOutcome.Ok read = (ReadOutcome.Ok) cluster.leader().partition
        .read(new OffsetSpec.At(1), isolation, 1_000, 0, 0, HeldMemory.unlimited()).join();
    assertThat(read.nextOffset()).isEqualTo(limit);

    FetchAttempt attempt = new FetchAttempt(1);
    attempt.add(leader(), new FetchPosition("orders", 0, 1, 1_000, -1, -1, isolation));
    FetchResult.Ok fetched = (FetchResult.Ok) attempt.read(1_000, HeldMemory.unlimited()).getFirst();
    assertThat(RecordBatches.verified(fetched.batches())).singleElement()
        .matches(batch -> batch.count() == 0 && batch.nextOffset() == limit);
  }

  @Test
  void aFollowerRejectsAMarker() {
    assertThatThrownBy(
        () -> cluster.node(2).partition.direct()
            .appendMarker(new TransactionMarker(1, (short) 0, 0, 1, true), null, 1_000)
            .join())
        .isInstanceOfSatisfying(OttlaException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_LEADER));
  }
}
