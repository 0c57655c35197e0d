package io.ottla.broker.log;

import static io.ottla.broker.log.producer.ProducerBudget.ACTIVE_MS;
import static io.ottla.broker.log.producer.ProducerBudget.DEFAULT_EXPIRY_MS;
import static io.ottla.broker.log.producer.ProducerBudget.ENTRY_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.heap.HeapLedger;
import io.ottla.broker.heap.HeapPlan;
import io.ottla.broker.heap.HeapShare;
import io.ottla.broker.log.segment.SegmentNames;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.record.TransactionMarker;
import java.nio.ByteBuffer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** When the producer budget evicts, expires and delays producers. */
class ProducerLimitTest {
  private static final int MAX = 128;
  /** The JVM reports a heap of 320 MiB without one survivor space. */
  private static final HeapPlan DEFAULT_HEAP = new HeapPlan(309L << 20);

  private final ProducerFixture broker = new ProducerFixture(LogConfig.DEFAULT, MAX);

  private static void firstBatches(ProducerFixture to, long fromId, long toId) {
    LongStream.range(fromId, toId).forEach(producer -> to.send(producer, 0));
  }

  private void assertDelayed(long producer) {
    assertThatThrownBy(() -> broker.send(producer, 0)).isInstanceOfSatisfying(OttlaException.class,
        e -> assertThat(e.code()).isEqualTo(ErrorCode.BUSY));
  }

  @Test
  void oneOfManyLogsHoldsFiftyThousandProducersInTheDefaultHeap() {
    ProducerFixture large =
        new ProducerFixture(LogConfig.DEFAULT, () -> new HeapLedger(DEFAULT_HEAP).account(HeapShare.PRODUCERS));
    for (int i = 0; i < 500; i++) {
      large.create();
    }
    // One append, because the disk in memory copies a file for each write.
    ByteBuffer batches = ByteBuffer.allocate(8 << 20);
    for (int producer = 0; producer < 49_999; producer++) {
      batches.put(Batches.stamped(large.batch(producer, 0), producer, 1));
    }
    large.log().appender().appendAsFollower(batches.flip(), 1);
    large.send(49_999, 0);
    large.tick(2 * ACTIVE_MS);
    large.restart(() -> {});
    large.tick(1);
    assertThat(large.log().producers().states().size()).isEqualTo(50_000);
    assertThat(large.files(SegmentNames.EVICTED_PRODUCERS_SUFFIX)).isEmpty();
  }

  @Test
  void fiftyNewProducersASecondAreNeverDelayedWhileOtherSharesFillTheHeap() {
    HeapLedger heap = new HeapLedger(DEFAULT_HEAP);
    ProducerFixture large = new ProducerFixture(LogConfig.DEFAULT, () -> heap.account(HeapShare.PRODUCERS));
    long reserved = DEFAULT_HEAP.reserved(HeapShare.PRODUCERS);
    for (int i = 1; i < 200; i++) {
      large.create();
    }
    for (int second = 0; second < 520; second++) {
      if (second == 460) {
        heap.account(HeapShare.QUEUES).add(DEFAULT_HEAP.state());
        assertThat(large.account.used()).isGreaterThan(reserved);
      }
      for (int producer = second * 50; producer < second * 50 + 50; producer++) {
        large.send(large.logs.get(producer % 200), large.batch(producer, 0));
      }
      large.tick(1_000);
    }
    long inMemory = large.logs.stream().mapToInt(log -> log.producers().states().size()).sum();
    assertThat(large.account.used()).isLessThan(reserved).isEqualTo(inMemory * ENTRY_BYTES);
    assertThat(large.budget.evictions()).isEqualTo(26_000 - inMemory);
    assertThat(large.send(200, 0)).isEqualTo(1);
  }

  @Test
  void activeProducersAtAReducedLimitDelayNewOnes() {
    HeapLedger heap = new HeapLedger(new HeapPlan(12L * MAX * ENTRY_BYTES));
    ProducerFixture small = new ProducerFixture(LogConfig.DEFAULT, () -> heap.account(HeapShare.PRODUCERS));
    firstBatches(small, 0, MAX / 2);
    heap.account(HeapShare.QUEUES).add(heap.plan().state());
    small.tick(1_000);
    assertThatThrownBy(() -> small.send(MAX, 0)).hasMessageContaining("no memory");
  }

  @Test
  void atTheLimitOnlyNewClientProducersWait() {
    // The timestamps are old, but the broker's clock decides which producers are active.
    for (long producer = 0; producer < MAX; producer++) {
      broker.send(broker.log(), Batches.produced(1, producer, 0, 0, "old"));
    }
    broker.tick(ACTIVE_MS);
    assertDelayed(1_001);
    assertThat(broker.budget.delays()).isEqualTo(1);
    assertThat(broker.budget.evictions()).isZero();

    assertThat(broker.send(5, 1)).isEqualTo(MAX);
    broker.send(broker.log(), Batches.of("not idempotent"));
    broker.log().appender().appendAsLeader(broker.batch(2_000, 0), 1, broker.nowMs);
    broker.log().appender().appendMarker(new TransactionMarker(3_001, (short) 0, 0, 1, false), 1, broker.nowMs);
    assertThat(broker.log().logEndOffset()).isEqualTo(MAX + 4);

    broker.tick(1);
    assertThat(broker.send(1_001, 0)).isEqualTo(MAX + 4);
    assertThat(broker.log().producers().states().entries()).containsOnlyKeys(5L, 1_001L, 2_000L, 3_001L);
  }

  @Test
  void theLongestIdleProducersOfAllLogsAreEvictedFirst() {
    PartitionLog other = broker.create();
    for (long producer = 0; producer < 113; producer++) {
      broker.send(producer % 4 == 0 ? other : broker.log(), broker.batch(producer, 0));
      assertThat(broker.budget.evictions()).isZero();
      broker.tick(60_000);
    }
    assertThat(broker.budget.evictions()).isEqualTo(17);
    assertThat(broker.log().producers().states().entries().firstKey()).isEqualTo(17);
    assertThat(other.producers().states().entries().firstKey()).isEqualTo(20);
  }

  @Test
  void aFollowerKeepsActiveProducersBeyondItsLimitButNotWithoutBound() {
    ProducerFixture leader = new ProducerFixture(LogConfig.DEFAULT, 100_000);
    for (long producer = 0; producer < MAX + 50; producer++) {
      leader.send(leader.log(), Batches.produced(1, producer, 0, 0, "old"));
    }
    broker.follow(leader.log(), 0);
    broker.tick(1_000);
    assertThat(broker.log().producers().states().size()).isEqualTo(MAX + 50);
    assertDelayed(5_000);

    firstBatches(leader, MAX + 50, 2_000);
    broker.follow(leader.log(), 0);
    assertThat(broker.log().producers().states().size()).isLessThan(2 * MAX);
    LongStream.range(0, 2_000).forEach(producer -> assertThat(broker.send(producer, 0)).isEqualTo(producer));
  }

  @Test
  void theHistoryThatAReplicaCopiesOrReplaysDelaysNoProducer() {
    ProducerFixture leader = new ProducerFixture(LogConfig.DEFAULT, 100_000);
    firstBatches(leader, 0, 2_000);
    broker.nowMs += 2 * ACTIVE_MS;
    broker.follow(leader.log(), 2_000);
    broker.crash();
    broker.tick(1_000);
    firstBatches(broker, 2_000, 2_000 + MAX / 2);
    LongStream.range(0, 2_000).forEach(producer -> assertThat(broker.send(producer, 0)).isEqualTo(producer));
  }

  @Test
  void producersThatWereActiveBeforeARestartStayActive() {
    firstBatches(broker, 0, MAX);
    broker.crash();
    broker.tick(1_000);
    assertDelayed(MAX);
    broker.restart(() -> {});
    broker.tick(1_000);
    assertDelayed(MAX);
  }

  @Test
  void expiredProducersLeaveMemorySnapshotsAndDiskWithoutAnotherWrite() {
    firstBatches(broker, 0, 100);
    broker.log().producers().evict(Long.MAX_VALUE);
    firstBatches(broker, 100, 200);
    broker.tick(DEFAULT_EXPIRY_MS);
    assertThat(broker.send(0, 0)).isZero();
    assertThat(broker.send(100, 0)).isEqualTo(100);
    broker.send(1, 1);

    broker.tick(DEFAULT_EXPIRY_MS / 20);
    assertThat(broker.account.used()).isEqualTo(ENTRY_BYTES);
    assertThat(broker.log().producers().find(0)).isNull();
    assertThat(broker.files(SegmentNames.EVICTED_PRODUCERS_SUFFIX)).isEmpty();
    broker.crash();
    assertThat(broker.log().producers().states().entries()).containsOnlyKeys(1L);
  }

  @Test
  void neitherAnOutageNorTimestampsExpireAProducerThatIsRetrying() {
    broker.send(broker.log(), Batches.produced(1, 1, 0, 0, "old"));
    broker.crash();
    broker.tick(DEFAULT_EXPIRY_MS / 4);
    assertThat(broker.send(1, 0)).isZero();

    broker.restart(() -> broker.nowMs += 10 * DEFAULT_EXPIRY_MS);
    broker.tick(30 * 60_000);
    assertThat(broker.send(1, 0)).isZero();
    broker.tick(30 * 60_000);
    assertThat(broker.log().producers().find(1)).isNull();
  }
}
