package io.ottla.broker.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.log.epoch.EpochEnd;
import io.ottla.broker.log.guard.GuardEntry;
import io.ottla.broker.log.guard.GuardLimits;
import io.ottla.broker.log.guard.GuardMatch;
import io.ottla.broker.log.guard.SessionPage;
import io.ottla.broker.log.producer.ProducerBatch;
import io.ottla.broker.log.producer.ProducerBudget;
import io.ottla.broker.log.producer.ProducerCursor;
import io.ottla.broker.log.producer.ProducerSnapshots;
import io.ottla.broker.replica.FollowerReplica;
import io.ottla.broker.replica.FollowerStep;
import io.ottla.broker.replica.LeaderResponse;
import io.ottla.broker.replica.PartitionReplica;
import io.ottla.broker.replica.PartitionView;
import io.ottla.broker.replica.ReplicationSettings;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.LeaderRecoveryState;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.record.AppendLimits;
import io.ottla.common.record.BatchBuilder;
import io.ottla.common.record.TransactionMarker;
import io.ottla.common.record.WriteGuard;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A follower that resets its log to its leader's log start offset learns the producers of the deleted batches. */
class ProducerTransferTest {
  private static final LogConfig CONFIG = new LogConfig(20_000, 200, AppendLimits.DEFAULT);
  /** Ten producers fit into a page. */
  private static final int PAGE_BYTES = 1_280;
  private static final int PRODUCERS = 35;

  private final ProducerFixture source = new ProducerFixture(CONFIG, 10_000);
  private PartitionLog leader = source.log();
  private MemoryDisk disk = new MemoryDisk();
  private PartitionLog log = open();
  private FollowerReplica follower = follow();
  private long uncommitted;

  private PartitionLog open() {
    LogStore store = new LogStore(disk, CONFIG);
    assertThat(store.start().isCorrupt()).isFalse();
    return store.log(Batches.ID).orElseGet(() -> store.create(Batches.METADATA));
  }

  private FollowerReplica follow() {
    PartitionReplica replica = new PartitionReplica(2, log, 0, new ReplicationSettings(true, 1_000), (kind, detail) -> {
      throw new AssertionError(kind + ": " + detail);
    });
    replica
        .apply(new PartitionView(new PartitionState(List.of(1, 2), List.of(1), List.of(), -1, List.of(), List.of(), 1,
            LeaderRecoveryState.RECOVERED, 1, 1, List.of(new UUID(0, 1), new UUID(0, 2))), 1), 0);
    return Objects.requireNonNull(replica.follower());
  }

  private void losePower(long seed) {
    disk.losePower(new Random(seed));
    disk.planPowerCut(-1);
    log = open();
    follower = follow();
  }

  private LeaderResponse response(@Nullable EpochEnd diverged) {
    FollowerReplica.Position at = follower.position();
    ProducerCursor cursor = at.producers();
    long highWatermark = leader.logEndOffset() - uncommitted;
    boolean trimmed = cursor == null && at.fetchOffset() < leader.logStartOffset();
    ByteBuffer payload = cursor != null ? leader.producers().page(cursor, highWatermark, PAGE_BYTES)
        : trimmed ? ByteBuffer.allocate(0) : leader.reader().read(at.fetchOffset(), 1 << 20, highWatermark).readFully();
    assertThat(cursor == null ? 0 : payload.remaining()).isLessThanOrEqualTo(PAGE_BYTES);
    return new LeaderResponse(1, at.fetchOffset(), at.lastFetchedEpoch(), highWatermark, leader.logStartOffset(),
        diverged, trimmed, payload, 0, cursor);
  }

  private FollowerStep fetch() {
    return follower.onFetchResponse(response(null));
  }

  private void catchUp() {
    for (int fetches = 0; fetch() != FollowerStep.UNCHANGED; fetches++) {
      assertThat(fetches).isLessThan(500);
    }
    log.flush();
  }

  /** Writes one batch for each producer, at the offset of its id, and evicts the first two thirds in two steps. */
  private void writeProducers() {
    for (int producer = 0; producer < PRODUCERS; producer++) {
      source.send(producer, 0);
      if (producer == 19 || producer == 23) {
        leader.producers().evict(Long.MAX_VALUE);
      }
    }
  }

  private void deleteBefore(long offset) {
    leader.deletion().raiseLogStart(offset, offset);
  }

  private long offsetOfRetry(long producer, int sequence) {
    ProducerBatch original = log.appender().duplicateOf(source.batch(producer, sequence));
    return original == null ? -1 : original.firstOffset();
  }

  private void assertKnowsProducers() {
    for (int producer = 0; producer < PRODUCERS; producer++) {
      assertThat(offsetOfRetry(producer, 0)).as("producer %d", producer).isEqualTo(producer);
    }
  }

  private static WriteGuard.Session request(int session, long epoch, long sequence) {
    return new WriteGuard.Session(new UUID(0, session), Batches.NOW, epoch, sequence);
  }

  /** Writes a request with two records. */
  private GuardEntry write(WriteGuard.Session request) {
    BatchBuilder batch = new BatchBuilder(0);
    batch.guard(request);
    batch.add(Batches.NOW, null, new byte[1], List.of());
    batch.add(Batches.NOW, null, new byte[1], List.of());
    return new GuardEntry(request, leader.appender().appendAsLeader(batch.build(), 1, Batches.NOW).baseOffset(), 2);
  }

  private void assertReplays(List<GuardEntry> requests) {
    for (GuardEntry original : requests) {
      assertThat(log.guards().match(original.guard(), 2))
          .isEqualTo(new GuardMatch.Duplicate(List.of(original), original.endOffset()));
    }
  }

  @Test
  void aPowerFailureAtAnyStepLeavesTheOldSessionsOrAllSessions() {
    List<GuardEntry> requests = new ArrayList<>(List.of(write(request(0, 3, 0))));
    ByteBuffer first = leader.reader().read(0, 1 << 20, 2).readFully();
    for (int session = 1; session < 50; session++) { // three pages
      requests.add(write(request(session, 3, 0)));
    }
    deleteBefore(leader.logEndOffset() - 1); // inside a batch, so the follower resets its log a second time
    boolean finished = false;
    for (int steps = 0; !finished; steps++) {
      disk = new MemoryDisk();
      log = open();
      log.appender().appendAsFollower(first.duplicate(), 1);
      log.flush();
      follower = follow();
      disk.planPowerCut(steps);
      try {
        catchUp();
        assertReplays(requests);
        finished = true;
      } catch (MemoryDisk.PowerCut e) {
        // The state after the restart is checked below.
      }
      losePower(steps);
      assertReplays(requests.subList(0, log.logEndOffset() == 2 ? 1 : 49));
      catchUp();
      assertReplays(requests);
      assertThat(log.guards().match(request(1, 2, 0), 2)).isEqualTo(new GuardMatch.Fenced(3, 4));
    }
  }

  @Test
  void aNewReplicaAdmitsNoSessionThatItsLeaderMayHaveEvicted() {
    ProducerCursor cursor = ProducerCursor.first(10);
    cursor = log.producers().stageProducers(cursor, leader.producers().page(cursor, 0, PAGE_BYTES));
    log.producers().stageProducers(cursor,
        new SessionPage(List.of(), Long.MAX_VALUE, Batches.NOW, 0, false).encode());
    log.producers().resetWithStagedProducers(10);
    losePower(1);

    assertThatThrownBy(() -> log.guards().admit(request(1, 0, 0))).hasMessageContaining("evicted producer sessions");
    assertThat(SessionPage.decode(log.producers().page(cursor, 10, PAGE_BYTES)).evictedSessionMs())
        .isEqualTo(Batches.NOW);
  }

  @Test
  void aFollowerRecognizesAllRecentRetriesAfterRandomDeletionsAndRestarts() {
    Random random = new Random(1);
    int[] sequences = new int[PRODUCERS];
    long[] offsets = new long[PRODUCERS];
    List<GuardEntry> requests = new ArrayList<>();
    for (int round = 0; round < 40; round++) {
      for (int step = 0; step < 60; step++) {
        int kind = random.nextInt(100);
        if (kind < 40) {
          int id = random.nextInt(PRODUCERS);
          offsets[id] = source.send(id, sequences[id]);
          requests.add(write(request(id, 0, sequences[id]++)));
        } else if (kind < 50) {
          deleteBefore(Math.max(0, leader.logEndOffset() - random.nextInt(6)));
        } else if (kind < 52) {
          losePower(random.nextLong());
        } else if (kind < 54) {
          leader.producers().evict(Long.MAX_VALUE);
        } else {
          leader.onCommitted(leader.logEndOffset());
          fetch();
        }
      }
      catchUp();
      assertReplays(requests.stream().filter(one -> one.guard() instanceof WriteGuard.Session sent
          && sent.sequence() >= sequences[(int) sent.digest().getLeastSignificantBits()] - 5).toList());
      for (int id = 0; id < PRODUCERS; id++) {
        if (sequences[id] > 0) {
          assertThat(offsetOfRetry(id, sequences[id] - 1)).as("round %d", round).isEqualTo(offsets[id]);
        }
      }
    }
  }

  @Test
  void aNewReplicaRecognizesTheRetriesOfDeletedBatches() {
    writeProducers();
    long later = source.send(3, 1);
    deleteBefore(PRODUCERS);

    catchUp();

    assertKnowsProducers();
    assertThat(log.producers().states().size()).as("producers in memory").isEqualTo(1);
    losePower(1);
    assertKnowsProducers();
    assertThat(offsetOfRetry(3, 1)).isEqualTo(later);
  }

  @Test
  void aLargeStateArrivesCompletely() {
    for (int producer = 0; producer < 1_300; producer++) {
      source.send(producer * 7L % 1_300, 0); // the ranges of the evicted files overlap
      if (producer == 899 || producer == 1_199) {
        leader.producers().evict(Long.MAX_VALUE);
      }
    }
    deleteBefore(1_300);

    catchUp();

    for (int producer = 0; producer < 1_300; producer++) {
      assertThat(offsetOfRetry(producer * 7L % 1_300, 0)).isEqualTo(producer);
    }
  }

  @Test
  void expiredProducersAreNotCopied() {
    source.send(1, 0);
    source.nowMs += ProducerBudget.DEFAULT_EXPIRY_MS;
    source.send(2, 0);
    leader.producers().evict(Long.MAX_VALUE);
    source.nowMs -= ProducerBudget.DEFAULT_EXPIRY_MS;
    source.send(3, 0); // an old producer in memory makes the expiry due
    source.nowMs += ProducerBudget.DEFAULT_EXPIRY_MS;
    leader.producers().expire(source.nowMs);
    deleteBefore(3);

    catchUp();

    assertThat(List.of(offsetOfRetry(1, 0), offsetOfRetry(2, 0), offsetOfRetry(3, 0))).containsExactly(-1L, 1L, -1L);
  }

  @Test
  void aPowerFailureAtAnyStepLeavesTheOldLogOrTheCompleteState() {
    source.send(100, 0);
    ByteBuffer first = leader.reader().read(0, 1 << 20, 1).readFully();
    for (int producer = 1; producer < PRODUCERS; producer++) {
      source.send(producer, 0);
    }
    leader.appender().appendValidated(TransactionalLogs.batch(200, 0, 0, "a=1"), 1, Batches.NOW, true, 1);
    leader.appender().appendAsLeader(Batches.of("deleted", "retained"), 1, Batches.NOW);
    deleteBefore(PRODUCERS + 2); // inside a batch, so the follower resets its log a second time
    boolean finished = false;
    for (int steps = 0; !finished; steps++) {
      disk = new MemoryDisk();
      log = open();
      log.appender().appendAsFollower(first.duplicate(), 1);
      log.flush();
      log.producers().evict(Long.MAX_VALUE);
      follower = follow();
      disk.planPowerCut(steps);
      try {
        catchUp();
        finished = true;
      } catch (MemoryDisk.PowerCut e) {
        // The state after the restart is checked below.
      }
      losePower(steps);
      assertThat(offsetOfRetry(100, 0)).as("after %d steps", steps).isZero();
      if (log.logEndOffset() == 1) {
        assertThat(log.producers().find(1)).isNull();
        catchUp();
      }
      for (int producer = 1; producer < PRODUCERS; producer++) {
        assertThat(offsetOfRetry(producer, 0)).as("after %d steps", steps).isEqualTo(producer);
      }
      assertThat(log.producers().states().transactions().count()).as("after %d steps", steps).isEqualTo(1);
      assertThat(((MemoryDisk.Directory) log.segments().directory()).list())
          .noneMatch(name -> name.endsWith(".incoming"));
    }
  }

  @Test
  void anInSyncReplicaKeepsItsProducersUntilTheTransferIsComplete() {
    writeProducers();
    catchUp();
    deleteBefore(PRODUCERS);

    // A leader without records can no longer compare the epochs, and reports a divergence at its log start offset.
    FollowerStep step = follower.onFetchResponse(response(new EpochEnd(1, PRODUCERS)));

    assertThat(step).isEqualTo(FollowerStep.COPYING_PRODUCERS);
    while (step == FollowerStep.COPYING_PRODUCERS) {
      assertKnowsProducers();
      step = fetch();
    }
    assertThat(log.logStartOffset()).isEqualTo(PRODUCERS);
    assertKnowsProducers();
  }

  @Test
  void aTransferEndsAlthoughTheLogStartKeepsMovingDuringTheFirstPass() {
    writeProducers();
    leader.appender().appendValidated(TransactionalLogs.batch(200, 0, 0, "a=1"), 1, Batches.NOW, true, 1);
    deleteBefore(leader.logEndOffset());
    fetch();
    for (int page = 0; page < 4; page++) {
      source.send(0, page + 1);
      deleteBefore(leader.logEndOffset());
      assertThat(fetch()).isEqualTo(FollowerStep.COPYING_PRODUCERS);
    }
    leader.appender().appendMarker(new TransactionMarker(200, (short) 0, 0, 1, true), 1, Batches.NOW);
    deleteBefore(leader.logEndOffset());

    assertThat(fetch()).as("the sessions end the first pass").isEqualTo(FollowerStep.COPYING_PRODUCERS);
    assertThat(fetch()).isEqualTo(FollowerStep.COPYING_PRODUCERS);
    assertThat(fetch()).as("a later pass has only the changes").isEqualTo(FollowerStep.TRUNCATED);

    assertKnowsProducers();
    assertThat(offsetOfRetry(0, 4)).isEqualTo(PRODUCERS + 4);
    assertThat(log.producers().states().transactions().count()).isZero();
  }

  @Test
  void aRepeatedPageIsIgnoredAndANewLeaderStartsTheTransferAgain() {
    writeProducers();
    deleteBefore(PRODUCERS);
    fetch();
    LeaderResponse page = response(null);
    follower.onFetchResponse(page);

    assertThat(follower.onFetchResponse(page)).isEqualTo(FollowerStep.STALE);
    follower = follow();
    assertThat(follower.onFetchResponse(page)).isEqualTo(FollowerStep.STALE);
    catchUp();

    assertKnowsProducers();
  }

  @Test
  void anUncommittedBatchDoesNotHideTheDeletedOnes() {
    source.send(1, 0);
    deleteBefore(1);
    source.send(leader, Batches.produced(Batches.NOW, 1, 1, 0, "next epoch"));
    uncommitted = 1;

    catchUp();

    assertThat(offsetOfRetry(1, 0)).isZero();
  }

  private void restartLeader() {
    source.restart(() -> {});
    leader = source.log();
  }

  private void assertRejects(PartitionLog replica, ByteBuffer batch, ErrorCode code) {
    assertThatThrownBy(() -> source.send(replica, batch)).isInstanceOfSatisfying(OttlaException.class,
        e -> assertThat(e.code()).isEqualTo(code));
  }

  /** Copies the leader's log with its uncommitted batches, truncates them, restarts, and starts to lead. */
  private void copyAndLeadFrom(long committed) {
    uncommitted = leader.logEndOffset() - committed;
    catchUp();
    log.appender().appendAsFollower(leader.reader().read(committed, 1 << 20, Long.MAX_VALUE).readFully(), 1);
    log.truncation().truncateTo(committed);
    losePower(1);
    log.startEpoch(2);
  }

  /** Producer 1 has an uncommitted new epoch, and producer 2 has five uncommitted batches, from offset 3 on. */
  private void replaceDeletedBatches() {
    source.send(1, 0);
    source.send(2, 0);
    source.send(2, 1);
    deleteBefore(3);
    source.send(leader, Batches.produced(Batches.NOW, 1, 1, 0, "next epoch"));
    for (int sequence = 2; sequence < 7; sequence++) {
      source.send(2, sequence);
    }
  }

  private void assertAcceptsOnlyTheTruncatedBatches(PartitionLog replica) {
    long end = replica.logEndOffset();
    assertRejects(replica, source.batch(1, 0), ErrorCode.INVALID_PRODUCER_EPOCH);
    for (int sequence : new int[] {0, 1, 3}) {
      assertRejects(replica, source.batch(2, sequence), ErrorCode.OUT_OF_ORDER_SEQUENCE);
    }
    assertThat(source.send(replica, Batches.produced(Batches.NOW, 1, 1, 0, "next epoch"))).isEqualTo(end);
    assertThat(source.send(replica, source.batch(2, 2))).isEqualTo(end + 1);
  }

  @Test
  void aCopyFromARestartedLeaderRejectsTheBatchesThatUncommittedOnesHaveReplaced() {
    replaceDeletedBatches();
    leader.producers().evict(Long.MAX_VALUE);
    restartLeader();

    copyAndLeadFrom(3);

    assertAcceptsOnlyTheTruncatedBatches(log);
  }

  /** The Java client limits the batches in flight for each broker, so it can exceed five after a leader change. */
  @Test
  void aProducerWithSixTruncatedBatchesIsRejectedAndRewritesThemInItsNextEpoch() {
    replaceDeletedBatches();
    source.send(2, 7);
    restartLeader();

    copyAndLeadFrom(3);

    assertRejects(log, source.batch(2, 2), ErrorCode.OUT_OF_ORDER_SEQUENCE);
    for (int sequence = 0; sequence < 6; sequence++) {
      assertThat(source.send(log, Batches.produced(Batches.NOW, 2, 1, sequence, "retry"))).isEqualTo(3 + sequence);
    }
    assertRejects(log, source.batch(2, 3), ErrorCode.INVALID_PRODUCER_EPOCH);
  }

  @Test
  void aCopyAfterAnOverflowOfTheUndoLogRejectsThemAlsoOnTheNextReplica() {
    replaceDeletedBatches();
    for (int sequence = 0; sequence < 1_024; sequence++) {
      source.send(3, sequence);
    }
    copyAndLeadFrom(3);

    leader = log;
    uncommitted = 0;
    disk = new MemoryDisk();
    log = open();
    follower = follow();
    copyAndLeadFrom(3);

    assertAcceptsOnlyTheTruncatedBatches(log);
  }

  @Test
  void aCopyIgnoresTheMarkerThatAnUncommittedOneHasReplaced() {
    TransactionMarker old = new TransactionMarker(7, (short) 0, 0, 1, true);
    leader.appender().appendValidated(TransactionalLogs.batch(7, 0, 0, "a=1"), 1, Batches.NOW, true, 1);
    leader.appender().appendMarker(old, 1, Batches.NOW);
    deleteBefore(2);
    leader.appender().appendValidated(TransactionalLogs.batch(7, 0, 1, "a=2"), 1, Batches.NOW, true, 2);
    TransactionMarker truncated = new TransactionMarker(7, (short) 0, 0, 2, false);
    leader.appender().appendMarker(truncated, 1, Batches.NOW);
    restartLeader();

    copyAndLeadFrom(3);

    assertThat(log.appender().appendMarker(old, 2, Batches.NOW).nextOffset()).as("nothing is appended").isEqualTo(3);
    assertThat(log.lastStableOffset(3)).isEqualTo(2);
    log.appender().appendMarker(truncated, 2, Batches.NOW);
    assertThat(log.reader().abortedTransactions(2, 4)).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aTruncationBelowAllSnapshotsKeepsTheProducersOfDeletedSegmentsDespiteAPowerFailure(boolean evicted) {
    boolean finished = false;
    for (int steps = 0; !finished; steps++) {
      ProducerFixture broker = new ProducerFixture(CONFIG, 10_000);
      long committed = deleteSegmentsBelowAllSnapshots(broker, evicted);
      broker.disk.planPowerCut(steps);
      try {
        broker.log().truncation().truncateTo(committed);
        assertThat(broker.send(4, 0)).isEqualTo(3);
        finished = true;
      } catch (MemoryDisk.PowerCut e) {
        // The state after the restart is checked below.
      }
      disk = broker.disk;
      losePower(steps);
      log.truncation().truncateTo(committed);
      log.startEpoch(2);

      assertThat(offsetOfRetry(4, 0)).as("after %d steps", steps).isEqualTo(3);
      assertAcceptsOnlyTheTruncatedBatches(log);
    }
  }

  /** Like {@link #replaceDeletedBatches}, with a producer 4 that stays idle. Returns the end of the committed ones. */
  private static long deleteSegmentsBelowAllSnapshots(ProducerFixture broker, boolean evicted) {
    broker.send(1, 0);
    broker.send(2, 0);
    broker.send(2, 1);
    broker.send(4, 0);
    while (broker.log().segments().view().segments().length == 1) {
      broker.log().appender().appendAsLeader(Batches.of("x".repeat(5_000)), 1, Batches.NOW);
    }
    long committed = broker.log().logEndOffset();
    broker.send(broker.log(), Batches.produced(Batches.NOW, 1, 1, 0, "next epoch"));
    for (int sequence = 2; sequence < 7; sequence++) {
      broker.send(2, sequence);
    }
    for (int snapshots = 0; snapshots < ProducerSnapshots.KEPT; snapshots++) {
      broker.log().appender().appendAsLeader(Batches.of("x"), 1, Batches.NOW);
      if (evicted) {
        broker.log().producers().evict(Long.MAX_VALUE);
      }
      broker.restart(() -> {}); // each snapshot replaces an older one
    }
    broker.log().deletion().raiseLogStart(committed, committed);
    return committed;
  }

  @Test
  void aSessionThatTheLeaderEvictsBetweenTwoPagesIsNotInstalledWithAnOldSequence() {
    GuardEntry outdated = new GuardEntry(request(1, 0, 0), 0, 2);
    GuardEntry active = new GuardEntry(new WriteGuard.Session(new UUID(0, 2), Batches.NOW + 1, 0, 0), 4, 2);
    ProducerCursor cursor = ProducerCursor.first(10);
    cursor = log.producers().stageProducers(cursor, leader.producers().page(cursor, 0, PAGE_BYTES));
    cursor = log.producers().stageProducers(cursor, new SessionPage(List.of(outdated), 2, 0, 0, false).encode());
    // The request with sequence 1, at offset 2, is in no page.
    log.producers().stageProducers(cursor,
        new SessionPage(List.of(active), Long.MAX_VALUE, Batches.NOW, 0, false).encode());
    log.producers().resetWithStagedProducers(10);

    for (int restarts = 0; restarts < 2; restarts++) {
      assertThat(log.guards().match(request(1, 0, 1), 2)).isInstanceOf(GuardMatch.Gap.class);
      assertThatThrownBy(() -> log.guards().admit(request(1, 0, 0))).hasMessageContaining("evicted producer sessions");
      assertReplays(List.of(active));
      losePower(1);
    }
  }

  @Test
  void uncommittedRequestsNeverReplaceTheCommittedOnesOfASession() {
    GuardEntry deleted = write(request(1, 0, 0));
    leader.onCommitted(2);
    deleteBefore(2);

    assertThatThrownBy(() -> {
      for (int sequence = 1; sequence < 1_100; sequence++) {
        leader.guards().admit(request(1, 0, sequence));
        write(request(1, 0, sequence));
      }
    }).hasMessageContaining("uncommitted requests");
    copyAndLeadFrom(2);

    assertReplays(List.of(deleted));
    leader.onCommitted(leader.logEndOffset());
    leader.guards().admit(request(1, 0, leader.logEndOffset() / 2));
  }

  @Test
  void aNewReplicaStatesNoWindowThatIncludesTheKeysOfDeletedRecords() {
    GuardLimits limits = new GuardLimits(60_000, 100, false);
    leader.guards().configure(limits);
    BatchBuilder batch = new BatchBuilder(0);
    batch.guard(new WriteGuard.Key(new UUID(0, 1), Batches.NOW, 0, 0, 0, 1, false));
    batch.add(Batches.NOW, null, new byte[1], List.of());
    batch.add(Batches.NOW, null, new byte[1], List.of());
    leader.appender().appendAsLeader(batch.build(), 1, Batches.NOW);
    leader.appender().appendAsLeader(Batches.of("deleted", "retained"), 1, Batches.NOW);
    deleteBefore(3); // inside a batch, so the follower resets its log a second time

    catchUp();
    losePower(1);

    log.updateConfig(log.config().withGuardLimits(limits));
    assertThat(log.guards().windowMs(Batches.NOW + 500)).isEqualTo(500);
  }

  @Test
  void anOpenTransactionAndTheLastMarkerSurviveTheDeletionOfTheirRecords() {
    TransactionMarker old = new TransactionMarker(7, (short) 0, 0, 1, false);
    leader.appender().appendValidated(TransactionalLogs.batch(7, 0, 0, "a=1"), 1, Batches.NOW, true, 1);
    leader.appender().appendMarker(old, 1, Batches.NOW);
    leader.appender().appendValidated(TransactionalLogs.batch(7, 0, 1, "a=2"), 1, Batches.NOW, true, 2);
    deleteBefore(3);
    source.send(1, 0);
    catchUp();
    losePower(1);
    log.startEpoch(2);

    assertThat(log.appender().appendMarker(old, 2, Batches.NOW).nextOffset()).as("nothing is appended").isEqualTo(4);
    assertThat(log.lastStableOffset(4)).isEqualTo(3);
    log.appender().appendMarker(new TransactionMarker(7, (short) 0, 0, 2, true), 2, Batches.NOW);
    assertThat(log.lastStableOffset(5)).isEqualTo(5);
  }

  @Test
  void aFollowerWhoseOldLogFillsTheDiskDeletesItFirst() {
    writeProducers();
    for (int i = 0; i < 20; i++) {
      leader.appender().appendAsLeader(Batches.of("x".repeat(500)), 1, Batches.NOW);
    }
    catchUp();
    source.send(100, 0);
    deleteBefore(leader.logEndOffset());
    disk.setRoom(400);
    disk.setReserve(1_000);
    fetch();

    assertThatThrownBy(this::fetch).isInstanceOf(OttlaException.class);

    assertThat(log.sizeInBytes()).isZero();
    disk.setRoom(10_000);
    catchUp();
    assertKnowsProducers();
  }
}
