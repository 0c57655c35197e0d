package io.ottla.broker.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.log.port.PartitionMetadata;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.seeds.SeedRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Simulates commits, checkpoints and truncations of several logs. Concurrent flushes finish in any order, one flush may
 * fail, and the power fails at any step. Each restart must find every acknowledged record and no truncated record.
 */
final class JournalSimulationTest {
  private static final int LOGS = 4;
  private static final int LIVES = 20;
  private static final int OPERATIONS = 40;

  enum Bug {
    NONE,
    COMMIT_DOES_NOT_AWAIT_ITS_LAST_FLUSH,
    FAILURE_OF_ONE_FLUSH_IS_IGNORED,
    CHECKPOINT_CLEARS_THE_JOURNAL_FIRST,
    CANCELLATION_IS_NOT_FLUSHED
  }

  static LongStream seeds() {
    return SeedRange.configured().stream();
  }

  @Tag("simulation")
  @ParameterizedTest
  @MethodSource("seeds")
  void noAcknowledgedRecordIsLost(long seed) {
    SeedRange.run(seed, _ -> new Simulation(seed, Bug.NONE).run());
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  void anInjectedBugIsDetected(Bug bug) {
    assertThatThrownBy(() -> LongStream.range(0, 200).forEach(seed -> new Simulation(seed, bug).run()))
        .isInstanceOf(AssertionError.class).hasMessageContaining("after a restart");
  }

  /** The records that a log may have, of which it must have the first {@link #acknowledged}. */
  private static final class Model {
    private final PartitionMetadata metadata;
    private final List<String> values = new ArrayList<>();
    private int acknowledged;

    Model(int number) {
      metadata = new PartitionMetadata(new TopicIdPartition(Batches.ID.topicId(), number), "t", new UUID(3, number));
    }

    void truncate(int size) {
      values.subList(size, values.size()).clear();
    }
  }

  private static final class Simulation {
    private final MemoryDisk disk = new MemoryDisk();
    private final List<Model> models = IntStream.range(0, LOGS).mapToObj(Model::new).toList();
    private final Random random;
    private final Bug bug;
    private LogStore store = new LogStore(disk, LogConfig.DEFAULT);

    Simulation(long seed, Bug bug) {
      this.random = new Random(seed * 1_000_003);
      this.bug = bug;
    }

    void run() {
      store.start();
      store.create(models.stream().map(model -> new NewLog(model.metadata, 0)).toList());
      for (int life = 0; life < LIVES; life++) {
        try {
          if (random.nextInt(4) == 0) {
            disk.planPowerCut(random.nextInt(200));
          }
          restart();
          disk.planPowerCut(random.nextInt(250));
          disk.failOneFlushAfter(random.nextInt(100));
          for (int i = 0; i < OPERATIONS; i++) {
            if (random.nextInt(5) == 0) {
              checkpoint();
            } else {
              write();
            }
          }
        } catch (LogFailedException | MemoryDisk.PowerCut e) {
          // The process ends here.
        }
        disk.planPowerCut(-1);
        disk.repair();
        if (random.nextInt(4) > 0) {
          disk.losePower(random);
        }
      }
      restart();
    }

    private void restart() {
      disk.scheduleWith((tasks, _) -> shuffled(tasks).forEach(Runnable::run));
      store = new LogStore(disk, LogConfig.DEFAULT, UnflushedTailPolicy.COPY, random::nextLong);
      LogStore.StartReport report = disk.start(store);
      assertThat(report.isCorrupt()).as("corruption after a restart: %s", report).isFalse();
      for (Model model : models) {
        List<String> found = Batches.values(log(model)).stream().map(String::strip).toList();
        assertThat(found).as("records after a restart").hasSizeBetween(model.acknowledged, model.values.size());
        model.truncate(found.size());
        assertThat(found).as("records after a restart").isEqualTo(model.values);
        model.acknowledged = found.size();
      }
    }

    private PartitionLog log(Model model) {
      return store.log(model.metadata.id()).orElseThrow();
    }

    private <T> List<T> shuffled(List<T> items) {
      List<T> copy = new ArrayList<>(items);
      Collections.shuffle(copy, random);
      return copy;
    }

    private void write() {
      if (random.nextInt(4) == 0) {
        truncate(models.get(random.nextInt(LOGS)));
      } else {
        commit(shuffled(models).subList(0, 1 + random.nextInt(LOGS)));
      }
    }

    private void commit(List<Model> written) {
      for (Model model : written) {
        String value = "v" + random.nextInt();
        int padding = random.nextInt(12) == 0 ? FlushPlan.SMALL_TAIL_BYTES : random.nextInt(100);
        model.values.add(value);
        log(model).startEpoch(0);
        log(model).appender().appendAsLeader(Batches.of(value + " ".repeat(padding)), 0, Batches.NOW);
      }
      disk.scheduleWith((tasks, _) -> finish(
          bug == Bug.COMMIT_DOES_NOT_AWAIT_ITS_LAST_FLUSH && tasks.size() > 1 ? shuffled(tasks).subList(1, tasks.size())
              : tasks));
      store.commit(written.stream().map(this::log).toList(), logs -> logs.forEach(this::acknowledge), log -> {
        log.flush();
        acknowledge(log);
      });
      written.forEach(model -> acknowledge(log(model)));
    }

    private void acknowledge(PartitionLog log) {
      Model model = models.get(log.id().partition());
      model.acknowledged = model.values.size();
    }

    private void truncate(Model model) {
      int size = Math.max(0, model.values.size() - 1 - random.nextInt(8));
      model.acknowledged = Math.min(model.acknowledged, size);
      disk.setForcesJournal(bug != Bug.CANCELLATION_IS_NOT_FLUSHED);
      try {
        log(model).truncation().truncateTo(size);
      } finally {
        disk.setForcesJournal(true);
      }
      model.truncate(size);
    }

    /** Runs a checkpoint, with commits and truncations between its flushes. */
    private void checkpoint() {
      List<Runnable> late = new ArrayList<>();
      disk.scheduleWith((tasks, _) -> {
        if (bug == Bug.CHECKPOINT_CLEARS_THE_JOURNAL_FIRST) {
          late.addAll(tasks);
          return;
        }
        List<Runnable> order = shuffled(tasks);
        int early = random.nextInt(order.size() + 1);
        finish(order.subList(0, early));
        for (int writes = random.nextInt(4); writes > 0; writes--) {
          write();
        }
        finish(order.subList(early, order.size()));
      });
      store.advanceJournalCheckpoint(random.nextInt(15_000), 1 << 30);
      finish(late);
      if (random.nextBoolean()) {
        store.storeRecoveryPoints();
      }
    }

    /** Finishes flushes in any order. All of them have started, so a failure does not stop the others. */
    private void finish(List<Runnable> flushes) {
      List<LogFailedException> failures = new ArrayList<>();
      for (Runnable flush : shuffled(flushes)) {
        try {
          flush.run();
        } catch (LogFailedException e) {
          failures.add(e);
        }
      }
      if (!failures.isEmpty() && bug != Bug.FAILURE_OF_ONE_FLUSH_IS_IGNORED) {
        throw failures.getFirst();
      }
    }
  }
}
