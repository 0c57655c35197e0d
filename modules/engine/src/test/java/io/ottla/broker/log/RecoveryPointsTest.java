package io.ottla.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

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
