package io.ottla.broker.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.log.guard.GuardMatch;
import io.ottla.broker.partition.AppendOutcome;
import io.ottla.broker.partition.GuardedOutcome;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.MetadataRecord.RemoteRecord;
import io.ottla.common.metadata.remote.RemoteLog;
import io.ottla.common.metadata.remote.RemoteTopic;
import io.ottla.common.record.WriteGuard;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The idempotency keys of a tiered partition's records that are only in the bucket. */
class TieredKeysTest extends TieredBrokers {
  private static final String FILE = "request-markers";
  private static final long MIN_WINDOW_MS = 60_000;

  private boolean knowsKey(int broker, int number) {
    return local(broker).guards().match(key(number), 1) instanceof GuardMatch.Duplicate;
  }

  private void assertRejectsRetry(int number) {
    long end = local(leader()).logEndOffset();
    CompletableFuture<GuardedOutcome> retry = write(number);
    assertThat(local(leader()).logEndOffset()).as("the retry is not stored").isEqualTo(end);
    assertThat(((GuardedOutcome.Plain) ((GuardedOutcome.WithWindow) retry.resultNow()).outcome()).outcome())
        .isInstanceOfSatisfying(AppendOutcome.Failed.class,
            failed -> assertThat(failed.code()).isEqualTo(ErrorCode.OVERLOADED));
  }

  private void assertAcceptsNewKey() {
    long end = local(leader()).logEndOffset();
    write(1_000 + (int) end);
    assertThat(local(leader()).logEndOffset()).isEqualTo(end + 1);
  }

  /** Restarts broker 1 as the only in-sync replica, after local retention and a fault. */
  private void restartLeaderAfter(Runnable fault) throws InterruptedException {
    upload(0, RECORDS);
    retain(1);
    changeIsr(id.topicId(), 1, 1);
    stop(1);
    fault.run();
    start(1);
  }

  private void corruptLeadersFile() {
    Objects.requireNonNull(disks.get(1)).rot(id, FILE, 3);
  }

  private void electWithoutProducerState(int broker) {
    electUncleanly(broker);
    acceptLossOfProducers(broker);
  }

  @Test
  void aNewReplicaCopiesOnlyTheTailAndRecognizesTheRetriesOfUploadedRecords() {
    upload(0, 15);
    addReplica(id.topicId(), 3);
    assertThat(progress(1).bytes()).isEqualTo(local(1).sizeInBytes() / 4);
    run(SETTLE_MS);
    assertThat(local(3).logStartOffset()).isEqualTo(15);
    assertThat(replica(3).logStart()).isZero();

    changeIsr(id.topicId(), 3, 3);
    CompletableFuture<GuardedOutcome> retry = write(2);
    run(SETTLE_MS);
    assertThat(((GuardedOutcome.WithWindow) retry.join()).outcome()).isInstanceOfSatisfying(GuardedOutcome.Known.class,
        known -> assertThat(known.runs().getFirst().baseOffset()).isEqualTo(2));
    assertThat(local(3).logEndOffset()).isEqualTo(RECORDS);
  }

  @Test
  void keysOutliveLocalRetentionAndARestartButNotTheirRecords() throws Exception {
    upload(0, RECORDS);
    retain(2);
    stop(2);
    changeIsr(id.topicId(), 1, 1);
    restart(2);
    assertThat(local(2).logStartOffset()).isEqualTo(RECORDS);
    assertThat(knowsKey(2, 0)).isTrue();

    commit(remote().startingAt(5));
    retain(2);
    assertThat(knowsKey(2, 4)).isFalse();
    assertThat(knowsKey(2, 5)).isTrue();

    log.add(new RemoteRecord.Disable(id.topicId()));
    publish();
    assertThat(knowsKey(2, 5)).isFalse();
    assertThat(replica(2).logStart()).isEqualTo(RECORDS);
  }

  @Test
  void aFollowerWithACorruptKeyFileCopiesTheKeysAgainEvenAfterAnotherRestart() throws Exception {
    upload(0, RECORDS);
    retain(2);
    changeIsr(id.topicId(), 1, 1);
    stop(2);
    Objects.requireNonNull(disks.get(2)).rot(id, FILE, 3);
    restart(2);
    stop(2);
    restart(2);
    assertThat(knowsKey(2, 0)).isFalse();
    assertThat(local(2).guards().windowMs(System.currentTimeMillis())).isLessThan(Duration.ofHours(1).toMillis());

    run(SETTLE_MS);
    assertThat(knowsKey(2, 0)).isTrue();
    assertThat(local(2).guards().hasLostKeys()).isFalse();
  }

  @Test
  void aLeaderWhoseKeyFileWasDeletedRejectsARetry() throws Exception {
    restartLeaderAfter(() -> Objects.requireNonNull(disks.get(1)).remove(id, FILE));

    assertRejectsRetry(2);
  }

  @Test
  void aReplicaThatHasCopiedIncompleteKeysRejectsARetryAlsoAfterARestart() throws Exception {
    restartLeaderAfter(this::corruptLeadersFile);
    addReplica(id.topicId(), 3);
    run(SETTLE_MS);
    changeIsr(id.topicId(), 3, 3);
    assertRejectsRetry(2);

    stop(3);
    start(3);
    assertRejectsRetry(2);
    nowMs += MIN_WINDOW_MS;
    assertAcceptsNewKey();
  }

  @Test
  void aReplicaThatCopiesIncompleteKeysAfterTheMinimumWindowOnlyReportsAShorterWindow() throws Exception {
    restartLeaderAfter(this::corruptLeadersFile);
    nowMs += MIN_WINDOW_MS;
    addReplica(id.topicId(), 3);
    run(SETTLE_MS);
    changeIsr(id.topicId(), 3, 3);

    assertAcceptsNewKey();
    assertThat(local(3).guards().windowMs(startMs)).isOne();
  }

  @Test
  void anUncleanLeaderThatLacksUploadedRecordsRejectsTheirRetriesAndSoDoesItsSuccessor() {
    changeIsr(id.topicId(), 1, 1);
    write(RECORDS);
    upload(0, RECORDS + 1);
    electWithoutProducerState(2);
    assertRejectsRetry(RECORDS);

    addReplica(id.topicId(), 3);
    run(SETTLE_MS);
    changeIsr(id.topicId(), 3, 3);
    assertRejectsRetry(RECORDS);
  }

  @Test
  void anUncleanLeaderWithAnEmptyLogRejectsARetryUntilTheMinimumWindowHasPassed() {
    upload(0, RECORDS);
    addReplica(id.topicId(), 3);
    electWithoutProducerState(3);
    assertRejectsRetry(2);

    nowMs += MIN_WINDOW_MS;
    assertAcceptsNewKey();
  }

  @Test
  void anEmptyLeaderThatAdoptsAManifestAfterAQuorumRecoveryRejectsAPossibleRetry() {
    id = new TopicIdPartition(log.create("recovered", 1, 1, 2), 0);
    log.add(new RemoteRecord.Topic(id.topicId(), RemoteTopic.Kind.TIERED, 2, 1, List.of()),
        new RemoteRecord.Log(id.topicId(), 0, new RemoteLog(2, "manifest", 7, 500, 0, 1)));
    publish();
    acceptLossOfProducers(1);

    assertRejectsRetry(2);
  }

  @Test
  void theReplicasOfARestoredPartitionAcceptKeysAndSessionsButReportNoWindowBeforeTheRestore() throws Exception {
    id = new TopicIdPartition(log.create("restored", 1, 1, 2), 0);
    log.add(new RemoteRecord.Topic(id.topicId(), RemoteTopic.Kind.TIERED, 1, 1, List.of()),
        new RemoteRecord.Log(id.topicId(), 0, new RemoteLog(1, "manifest", 7, 500, 0, 1)));
    publish();
    assertAcceptsNewKey();
    run(SETTLE_MS);
    stop(2);
    start(2);
    changeIsr(id.topicId(), 2, 1, 2);
    assertAcceptsNewKey();

    for (int broker = 1; broker <= 2; broker++) {
      local(broker).guards().admit(new WriteGuard.Session(new UUID(6, 0), startMs, 0, 0));
      assertThat(local(broker).guards().windowMs(startMs)).isOne();
    }
  }
}
