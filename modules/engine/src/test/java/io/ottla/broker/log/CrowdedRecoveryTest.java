package io.ottla.broker.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.common.record.AppendLimits;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A log recovers after a failed flush, while the copies of other logs' tails take most of the free disk space. */
class CrowdedRecoveryTest {
  private static final LogConfig CONFIG = new LogConfig(1 << 20, 0, AppendLimits.DEFAULT);

  static IntStream freeBytes() {
    return IntStream.range(0, 50).map(i -> 10 * i);
  }

  @ParameterizedTest
  @MethodSource("freeBytes")
  void theLogOpensAndItsTailIsRewritten(int freeBytes) {
    MemoryDisk disk = new MemoryDisk();
    LogStore store = new LogStore(disk, CONFIG);
    store.start();
    PartitionLog log = store.create(List.of(new NewLog(Batches.METADATA, 0))).getFirst();
    log.appender().appendAsLeader(Batches.of("a"), 0, Batches.NOW);
    log.flush();
    store.storeRecoveryPoints();
    List.of("b", "c", "d").forEach(value -> log.appender().appendAsLeader(Batches.of(value), 0, Batches.NOW));
    assertThat(store.flushTogether(List.of(log))).isEmpty();
    disk.failForces();
    assertThatThrownBy(log::flush).isInstanceOf(LogFailedException.class);
    disk.repair();

    disk.scheduleWith((tasks, _) -> {
      disk.setRoom(freeBytes);
      tasks.forEach(Runnable::run);
      disk.setRoom(Long.MAX_VALUE);
    });
    assertThat(new LogStore(disk, CONFIG).start().isCorrupt()).isFalse();

    disk.scheduleWith((tasks, _) -> tasks.forEach(Runnable::run));
    disk.losePower(new Random(freeBytes));
    LogStore restarted = new LogStore(disk, CONFIG);
    assertThat(restarted.start().isCorrupt()).isFalse();
    assertThat(Batches.values(restarted.logs().getFirst())).containsExactly("a", "b", "c", "d");
  }
}
