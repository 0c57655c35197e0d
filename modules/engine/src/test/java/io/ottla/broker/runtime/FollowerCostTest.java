package io.ottla.broker.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.log.Batches;
import io.ottla.broker.log.LogConfigs;
import io.ottla.broker.log.MemoryDisk;
import io.ottla.broker.log.port.LogDirectory;
import io.ottla.broker.partition.LocalReplica;
import io.ottla.broker.storage.FlushCountingDirectory;
import io.ottla.broker.storage.FlushCountingDirectory.Cost;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.record.BatchBuilder;
import io.ottla.common.record.Compression;
import io.ottla.common.record.WriteGuard;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the flushes with which a follower applies one response for many partitions. */
@Timeout(60)
class FollowerCostTest extends SteppedBrokers {
  private final FlushCountingDirectory directory = new FlushCountingDirectory(new MemoryDisk());

  @Override
  LogDirectory decorate(int id, LogDirectory disk) {
    return id == 2 ? directory : disk;
  }

  private static ByteBuffer guarded(long sequence) {
    BatchBuilder batch = new BatchBuilder(0);
    batch.guard(new WriteGuard.Session(new UUID(1, 1), System.currentTimeMillis(), 0, sequence));
    batch.add(System.currentTimeMillis(), null, new byte[1], List.of());
    return batch.build();
  }

  private void appendToAll(ByteBuffer batch) {
    broker(1).manager.hosted().forEach(leader -> leader.changeLog(_ -> {
      leader.log().appender().appendAsLeader(batch.duplicate(), 0, System.currentTimeMillis());
      return true;
    }));
  }

  private Cost replicate() {
    FetchRounds fetcher = rounds(2, 1);
    LeaderFetchCalls.Reply reply = exchange(1, Objects.requireNonNull(fetcher.next(nowMs)));
    List<LocalReplica> appended = new ArrayList<>();
    Cost cost = directory.measure(() -> appended.addAll(fetcher.append(reply)));
    fetcher.flush(appended);
    return cost;
  }

  private static Cost concurrent(int partitions, int each) {
    return new Cost(each * partitions, each * Math.ceilDiv(partitions, LogDirectory.CONCURRENCY));
  }

  @ParameterizedTest
  @ValueSource(ints = {100, 1_000})
  void theFirstGuardedBatchesCreateTheirFilesConcurrently(int partitions) {
    topic(partitions, 0, 1, 2);
    appendToAll(guarded(0));

    assertThat(replicate()).isEqualTo(concurrent(partitions, 2));
    assertThat(broker(2).store.logs()).noneMatch(one -> one.appender().mayFlushAsFollower(guarded(1)));
  }

  @Test
  void theFilesOfGuardedBatchesAreRewrittenConcurrently() {
    topic(2, 0, 1, 2);
    set(ConfigResource.CLUSTER, "segment.bytes", 1 << 30);
    List<Cost> costs = new ArrayList<>();
    for (int sequence = 0; sequence < 5 * 4_096; sequence++) {
      appendToAll(guarded(sequence));
      if (sequence % 4_096 == 4_095) {
        costs.add(replicate());
      }
    }

    assertThat(costs).filteredOn(cost -> cost.flushes() > 0).hasSizeGreaterThan(1)
        .allMatch(cost -> cost.flushes() == 2 * cost.longestSequence());
  }

  @Test
  void emptyLogsRollConcurrentlyWithinTheirFirstResponse() {
    topic(100, 0, 1, 2);
    broker(1).store.logs().forEach(one -> one.updateConfig(LogConfigs.rolling(one.config(), Long.MAX_VALUE, 1_000)));
    appendToAll(Batches.of("old"));
    appendToAll(Batches.keyed(Compression.NONE, System.currentTimeMillis(), "a=1"));

    assertThat(replicate()).isEqualTo(concurrent(100, 3));
  }
}
