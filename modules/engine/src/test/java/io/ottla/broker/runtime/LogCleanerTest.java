package io.ottla.broker.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.catalog.MetadataLog;
import io.ottla.broker.heap.HeapAccount;
import io.ottla.broker.heap.HeapLedger;
import io.ottla.broker.heap.HeapPlan;
import io.ottla.broker.heap.HeapShare;
import io.ottla.broker.lifecycle.BrokerClock;
import io.ottla.broker.log.Batches;
import io.ottla.broker.log.Compaction;
import io.ottla.broker.log.LogConfig;
import io.ottla.broker.log.LogConfigs;
import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.log.Retention;
import io.ottla.broker.log.TransactionalLogs;
import io.ottla.broker.log.cleaner.Hold;
import io.ottla.broker.maintenance.CleanerStats;
import io.ottla.broker.maintenance.LogCleaner;
import io.ottla.broker.maintenance.LogRetention;
import io.ottla.broker.partition.RetentionHolds;
import io.ottla.common.config.CleanerSettings;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.record.AppendLimits;
import io.ottla.common.record.Compression;
import io.ottla.common.time.TimeInterval;
import io.ottla.common.wire.replica.FetchRequest;
import io.ottla.common.wire.replica.FetchResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The cleaner of a leader whose only follower is this test. */
@Timeout(30)
class LogCleanerTest {
  @TempDir
  private Path root;
  private final MetadataLog metadata = MetadataLog.withBrokers(2);
  private final UUID topic = metadata.create("t", 1, 1, 2);
  private final HeapAccount memory = HeapAccount.fixed(1 << 20);
  private final MemoryBudget budget = new MemoryBudget(128 << 20);
  private TestHost leader;
  private PartitionLog log;
  private RetentionHolds holds = RetentionHolds.NONE;
  private long aheadMs;
  private long requests;

  @BeforeEach
  void start() throws Exception {
    leader = new TestHost(root, 1);
    leader.manager.metadata().onDelta(MetadataDelta.between(MetadataImage.EMPTY, metadata.image()));
    log = leader.manager.hosted().iterator().next().log();
    log.updateConfig(LogConfigs.with(log.config(), new Compaction(0.5, 1_000, 0)));
    for (String record : List.of("a=1", "b=1", "a")) {
      log.appender().appendAsLeader(Batches.keyed(Compression.NONE, Batches.NOW, record), 0, Batches.NOW);
    }
    log.appender().roll();
    fetch(3, 0L, 0).get();
  }

  @AfterEach
  void stop() throws Exception {
    leader.close();
  }

  private BrokerClock clock() {
    return new BrokerClock(() -> aheadMs, () -> Batches.NOW + aheadMs, List.of()) {
      @Override
      public TimeInterval now() {
        return TimeInterval.exactly(Batches.NOW + aheadMs);
      }
    };
  }

  private LogCleaner.Shared shared(boolean enabled, int threads, HeapAccount keys) {
    return new LogCleaner.Shared(new CleanerSettings(enabled, threads, null, null, 1, Long.MAX_VALUE), keys, budget,
        partitions -> holds.query(partitions));
  }

  private LogCleaner cleaner() {
    return new LogCleaner(leader.manager::hosted, clock(), shared(true, 1, memory));
  }

  private CompletableFuture<List<FetchResponse.Partition>> fetch(long offset, @Nullable Long knownHorizon, int waitMs) {
    FetchRequest.Partition position =
        new FetchRequest.Partition(topic, 0, new UUID(6, 0), 0, offset, 0, offset, offset, 0, 10_000, knownHorizon);
    return leader.manager.fetch(new FetchRequest(MetadataLog.CLUSTER, 2,
        metadata.image().broker(2).orElseThrow().brokerEpoch(), ++requests, waitMs, 1, 100_000, List.of(position),
        new FetchRequest.Session(requests, 0)), HeldMemory.unlimited(), null)
        .thenApply(reply -> reply.header().partitions());
  }

  private Collection<String> records() {
    return TransactionalLogs.readCommitted(log, 0, 3, 10_000).values();
  }

  @Test
  void compactionWaitsForAHoldUntilItsGracePeriodEnds() {
    holds = _ -> _ -> new Hold(0, 5_000);
    LogCleaner cleaner = cleaner();
    cleaner.cleanDueLogs();
    assertThat(records()).containsExactly("a=1", "b=1", "a");
    assertThat(cleaner.held()).hasSize(1);

    aheadMs = 5_001;
    cleaner.cleanDueLogs();
    assertThat(records()).containsExactly("b=1", "a");
    assertThat(cleaner.held()).isEmpty();
  }

  @Test
  void aHeldRecordWithAFutureTimestampDoesNotPostponeTheMaximumLag() {
    log.updateConfig(LogConfigs.with(log.config(), new Compaction(0.5, 1_000, 0, 1_000)));
    holds = _ -> _ -> Hold.ALL;
    aheadMs = -900;
    LogCleaner cleaner = cleaner();
    cleaner.cleanDueLogs();
    aheadMs = 100;
    cleaner.cleanDueLogs();
    assertThat(records()).containsExactly("a=1", "b=1", "a");

    aheadMs = 101;
    cleaner.cleanDueLogs();
    assertThat(records()).containsExactly("b=1", "a");
  }

  @Test
  void aHoldThatBeginsDuringAPassEndsThePass() {
    holds = _ -> {
      holds = _ -> _ -> Hold.ALL;
      return _ -> Hold.NONE;
    };
    cleaner().cleanDueLogs();
    assertThat(records()).containsExactly("a=1", "b=1", "a");

    holds = RetentionHolds.NONE;
    cleaner().cleanDueLogs();
    assertThat(records()).containsExactly("b=1", "a");
  }

  @Test
  void retentionQueriesTheHoldOfAnExpiredLogAndWaitsForIt() {
    log.updateConfig(LogConfigs.with(log.config(), new Retention(1_000, -1, 0)));
    List<TopicIdPartition> queried = new ArrayList<>();
    LogRetention retention = new LogRetention(leader.manager::hosted, clock(), partitions -> {
      queried.addAll(partitions);
      return _ -> new Hold(2, 5_000);
    });
    retention.retainAll();
    assertThat(queried).isEmpty();

    aheadMs = 6_000;
    retention.retainAll();
    assertThat(log.logStartOffset()).isZero();
    assertThat(retention.held()).hasSize(1);

    aheadMs = 6_001;
    retention.retainAll();
    assertThat(log.logStartOffset()).isEqualTo(3);
    assertThat(retention.held()).isEmpty();
  }

  @Test
  void aWaitingFollowerLearnsTheNewHorizonUnlessItsVersionHasNone() throws Exception {
    CompletableFuture<List<FetchResponse.Partition>> waiting = fetch(3, 0L, 60_000);
    assertThat(waiting).isNotDone();
    cleaner().cleanDueLogs();
    assertThat(waiting.get()).extracting(FetchResponse.Partition::removalHorizon).containsExactly(3L);
    assertThat(fetch(3, 0L, 60_000).get()).as("after a lost response").hasSize(1);
    assertThat(fetch(2, 3L, 0).get().getFirst().removalHorizon()).isNull();
    assertThat(fetch(2, null, 0).get().getFirst().removalHorizon()).isNull();
  }

  @Test
  void anExpiredTombstoneWaitsForTheFollowerAndThenGoesWithoutAWrite() throws Exception {
    fetch(2, 0L, 0).get();
    LogCleaner cleaner = cleaner();
    cleaner.cleanDueLogs();
    aheadMs = 10_000;
    assertThat(cleaner.stats().sinceCheckMs()).isEqualTo(10_000);
    cleaner.cleanDueLogs();
    assertThat(records()).containsExactly("b=1", "a");
    assertThat(cleaner.stats()).extracting(CleanerStats::passes, CleanerStats::awaitingReplicas).containsExactly(1L, 1);

    fetch(3, 2L, 0).get();
    cleaner.cleanDueLogs();
    assertThat(records()).containsExactly("b=1");
    assertThat(cleaner.stats())
        .extracting(CleanerStats::passes, CleanerStats::awaitingReplicas, CleanerStats::uncompactedBytes)
        .containsExactly(2L, 0, 0L);
    assertThat(memory.used()).isZero();
  }

  @Test
  void aLargeCompressedBatchIsCompactedOnlyWhenTheMemoryForItsRewriteIsFree() throws Exception {
    LogConfig config = log.config();
    log.updateConfig(LogConfigs.with(new LogConfig(config.segmentBytes(), config.indexIntervalBytes(),
        new AppendLimits(18 << 20, AppendLimits.DEFAULT.times(), true)), new Compaction(0.5, 1_000, 0)));
    log.appender().appendAsLeader(Batches.keyed(Compression.ZSTD, Batches.NOW, "c=1", "c=" + "x".repeat(17 << 20)), 0,
        Batches.NOW);
    log.appender().roll();
    fetch(5, 0L, 0).get();
    LogCleaner cleaner = cleaner();
    try (HeldMemory clients = budget.open(MemoryUse.PRODUCE)) {
      clients.hold(budget.largestHolding() - (20 << 20)); // leaves enough to read the batch, but not to rewrite it
      cleaner.cleanDueLogs();
      assertThat(cleaner.stats().passes()).isZero();
      assertThat(log.hasFailed()).isFalse();
    }
    cleaner.cleanDueLogs();
    assertThat(TransactionalLogs.readCommitted(log, 0, 5, 1 << 20).keySet()).containsExactly(1L, 2L, 4L);
    assertThat(budget.used(MemoryUse.REPLICATION)).isZero();
  }

  @Test
  void theSettingsAndTheHeapDecideTheNumberOfCleanersAndEachLogHasOne() {
    HeapAccount ofOneGib = new HeapLedger(new HeapPlan(1 << 30)).account(HeapShare.COMPACTION);
    assertThat(shared(false, 3, ofOneGib).threads()).isZero();
    assertThat(shared(true, 3, ofOneGib).threads()).isEqualTo(3);
    assertThat(shared(true, 9, ofOneGib).threads()).isEqualTo(4);
    assertThat(shared(true, 9, memory).threads()).isOne();

    List<LogCleaner> cleaners = LogCleaner.of(leader.manager::hosted, 3, clock(), shared(true, 3, memory));
    cleaners.forEach(LogCleaner::cleanDueLogs);
    aheadMs = 10_000;
    cleaners.reversed().forEach(LogCleaner::cleanDueLogs);
    assertThat(cleaners).map(cleaner -> cleaner.stats().passes()).containsExactlyInAnyOrder(0L, 0L, 2L);
  }
}
