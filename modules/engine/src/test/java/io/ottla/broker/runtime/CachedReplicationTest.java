package io.ottla.broker.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.log.MemoryDisk;
import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.partition.AppendOutcome;
import io.ottla.broker.partition.LocalReplica;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Replicates one batch while every file read fails, and checks when each replica releases its cached copy. */
@Timeout(60)
class CachedReplicationTest {
  abstract static class AnyDurability extends SteppedBrokers {
    UUID topicId;

    @BeforeEach
    void createTopicAndFailReads() {
      topicId = topic(1, 0, 1, 2, 3);
      disks.values().forEach(MemoryDisk::failReads);
    }

    @AfterEach
    void repairDisks() {
      disks.values().forEach(MemoryDisk::repair);
    }

    PartitionLog logOf(int broker) {
      return replica(broker, topicId, 0).log();
    }

    List<Integer> brokersWithCopy() {
      return brokers.keySet().stream().filter(id -> logOf(id).reader().cachedFrom(0) != null).toList();
    }

    List<LocalReplica> fetchWithoutFlush(int follower) {
      FetchRounds fetcher = rounds(follower, 1);
      return fetcher.append(exchange(1, Objects.requireNonNull(fetcher.next(nowMs))));
    }

    void fetch(int follower) {
      rounds(follower, 1).flush(fetchWithoutFlush(follower));
    }

    void assertReplicatedAndReleased() {
      assertThat(brokersWithCopy()).isEmpty();
      repairDisks();
      ByteBuffer original = logOf(1).reader().read(0, BATCH_BYTES, 1).readFully();
      assertThat(original.remaining()).isEqualTo(BATCH_BYTES);
      for (int follower : List.of(2, 3)) {
        assertThat(logOf(follower).reader().read(0, BATCH_BYTES, 1).readFully()).isEqualTo(original);
      }
    }

    @Test
    void aLeaderServesItsCopyUntilTheBatchIsCommitted() {
      CompletableFuture<AppendOutcome> write = append(topicId, 0);
      fetch(2);
      fetch(2); // confirms the batch
      fetch(3);
      assertThat(List.of(end(2, topicId), end(3, topicId))).containsOnly(1L);
      assertThat(write).isNotDone();
      assertThat(brokersWithCopy()).containsExactly(1);

      fetch(3);
      assertThat(write).isCompletedWithValueMatching(AppendOutcome.Ok.class::isInstance);
      assertReplicatedAndReleased();
    }
  }

  @Nested
  class WithFlushes extends AnyDurability {
    @Test
    void aFollowerKeepsItsCopyUntilTheJournalHasIt() {
      var _ = append(topicId, 0);
      List<LocalReplica> appended = fetchWithoutFlush(2);
      assertThat(brokersWithCopy()).containsExactly(1, 2);

      rounds(2, 1).flush(appended);
      assertThat(logOf(2).durableOffset()).isOne();
      assertThat(brokersWithCopy()).containsExactly(1);
      // After a failed read, the commit would have flushed the segment instead of the journal.
      MemoryDisk disk = Objects.requireNonNull(disks.get(2));
      int flushes = disk.flushes();
      logOf(2).flush();
      assertThat(disk.flushes()).as("the segment was not flushed yet").isEqualTo(flushes + 1);
    }

    @Test
    void anElectedFollowerServesItsCopyUntilTheBatchIsCommitted() {
      var _ = append(topicId, 0);
      assertThat(fetchWithoutFlush(2)).hasSize(1);
      changeIsr(topicId, 2, 1, 2, 3);
      assertThat(brokersWithCopy()).containsExactly(2);

      run(10 * STEP_MS);
      assertThat(replica(2, topicId, 0).highWatermark()).isOne();
      assertReplicatedAndReleased();
    }
  }

  @Nested
  class WithoutFlushes extends AnyDurability {
    @Override
    String durability() {
      return "os";
    }

    @Test
    void noCopyWaitsForAFlush() {
      var _ = append(topicId, 0);
      run(5 * STEP_MS);

      assertThat(brokers.keySet()).allMatch(id -> logOf(id).durableOffset() == 0);
      assertReplicatedAndReleased();
    }
  }
}
