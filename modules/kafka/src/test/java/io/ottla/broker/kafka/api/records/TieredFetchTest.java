package io.ottla.broker.kafka.api.records;

import static io.ottla.broker.kafka.api.records.TestClient.batch;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.partition.CoveringBatches;
import io.ottla.broker.partition.FetchAttempt;
import io.ottla.broker.partition.FetchPosition;
import io.ottla.broker.partition.FetchResult;
import io.ottla.broker.partition.Isolation;
import io.ottla.broker.remote.bucket.BucketException.Reason;
import io.ottla.broker.remote.bucket.MemoryBucket;
import io.ottla.broker.remote.read.MemoryTier;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.remote.RemoteLog;
import io.ottla.common.record.RecordBatch;
import io.ottla.common.record.RecordBatches;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.EpochEndOffset;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kafka's requests for a partition with twelve records, three in each leader epoch. The offsets below 9 are uploaded,
 * and those below 7 have left the disk.
 */
@Timeout(120)
class TieredFetchTest {
  private static final long NOW = TestBroker.NOW;
  private static final long[] TIMES = {1, 90, 3, 4, 80, 6, 7, 8, 9, 10, 80, 12};
  private static final int LONG_WAIT_MS = 600_000;

  private MemoryTier tier;
  private TestBroker broker;
  private TestClient client;
  private RemoteLog remote;

  @BeforeEach
  void start(@TempDir Path cache) {
    tier = new MemoryTier(cache);
    broker = new TestBroker(tier.reader);
    client = new TestClient(broker);
    broker.create("t", 1);
    broker.create("local", 1);
    for (int offset = 0; offset < TIMES.length; offset++) {
      if (offset > 0 && offset % 3 == 0) {
        broker.change("t", List.of(1), 1, 1);
      }
      client.produce("t", batch(NOW + TIMES[offset], null, "a"));
    }
    client.produce("local", batch("a"));
    remote = tier.upload(broker.id("t", 0), log(), 9, 150);
    broker.tier("t", remote);
    deleteLocalBelow(7);
  }

  @AfterEach
  void stop() {
    client.closed.complete(null);
    broker.close();
    tier.close();
  }

  private PartitionLog log() {
    return broker.log("t");
  }

  private void deleteLocalBelow(long offset) {
    assertThat(log().deletion().raiseLogStart(offset, TIMES.length)).isEqualTo(offset);
  }

  private static FetchTopic from(String topic, long offset, int lastEpoch) {
    return new FetchTopic().setTopic(topic).setPartitions(
        List.of(new FetchPartition().setFetchOffset(offset).setLastFetchedEpoch(lastEpoch).setPartitionMaxBytes(999)));
  }

  private List<PartitionData> fetch(int maxWaitMs, FetchTopic... topics) {
    return client.send(new FetchRequestData().setTopics(List.of(topics)).setMinBytes(1).setMaxWaitMs(maxWaitMs), 12,
        FetchResponse.class).join().data().responses().stream().flatMap(topic -> topic.partitions().stream()).toList();
  }

  private PartitionData fetch(long offset, int lastEpoch) {
    return fetch(LONG_WAIT_MS, from("t", offset, lastEpoch)).getFirst();
  }

  private static List<Long> offsets(PartitionData partition) {
    assertThat(Errors.forCode(partition.errorCode())).isEqualTo(Errors.NONE);
    return RecordBatches.verified(((MemoryRecords) FetchResponse.recordsOrFail(partition)).buffer()).stream()
        .map(RecordBatch::baseOffset).toList();
  }

  private ListOffsetsPartitionResponse list(long timestamp) {
    return client.send(new ListOffsetsRequestData().setReplicaId(-1).setTopics(List.of(new ListOffsetsTopic()
        .setName("t").setPartitions(List.of(new ListOffsetsPartition().setTimestamp(timestamp))))), 11,
        ListOffsetsResponse.class).join().topics().getFirst().partitions().getFirst();
  }

  private List<Long> endOfEpoch(int epoch) {
    OffsetForLeaderEpochRequestData request = new OffsetForLeaderEpochRequestData().setReplicaId(-1);
    request.topics().add(new OffsetForLeaderTopic().setTopic("t")
        .setPartitions(List.of(new OffsetForLeaderPartition().setLeaderEpoch(epoch))));
    EpochEndOffset end = client.send(request, 4, OffsetsForLeaderEpochResponse.class).join().data().topics().iterator()
        .next().partitions().getFirst();
    return List.of((long) end.leaderEpoch(), end.endOffset());
  }

  @Test
  void aConsumerReadsFromTheBucketIntoTheLocalLog() {
    List<Long> seen = new ArrayList<>();
    while (seen.size() < TIMES.length) {
      PartitionData found = fetch(seen.size(), seen.isEmpty() ? -1 : (seen.size() - 1) / 3);
      assertThat(found.logStartOffset()).isZero();
      seen.addAll(offsets(found));
    }
    assertThat(seen).containsExactly(0L, 1L, 2L, 3L, 4L, 5L, 6L, 7L, 8L, 9L, 10L, 11L);
  }

  @Test
  void anUnavailableBucketGivesNoErrorAndDelaysNoOtherPartition() {
    CompletableFuture<PartitionData> waiting;
    try (MemoryBucket.Fault _ = tier.bucket.fail(Reason.UNAVAILABLE, _ -> true)) {
      for (int lastEpoch : new int[] {-1, 0}) {
        assertThat(fetch(LONG_WAIT_MS, from("t", 1, lastEpoch), from("local", 0, -1)))
            .extracting(TieredFetchTest::offsets).containsExactly(List.of(), List.of(0L));
      }
      assertThat(offsets(fetch(3, from("t", 1, -1)).getFirst())).isEmpty();
      assertThat(offsets(fetch(7, -1))).startsWith(7L);
      waiting = CompletableFuture.supplyAsync(() -> fetch(1, -1), Thread::startVirtualThread);
      tier.bucket.clearRequests();
      await().pollInterval(Duration.ofMillis(2)).until(() -> tier.bucket.requests().size() > 3);
      assertThat(waiting).isNotDone();
    }
    assertThat(offsets(waiting.join())).startsWith(1L);
  }

  @Test
  void aCorruptObjectIsAnErrorThatResetsNoPosition() {
    tier.bucket.corrupt(tier.objects.getFirst().key(), 7);
    assertThat(Errors.forCode(fetch(0, -1).errorCode())).isEqualTo(Errors.CORRUPT_MESSAGE);
    assertThat(offsets(fetch(2, -1))).startsWith(2L);
    assertThat(broker.partition(broker.id("t", 0)).replica().serves()).isTrue();
  }

  @Test
  void aFetchThatRacesWithLocalRetentionContinuesInTheBucket() {
    FetchAttempt attempt = new FetchAttempt(1);
    attempt.add(broker.partition(broker.id("t", 0)).direct(),
        new FetchPosition("t", 0, 7, 999, -1, -1, Isolation.READ_COMMITTED));
    deleteLocalBelow(9);
    assertThat(attempt.read(999, HeldMemory.unlimited())).singleElement().isInstanceOf(FetchResult.Ok.class);
    assertThat(attempt.isWaitingForBucket()).isTrue();
    assertThat(offsets(fetch(7, -1))).startsWith(7L);
  }

  @Test
  void offsetsThatTheMetadataDoesNotCoverYetAreNotOutOfRange() {
    broker.tier("t", new RemoteLog(remote.generation(), remote.manifest(), 0, 4, 1, 1));
    assertThat(offsets(fetch(3, from("t", 5, -1)).getFirst())).isEmpty();
    assertThat(Errors.forCode(list(NOW + 6).errorCode())).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
  }

  @Test
  void theCommittedStartHidesRecordsThatTheManifestStillLists() {
    broker.tier("t", remote.startingAt(3));
    assertThat(Errors.forCode(fetch(2, -1).errorCode())).isEqualTo(Errors.OFFSET_OUT_OF_RANGE);
    assertThat(list(ListOffsetsRequest.EARLIEST_TIMESTAMP).offset()).isEqualTo(3);
    assertThat(list(NOW).offset()).isEqualTo(3);
    assertThat(list(NOW + 85).offset()).isEqualTo(-1);
    assertThat(list(ListOffsetsRequest.MAX_TIMESTAMP).offset()).as("the first of two equal timestamps").isEqualTo(4);
    broker.tier("t", remote.startingAt(5));
    assertThat(list(ListOffsetsRequest.MAX_TIMESTAMP).offset()).isEqualTo(10);
  }

  @Test
  void theSpecialTimestampsDescribeBothTiersWithoutTheBucket() {
    assertThat(List.of(-2L, -4L, -5L, -6L, -1L)).extracting(timestamp -> list(timestamp).offset())
        .containsExactly(0L, 7L, 8L, 9L, 12L);
    assertThat(List.of(-4L, -5L, -6L)).extracting(timestamp -> list(timestamp).leaderEpoch()).containsExactly(2, 2, 3);
    assertThat(tier.bucket.requests()).isEmpty();
  }

  @Test
  void lookupsByTimeFindTheFirstMatchInEitherTier() {
    assertThat(List.of(NOW, NOW + 2, NOW + 90, NOW + 91, ListOffsetsRequest.MAX_TIMESTAMP))
        .extracting(timestamp -> list(timestamp).offset()).containsExactly(0L, 1L, 1L, -1L, 1L);
    broker.tier("t", remote.startingAt(5));
    assertThat(List.of(NOW + 7, NOW + 8, NOW + 11)).extracting(timestamp -> list(timestamp).offset())
        .containsExactly(6L, 7L, 10L);
    assertThat(list(NOW + 6).leaderEpoch()).isEqualTo(1);
  }

  /** KIP-1075: lookups by time waited for the bucket on the threads that produce requests need. */
  @Test
  void lookupsThatWaitForTheBucketHoldNoThreadOrPermitOfOtherRequests() {
    List<CompletableFuture<ListOffsetsPartitionResponse>> lookups = new ArrayList<>();
    try (MemoryBucket.Fault _ = tier.bucket.hang(_ -> true)) {
      for (int i = 0; i < 64; i++) { // twice the I/O threads of a log directory
        lookups.add(CompletableFuture.supplyAsync(() -> list(NOW + 2), Thread::startVirtualThread));
      }
      await().pollInterval(Duration.ofMillis(2)).until(() -> !tier.bucket.requests().isEmpty());
      assertThat(CompletableFuture.supplyAsync(() -> client.produce("t", batch("a")).baseOffset(),
          Thread::startVirtualThread).join()).isEqualTo(12);
      assertThat(offsets(CompletableFuture.supplyAsync(() -> fetch(12, -1), Thread::startVirtualThread).join()))
          .containsExactly(12L);
      assertThat(lookups).noneMatch(CompletableFuture::isDone);
    }
    assertThat(lookups).extracting(lookup -> lookup.join().offset()).containsOnly(1L);
  }

  @Test
  void theManifestSuppliesTheEpochsThatTheLocalLogHasForgotten() {
    assertThat(List.of(0, 1, 2, 3)).extracting(this::endOfEpoch).containsExactly(List.of(0L, 3L), List.of(1L, 6L),
        List.of(2L, 9L), List.of(3L, 12L));
    assertThat(fetch(5, 0).divergingEpoch())
        .isEqualTo(new FetchResponseData.EpochEndOffset().setEpoch(0).setEndOffset(3));
    assertThat(fetch(8, 1).divergingEpoch().endOffset()).isEqualTo(6);
    assertThat(offsets(fetch(3, 0))).startsWith(3L);
  }

  @Test
  void aShareFetchGetsTheBatchesOfItsLeasesFromTheBucket() {
    CoveringBatches found = await().ignoreExceptions().until(() -> CoveringBatches.read(
        broker.partition(broker.id("t", 0)).direct(), List.of(new CoveringBatches.Range(3, 3)), 999, true,
        HeldMemory.unlimited()), _ -> true);
    assertThat(RecordBatches.verified(found.batches())).extracting(RecordBatch::baseOffset).containsExactly(3L);
    assertThat(found.end()).isEqualTo(4);
  }
}
