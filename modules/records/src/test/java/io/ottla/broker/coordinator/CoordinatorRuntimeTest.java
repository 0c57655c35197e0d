package io.ottla.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.ottla.broker.coordinator.core.StateRecord;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.record.Record;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class CoordinatorRuntimeTest implements StateTopic, Feature<CoordinatorRuntimeTest.Recorder> {
  private static final int PARTITIONS = 12;

  private final Map<Integer, Integer> epochs = new HashMap<>();
  private final Map<Integer, List<Record>> logs = new HashMap<>();
  private final List<Recorder> created = new ArrayList<>();
  private Executor executor = Runnable::run;
  private IntConsumer beforeReplay = _ -> {};
  private Runnable beforeGrowthCheck = () -> {};
  private boolean rotates;
  private long maxBytes = Long.MAX_VALUE;
  private long nowMs;
  private final CoordinatorRuntime<Recorder> runtime =
      new CoordinatorRuntime<>(this, this, task -> executor.execute(task), () -> nowMs);

  /** A coordinator whose state takes one byte for each record. */
  static final class Recorder implements Coordinator {
    long records;
    int ticks;
    long nextTickMs = Long.MAX_VALUE;
    boolean inMemory = true;
    boolean closed;
    Runnable beforeUnload = () -> {};

    @Override
    public void replay(StateRecord record) {
      records++;
    }

    @Override
    public void open() {
      assertThat(ticks).isZero();
    }

    @Override
    public void tick() {
      ticks++;
    }

    @Override
    public long nextTickMs() {
      return nextTickMs;
    }

    @Override
    public long bytes() {
      return records;
    }

    @Override
    public boolean unload() {
      beforeUnload.run();
      inMemory = false;
      return true;
    }

    @Override
    public boolean isClosed() {
      return closed;
    }

    @Override
    public void close() {
      closed = true;
      inMemory = false;
    }
  }

  @Override
  public String name() {
    return "state";
  }

  @Override
  public int partitions() {
    return PARTITIONS;
  }

  @Override
  public boolean isAssigned(int partition) {
    return epochs.containsKey(partition);
  }

  @Override
  public @Nullable StatePartition lead(int partition) {
    Integer epoch = epochs.get(partition);
    if (epoch == null) {
      return null;
    }
    ManualLeadership leadership = new ManualLeadership(epoch, logs.getOrDefault(partition, List.of()));
    leadership.beforeReplay = () -> beforeReplay.accept(partition);
    return new StatePartition(new TopicIdPartition(new UUID(0, 1), partition), PARTITIONS, 1, leadership);
  }

  @Override
  public Recorder create(StatePartition partition) {
    created.add(new Recorder());
    return created.getLast();
  }

  @Override
  public boolean canKeepLoaded(long moreBytes) {
    if (moreBytes > 0) {
      beforeGrowthCheck.run();
    }
    return created.stream().filter(one -> one.inMemory).mapToLong(Recorder::bytes).sum() + moreBytes <= maxBytes;
  }

  @Override
  public boolean rotatesUnloaded() {
    return rotates;
  }

  /** Starts a new leader epoch of a partition, after adding records to its log. */
  private void elect(int partition, int records) {
    epochs.merge(partition, 1, Integer::sum);
    List<Record> log = logs.computeIfAbsent(partition, _ -> new ArrayList<>());
    IntStream.range(0, records).forEach(_ -> log.add(new Record(log.size(), 0, new byte[1], new byte[1], List.of())));
  }

  private ErrorCode errorAt(int partition) {
    return catchThrowableOfType(OttlaException.class, () -> runtime.coordinator(partition)).code();
  }

  private static String keyOf(int partition) {
    return IntStream.range(0, 1_000).mapToObj(Integer::toString)
        .filter(key -> StatePartition.partitionOf(key, PARTITIONS) == partition).findFirst().orElseThrow();
  }

  @Test
  void eachLeaderEpochHasItsOwnCoordinator() {
    elect(0, 2);
    runtime.round();
    Recorder first = runtime.coordinatorOf(keyOf(0));
    assertThat(first.records).isEqualTo(2);
    assertThat(errorAt(1)).isEqualTo(ErrorCode.NOT_COORDINATOR);

    beforeReplay = _ -> assertThat(first.closed).isTrue();
    elect(0, 1);
    runtime.round();
    assertThat(runtime.coordinator(0).records).isEqualTo(3);

    epochs.remove(0);
    runtime.round();
    assertThat(created).hasSize(2).allMatch(one -> one.closed);
    assertThat(errorAt(0)).isEqualTo(ErrorCode.NOT_COORDINATOR);
  }

  @Test
  void aLoadingCoordinatorGetsNeitherRequestsNorTicks() {
    elect(0, 1);
    List<ErrorCode> errors = new ArrayList<>();
    beforeReplay = _ -> {
      runtime.round();
      errors.add(errorAt(0));
    };
    runtime.round();

    assertThat(errors).containsExactly(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
    assertThat(runtime.coordinator(0).ticks).isEqualTo(1);
  }

  @Test
  void aCoordinatorThatHasClosedItselfIsReloadedAtMostOnceASecond() {
    elect(0, 1);
    runtime.round();
    runtime.coordinator(0).closed = true;
    nowMs = 999;
    runtime.round();
    assertThat(errorAt(0)).isEqualTo(ErrorCode.NOT_COORDINATOR);

    nowMs = 1_000;
    runtime.round();
    assertThat(runtime.coordinator(0)).isSameAs(created.get(1));
  }

  @Test
  void aPartitionThatCannotBeReplayedDoesNotAffectTheOthersAndIsRetried() {
    IntStream.range(0, 3).forEach(partition -> elect(partition, 1));
    beforeReplay = partition -> {
      if (partition < 2) {
        throw partition == 0 ? ErrorCode.NOT_LEADER.exception("closed") : new IllegalStateException("unreadable");
      }
    };
    runtime.round();
    assertThat(runtime.coordinators()).hasSize(1);

    beforeReplay = _ -> {};
    nowMs = 1_000;
    runtime.round();
    assertThat(runtime.coordinators()).hasSize(2);
    nowMs = 60_000;
    runtime.round();
    assertThat(runtime.coordinators()).hasSize(3);
  }

  @Test
  void aBlockedPartitionHasOnlyOneTask() {
    elect(0, 1);
    List<Runnable> blocked = new ArrayList<>();
    executor = blocked::add;
    runtime.round();
    int tasks = blocked.size();
    runtime.round();
    assertThat(blocked).hasSize(tasks);

    executor = Runnable::run;
    elect(1, 1);
    runtime.round();
    assertThat(runtime.coordinators()).containsExactly(runtime.coordinator(1));
  }

  /** Each load runs a round from within its replay, so all loads that may overlap do so. */
  private int overlappingLoads(long loadMs) {
    IntStream.range(0, PARTITIONS).forEach(partition -> elect(partition, 1));
    int[] running = {0, 0};
    beforeReplay = _ -> {
      running[1] = Math.max(running[1], ++running[0]);
      nowMs += loadMs;
      runtime.round();
      running[0]--;
    };
    runtime.round();
    assertThat(runtime.coordinators()).hasSize(PARTITIONS);
    return running[1];
  }

  @Test
  void atMostEightPartitionsLoadAtOnce() {
    assertThat(overlappingLoads(0)).isEqualTo(8);
  }

  @Test
  void hungLoadsDoNotBlockOtherLoads() {
    assertThat(overlappingLoads(30_000)).isEqualTo(PARTITIONS);
  }

  @Test
  void stateThatDoesNotFitIsLoadedOnePartitionAtATimeOnDemand() {
    maxBytes = 10;
    elect(0, 20);
    elect(1, 20);
    IntStream.range(0, 4).forEach(_ -> runtime.round());
    assertThat(runtime.unloadedPartitions()).isEqualTo(1);

    for (int step = 0; step < 2; step++) {
      int unloaded = runtime.unloaded(0).isPresent() ? 0 : 1;
      nowMs++;
      assertThat(catchThrowableOfType(OttlaException.class, () -> runtime.coordinatorOf(keyOf(unloaded))).code())
          .isEqualTo(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
      runtime.round();
      runtime.round();
      assertThat(runtime.coordinators()).containsExactly(runtime.coordinator(unloaded));
      assertThat(runtime.coordinator(unloaded).records).isEqualTo(20);
    }

    maxBytes = 40;
    nowMs += 30_000;
    runtime.round();
    assertThat(runtime.coordinators()).hasSize(2);
  }

  @Test
  void aBoundThatFluctuatesCausesOneLoadInThirtySeconds() {
    elect(0, 20);
    elect(1, 20);
    runtime.round();
    for (; nowMs < 30_000; nowMs += 100) {
      maxBytes = nowMs % 200 == 0 ? 39 : 40;
      runtime.round();
    }
    assertThat(created).hasSize(2);
    assertThat(runtime.unloadedPartitions()).isOne();

    runtime.round();
    assertThat(runtime.coordinators()).hasSize(2);
  }

  /** Leads three partitions of which only one fits, and returns the one in memory. */
  private int overload() {
    maxBytes = 30;
    IntStream.range(0, 3).forEach(partition -> elect(partition, 20));
    return loadedAt(0);
  }

  private int loadedAt(long timeMs) {
    nowMs = timeMs;
    IntStream.range(0, 4).forEach(_ -> runtime.round());
    assertThat(runtime.coordinators()).hasSize(1);
    return IntStream.range(0, 3).filter(partition -> runtime.unloaded(partition).isEmpty()).findFirst().orElseThrow();
  }

  @Test
  void unloadedPartitionsAreLoadedInRotationOnlyIfTheFeatureNeedsIt() {
    int first = overload();
    assertThat(List.of(loadedAt(60_000), loadedAt(120_000))).containsOnly(first);

    rotates = true;
    assertThat(List.of(loadedAt(120_000), loadedAt(179_999))).containsOnly(first);
    assertThat(List.of(loadedAt(180_000), loadedAt(240_000), loadedAt(300_000))).containsExactlyInAnyOrder(0, 1, 2);
  }

  @Test
  void aRequestForAnotherPartitionDoesNotEndATimeSlice() {
    rotates = true;
    int used = overload();
    int rotated = loadedAt(60_000);
    for (long timeMs : List.of(89_999L, 90_001L)) {
      nowMs = timeMs;
      assertThat(catchThrowableOfType(OttlaException.class, () -> runtime.coordinatorOf(keyOf(used))).code())
          .isEqualTo(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
      assertThat(loadedAt(timeMs)).isEqualTo(timeMs < 90_000 ? rotated : used);
    }
  }

  @Test
  void aDelayedReloadDoesNotReplaceACoordinatorThatIsStillBeingUnloaded() {
    maxBytes = 10;
    elect(0, 20);
    elect(1, 20);
    IntStream.range(0, 4).forEach(_ -> runtime.round());
    assertThat(runtime.unloaded(0)).isPresent();

    // The swapper chooses partition 0. Before its reload starts, a new leader epoch loads the partition.
    List<Runnable> delayed = new ArrayList<>();
    maxBytes = 60;
    nowMs += 30_000;
    beforeGrowthCheck = () -> {
      beforeGrowthCheck = () -> {};
      elect(0, 0);
      runtime.round();
      executor = delayed::add;
    };
    runtime.round();
    assertThat(delayed).hasSize(1);

    executor = Runnable::run;
    maxBytes = 10;
    int coordinators = created.size();
    runtime.coordinator(0).beforeUnload = () -> delayed.removeFirst().run();
    runtime.round();
    assertThat(delayed).isEmpty();
    assertThat(created).hasSize(coordinators);
  }

  @Test
  void theNextRoundIsDueAtTheNextTickOrTimer() {
    assertThat(runtime.round()).isEqualTo(5_000);
    elect(0, 1);
    assertThat(runtime.round()).isEqualTo(100);
    runtime.coordinator(0).nextTickMs = 60;
    assertThat(runtime.round()).isEqualTo(60);
    nowMs = 59;
    assertThat(runtime.round()).isEqualTo(25);
    nowMs = 61;
    assertThat(runtime.round()).isEqualTo(100);
  }

  @Test
  void closingAlsoClosesACoordinatorThatIsLoading() {
    elect(0, 1);
    runtime.round();
    elect(1, 0);
    beforeReplay = _ -> runtime.close();
    runtime.round();

    assertThat(created).hasSize(2).allMatch(one -> one.closed);
    assertThat(runtime.coordinators()).isEmpty();
  }
}
