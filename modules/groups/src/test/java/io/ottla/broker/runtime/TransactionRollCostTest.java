package io.ottla.broker.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.catalog.MetadataLog;
import io.ottla.broker.log.Batches;
import io.ottla.broker.log.MemoryDisk;
import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.log.port.LogDirectory;
import io.ottla.broker.partition.AppendOutcome;
import io.ottla.broker.storage.FlushCountingDirectory;
import io.ottla.broker.storage.FlushCountingDirectory.Cost;
import io.ottla.broker.transaction.LocalMarkers;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.record.BatchBuilder;
import io.ottla.common.record.TimestampRules;
import io.ottla.common.record.TransactionMarker;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the flushes of a transaction that rolls the segments of all its partitions. */
@Timeout(60)
class TransactionRollCostTest {
  private static final long PRODUCER = 2;
  private static final int ROLL_FLUSHES = 4;

  private final FlushCountingDirectory directory = new FlushCountingDirectory(new MemoryDisk());

  /** Returns a leader whose logs each have one old batch. */
  private TestHost leader(int partitions, ByteBuffer old) throws InterruptedException {
    MetadataLog metadata = MetadataLog.withBrokers(1);
    metadata.create("t", partitions, 1);
    TestHost host = TestHost.stepped(1, 1, directory, () -> 0);
    host.manager.metadata().onDelta(MetadataDelta.between(MetadataImage.EMPTY, metadata.image()));
    host.store.logs().forEach(log -> assertThat(host.manager.append(log.id(), old.duplicate(), -1, 1_000).join())
        .isInstanceOf(AppendOutcome.Ok.class));
    return host;
  }

  private static ByteBuffer transactional(long timestamp) {
    BatchBuilder batch = new BatchBuilder(0);
    if (timestamp == TimestampRules.NONE) {
      batch.leaderGivesTimes();
    }
    batch.producer(PRODUCER, (short) 0, 0);
    batch.transactional();
    batch.add(timestamp, null, new byte[1], List.of());
    return batch.build();
  }

  /** A broker without threads has no group commit, so it also flushes the journal once for each partition. */
  private static void assertConcurrentRolls(TestHost host, Cost cost, int partitions) {
    assertThat(host.store.logs()).hasSize(partitions).allMatch(log -> log.segments().view().segments().length == 2);
    assertThat(cost.longestSequence() - partitions)
        .isBetween(1, ROLL_FLUSHES * (2 + Math.ceilDiv(partitions, LogDirectory.CONCURRENCY)));
    host.store.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {100, 1_000})
  void theBatchesOfAnAtomicWriteRollConcurrently(int partitions) throws InterruptedException {
    TestHost host = leader(partitions, Batches.of("old"));
    List<CompletableFuture<AppendOutcome>> outcomes = host.store.logs().stream()
        .map(log -> host.manager.appendTransactional(log.id(), "write", transactional(TimestampRules.NONE), 1_000))
        .toList();

    Cost cost = directory.measure(() -> host.verification.complete(1L));

    assertThat(outcomes).allMatch(outcome -> outcome.join() instanceof AppendOutcome.Ok);
    assertConcurrentRolls(host, cost, partitions);
  }

  @ParameterizedTest
  @CsvSource({"100, true", "100, false", "1000, true"})
  void markersRollConcurrently(int partitions, boolean commit) throws InterruptedException {
    TestHost host = leader(partitions, transactional(Batches.NOW));
    List<TopicIdPartition> ids = host.store.logs().stream().map(PartitionLog::id).toList();
    LocalMarkers markers = new LocalMarkers(host.manager::direct, _ -> new CompletableFuture<>());
    TransactionMarker marker = new TransactionMarker(PRODUCER, (short) 1, 0, 1, commit);

    Cost cost = directory.measure(() -> assertThat(markers.write("id", marker, ids, 1_000)).isCompleted());

    assertThat(host.store.logs()).allMatch(log -> log.lastStableOffset(2) == 2);
    assertConcurrentRolls(host, cost, partitions);
  }
}
