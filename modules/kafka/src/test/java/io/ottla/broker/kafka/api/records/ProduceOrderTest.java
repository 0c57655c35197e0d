package io.ottla.broker.kafka.api.records;

import static io.ottla.broker.kafka.api.records.TestClient.error;
import static org.apache.kafka.common.protocol.Errors.NONE;
import static org.apache.kafka.common.protocol.Errors.NOT_ENOUGH_REPLICAS;
import static org.apache.kafka.common.protocol.Errors.NOT_LEADER_OR_FOLLOWER;
import static org.apache.kafka.common.protocol.Errors.OUT_OF_ORDER_SEQUENCE_NUMBER;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.log.Batches;
import io.ottla.common.process.EventLoop;
import io.ottla.common.record.BatchCompression;
import io.ottla.common.record.Compression;
import io.ottla.common.record.Expansion;
import io.ottla.seeds.SeedRange;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** An idempotent producer with several batches in flight loses, duplicates and reorders nothing. */
@Timeout(120)
class ProduceOrderTest {
  private static final long PRODUCER = 7;

  private final TestBroker broker = new TestBroker();
  private TestClient client = new TestClient(broker);

  @AfterEach
  void stop() {
    broker.close();
  }

  private static ByteBuffer batch(int sequence) {
    return Batches.produced(TestBroker.NOW, PRODUCER, 0, sequence, Integer.toString(sequence));
  }

  /** Sends all batches before the broker appends the first one. */
  private List<Errors> send(int... sequences) {
    return IntStream.of(sequences).mapToObj(one -> client.begin("t", batch(one))).toList().stream()
        .map(one -> error(client.await(one))).toList();
  }

  private List<String> written(String topic) {
    return broker.values(topic);
  }

  private void evictProducer(String topic) {
    broker.log(topic).producers().evict(Long.MAX_VALUE);
  }

  @Test
  void aRejectedFirstBatchDoesNotLetItsSuccessorsThrough() {
    broker.create("t", 1);
    // The second round matters: the successors are retries by then, but they still follow a rejected batch.
    for (int round = 0; round < 3; round++) {
      broker.aclsOutdated = true;
      CompletableFuture<PartitionProduceResponse> first = client.begin("t", batch(0));
      broker.aclsOutdated = false;
      assertThat(send(1, 2, 3, 4)).containsOnly(NOT_LEADER_OR_FOLLOWER);
      assertThat(error(first.join())).isEqualTo(NOT_LEADER_OR_FOLLOWER);
    }
    assertThat(written("t")).isEmpty();
    assertThat(send(0, 1, 2, 3, 4)).containsOnly(NONE);
    assertThat(written("t")).containsExactly("0", "1", "2", "3", "4");
  }

  @Test
  void aSuccessorIsRejectedAfterTheIsrHasRecovered() {
    broker.create("t", 1);
    broker.change("t", List.of(1), null, 2);
    assertThat(send(0)).containsExactly(NOT_ENOUGH_REPLICAS);
    broker.change("t", List.of(1), null, 1);
    assertThat(send(1, 0, 1)).containsExactly(NOT_LEADER_OR_FOLLOWER, NONE, NONE);
    assertThat(written("t")).containsExactly("0", "1");
  }

  @Test
  void aNewLeaderRejectsABatchWhosePredecessorWentToTheOldLeader() {
    broker.create("t", 1);
    assertThat(send(2, 3)).containsOnly(NOT_LEADER_OR_FOLLOWER);
    assertThat(send(0, 1, 2, 3)).containsOnly(NONE);
    assertThat(written("t")).containsExactly("0", "1", "2", "3");
  }

  @Test
  void aReconnectDoesNotLetASuccessorThrough() {
    broker.metadata.create("t", 1, 1);
    assertThat(send(0)).containsExactly(NOT_LEADER_OR_FOLLOWER);
    broker.host("t");
    assertThat(send(1)).containsExactly(NOT_LEADER_OR_FOLLOWER);
    client = new TestClient(broker);
    assertThat(send(1)).containsExactly(NOT_LEADER_OR_FOLLOWER);
    assertThat(written("t")).isEmpty();
  }

  @Test
  void aForgottenProducerContinuesAfterOneRetry() {
    broker.create("t", 1);
    assertThat(send(50, 51, 52)).containsOnly(NOT_LEADER_OR_FOLLOWER);
    assertThat(send(50, 51, 52)).containsOnly(NONE);
    assertThat(written("t")).containsExactly("50", "51", "52");
  }

  @Test
  void anEvictedProducerContinuesAndItsRetriesAreNotWrittenTwice() {
    broker.create("t", 1);
    assertThat(send(0, 1)).containsOnly(NONE);
    evictProducer("t");
    assertThat(client.produce("t", batch(0)).baseOffset()).isZero();
    assertThat(client.produce("t", batch(1)).baseOffset()).isEqualTo(1);
    assertThat(send(2, 3)).containsOnly(NONE);
    assertThat(written("t")).containsExactly("0", "1", "2", "3");
  }

  @Test
  void aNewProducerIsDelayedWithARetriableErrorAndKeepsItsOrder() {
    broker.create("t", 1);
    broker.producerMemory.add(broker.producerMemory.limit());
    assertThat(send(0, 1)).containsOnly(NOT_LEADER_OR_FOLLOWER);
    assertThat(send(0)).containsOnly(NOT_LEADER_OR_FOLLOWER);
    broker.producerMemory.add(-broker.producerMemory.limit());
    assertThat(send(2, 0, 1, 2)).containsExactly(NOT_LEADER_OR_FOLLOWER, NONE, NONE, NONE);
    assertThat(written("t")).containsExactly("0", "1", "2");
  }

  @Test
  void aProducerContinuesInARecreatedTopic() {
    broker.create("t", 1);
    assertThat(send(0, 1)).containsOnly(NONE);
    broker.metadata.delete("t");
    assertThat(send(2)).containsExactly(Errors.UNKNOWN_TOPIC_OR_PARTITION);
    broker.create("t", 1);
    assertThat(send(2, 3, 2, 3)).containsExactly(NOT_LEADER_OR_FOLLOWER, NOT_LEADER_OR_FOLLOWER, NONE, NONE);
    assertThat(written("t")).containsExactly("2", "3");
  }

  @Test
  void aProducerContinuesAfterItsStateHasExpired() {
    broker.create("t", 1);
    send(0);
    broker.log("t").producers().expire(Long.MAX_VALUE);
    assertThat(send(1, 1)).containsExactly(NOT_LEADER_OR_FOLLOWER, NONE);
    assertThat(written("t")).containsExactly("0", "1");
  }

  @Test
  void anEvictedProducerContinuesInALogWhoseRecordsWereAllDeleted() {
    broker.create("t", 1);
    assertThat(send(0)).containsOnly(NONE);
    evictProducer("t");
    long end = broker.log("t").logEndOffset();
    broker.log("t").deletion().raiseLogStart(end, end);
    assertThat(client.produce("t", batch(0)).baseOffset()).isZero();
    assertThat(client.produce("t", batch(1)).baseOffset()).isEqualTo(end);
  }

  @Test
  void aNewProducerIsAcceptedAlthoughAHigherIdWasEvicted() {
    broker.create("t", 1);
    send(0);
    evictProducer("t");
    assertThat(error(client.produce("t", Batches.produced(TestBroker.NOW, PRODUCER - 2, 0, 0, "new")))).isEqualTo(NONE);
    assertThat(written("t")).containsExactly("0", "new");
  }

  @Test
  void aRetryThatIsTooOldToVerifyIsNeverReportedAsASuccess() {
    broker.create("t", 1);
    send(0, 1, 2, 3, 4, 5);
    broker.log("t").deletion().raiseLogStart(1, 6);
    assertThat(send(0, 1, 7)).containsExactly(OUT_OF_ORDER_SEQUENCE_NUMBER, NONE, OUT_OF_ORDER_SEQUENCE_NUMBER);
    assertThat(broker.log("t").logEndOffset()).isEqualTo(6);
  }

  @Test
  void aRetryGetsItsOffsetAfterMoreThanFiveLaterBatches() {
    broker.create("t", 1);
    client.produce("t", TestClient.batch("other"));
    send(IntStream.range(0, 13).toArray());
    for (int sequence = 0; sequence < 13; sequence++) {
      assertThat(client.produce("t", batch(sequence)).baseOffset()).isEqualTo(sequence + 1);
    }
    assertThat(send(13)).containsExactly(NONE);
    assertThat(written("t")).hasSize(15);
  }

  @Test
  void anOldSequenceIsRejectedIfTheLogLacksItsRecords() {
    broker.create("t", 1);
    client.produce("t", Batches.produced(TestBroker.NOW, PRODUCER + 2, 0, 0, "0"));
    send(1, 1, 2, 3, 4, 5, 6, 7);
    assertThat(send(0)).as("never written").containsExactly(OUT_OF_ORDER_SEQUENCE_NUMBER);
    assertThat(error(client.produce("t", Batches.produced(TestBroker.NOW, PRODUCER, 0, 1, "different"))))
        .isEqualTo(OUT_OF_ORDER_SEQUENCE_NUMBER);
    assertThat(written("t")).hasSize(8);
  }

  /** Decoding the records of an invalid batch could exhaust the heap. */
  @Test
  void anOldSequenceDoesNotLetAnInvalidBatchPastItsValidation() {
    broker.create("t", 1);
    Supplier<ByteBuffer> first = () -> Batches.produced(TestBroker.NOW, PRODUCER, 0, 0, "x".repeat(1_000));
    client.produce("t", first.get());
    send(1, 2, 3, 4, 5, 6);
    ByteBuffer bomb = BatchCompression.recompress(
        Batches.produced(TestBroker.NOW, PRODUCER, 0, 0, "x".repeat(2 * Expansion.USUAL_BYTES)), Compression.ZSTD);
    assertThat(error(client.produce("t", bomb))).isEqualTo(Errors.MESSAGE_TOO_LARGE);
    assertThat(error(client.produce("t", BatchCompression.recompress(first.get(), Compression.ZSTD)))).isEqualTo(NONE);
    assertThat(written("t")).hasSize(7);
  }

  @Test
  void aLargeRequestDoesNotOvertakeASmallOneThatWaitsForTheEventLoop() {
    broker.create("t", 1);
    String large = "x".repeat(EventLoop.MAX_BYTES);
    client.begin("t", TestClient.batch("before"));
    client.begin("t", TestClient.batch(large));
    client.produce("t", TestClient.batch("after"));
    assertThat(written("t")).containsExactly("before", large, "after");
  }

  @Test
  void aProducerContinuesInMorePartitionsThanItsConnectionTracks() {
    int partitions = 300;
    broker.create("t", partitions);
    ByteBuffer[] batches = Stream.generate(() -> batch(9)).limit(partitions).toArray(ByteBuffer[]::new);
    client.produce(TestClient.request("t", batches));
    client.produce(TestClient.request("t", batches));
    assertThat(client.produce(TestClient.request("t", batches))).extracting(TestClient::error).containsOnly(NONE);
  }

  static LongStream seeds() {
    return SeedRange.configured().times(3).stream();
  }

  /** The producer keeps up to five batches in flight, and after any failure retries them from the oldest. */
  @Tag("simulation")
  @ParameterizedTest
  @MethodSource("seeds")
  void everyBatchIsWrittenOnceAndInOrderUnderRejectionsLostResponsesAndEvictions(long seed) {
    int count = 25;
    SeedRange.run(seed, _ -> {
      Random random = new Random(seed);
      String topic = "seed-" + seed;
      broker.create(topic, 1);
      int acknowledged = 0;
      while (acknowledged < count) {
        acknowledged = sendRound(topic, acknowledged, Math.min(count, acknowledged + 1 + random.nextInt(5)), random);
      }
      assertThat(written(topic)).isEqualTo(IntStream.range(0, count).mapToObj(Integer::toString).toList());
    });
  }

  /** Sends the batches {@code [from, to)}, and returns the first sequence that is not acknowledged afterwards. */
  private int sendRound(String topic, int from, int to, Random random) {
    int acknowledged = from;
    for (int sequence = from; sequence < to; sequence++) {
      broker.aclsOutdated = random.nextInt(5) == 0;
      broker.change(topic, List.of(1), null, random.nextInt(8) == 0 ? 2 : 1);
      Errors error = error(client.produce(topic, batch(sequence)));
      broker.aclsOutdated = false;
      broker.change(topic, List.of(1), null, 1);
      if (random.nextInt(20) == 0) {
        evictProducer(topic);
      }
      if (random.nextInt(8) == 0) {
        client = new TestClient(broker); // the connection breaks before the response arrives
        break;
      }
      if (error == NONE) {
        // Like librdkafka, the producer assumes that a success covers all earlier batches.
        acknowledged = sequence + 1;
      }
    }
    return acknowledged;
  }
}
