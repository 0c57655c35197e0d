package io.ottla.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.catalog.MetadataCatalog;
import io.ottla.broker.lifecycle.BrokerClock;
import io.ottla.broker.lifecycle.BrokerSession;
import io.ottla.broker.lifecycle.DirectoryState;
import io.ottla.broker.log.LogConfig;
import io.ottla.broker.log.LogStore;
import io.ottla.broker.log.MemoryDisk;
import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.log.port.PartitionMetadata;
import io.ottla.broker.replica.PartitionReplica;
import io.ottla.broker.replica.PartitionView;
import io.ottla.broker.replica.ReplicationSettings;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.process.EventLoop;
import io.ottla.common.record.BatchBuilder;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which thread flushes an append. Each test that needs the flush thread starts it. */
@Timeout(30)
class FlushLoopTest {

  private final Purgatory purgatory = new Purgatory();
  private final AtomicLong nowMs = new AtomicLong();
  private Runnable watchdog = () -> {};
  private final EventLoop loop = new EventLoop(nowMs::get, new EventLoop.Driver() {
    @Override
    public void schedule(Runnable check, long delayMs) {
      watchdog = check;
    }
  });
  private final LogDir dir;
  private final Partition partition;
  private final FlushLoop forces;

  FlushLoopTest() {
    MemoryDisk disk = new MemoryDisk();
    LogStore store = new LogStore(disk, LogConfig.DEFAULT);
    store.start();
    dir = new LogDir("dir", new UUID(5, 6), store, new DirectoryState(disk), List.of());
    forces = dir.flushLoop();
    partition = create(0, PartitionObserver.NONE);
  }

  private Partition create(int number, PartitionObserver observer) {
    TopicIdPartition id = new TopicIdPartition(new UUID(1, 2), number);
    PartitionLog log = dir.store().create(new PartitionMetadata(id, "orders", new UUID(3, number)));
    BrokerClock clock = new BrokerClock(() -> 0, () -> 0, List.of());
    PartitionContext context = new PartitionContext(clock,
        new BrokerSession(1, 600_000, clock, () -> 0, new MetadataCatalog()),
        IdleFollowerTest.BROKERS, true, purgatory, replica -> forces.request(replica, loop), (_, _) -> {}, (_, _) -> {},
        _ -> {},
        new LongAdder(), observer);
    LocalReplica replica = new LocalReplica(id, "orders", dir, log,
        new PartitionReplica(1, log, 0, new ReplicationSettings(true, 10_000), (_, _) -> {}), context);
    replica.apply(new PartitionView(
        PartitionState.created(List.of(1), List.of(1), List.of(PartitionState.UNASSIGNED_DIRECTORY)), 1));
    return new Partition(replica, context);
  }

  @AfterEach
  void stop() {
    forces.close();
    purgatory.close();
  }

  private static ByteBuffer batch() {
    return batch(1);
  }

  private static ByteBuffer batch(int bytes) {
    BatchBuilder batch = new BatchBuilder(64);
    batch.add(1, null, new byte[bytes], List.of());
    return batch.build();
  }

  private CompletableFuture<AppendOutcome> appendInLoop() {
    CompletableFuture<AppendOutcome> outcome = new CompletableFuture<>();
    assertThat(loop.offer(() -> partition.append(batch(), -1, 60_000).thenAccept(outcome::complete))).isTrue();
    loop.runIteration();
    return outcome;
  }

  @Test
  void theEventLoopFlushesAFastDiskItself() {
    assertThat(appendInLoop()).isDone();
  }

  @Test
  void aStalledIterationLeavesItsFlushToTheThread() {
    CompletableFuture<AppendOutcome> outcome = new CompletableFuture<>();
    loop.offer(() -> partition.append(batch(), -1, 60_000).thenAccept(outcome::complete));
    loop.offer(() -> {
      nowMs.set(20);
      watchdog.run();
      outcome.join();
    });
    forces.start();
    loop.runIteration();
    assertThat(outcome.join()).isInstanceOf(AppendOutcome.Ok.class);
  }

  @Test
  void aSlowDiskIsLeftToTheThread() {
    forces.recordFlushTime(700_000_000);
    CompletableFuture<AppendOutcome> outcome = appendInLoop();
    assertThat(outcome).isNotDone();
    forces.start();
    assertThat(outcome.join()).isInstanceOf(AppendOutcome.Ok.class);
  }

  @Test
  void aDiskThatIsQuickAgainCountsAsThat() {
    forces.recordFlushTime(700_000_000);
    forces.start();
    for (int i = 0; i < 10_000 && !forces.isQuick(); i++) {
      appendInLoop().join();
    }
    assertThat(forces.isQuick()).isTrue();
  }

  /** The first flush of the slow partition blocks before it ends, so that further appends arrive during it. */
  @ParameterizedTest
  @ValueSource(ints = {1, 100_000})
  void aLargeAppendDelaysNoOtherFileAndItsSuccessorGetsTheNextFlush(int laterBytes) {
    Semaphore started = new Semaphore(0);
    CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();
    Partition slow = create(1, new PartitionObserver() {
      @Override
      public void flushed(String directory, long nanos) {
        started.release();
        mayEnd.join();
      }
    });
    forces.start();
    assertThat(partition.append(batch(), -1, 60_000).join()).isInstanceOf(AppendOutcome.Ok.class);
    CompletableFuture<AppendOutcome> first = slow.append(batch(100_000), -1, 60_000);
    started.acquireUninterruptibly();
    CompletableFuture<AppendOutcome> second = slow.append(batch(laterBytes), -1, 60_000);
    assertThat(partition.append(batch(laterBytes), -1, 60_000).join()).isInstanceOf(AppendOutcome.Ok.class);
    assertThat(second).isNotDone();
    mayEnd.complete(true);
    assertThat(List.of(first.join(), second.join())).hasOnlyElementsOfType(AppendOutcome.Ok.class);
  }
}
