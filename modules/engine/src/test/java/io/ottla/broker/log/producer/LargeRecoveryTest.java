package io.ottla.broker.log.producer;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.log.Batches;
import io.ottla.broker.log.LogBudget;
import io.ottla.broker.log.LogConfig;
import io.ottla.broker.log.LogStore;
import io.ottla.broker.log.MemoryDisk;
import io.ottla.broker.log.NewLog;
import io.ottla.broker.log.PartitionLog;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LargeRecoveryTest {
  @ParameterizedTest
  @CsvSource({"100,false,false", "100,true,false", "4000,false,true", "4000,true,true"})
  void onlyALogWithManyProducersWaitsForAnotherSuchLog(int producers, boolean evicted, boolean waits) {
    MemoryDisk disk = new MemoryDisk();
    ProducerBudget budget = ProducerBudget.unlimited();
    LogConfig config = LogConfig.DEFAULT.within(LogBudget.UNLIMITED.withProducers(budget));
    LogStore store = new LogStore(disk, config);
    store.start();
    PartitionLog log = store.create(List.of(new NewLog(Batches.METADATA, 0))).getFirst();
    for (int id = 0; id < producers; id++) {
      log.appender().appendAsLeader(Batches.produced(Batches.NOW, id, 0, 0, "v"), 0, Batches.NOW);
    }
    log.producers().evict(evicted ? Long.MAX_VALUE : ProducerBudget.NO_CUTOFF);
    store.closeCleanly(1);

    LogStore restarted = new LogStore(disk, config);
    ReentrantLock other = budget.largeRecovery();
    CompletableFuture<LogStore.StartReport> started;
    other.lock();
    try {
      started = CompletableFuture.supplyAsync(restarted::start, Thread.ofVirtual()::start);
      while (!started.isDone() && !other.hasQueuedThreads()) {
        Thread.onSpinWait();
      }
      assertThat(other.hasQueuedThreads()).isEqualTo(waits);
    } finally {
      other.unlock();
    }
    assertThat(started.join().isCorrupt()).isFalse();
    assertThat(restarted.logs().getFirst().producers().entries()).isEqualTo(producers);
    assertThat(other.isLocked()).isFalse();
  }
}
