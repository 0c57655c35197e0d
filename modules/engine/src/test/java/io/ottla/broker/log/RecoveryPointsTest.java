package io.ottla.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.id.TopicIdPartition;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The periodic checkpoint runs on its own thread, so it can come between any two steps of a truncation or reset. */
final class RecoveryPointsTest {
  @Test
  void aCheckpointDuringAResetDoesNotRestoreTheOldRecoveryPoint() throws IOException {
    assertThat(storedAfter(log -> log.truncation().resetTo(1))).isOne();
  }

  @Test
  void aCheckpointDuringATruncationDoesNotRestoreTheOldRecoveryPoint() throws IOException {
    assertThat(storedAfter(log -> log.truncation().truncateTo(1))).isOne();
  }

  @Test
  @Timeout(30)
  void waitingTruncationsShareOneWrite() throws Exception {
    MemoryDisk disk = new MemoryDisk();
    List<TopicIdPartition> ids =
        IntStream.range(0, 16).mapToObj(i -> new TopicIdPartition(Batches.ID.topicId(), i)).toList();
    new OffsetCheckpoint(disk, "recovery-point-checkpoint", "recovery-points")
        .store(ids.stream().collect(Collectors.toMap(id -> id, _ -> 5L)));
    RecoveryPoints points = new RecoveryPoints(disk);
    int before = disk.flushes();
    List<FutureTask<Boolean>> truncations = ids.stream().map(id -> new FutureTask<>(() -> {
      points.of(id).lower(2);
      return true;
    })).toList();
    synchronized (points) {
      for (FutureTask<Boolean> truncation : truncations) {
        Thread thread = Thread.ofPlatform().start(truncation);
        while (thread.isAlive() && thread.getState() != Thread.State.BLOCKED) {
          Thread.onSpinWait();
        }
      }
    }
    for (FutureTask<Boolean> truncation : truncations) {
      truncation.get();
    }

    assertThat(disk.flushes() - before).isBetween(1, 2);
    assertThat(ids.stream().map(new RecoveryPoints(disk)::get)).containsOnly(2L);
  }

  /** Runs a checkpoint immediately after the change has lowered the stored recovery point. */
  private static long storedAfter(Consumer<PartitionLog> change) throws IOException {
    MemoryDisk disk = new MemoryDisk();
    RecoveryPoints points = new RecoveryPoints(disk);
    NewLog empty = new NewLog(Batches.METADATA, 0);
    PartitionLog[] log = new PartitionLog[1];
    log[0] = empty.open(disk.create(List.of(empty.content())).getFirst(), LogConfig.DEFAULT, offset -> {
      points.of(Batches.ID).lower(offset);
      points.refresh(List.of(log));
    }, new Journal(disk, 0, () -> 1), new FreeSpaceMargin(disk));
    List.of("a", "b", "c").forEach(value -> log[0].appender().appendAsLeader(Batches.of(value), 0, Batches.NOW));
    log[0].flush();
    points.refresh(List.of(log));
    assertThat(points.get(Batches.ID)).isEqualTo(3);

    change.accept(log[0]);

    return new RecoveryPoints(disk).get(Batches.ID);
  }
}
