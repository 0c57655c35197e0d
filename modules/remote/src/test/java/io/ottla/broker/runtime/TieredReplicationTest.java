package io.ottla.broker.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.log.TransactionalLogs;
import io.ottla.broker.partition.AppendOutcome;
import io.ottla.broker.partition.DirectPartition;
import io.ottla.broker.partition.FetchAttempt;
import io.ottla.broker.partition.FetchPosition;
import io.ottla.broker.partition.Isolation;
import io.ottla.broker.partition.ReplicaChoice;
import io.ottla.broker.partition.ReplicaSelector;
import io.ottla.broker.partition.ReplicaSnapshot;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataRecord.ConfigRecord;
import io.ottla.common.metadata.MetadataRecord.PartitionChange;
import io.ottla.common.metadata.MetadataRecord.RemoteRecord;
import io.ottla.common.metadata.remote.RemoteLog;
import io.ottla.common.metadata.remote.RemoteTopic;
import io.ottla.common.metadata.settings.RemoteConfigs;
import io.ottla.common.metadata.settings.TopicConfigs;
import io.ottla.common.record.TransactionMarker;
import io.ottla.common.wire.admin.CommitRemoteLogsRequest;
import io.ottla.common.wire.admin.CommitRemoteLogsResponse;
import io.ottla.common.wire.admin.CommitRemoteLogsResponse.Result;
import io.ottla.common.wire.replica.FetchRequest;
import io.ottla.common.wire.replica.ReplicaStatusResponse;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The replicas of a tiered partition. */
class TieredReplicationTest extends TieredBrokers {
  private CompletableFuture<Long> deleteRecords(long offset) {
    return Objects.requireNonNull(broker(leader()).manager.direct(id)).deleteRecords(offset, 60_000);
  }

  /** Lets the controller respond to the leader's next commit, and returns the commit's log. */
  private CompletableFuture<RemoteLog> respondToCommit(Result result) {
    CompletableFuture<RemoteLog> sent = new CompletableFuture<>();
    broker(leader()).adminResponses.add(request -> {
      CommitRemoteLogsRequest.Commit commit = ((CommitRemoteLogsRequest) request).commits().getFirst();
      assertThat(commit.type()).isEqualTo(CommitRemoteLogsRequest.Type.START);
      sent.complete(commit.log());
      return new CommitRemoteLogsResponse(List.of(result), 0);
    });
    return sent;
  }

  private static void assertFails(CompletableFuture<?> result, ErrorCode code) {
    assertThatThrownBy(result::join).cause()
        .isInstanceOfSatisfying(OttlaException.class, e -> assertThat(e.code()).isEqualTo(code));
  }

  @Test
  void aSegmentStaysUntilAllItsRecordsAreUploadedEvenBeyondTheRetentionTime() {
    set(ConfigResource.topic("orders"), TopicConfigs.RETENTION_MS, 1);
    upload(0, RECORDS - 1);
    retain(1);
    assertThat(local(1).logStartOffset()).isZero();

    upload(0, RECORDS);
    retain(1);
    assertThat(local(1).logStartOffset()).isEqualTo(RECORDS);
    assertThat(local(1).sizeInBytes()).as("the idle active segment has left the disk").isZero();
    assertThat(replica(1).snapshot().logStartOffset()).isZero();
    CompletableFuture<AppendOutcome> appended = append(id.topicId(), 0);
    run(SETTLE_MS);
    assertThat(((AppendOutcome.Ok) appended.join()).logStartOffset()).isZero();
  }

  @Test
  void aFollowerKeepsItsOwnLocalStartAndStillJoinsTheIsrAndWaitsInItsFetch() {
    upload(0, RECORDS);
    retain(1);
    run(SETTLE_MS);
    assertThat(local(2).logStartOffset()).isZero();
    assertThat(List.of(1, 2)).extracting(broker -> {
      ReplicaStatusResponse.Replica status = broker(broker).manager.status(true).replicas().getFirst();
      return List.of(status.logStartOffset(), Objects.requireNonNull(status.digestStartOffset()), status.digest());
    }).containsOnly(List.of(0L, (long) RECORDS, "0"));

    changeIsr(id.topicId(), 1, 1);
    write(RECORDS);
    run(SETTLE_MS);
    assertThat(Objects.requireNonNull(replica(1).core().leader()).maximalIsr()).contains(2);
    FetchRequest idle = Objects.requireNonNull(rounds(2, new FetcherId(1, 1)).next(nowMs));
    assertThat(send(1, idle, 0).join().header().partitions()).isEmpty();
  }

  private void writeAndUploadOneRecord() {
    write((int) local(1).logEndOffset());
    replica(1).flusher().flush();
    upload(0, local(1).logEndOffset());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aNewReplicaCatchesUpAlthoughTheLeaderUploadsBetweenAnyTwoFetches(boolean leaderDeletes) {
    stop(2);
    changeIsr(id.topicId(), 1, 1);
    upload(0, RECORDS);
    addReplica(id.topicId(), 3);
    for (int fetches = 0; local(3).sizeInBytes() == 0 || local(3).logEndOffset() < local(1).logEndOffset(); fetches++) {
      assertThat(fetches).isLessThan(40);
      writeAndUploadOneRecord();
      if (leaderDeletes) {
        retain(1);
      }
      run(STEP_MS);
    }
    assertThat(local(3).logStartOffset()).isGreaterThanOrEqualTo(RECORDS);
    run(SETTLE_MS);
    assertThat(Objects.requireNonNull(replica(1).core().leader()).maximalIsr()).contains(3);
    retain(1);
    assertThat(local(1).sizeInBytes()).as("the records that the leader has kept for the follower").isZero();
  }

  private void assertFollowerDeletesAndThenIdles() {
    retain(1);
    assertThat(local(1).logStartOffset()).as("before the new leader has accepted a fetch").isZero();
    run(SETTLE_MS);
    retain(1);
    assertThat(local(1).logStartOffset()).isEqualTo(RECORDS);
    FetchRequest idle = Objects.requireNonNull(rounds(1, 2).next(nowMs));
    assertThat(idle.partitions()).isEmpty();
    assertThat(send(2, idle, 0).join().header().partitions()).isEmpty();
  }

  @Test
  void theFollowerOfAnIdlePartitionDeletesUploadedSegmentsAfterALeaderChange() {
    upload(0, RECORDS);
    changeIsr(id.topicId(), 2, 1, 2);
    assertFollowerDeletesAndThenIdles();
  }

  @Test
  void theFollowerOfAnIdlePartitionDeletesUploadedSegmentsIfTieringFollowsTheLeaderChange() {
    changeIsr(id.topicId(), 2, 1, 2);
    run(SETTLE_MS);
    upload(0, RECORDS);
    assertFollowerDeletesAndThenIdles();
  }

  @Test
  void aFollowerSendsAConsumerToTheLeaderForRecordsThatHaveLeftItsDisk() {
    upload(0, RECORDS);
    retain(2);
    run(SETTLE_MS);
    DirectPartition follower = Objects.requireNonNull(broker(2).manager.direct(id));
    FetchAttempt fetch = new FetchAttempt(2, new ReplicaSelector(ReplicaChoice.NEAREST, Set.of()));
    fetch.add(follower, new FetchPosition("orders", 0, RECORDS, 1, -1, -1, Isolation.READ_COMMITTED));
    assertThatThrownBy(
        () -> fetch.add(follower, new FetchPosition("orders", 0, RECORDS - 1, 1, -1, -1, Isolation.READ_COMMITTED)))
        .isInstanceOfSatisfying(OttlaException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_LEADER));
  }

  @Test
  void aNewReplicaHidesATransactionThatSpansTheRemoteEndAndWasAborted() {
    PartitionLog source = local(1);
    source.appender().appendAsLeader(TransactionalLogs.batch(7, 0, 0, "a=1"), 0, startMs);
    source.appender().appendAsLeader(TransactionalLogs.batch(7, 0, 1, "b=1"), 0, startMs);
    source.appender().appendMarker(new TransactionMarker(7, (short) 0, 0, 1, false), 0, startMs);
    replica(1).flusher().flush();
    run(SETTLE_MS);
    upload(0, RECORDS + 1);
    addReplica(id.topicId(), 3);
    run(SETTLE_MS);

    assertThat(local(3).logStartOffset()).isEqualTo(RECORDS + 1);
    assertThat(local(3).lastStableOffset(replica(3).highWatermark())).isEqualTo(RECORDS + 3);
    assertThat(TransactionalLogs.readCommitted(local(3), RECORDS + 1, RECORDS + 3, 1_000)).isEmpty();
  }

  /** KAFKA-15241: the new leader has the remote end offset, but its record before that offset is from another epoch. */
  @Test
  void anUncleanLeaderWithAnotherEpochAtTheRemoteEndResetsItsLog() throws Exception {
    stop(2);
    IntStream.range(100, 110).forEach(this::write);
    changeIsr(id.topicId(), 2, 2);
    stop(1);
    start(2);
    IntStream.range(200, 205).forEach(this::write);
    upload(0, RECORDS + 5);
    stop(2);
    changeIsr(id.topicId(), 1, 1);
    start(1);
    acceptLossOfProducers(1);

    assertThat(local(1).logStartOffset()).isEqualTo(RECORDS + 5);
    assertThat(replica(1).snapshot()).isEqualTo(
        new ReplicaSnapshot(ReplicaSnapshot.Role.LEADER, 2, 0, RECORDS + 5, RECORDS + 5, RECORDS + 5));
  }

  @Test
  void theEmptyReplicasOfARestoredPartitionContinueAtTheRemoteEnd() {
    UUID restored = log.create("restored", 1, 1, 2, 3);
    log.add(new RemoteRecord.Topic(restored, RemoteTopic.Kind.TIERED, 1, 1, List.of()),
        new RemoteRecord.Log(restored, 0, new RemoteLog(1, "manifest", 7, 500, 0, 1)));
    publish();
    CompletableFuture<AppendOutcome> appended = append(restored, 0);
    run(SETTLE_MS);

    assertThat(appended).isCompletedWithValue(new AppendOutcome.Ok(500, 0, 7));
    assertThat(end(3, restored)).isEqualTo(501);
  }

  /** Redpanda #27952: deleted records returned. */
  @Test
  void aDeletionCompletesAfterItsCommitAndOutlastsAFailoverAndTheEndOfTiering() {
    upload(0, 10);
    CompletableFuture<RemoteLog> sent = respondToCommit(Result.ACCEPTED);
    CompletableFuture<Long> deleted = deleteRecords(5);
    await().pollInterval(Duration.ofMillis(5)).until(() -> local(1).logStartOffset() == 5);
    run(SETTLE_MS);
    assertThat(deleted).as("the leader still serves the records").isNotDone();

    commit(sent.join());
    assertThat(replica(2).logStart()).isEqualTo(5);
    run(SETTLE_MS);
    assertThat(deleted).isCompletedWithValue(5L);
    assertThat(deleteRecords(3)).as("the start only rises").isCompletedWithValue(5L);

    log.add(new RemoteRecord.Disable(id.topicId()));
    changeIsr(id.topicId(), 2, 2);
    assertThat(replica(2).logStart()).isEqualTo(5);
  }

  @Test
  void aDeletionThatTheControllerHasNotCommittedDeletesNothing() {
    upload(0, 10);
    assertFails(deleteRecords(15), ErrorCode.CONTROLLER_NOT_AVAILABLE);
    respondToCommit(new Result(ErrorCode.FENCED_LEADER_EPOCH, "outdated"));
    assertFails(deleteRecords(15), ErrorCode.NOT_LEADER);

    assertThat(local(1).logStartOffset()).isZero();
  }

  @Test
  void aFollowerAdoptsADeletionFromBeforeTiering() {
    changeIsr(id.topicId(), 1, 1);
    assertThat(deleteRecords(5)).isCompletedWithValue(5L);
    enableTiering();
    run(SETTLE_MS);

    assertThat(replica(2).logStart()).isEqualTo(5);
  }

  @Test
  void nothingIsDeletedWhileTheRemoteLogIsUnverified() {
    upload(0, RECORDS);
    log.add(new RemoteRecord.Topic(id.topicId(), RemoteTopic.Kind.TIERED, log.end(), remote().generation(), List.of()));
    publish();
    retain(1);
    addReplica(id.topicId(), 3);
    run(SETTLE_MS);

    assertThat(List.of(1, 3)).allMatch(broker -> local(broker).logStartOffset() == 0);
    assertThatThrownBy(() -> deleteRecords(5)).isInstanceOfSatisfying(OttlaException.class,
        e -> assertThat(e.code()).isEqualTo(ErrorCode.REMOTE_STORAGE_UNAVAILABLE));
  }

  @Test
  void theReplicasContinueAtTheEndOfAnAdoptedLogAndAcceptNoRecordBefore() {
    upload(0, 10);
    long generation = log.end();
    log.add(
        new RemoteRecord.Topic(id.topicId(), RemoteTopic.Kind.TIERED, generation, remote().generation(), List.of()));
    publish();
    assertThat(replica(1).fenceForAdoption(0, RECORDS - 1)).as("the log has grown").isFalse();
    assertThat(replica(1).fenceForAdoption(0, RECORDS)).isTrue();
    write(RECORDS);
    assertThat(local(1).logEndOffset()).isEqualTo(RECORDS);

    log.add(new RemoteRecord.Log(id.topicId(), 0, new RemoteLog(generation, "adopted", 0, 30, 0, 1)),
        new PartitionChange(id.topicId(), 0, null, null, null, null, null, null, 1, null, null));
    publish();
    acceptLossOfProducers(1);
    CompletableFuture<AppendOutcome> appended = append(id.topicId(), 0);
    run(SETTLE_MS);
    assertThat(appended).isCompletedWithValue(new AppendOutcome.Ok(30, 1, 0));
    assertThat(end(2, id.topicId())).isEqualTo(31);
  }

  /** Starts leader epoch 1 with an unverified log, as a quorum recovery does, and checks that appends must wait. */
  private void recoverQuorum() {
    upload(0, 10);
    log.add(new RemoteRecord.Topic(id.topicId(), RemoteTopic.Kind.TIERED, log.end(), remote().generation(), List.of()),
        new PartitionChange(id.topicId(), 0, null, null, null, null, null, null, 1, null, null));
    publish();
    assertAppendsWait();
  }

  private void assertAppendsWait() {
    assertThat(append(id.topicId(), 0).getNow(null)).isInstanceOfSatisfying(AppendOutcome.Failed.class, failed -> {
      assertThat(failed.code()).isEqualTo(ErrorCode.LEADER_NOT_AVAILABLE);
      assertThat(failed.message()).contains("quorum recovery", "ottla storage status");
    });
  }

  @Test
  void theLeaderOfAnUnverifiedLogAppendsOnlyAfterTheAdoptionHoweverLongThatTakes() {
    recoverQuorum();
    run(60_000);
    assertAppendsWait();
    commit(new RemoteLog(Objects.requireNonNull(log.image().remote().topic(id.topicId())).generation(), "adopted", 0,
        10, 0, 1));
    write(RECORDS);
    assertThat(local(1).logEndOffset()).isEqualTo(RECORDS + 1);
  }

  @Test
  void theOperatorCanAcceptTheLossOfUploadedRecords() {
    recoverQuorum();
    log.add(new ConfigRecord(ConfigResource.topic("orders"), RemoteConfigs.ACCEPT_LOSS, "true"));
    publish();
    write(RECORDS);
    assertThat(local(1).logEndOffset()).isEqualTo(RECORDS + 1);
  }

  @Test
  void enablingTieringInARecoveredClusterDoesNotStopALeaderThatHasAlreadyAppended() {
    log.add(new RemoteRecord.Topic(id.topicId(), RemoteTopic.Kind.TIERED, log.end(), 0, List.of()));
    publish();
    write(RECORDS);
    assertThat(local(1).logEndOffset()).isEqualTo(RECORDS + 1);
    log.add(new PartitionChange(id.topicId(), 0, null, null, null, null, null, null, 1, null, null));
    publish();
    assertAppendsWait();
  }
}
