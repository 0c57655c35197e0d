package io.ottla.broker.mirror.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.log.Batches;
import io.ottla.broker.mirror.LeaderLog;
import io.ottla.broker.partition.CompactedReplicas;
import io.ottla.common.record.BatchCleaning;
import io.ottla.common.record.Compression;
import io.ottla.common.record.Expansion;
import io.ottla.common.record.RecordBatches;
import io.ottla.common.record.TimestampRules;
import io.ottla.common.record.TransactionMarker;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class PartitionMirrorTest {
  private static final Expansion EXPANSION = Expansion.upTo(0);

  private final CompactedReplicas replicas = new CompactedReplicas();
  private final RecordingTopic topic = new RecordingTopic();
  private final PartitionMirror copy = new PartitionMirror(new LeaderLog(replicas.leader()), topic);

  private static ByteBuffer batch(long offset, String... records) {
    return Batches.stamped(Batches.keyed(Compression.NONE, Batches.NOW, records), offset, 50);
  }

  private void receive(long nowMs, long highWatermark, ByteBuffer... batches) {
    copy.onFetched(next(), new Fetched(Batches.join(batches), List.of(), 0, highWatermark, highWatermark), nowMs,
        EXPANSION);
  }

  private long next() {
    replicas.replicate();
    return copy.nextOffset();
  }

  @Test
  void aPartitionFetchesAgainOnlyAfterItsAppendIsCommitted() {
    receive(1, 2, batch(0, "a=1"));
    assertThat(copy.nextOffset()).isEqualTo(PartitionMirror.WAIT);
    assertThat(next()).isEqualTo(1);
    assertThat(topic.bytes).isEqualTo(batch(0, "a=1").remaining());
  }

  @Test
  void theCatchUpIsTheLastReadingThatThePartitionHasCommitted() {
    receive(100, 2, batch(0, "a=1"));
    receive(200, 3, batch(1, "a=2"));
    assertThat(copy.progress().caughtUpAtMs()).isEqualTo(CopyProgress.UNKNOWN);
    receive(300, 3, batch(2, "a=3"));
    assertThat(copy.progress().caughtUpAtMs()).isEqualTo(100);
    receive(400, 3);
    assertThat(copy.progress().caughtUpAtMs()).isEqualTo(400);
  }

  @Test
  void aHugeLogStartIsReachedInStepsAndCountsOnlyInAnOldPartition() {
    long start = 40_000_000_000L;
    copy.onOutOfRange(next(), start, start);
    assertThat(LongStream.generate(this::next).limit(10).filter(offset -> offset >= 0).findFirst()).hasValue(start);
    assertThat(List.of(replicas.log().logStartOffset(), topic.skipped)).containsExactly(start, 0L);

    copy.onOutOfRange(next(), start + 7, start + 9);
    assertThat(LongStream.generate(this::next).limit(10).filter(offset -> offset >= 0).findFirst()).hasValue(start + 7);
    assertThat(topic.skipped).isEqualTo(7);
  }

  @Test
  void onlyALateGapAfterEarlierRecordsMayHaveHeldATombstone() {
    topic.tombstones = new CopiedTopic.Tombstones(1_000, 0);
    receive(5_000, 6, batch(5, "a=1"));
    receive(5_900, 9, batch(8, "b=1"));
    receive(60_000, 20, batch(9, "c=1"));
    assertThat(topic.lacksTombstones).isFalse();
    receive(60_001, 20, batch(19, "d=1"));
    assertThat(topic.lacksTombstones).isTrue();
  }

  @Test
  void onlyAFetchAtTheLocalEndConfirmsThatTheSourceIsShorter() {
    receive(1, 2, batch(0, "a=1"), batch(1, "a=2"));
    copy.interrupt();
    receive(2, 0);
    assertThat(next()).isEqualTo(2);
    receive(3, 0);
    assertThat(next()).isEqualTo(1);
    receive(4, 1);
    assertThat(copy.progress().diverged()).isFalse();
    copy.onOutOfRange(next(), 0, 1);
    assertThat(copy.progress().diverged()).isTrue();
    copy.interrupt();
    assertThat(next()).isEqualTo(PartitionMirror.WAIT);
  }

  @Test
  void aCompactedCopyStillEndsWithAHiddenMarker() {
    receive(1, 6, batch(0, "a=1"), marker(1), batch(2, "a=2"), marker(3), batch(4, "a=3"), marker(5));
    replicas.replicate();
    for (int pass = 0; pass < 2; pass++) {
      replicas.compact();
      assertThat(RecordBatches.verified(replicas.leader().read(0, 1_000)))
          .map(one -> one.lastOffset() + (BatchCleaning.isHidden(one.bytes(), 0) ? " hidden" : " " + one.count()))
          .containsExactly("2 0", "3 hidden", "4 1", "5 hidden");
    }
  }

  private static ByteBuffer marker(long offset) {
    return Batches.stamped(new TransactionMarker(9, (short) 0, 0, 1, true).toBatch(Batches.NOW), offset, 50);
  }

  private void receiveNothing(long nowMs, long highWatermark) {
    long offset = next();
    receive(nowMs, highWatermark);
    copy.onEmptyResponse(offset, nowMs);
  }

  @Test
  void anOpenTransactionIsNoEmptyEnd() {
    receive(1, 1, batch(0, "a=1"));
    for (long nowMs : List.of(2L, 60_000L)) {
      copy.onFetched(next(), new Fetched(Batches.join(), List.of(), 0, 1, 502), nowMs, EXPANSION);
      copy.onEmptyResponse(1, nowMs);
    }
    assertThat(copy.progress()).isEqualTo(new CopyProgress(502, 1, CopyProgress.UNKNOWN, 60_000, 1, false));
  }

  @Test
  void anEmptyEndIsReportedAndSkippedOnlyWhenThatEndIsAccepted() {
    topic.tombstones = new CopiedTopic.Tombstones(60_000, 0);
    receive(1, 2, batch(0, "a=1"));
    receiveNothing(2, 2);
    assertThat(copy.progress().emptyFrom()).isEqualTo(CopyProgress.UNKNOWN);
    receiveNothing(2 + PartitionMirror.EMPTY_MS, 2);
    assertThat(copy.progress().emptyFrom()).isEqualTo(1);

    copy.acceptEmptyEnd(2);
    receiveNothing(10_000, 3);
    receiveNothing(20_000, 3);
    assertThat(next()).as("the source has grown since the acceptance").isEqualTo(1);
    copy.acceptEmptyEnd(3);
    receiveNothing(100_000, 3);
    assertThat(next()).isEqualTo(3);
    assertThat(copy.progress().emptyFrom()).isEqualTo(CopyProgress.UNKNOWN);
    assertThat(topic.lacksTombstones).as("the end was empty before a tombstone could expire").isFalse();
  }

  @Test
  void anEmptyEndThatAppearsLateMayHaveHeldATombstone() {
    topic.tombstones = new CopiedTopic.Tombstones(60_000, 0);
    receive(1, 1, batch(0, "a=1"));
    receiveNothing(100_000, 2);
    receiveNothing(110_000, 2);
    assertThat(topic.lacksTombstones).isTrue();
  }

  @Test
  void theOverlapCheckEndsIfTheSourceHasRemovedTheLastLocalBatch() {
    receive(1, 2, batch(0, "a=1"), batch(1, "a"));
    copy.interrupt();
    receiveNothing(2, 2);
    assertThat(next()).isEqualTo(1);
    receiveNothing(10_000, 2);
    receiveNothing(10_001, 2);
    assertThat(copy.progress().checkedAtMs()).isEqualTo(10_001);
  }

  @Test
  void aVerificationReportsAGapOnlyIfNeitherSideCompacts() {
    receive(1, 3, batch(0, "a=1"), batch(2, "c=3"));
    StoredBatches source = StoredBatches.of(new Fetched(batch(0, "a=1", "b=2", "c=3"), List.of(), 0, 3, 3), 0, 3,
        TimestampRules.NONE, EXPANSION);
    LocalLog log = new LeaderLog(replicas.leader());
    assertThat(Overlap.compare(log, source, 0, 3, Overlap.Gaps.PROVE_NOTHING, EXPANSION))
        .isEqualTo(new Overlap(2, null));
    assertThat(Overlap.compare(log, source, 0, 3, Overlap.Gaps.DIFFER, EXPANSION)).isEqualTo(new Overlap(1, 1L));
  }
}
