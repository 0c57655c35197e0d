package io.ottla.broker.kafka.api.records;

import static io.ottla.broker.kafka.api.records.TestBroker.NOW;
import static io.ottla.broker.kafka.api.records.TestClient.batch;
import static io.ottla.broker.kafka.api.records.TestClient.request;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ottla.broker.log.segment.SegmentNames;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.record.AppendLimits;
import io.ottla.common.record.RecordBatch;
import io.ottla.common.record.RecordBatches;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.PatternType;
import io.ottla.common.security.Permission;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData.EpochEndOffset;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.FetchResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every fetch has a wait time that exceeds the test's timeout, unless the test sets another one. */
@Timeout(120)
class FetchApiTest {
  private static final int SIZE = batch("a").remaining();

  private final TestBroker broker = new TestBroker();
  private final TestClient producer = new TestClient(broker);
  private final TestClient consumer = new TestClient(broker);
  private int version = 12;

  FetchApiTest() {
    broker.create("a", 1);
    broker.create("b", 1);
  }

  @AfterEach
  void stop() {
    consumer.closed.complete(null);
    broker.close();
  }

  private static FetchTopic from(String topic, long offset) {
    return from(topic, offset, _ -> {});
  }

  private static FetchTopic from(String topic, long offset, Consumer<FetchPartition> change) {
    FetchPartition partition = new FetchPartition().setFetchOffset(offset).setPartitionMaxBytes(1 << 20);
    change.accept(partition);
    return new FetchTopic().setTopic(topic).setPartitions(List.of(partition));
  }

  private static FetchRequestData of(FetchTopic... topics) {
    return new FetchRequestData().setTopics(List.of(topics)).setMinBytes(1).setMaxWaitMs(600_000);
  }

  private List<PartitionData> fetch(FetchRequestData request) {
    return consumer.send(request, version, FetchResponse.class).join().data().responses().stream()
        .flatMap(topic -> topic.partitions().stream()).toList();
  }

  private CompletableFuture<List<PartitionData>> waiting(FetchRequestData request) {
    CompletableFuture<List<PartitionData>> response =
        CompletableFuture.supplyAsync(() -> fetch(request), Thread::startVirtualThread);
    awaitWaiting();
    return response;
  }

  private void awaitWaiting() {
    await().pollInterval(Duration.ofMillis(2)).atMost(Duration.ofSeconds(60))
        .until(() -> broker.purgatory.waitingReads() == 1);
  }

  private void write(String topic, int batches) {
    IntStream.range(0, batches).forEach(_ -> producer.produce(topic, batch("a")));
  }

  /** Returns the base offsets of the batches. */
  private static List<Long> batches(PartitionData partition) {
    return RecordBatches.verified(((MemoryRecords) FetchResponse.recordsOrFail(partition)).buffer()).stream()
        .map(RecordBatch::baseOffset).toList();
  }

  private static Errors error(PartitionData partition) {
    return Errors.forCode(partition.errorCode());
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 12})
  void partitionsFillTheResponseInRequestOrderAndOnlyTheFirstBatchExceedsTheLimits(int requestVersion) {
    version = requestVersion;
    write("a", 3);
    write("b", 3);
    assertThat(fetch(of(from("b", 0), from("a", 1)).setMaxBytes(5 * SIZE - 1))).extracting(FetchApiTest::batches)
        .containsExactly(List.of(0L, 1L, 2L), List.of(1L));
    assertThat(fetch(of(from("b", 3), from("a", 0), from("b", 0)).setMaxBytes(0))).extracting(FetchApiTest::batches)
        .containsExactly(List.of(), List.of(0L), List.of());
    assertThat(fetch(of(from("a", 0, one -> one.setPartitionMaxBytes(1)),
        from("b", 0, one -> one.setPartitionMaxBytes(SIZE - 1))))).extracting(FetchApiTest::batches)
        .containsExactly(List.of(0L), List.of());
  }

  @Test
  void uncommittedRecordsAreHiddenAndTheLastStableOffsetIsTheHighWatermark() {
    broker.metadata.create("two", 1, 1, 2);
    broker.host("two");
    producer.produce(request("two", batch("a")).setAcks((short) 1));
    producer.produce(request("two", batch("b")).setAcks((short) 1));
    CompletableFuture<List<PartitionData>> response = waiting(of(from("two", 0)).setIsolationLevel((byte) 1));
    broker.followerHas("two", 1, 1);
    PartitionData partition = response.join().getFirst();
    assertThat(batches(partition)).containsExactly(0L);
    assertThat(List.of(partition.highWatermark(), partition.lastStableOffset())).containsOnly(1L);
    assertThat(partition.abortedTransactions()).isEmpty();
  }

  @Test
  void minBytesCountsAllPartitionsTogether() {
    write("a", 1);
    CompletableFuture<List<PartitionData>> response = waiting(of(from("a", 0), from("b", 0)).setMinBytes(3 * SIZE));
    write("b", 1);
    awaitWaiting();
    assertThat(response).isNotDone();
    write("a", 1);
    assertThat(response.join()).extracting(FetchApiTest::batches).containsExactly(List.of(0L, 1L), List.of(0L));
    assertThat(consumer.memory.bytes()).isEqualTo(3L * SIZE);
  }

  @Test
  void aFetchDoesNotWaitForMinBytesWhileMoreRecordsAreInTheNextSegment() {
    broker.configure("a", SIZE, AppendLimits.DEFAULT, null);
    write("a", 2);
    assertThat(batches(fetch(of(from("a", 0)).setMinBytes(1_000)).getFirst())).containsExactly(0L);
  }

  @Test
  void aFetchReturnsFewerThanMinBytesWhenItsWaitTimeEnds() {
    write("a", 1);
    assertThat(batches(fetch(of(from("a", 0)).setMinBytes(1_000).setMaxWaitMs(3)).getFirst())).containsExactly(0L);
    assertThat(broker.purgatory.waiting()).isZero();
  }

  @Test
  void anErrorInOnePartitionPreventsTheWait() {
    broker.metadata.create("elsewhere", 1, 2);
    broker.change("b", List.of(1), 1, 1);
    assertThat(fetch(of(from("a", 0), from("missing", 0), from("elsewhere", 0), from("a", 1), from("a", -1),
        from("b", 0, one -> one.setCurrentLeaderEpoch(0)), from("b", 0, one -> one.setCurrentLeaderEpoch(1)),
        from("b", 0, one -> one.setCurrentLeaderEpoch(2))))).extracting(FetchApiTest::error)
        .containsExactly(Errors.NONE,
            Errors.UNKNOWN_TOPIC_OR_PARTITION, Errors.NOT_LEADER_OR_FOLLOWER, Errors.OFFSET_OUT_OF_RANGE,
            Errors.OFFSET_OUT_OF_RANGE, Errors.FENCED_LEADER_EPOCH, Errors.NONE, Errors.UNKNOWN_LEADER_EPOCH);
  }

  @Test
  void aLeaderChangeEndsTheWait() {
    broker.metadata.create("two", 1, 1, 2);
    broker.host("two");
    CompletableFuture<List<PartitionData>> response = waiting(of(from("a", 0), from("two", 0)));
    broker.change("two", List.of(1, 2), 2, 1);
    assertThat(response.join()).extracting(FetchApiTest::error).containsExactly(Errors.NONE,
        Errors.NOT_LEADER_OR_FOLLOWER);
  }

  @Test
  void aDisconnectEndsTheWait() {
    CompletableFuture<List<PartitionData>> response = waiting(of(from("a", 0)));
    consumer.closed.complete(null);
    assertThat(batches(response.join().getFirst())).isEmpty();
    assertThat(broker.purgatory.waiting()).isZero();
  }

  @Test
  void recordsAreNotReturnedIfTheAclWasRemovedDuringTheWait() {
    CompletableFuture<List<PartitionData>> response = waiting(of(from("a", 0)));
    broker.acls(TestBroker.acl(Permission.ALLOW, AclOperation.WRITE, PatternType.LITERAL, "a"));
    write("a", 1);
    assertThat(error(response.join().getFirst())).isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED);
    assertThat(batches(response.join().getFirst())).isEmpty();
  }

  @Test
  void removingTheAclEndsTheWaitWithoutANewRecord() {
    CompletableFuture<List<PartitionData>> response = waiting(of(from("a", 0)));
    broker.acls(TestBroker.acl(Permission.ALLOW, AclOperation.WRITE, PatternType.LITERAL, "a"));
    assertThat(error(response.join().getFirst())).isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED);
  }

  @Test
  void aConsumerThatHasReadPastTheEndOfAnEpochLearnsWhereTheLogDiverges() {
    write("a", 2);
    broker.change("a", List.of(1), 1, 1);
    write("a", 2);
    assertThat(fetch(of(from("a", 3, one -> one.setLastFetchedEpoch(0)))).getFirst().divergingEpoch())
        .isEqualTo(new EpochEndOffset().setEpoch(0).setEndOffset(2));
    assertThat(batches(fetch(of(from("a", 2, one -> one.setLastFetchedEpoch(0)))).getFirst())).containsExactly(2L, 3L);
  }

  @Test
  void theEmptyBatchesThatCompactionLeavesAreSkipped() {
    int size = batch(NOW, "k", "v").remaining();
    broker.configure("a", 3 * size, new AppendLimits(1_000, AppendLimits.DEFAULT.times(), true), null);
    for (String key : "kkkxkykzzz".split("")) {
      producer.produce("a", batch(NOW, key, "v"));
    }
    broker.compact("a");
    assertThat(batches(fetch(of(from("a", 0))).getFirst())).startsWith(3L, 5L).doesNotContain(4L);
    assertThat(batches(fetch(of(from("a", 4)).setMaxBytes(1)).getFirst())).containsExactly(5L);
  }

  @Test
  void aFetchWithoutMemoryFailsRetriably() {
    write("a", 1);
    consumer.memory = new MemoryBudget(SIZE).open(MemoryUse.READ);
    assertThat(error(fetch(of(from("a", 0))).getFirst())).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
  }

  @Test
  void aCorruptBatchIsNeverSent() {
    write("a", 1);
    broker.disk.rot(broker.log("a").id(), SegmentNames.log(0), SIZE - 2);
    PartitionData partition = fetch(of(from("a", 0))).getFirst();
    assertThat(error(partition)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    assertThat(batches(partition)).isEmpty();
  }

  @Test
  void noFetchSessionIsCreatedOrFound() {
    assertThat(consumer.send(of().setSessionEpoch(0), version, FetchResponse.class).join().sessionId()).isZero();
    assertThat(consumer.send(of().setSessionId(5).setSessionEpoch(1), version, FetchResponse.class).join().error())
        .isEqualTo(Errors.FETCH_SESSION_ID_NOT_FOUND);
  }
}
