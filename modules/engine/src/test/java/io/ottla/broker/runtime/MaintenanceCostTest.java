package io.ottla.broker.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.catalog.MetadataLog;
import io.ottla.broker.log.Batches;
import io.ottla.broker.log.LogConfigs;
import io.ottla.broker.log.MemoryDisk;
import io.ottla.broker.log.Retention;
import io.ottla.broker.log.port.LogDirectory;
import io.ottla.broker.maintenance.LogRetention;
import io.ottla.broker.partition.AppendOutcome;
import io.ottla.broker.partition.RetentionHolds;
import io.ottla.broker.partition.SegmentRolls;
import io.ottla.broker.storage.FlushCountingDirectory;
import io.ottla.broker.storage.FlushCountingDirectory.Cost;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.record.Compression;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the flushes of a leader whose partitions all roll, and then expire, at the same time. */
@Timeout(60)
class MaintenanceCostTest {
  private final FlushCountingDirectory directory = new FlushCountingDirectory(new MemoryDisk());

  private static ByteBuffer batch(long afterMs) {
    return Batches.keyed(Compression.NONE, Batches.NOW + afterMs, "a=1");
  }

  private static void append(TestHost host, long afterMs) {
    host.store.logs().forEach(log -> assertThat(host.manager.append(log.id(), batch(afterMs), -1, 1_000).join())
        .isInstanceOf(AppendOutcome.Ok.class));
  }

  private static void assertConcurrent(Cost cost, int partitions, int each) {
    assertThat(cost.flushes()).isBetween(partitions, each * partitions);
    assertThat(cost.longestSequence()).isLessThanOrEqualTo(each * Math.ceilDiv(partitions, LogDirectory.CONCURRENCY));
  }

  @ParameterizedTest
  @ValueSource(ints = {100, 1_000})
  void rollsAndRetentionFlushConcurrently(int partitions) throws InterruptedException {
    MetadataLog metadata = MetadataLog.withBrokers(1);
    metadata.create("t", partitions, 1);
    TestHost host = TestHost.stepped(1, 1, directory, () -> 0);
    host.manager.metadata().onDelta(MetadataDelta.between(MetadataImage.EMPTY, metadata.image()));
    host.store.logs().forEach(log -> log
        .updateConfig(LogConfigs.with(LogConfigs.rolling(log.config(), 1_000, 1_000), new Retention(-1, 1, 0))));
    append(host, 0);
    append(host, 1);

    SegmentRolls rolls = new SegmentRolls();
    host.store.logs().forEach(log -> rolls.add(Objects.requireNonNull(host.manager.direct(log.id())), batch(2_000)));
    assertConcurrent(directory.measure(rolls::run), partitions, 4);
    append(host, 2_000);
    assertThat(host.store.logs()).hasSize(partitions).allMatch(log -> log.segments().view().segments().length == 2);

    LogRetention retention = new LogRetention(host.manager::hosted, host.clock, RetentionHolds.NONE);
    assertConcurrent(directory.measure(retention::retainAll), partitions, 4);
    assertThat(host.store.logs()).allMatch(log -> log.logStartOffset() == 2);
    host.store.close();
  }
}
