package io.ottla.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.log.LogConfig;
import io.ottla.broker.log.LogConfigs;
import io.ottla.broker.log.LogStore;
import io.ottla.broker.log.MemoryDisk;
import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.log.port.PartitionMetadata;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.record.BatchBuilder;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** {@code flush.ms} counts from the first record that no force has reached. */
class UnflushedAgeTest {
  private final LogStore store = new LogStore(new MemoryDisk(),
      LogConfigs.with(LogConfig.DEFAULT, new LogConfig.FlushPolicy(Long.MAX_VALUE, 1_000)));

  @Test
  void recordsWaitForAForceNoLongerThanTheTopicSays() {
    store.start();
    PartitionLog log = store.create(
        new PartitionMetadata(new TopicIdPartition(new UUID(1, 2), 0), "orders", new UUID(3, 4)));
    log.startEpoch(1);
    UnflushedAge age = new UnflushedAge(log);
    assertThat(age.isFlushDue(5_000)).as("nothing is there").isFalse();
    append(log);
    assertThat(age.isFlushDue(5_500)).isFalse();
    append(log);
    assertThat(age.isFlushDue(5_999)).isFalse();
    assertThat(age.isFlushDue(6_000)).isTrue();
    log.flush();
    assertThat(age.isFlushDue(6_500)).isFalse();
    append(log);
    assertThat(age.isFlushDue(7_400)).isFalse();
    assertThat(age.isFlushDue(7_500)).isTrue();
  }

  private static void append(PartitionLog log) {
    BatchBuilder batch = new BatchBuilder(64);
    batch.add(1, null, new byte[] {1}, List.of());
    log.appender().appendAsLeader(batch.build(), 1, 1);
  }
}
