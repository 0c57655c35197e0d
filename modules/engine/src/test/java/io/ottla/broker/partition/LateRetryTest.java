package io.ottla.broker.partition;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.log.Batches;
import io.ottla.broker.log.LogConfig;
import io.ottla.broker.log.LogStore;
import io.ottla.broker.log.MemoryDisk;
import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.log.producer.ProducerBatch;
import io.ottla.common.record.AppendLimits;
import io.ottla.common.record.BatchCompression;
import io.ottla.common.record.BatchFormat;
import io.ottla.common.record.Compression;
import io.ottla.common.record.RecordMemory;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class LateRetryTest {
  private final PartitionLog log = newLog();
  private int next;

  private static PartitionLog newLog() {
    LogStore store = new LogStore(new MemoryDisk(), new LogConfig(20_000, 200, AppendLimits.DEFAULT));
    store.start();
    return store.create(Batches.METADATA);
  }

  private static ByteBuffer batch(int number) {
    return Batches.produced(Batches.NOW, 7, 0, 3 * number, "a", "b", "c".repeat(100));
  }

  private void lead(int epoch, int batches) {
    log.startEpoch(epoch);
    for (int i = 0; i < batches; i++) {
      log.appender().appendAsLeader(batch(next++), epoch, Batches.NOW);
    }
  }

  private @Nullable LateRetry find(ByteBuffer batch) {
    return LateRetry.find(batch, requireNonNull(LateRetry.overtakingProducer(batch, log)), log);
  }

  @Test
  void findsEveryRecentBatchAcrossSegments() {
    lead(1, 1_000);
    for (int number = 0; number < 995; number++) {
      assertThat(requireNonNull(find(batch(number))).original().firstOffset()).isEqualTo(3L * number);
    }
    assertThat(LateRetry.overtakingProducer(batch(995), log)).isNull();
    assertThat(LateRetry.overtakingProducer(batch(1_000), log)).isNull();
  }

  @Test
  void findsAnEarlierLeadersLastBatchesWithoutReadingTheWholeLog() {
    lead(1, 10);
    lead(2, 5_000);
    lead(3, 1);
    assertThat(find(batch(8))).isEqualTo(new LateRetry(new ProducerBatch(24, 26, 24, 26), 3));
    assertThat(find(batch(20))).isNull();
  }

  @Test
  void aBatchThatFailedItsValidationIsComparedWithoutBeingDecoded() {
    lead(1, 10);
    ProducerBatch original = new ProducerBatch(0, 2, 0, 2);
    assertThat(RetryComparison.compare(batch(0), original, log, null, RecordMemory.UNLIMITED).sameRecords()).isTrue();
    assertThat(RetryComparison.compare(BatchCompression.recompress(batch(0), Compression.GZIP), original, log, null,
        RecordMemory.UNLIMITED).sameRecords()).isFalse();
  }

  @Test
  void findsNoOriginalOfACorruptBatchOrOfAnotherRange() {
    lead(1, 10);
    assertThat(find(batch(1).putInt(BatchFormat.BASE_SEQUENCE, 0))).isNull();
    assertThat(find(Batches.produced(Batches.NOW, 7, 0, 0, "a", "b"))).isNull();
    assertThat(find(Batches.join(batch(0), batch(10)))).isNull();
  }
}
