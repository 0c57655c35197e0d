package io.ottla.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.log.Batches;
import io.ottla.broker.partition.GuardedOutcome.Known;
import io.ottla.broker.partition.GuardedOutcome.Run;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.KeyFence;
import io.ottla.common.record.BatchCleaning;
import io.ottla.common.record.RecordBatch;
import io.ottla.common.record.RecordBatches;
import io.ottla.common.record.WriteGuard;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class GuardedPartitionTest {
  private static final long NOW = GuardedCluster.NOW;
  private static final GuardOptions ANY = new GuardOptions(GuardOptions.ANY_OFFSET, false, 2);
  private static final AssignedTimestamp FILLED = new AssignedTimestamp(NOW, false);

  private GuardedCluster cluster = new GuardedCluster();

  private static WriteGuard key(int id, long fingerprint, int partitions) {
    return new WriteGuard.Key(new UUID(0, id), NOW, 0, fingerprint, 0, partitions, false);
  }

  private static GuardOptions expecting(long offset) {
    return new GuardOptions(offset, false, 2);
  }

  private CompletableFuture<GuardedOutcome> send(WriteGuard guard, GuardOptions options, String... records) {
    return cluster.leader().guarded.append(GuardedCluster.batch(guard, List.of(records)), options, 1_000);
  }

  private GuardedOutcome committed(CompletableFuture<GuardedOutcome> request) {
    cluster.replicate();
    return done(request);
  }

  private static GuardedOutcome done(CompletableFuture<GuardedOutcome> request) {
    assertThat(request).isDone();
    return GuardedCluster.withoutWindow(request.join());
  }

  private static ErrorCode code(CompletableFuture<GuardedOutcome> request) {
    return ((AppendOutcome.Failed) ((GuardedOutcome.Plain) done(request)).outcome()).code();
  }

  private static long offset(GuardedOutcome outcome) {
    return ((AppendOutcome.Ok) ((GuardedOutcome.Plain) outcome).outcome()).baseOffset();
  }

  @Test
  void aDuplicateAndAReusedKeyWaitForTheCommitOfTheOriginal() {
    var original = send(key(1, 7, 2), ANY, "a=1", "b=1");
    var duplicate = send(key(1, 7, 2), ANY, "a=1", "b=1");
    var reused = send(key(1, 8, 2), ANY, "a=2");
    assertThat(List.of(original, duplicate, reused)).noneMatch(CompletableFuture::isDone);

    assertThat(offset(committed(original))).isZero();
    assertThat(done(duplicate)).isEqualTo(new Known(List.of(new Run(0, 2, 0, 2, FILLED))));
    assertThat(code(reused)).isEqualTo(ErrorCode.IDEMPOTENCY_KEY_REUSED);
    assertThat(cluster.leader().log.logEndOffset()).isEqualTo(2);
    assertThat(cluster.replays.sum()).isEqualTo(1);
  }

  @Test
  void aFullLeaderRejectsNewKeysAndItsSuccessorRecognizesAllAcceptedOnes() {
    cluster = new GuardedCluster(3_100);
    for (int id = 0; id < 10; id++) {
      assertThat(offset(committed(send(key(id, 7, 2), ANY, "a=" + id)))).isEqualTo(id);
    }
    assertThat(code(send(key(10, 7, 2), ANY, "a=10"))).isEqualTo(ErrorCode.OVERLOADED);

    cluster.restart(2, new Random(1));
    cluster.elect(2);
    for (int id = 0; id < 10; id++) {
      assertThat(committed(send(key(id, 7, 2), ANY, "a=" + id))).isInstanceOf(Known.class);
    }
    assertThat(code(send(key(10, 7, 2), ANY, "a=10"))).isEqualTo(ErrorCode.OVERLOADED);
    cluster.leader().uptimeMs += 60_000;
    assertThat(offset(committed(send(key(10, 7, 2), ANY, "a=10")))).isEqualTo(10);
  }

  @Test
  void aLeaderThatHasLostKeysReportsNeitherAnUnknownKeyNorAFailedCondition() {
    cluster.leader().log.producers().resetWithoutProducers(0, true);
    cluster.elect(1);
    cluster.replicate();

    assertThat(code(cluster.leader().guarded.lookUp(key(1, 7, 2), ANY, 1_000))).isEqualTo(ErrorCode.OVERLOADED);
    assertThat(code(send(key(1, 7, 0), expecting(9), "a=1"))).isEqualTo(ErrorCode.OVERLOADED);
  }

  @Test
  void aDuplicateThatTimesOutReportsThatTheKeyIsInUse() {
    var original = send(key(1, 7, 2), ANY, "a=1");
    var duplicate = send(key(1, 7, 2), ANY, "a=1");
    cluster.expireWaits();
    assertThat(code(original)).isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
    assertThat(code(duplicate)).isEqualTo(ErrorCode.IDEMPOTENCY_KEY_IN_USE);
  }

  @Test
  void aRejectedRequestLeavesItsKeyUnusedAndAReplayIsNotValidated() {
    String large = "a=" + "x".repeat(1_000);
    assertThat(code(send(key(1, 8, 2), ANY, large))).isEqualTo(ErrorCode.RECORD_TOO_LARGE);
    assertThat(offset(committed(send(key(1, 7, 2), ANY, "a=1")))).isZero();
    assertThat(done(send(key(1, 7, 2), ANY, large))).isInstanceOf(Known.class);
  }

  @Test
  void exactlyOneWriterWinsAnOffsetAndItsRetryAtTheNextLeaderIsAReplay() {
    var winner = send(key(1, 7, 0), expecting(0), "a=1");
    var loser = send(key(2, 7, 0), expecting(0), "a=2");
    assertThat(loser).isNotDone();
    assertThat(offset(committed(winner))).isZero();
    assertThat(done(loser)).isEqualTo(new GuardedOutcome.OffsetMismatch(1));

    cluster.elect(2);
    assertThat(committed(send(key(1, 7, 0), expecting(0), "a=1")))
        .isEqualTo(new Known(List.of(new Run(0, 1, 0, 0, FILLED))));
  }

  @Test
  void aLeaderWithoutALeaseDoesNotRejectARequestThatIsAheadOfItsLog() {
    assertThat(done(send(key(1, 7, 0), expecting(5), "a=1"))).isEqualTo(new GuardedOutcome.OffsetMismatch(0));
    cluster.leader().uptimeMs = 600_001;
    assertThat(code(send(key(1, 7, 0), expecting(5), "a=1"))).isEqualTo(ErrorCode.NOT_LEADER);
    assertThat(code(send(new WriteGuard.Session(new UUID(0, 1), NOW, 0, 3), ANY, "a=1")))
        .isEqualTo(ErrorCode.NOT_LEADER);
  }

  @Test
  void anOldPartitionCountIsAcceptedOnlyForAContinuationOrAReplay() {
    assertThat(code(send(key(1, 7, 1), ANY, "a=1"))).isEqualTo(ErrorCode.STALE_PARTITION_COUNT);
    assertThat(offset(committed(send(key(1, 7, 1), new GuardOptions(GuardOptions.ANY_OFFSET, true, 2), "a=1"))))
        .isZero();
    assertThat(done(send(key(1, 7, 1), ANY, "a=1"))).isInstanceOf(Known.class);
    assertThat(done(cluster.leader().guarded.lookUp(key(1, 7, 2), ANY, 1_000)))
        .isEqualTo(new Known(List.of(new Run(0, 1, 0, 1, null))));
  }

  @Test
  void aLookupFindsNothingOnlyIfTheLeaderKnowsThePartitionCountAndItsFollowersHaveFetched() {
    GuardedPartition leader = cluster.leader().guarded;
    assertThat(code(leader.lookUp(key(1, 7, 1), ANY, 1_000))).isEqualTo(ErrorCode.LEADER_NOT_AVAILABLE);
    cluster.replicate();
    for (GuardOptions newer : List.of(new GuardOptions(GuardOptions.ANY_OFFSET, false, 3),
        new GuardOptions(GuardOptions.ANY_OFFSET, false, 2, new KeyFence(Long.MAX_VALUE, null)))) {
      assertThat(code(leader.lookUp(key(1, 7, 1), newer, 1_000))).isEqualTo(ErrorCode.LEADER_NOT_AVAILABLE);
    }
    assertThat(done(leader.lookUp(key(1, 7, 1), ANY, 1_000))).isEqualTo(new Known(List.of()));
  }

  @Test
  void eachKindOfAppendRejectsTheOtherKindOfBatch() {
    assertThat(cluster.leader().partition.append(GuardedCluster.batch(key(1, 7, 2), List.of("a=1")), -1, 1_000).join())
        .isInstanceOf(AppendOutcome.Failed.class);
    assertThat(code(cluster.leader().guarded.append(Batches.of("a"), ANY, 1_000))).isEqualTo(ErrorCode.CORRUPT_BATCH);
    assertThat(code(cluster.leader().guarded.append(ByteBuffer.allocate(3), ANY, 1_000)))
        .isEqualTo(ErrorCode.CORRUPT_BATCH);
  }

  @Test
  void aNewReplicaLearnsTheKeysOfCompactedRecordsAndALaterPassDropsExpiredMarkers() {
    committed(send(key(0, 7, 2), ANY, "a=0", "kept=0"));
    for (int id = 1; id < 12; id++) {
      committed(send(key(id, 7, 2), ANY, "a=" + id, "b=" + id));
    }
    cluster.leader().compact();
    assertThat(cluster.leader().batches(0).get(1).isControl()).isTrue();
    assertThat(cluster.leader().log.reader().offsetForTimestamp(NOW, 99).orElseThrow().offset()).isEqualTo(1);
    cluster.replaceDisk(2);
    cluster.elect(2);
    assertThat(committed(send(key(0, 7, 2), ANY, "a=0", "kept=0")))
        .isEqualTo(new Known(List.of(new Run(0, 2, 0, 2, FILLED))));
    assertThat(committed(send(key(1, 7, 2), ANY, "a=1", "b=1")))
        .isEqualTo(new Known(List.of(new Run(0, 2, 2, 2, null))));

    cluster.leader().log.guards().expire(NOW + 86_400_001);
    cluster.leader().compact();
    assertThat(cluster.leader().batches(0)).noneMatch(RecordBatch::isControl);
    assertThat(cluster.leader().batches(0).getFirst().guard()).isNull();
  }

  /** Compacts the log into a record at offset 0, control batches in several segments, and records. */
  private long compactAndReturnTheSecondRecordsOffset() {
    committed(send(key(0, 7, 2), ANY, "kept=0"));
    for (int id = 1; id < 30; id++) {
      committed(send(key(id, 7, 2), ANY, "a=" + id, "b=" + id));
    }
    cluster.leader().compact();
    List<RecordBatch> stored = cluster.leader().batches(1);
    assertThat(stored.subList(0, 15)).allMatch(RecordBatch::isControl);
    return stored.stream().filter(batch -> !batch.isControl()).findFirst().orElseThrow().baseOffset();
  }

  private List<RecordBatch> read(long offset, int maxBytes) {
    ReadOutcome found =
        cluster.leader().partition
            .read(new OffsetSpec.At(offset), Isolation.READ_COMMITTED, maxBytes, 0, 0, HeldMemory.unlimited()).join();
    return RecordBatches.verified(((ReadOutcome.Ok) found).batches());
  }

  @Test
  void aReadReturnsControlBatchesAsEmptyBatchesAndSkipsThemInOneStep() {
    long second = compactAndReturnTheSecondRecordsOffset();

    assertThat(read(2, 1)).singleElement().matches(BatchCleaning::isVacancy)
        .extracting(RecordBatch::baseOffset, RecordBatch::nextOffset).containsExactly(1L, second);
    List<Long> offsets = new ArrayList<>();
    for (long offset = 0; offset < cluster.leader().log.logEndOffset();) {
      for (RecordBatch batch : read(offset, 1 << 20)) {
        assertThat(batch.isControl()).isFalse();
        assertThat(batch.baseOffset()).isEqualTo(offset);
        batch.forEach(record -> offsets.add(record.offset()));
        offset = batch.nextOffset();
      }
    }
    assertThat(offsets).startsWith(0L, second, second + 1).endsWith(58L);
  }

  @Test
  void aControlBatchThatReplacesCompactedRecordsIsNotReportedAsAMarker() {
    compactAndReturnTheSecondRecordsOffset();

    for (int maxBytes : List.of(1, 1 << 20)) {
      assertThat(read(0, maxBytes)).noneMatch(batch -> BatchCleaning.isHidden(batch.bytes(), 0));
      assertThat(read(2, maxBytes)).noneMatch(batch -> BatchCleaning.isHidden(batch.bytes(), 0));
    }
  }

  @Test
  void aFetchSkipsControlBatchesButNotTheLastBatchOfItsRange() {
    long second = compactAndReturnTheSecondRecordsOffset();

    FetchAttempt fetch = new FetchAttempt(1);
    fetch.add(cluster.leader().partition.direct(),
        new FetchPosition("orders", 0, 1, 1, -1, -1, Isolation.READ_COMMITTED));
    ByteBuffer batches = ((FetchResult.Ok) fetch.read(1, HeldMemory.unlimited()).getFirst()).batches();
    assertThat(RecordBatches.verified(batches).getFirst().baseOffset()).isEqualTo(second);
    assertThat(cluster.leader().log.reader().skipEmpty(1, 99)).isEqualTo(second);
    assertThat(cluster.leader().log.reader().skipEmpty(1, second)).isEqualTo(second - 2);
  }
}
