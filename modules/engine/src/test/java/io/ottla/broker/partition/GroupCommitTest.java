package io.ottla.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.catalog.MetadataCatalog;
import io.ottla.broker.lifecycle.BrokerClock;
import io.ottla.broker.lifecycle.BrokerSession;
import io.ottla.broker.lifecycle.DirectoryState;
import io.ottla.broker.log.Batches;
import io.ottla.broker.log.LogConfig;
import io.ottla.broker.log.LogStore;
import io.ottla.broker.log.MemoryDisk;
import io.ottla.broker.log.NewLog;
import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.log.port.PartitionMetadata;
import io.ottla.broker.replica.PartitionReplica;
import io.ottla.broker.replica.ReplicationSettings;
import io.ottla.common.id.TopicIdPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupCommitTest {
  private final Purgatory purgatory = new Purgatory();

  @AfterEach
  void stop() {
    purgatory.close();
  }

  @ParameterizedTest
  @CsvSource({"true, 8, 100000", "false, 100, 10", "false, 1000, 10"})
  void segmentsAreFlushedConcurrently(boolean flushBeforeAck, int partitions, int bytes) {
    MemoryDisk disk = new MemoryDisk();
    LogStore store = new LogStore(disk, LogConfig.DEFAULT);
    store.start();
    LogDir dir = new LogDir("dir", new UUID(5, 6), store, new DirectoryState(disk), List.of());
    BrokerClock clock = new BrokerClock(() -> 0, () -> 0, List.of());
    PartitionContext context = new PartitionContext(clock,
        new BrokerSession(1, 600_000, clock, () -> 0, new MetadataCatalog()), IdleFollowerTest.BROKERS, flushBeforeAck,
        purgatory, _ -> {}, (_, _) -> {}, (_, _) -> {}, _ -> {}, new LongAdder(), PartitionObserver.NONE);
    List<LocalReplica> replicas = new ArrayList<>();
    for (int number = 0; number < partitions; number++) {
      TopicIdPartition id = new TopicIdPartition(new UUID(1, 2), number);
      PartitionLog log =
          store.create(List.of(new NewLog(new PartitionMetadata(id, "orders", new UUID(3, number)), 0))).getFirst();
      log.appender().appendAsLeader(Batches.of("x".repeat(bytes)), 0, Batches.NOW);
      replicas.add(new LocalReplica(id, "orders", dir, log,
          new PartitionReplica(1, log, 0, new ReplicationSettings(flushBeforeAck, 10_000), (_, _) -> {}), context));
    }
    List<Integer> concurrentFlushes = new ArrayList<>();
    disk.scheduleWith((tasks, limit) -> {
      int before = disk.flushes();
      tasks.forEach(Runnable::run);
      assertThat(limit).isGreaterThanOrEqualTo(16);
      assertThat(tasks).hasSize(disk.flushes() - before);
      concurrentFlushes.add(tasks.size());
    });

    GroupCommit.flush(replicas);

    assertThat(concurrentFlushes).containsOnlyOnce(partitions);
    assertThat(replicas).allMatch(replica -> replica.log().durableOffset() == 1);
  }
}
