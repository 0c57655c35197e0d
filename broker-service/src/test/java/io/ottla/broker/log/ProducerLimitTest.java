package io.ottla.broker.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.log.port.PartitionMetadata;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.record.AppendLimits;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Producer state stays within the broker's budget, and eviction never lets a retry be appended again. */
class ProducerLimitTest {
  private static final int MAX_PRODUCERS = 128;
  private static final LogConfig CONFIG = new LogConfig(20_000, 200, AppendLimits.DEFAULT);

  private final MemoryDisk disk = new MemoryDisk();
  private LogStore store = start(MAX_PRODUCERS);
  private PartitionLog log = create(0);

  private LogStore start(long maxProducers) {
    LogStore started = new LogStore(disk, CONFIG.within(new LogBudget(Long.MAX_VALUE, maxProducers, null)));
    assertThat(started.start().isCorrupt()).isFalse();
    return started;
  }

  private void restart(long maxProducers) {
    store.closeCleanly(1);
    store = start(maxProducers);
    log = store.log(Batches.ID).orElseThrow();
  }

  private PartitionLog create(int partition) {
    PartitionLog created = store.create(
        new PartitionMetadata(new TopicIdPartition(Batches.ID.topicId(), partition), "t", new UUID(3, partition)));
    created.startEpoch(1);
    return created;
  }

  private static ByteBuffer batch(long producer, int sequence) {
    return Batches.produced(Batches.NOW, producer, 0, sequence, producer + "-" + sequence);
  }

  private static void firstBatches(PartitionLog to, long fromId, long toId) {
    for (long producer = fromId; producer < toId; producer++) {
      to.appendAsLeader(batch(producer, 0), 1, Batches.NOW);
    }
  }

  /** Does what a leader does with a batch. Returns false if the batch is rejected. */
  private boolean send(long producer, int sequence) {
    try {
      if (log.duplicateOf(batch(producer, sequence)) == null) {
        log.appendAsLeader(batch(producer, sequence), 1, Batches.NOW);
      }
      return true;
    } catch (OttlaException e) {
      return e.code() == ErrorCode.DUPLICATE_SEQUENCE;
    }
  }

  @Test
  void theRetryOfAnEvictedProducersFirstBatchIsRejectedAlsoAfterARestart() {
    firstBatches(log, 0, 1_000);
    for (int run = 0; run < 2; run++) {
      assertThat(log.producers().size()).isLessThanOrEqualTo(MAX_PRODUCERS);
      assertThat(log.duplicateOf(batch(0, 0))).isNull();
      assertThatThrownBy(() -> log.appendAsLeader(batch(0, 0), 1, Batches.NOW)).isInstanceOfSatisfying(
          OttlaException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_PRODUCER_EPOCH));
      assertThat(log.duplicateOf(batch(999, 0))).isNotNull();
      restart(MAX_PRODUCERS);
    }
    assertThat(log.logEndOffset()).isEqualTo(1_000);
  }

  @Test
  void anActiveProducerWithAnOldIdIsNotEvicted() {
    for (int sequence = 0; sequence < 20; sequence++) {
      assertThat(send(0, sequence)).isTrue();
      firstBatches(log, 1 + sequence * 50, 51 + sequence * 50);
    }
    assertThat(log.producers().entry(0)).isNotNull();
  }

  @Test
  void idleLogsGiveUpProducersWhenMoreLogsShareTheBudget() {
    List<PartitionLog> logs = new ArrayList<>(List.of(log));
    for (int partition = 1; partition <= 4; partition++) {
      firstBatches(logs.getLast(), 0, 200);
      if (partition < 4) {
        logs.add(create(partition));
      }
    }
    logs.forEach(one -> one.removeRetired(0));
    assertThat(logs.stream().mapToInt(one -> one.producers().size()).sum()).isBetween(1, MAX_PRODUCERS);
  }

  @ParameterizedTest
  @ValueSource(ints = {200, 3_000})
  void storedStateAboveTheLimitStillOpensWhetherOrNotItsSnapshotFits(int producers) {
    restart(Long.MAX_VALUE);
    firstBatches(log, 0, producers);
    restart(MAX_PRODUCERS);

    assertThat(log.producers().size()).isBetween(1, MAX_PRODUCERS);
    assertThat(send(0, 0)).isFalse();
    assertThat(send(producers - 1, 0)).isTrue();
    assertThat(send(producers, 0)).isTrue();
    assertThat(log.logEndOffset()).isEqualTo(producers + 1);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void noHistoryOfRetriesTruncationsAndRestartsAppendsABatchTwice(long seed) {
    Random random = new Random(seed);
    Map<Long, Integer> sent = new HashMap<>();
    int rejected = 0;
    for (int step = 0; step < 3_000; step++) {
      long producer = Math.max(0, step / 4 - random.nextInt(random.nextInt(10) == 0 ? 400 : 20));
      int next = sent.getOrDefault(producer, 0);
      int sequence = next > 0 && random.nextInt(3) == 0 ? random.nextInt(next) : next;
      if (send(producer, sequence)) {
        sent.merge(producer, sequence + 1, Math::max);
      } else {
        rejected++;
      }
      if (random.nextInt(300) == 0) {
        restart(32 + random.nextInt(MAX_PRODUCERS));
      } else if (random.nextInt(300) == 0) {
        log.truncateTo(Math.max(0, log.logEndOffset() - random.nextInt(50)));
        log.startEpoch(1);
      }
    }
    assertThat(rejected).isPositive();
    assertThat(Batches.values(log)).hasSizeGreaterThan(500).doesNotHaveDuplicates();
  }
}
