package io.ottla.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.log.producer.ProducerBatch;
import io.ottla.broker.log.producer.ProducerEntry;
import io.ottla.common.record.AppendLimits;
import io.ottla.common.record.BatchFormat;
import io.ottla.common.record.Sequence;
import io.ottla.seeds.SeedRange;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Idempotent producers on a log whose power goes, or whose process dies, at a random step of a random operation, again
 * and again (F1, F3). After each restart the log knows every producer's last batches as far as they are in it, and
 * nothing that never was (P38, P42).
 */
class ProducerPowerCutTest {
  private static final LogConfig CONFIG = new LogConfig(600, 120, new AppendLimits(2_000, 10_000_000));
  private static final int LIVES = 60;

  private record Written(long producer, int epoch, int sequence, int records, long firstOffset) {
    long lastOffset() {
      return firstOffset + records - 1;
    }
  }

  /** Every idempotent batch since the log last began anew. */
  private final List<Written> written = new ArrayList<>();
  private final MemoryDisk disk = new MemoryDisk();
  private Random random = new Random();
  private int epoch;
  private long openReset = -1;
  /** Whether the log was already empty at that offset, so that its offsets do not show whether the reset happened. */
  private boolean resetsInPlace;

  static LongStream seeds() {
    return SeedRange.configured().times(2).stream();
  }

  @Tag("simulation")
  @ParameterizedTest
  @MethodSource("seeds")
  void whatIsInTheLogIsKnownAndNothingElse(long seed) {
    SeedRange.run(seed, this::simulate);
  }

  private void simulate(long seed) {
    random = new Random(seed * 7_368_787);
    for (int life = 0; life < LIVES; life++) {
      disk.planPowerCut(random.nextInt(life % 3 == 0 ? 60 : 500));
      try {
        live();
      } catch (MemoryDisk.PowerCut e) {
        if (random.nextInt(3) == 0) {
          disk.planPowerCut(-1);
        } else {
          disk.losePower(random);
        }
      }
    }
    disk.planPowerCut(-1);
    LogStore store = new LogStore(disk, CONFIG);
    verify(open(store));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void unflushedSnapshotsDoNotDisplaceTheOneThatHasADeletedBatch(boolean restarts) {
    for (int producer = 1; producer <= 30; producer++) {
      PartitionLog log = open(new LogStore(disk, CONFIG));
      log.startEpoch(producer);
      ByteBuffer deleted = Batches.produced(Batches.NOW, producer, 0, 0, "deleted");
      log.appender().appendAsLeader(deleted, producer, Batches.NOW);
      log.appender().appendAsLeader(Batches.sized(1, 550), producer, Batches.NOW);
      log.deletion().raiseLogStart(log.logEndOffset(), log.logEndOffset());
      if (restarts) {
        disk.losePower(new Random(producer));
        log = open(new LogStore(disk, CONFIG));
      }
      for (int segment = 0; segment < 5; segment++) {
        log.appender().appendAsLeader(Batches.sized(1, 550), producer, Batches.NOW);
      }
      disk.losePower(new Random(producer));

      assertThat(open(new LogStore(disk, CONFIG)).appender().duplicateOf(deleted)).as("producer %d", producer)
          .isNotNull();
    }
  }

  /** Recovery copies the tail to a new segment, and then drops the old segment with its deleted batch. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void aCrashAtAnyStepOfATruncationKeepsTheProducerOfADeletedBatch(long truncateTo) {
    boolean crashed = true;
    for (int step = 0; crashed; step++) {
      MemoryDisk crashing = new MemoryDisk();
      PartitionLog log = open(new LogStore(crashing, CONFIG));
      log.startEpoch(1);
      ByteBuffer deleted = Batches.produced(Batches.NOW, 7, 0, 0, "deleted");
      for (ByteBuffer batch : List.of(deleted, Batches.of("a"), Batches.of("b"))) {
        log.appender().appendAsLeader(batch, 1, Batches.NOW);
      }
      log.deletion().raiseLogStart(1, 1);
      crashing.planPowerCut(step);
      try {
        log.truncation().truncateTo(truncateTo);
        crashed = false;
      } catch (MemoryDisk.PowerCut e) {
        crashing.losePower(new Random(step));
      }
      crashing.planPowerCut(-1);

      for (int restart = 0; restart < 2; restart++) {
        log = open(new LogStore(crashing, CONFIG));
        assertThat(log.appender().duplicateOf(deleted)).as("step %d, restart %d", step, restart).isNotNull();
        log.startEpoch(2 + restart);
        log.appender().appendAsLeader(Batches.of("c"), 2 + restart, Batches.NOW);
        log.flush();
      }
    }
  }

  private static PartitionLog open(LogStore store) {
    assertThat(store.start().recoveries()).allMatch(recovery -> recovery.corruption() == null);
    return store.log(Batches.ID).orElseGet(() -> store.create(Batches.METADATA));
  }

  private void live() {
    LogStore store = new LogStore(disk, CONFIG);
    PartitionLog log = open(store);
    verify(log);
    epoch = Math.max(epoch, log.latestEpoch()) + 1;
    log.startEpoch(epoch);
    int operations = random.nextInt(200);
    for (int i = 0; i < operations; i++) {
      work(store, log);
    }
    verify(log);
    store.closeCleanly(1);
  }

  private void work(LogStore store, PartitionLog log) {
    int kind = random.nextInt(100);
    if (kind < 4) {
      log.producers().evict(Long.MAX_VALUE);
    } else if (kind < 60) {
      append(log);
    } else if (kind < 70) {
      log.appender().appendAsLeader(Batches.of("nobody's"), epoch, Batches.NOW);
    } else if (kind < 80) {
      log.flush();
    } else if (kind < 87) {
      store.checkpointRecoveryPoints();
    } else if (kind < 94) {
      truncate(log);
    } else if (kind < 98) {
      long start = log.logStartOffset()
          + random.nextInt((int) Math.min(30, log.logEndOffset() - log.logStartOffset() + 1));
      log.deletion().raiseLogStart(start, log.logEndOffset());
    } else {
      openReset = log.logEndOffset() + random.nextInt(5);
      resetsInPlace = openReset == log.logStartOffset();
      log.truncation().resetTo(openReset);
      written.clear();
      openReset = -1;
      epoch++;
      log.startEpoch(epoch);
    }
  }

  private void append(PartitionLog log) {
    long producer = random.nextInt(4);
    ProducerEntry known = log.producers().find(producer);
    boolean bump = random.nextInt(15) == 0;
    int producerEpoch = known == null ? random.nextInt(3) : known.epoch() + (bump ? 1 : 0);
    int sequence = known == null ? random.nextInt(50) : bump ? 0 : Sequence.plus(known.lastSequence(), 1);
    String[] values = new String[1 + random.nextInt(3)];
    java.util.Arrays.setAll(values, i -> "v" + random.nextInt(1_000));
    ByteBuffer batch = Batches.produced(Batches.NOW + random.nextInt(1_000), producer, producerEpoch, sequence, values);
    written.add(new Written(producer, producerEpoch, sequence, values.length, log.logEndOffset()));
    log.appender().appendAsLeader(batch, epoch, Batches.NOW);
  }

  private void truncate(PartitionLog log) {
    long to = log.logStartOffset() + random.nextInt((int) (log.logEndOffset() - log.logStartOffset()) + 1);
    long base =
        to == log.logEndOffset() ? to : BatchFormat.baseOffset(log.reader().read(to, 1, Long.MAX_VALUE).readFully(), 0);
    openReset = base < log.logStartOffset() ? base : -1; // the log start offset is inside the truncated batch
    resetsInPlace = false;
    long end = log.truncation().truncateTo(to);
    written.removeIf(batch -> batch.firstOffset() >= end);
    if (openReset >= 0) {
      written.clear();
      openReset = -1;
    }
    if (log.latestEpoch() != epoch) {
      epoch++;
      log.startEpoch(epoch);
    }
  }

  private static Map<Long, ProducerEntry> known(PartitionLog log) {
    Map<Long, ProducerEntry> known = new HashMap<>();
    for (long producer = 0; producer < 4; producer++) {
      known.computeIfAbsent(producer, log.producers()::find);
    }
    return known;
  }

  private void verify(PartitionLog log) {
    if (openReset >= 0 && log.logStartOffset() == openReset && log.logEndOffset() == openReset
        && (!resetsInPlace || known(log).isEmpty())) {
      written.clear();
    }
    openReset = -1;
    written.removeIf(batch -> batch.lastOffset() >= log.logEndOffset());
    Map<Long, ProducerEntry> known = known(log);
    known.forEach((producer, entry) -> withoutFence(log, entry).forEach(batch -> assertThat(written)
        .as("%s: %s of producer %d was never written", log, batch, producer)
        .contains(new Written(producer, entry.epoch(), batch.firstSequence(),
            batch.lastSequence() - batch.firstSequence() + 1, batch.firstOffset()))));
    for (long producer = 0; producer < 4; producer++) {
      long id = producer;
      List<Written> own = written.stream().filter(batch -> batch.producer() == id).toList();
      if (!own.isEmpty() && own.getLast().firstOffset() >= log.logStartOffset()) {
        verifyLast(log, own, known.get(producer));
      } else if (!own.isEmpty()) {
        verifyDeleted(log, own.getLast(), known.get(producer));
      }
    }
  }

  /** Only a log with deleted batches can have a fence, which precedes the producer's batches. */
  private static List<ProducerBatch> withoutFence(PartitionLog log, ProducerEntry entry) {
    boolean fenced = log.logStartOffset() > 0 && entry.batches().getFirst().isFence();
    return entry.batches().subList(fenced ? 1 : 0, entry.batches().size());
  }

  /** The log recognizes or rejects a retry of the producer's last batch, although that batch is deleted. */
  private static void verifyDeleted(PartitionLog log, Written last, @Nullable ProducerEntry entry) {
    assertThat(entry).as("%s forgot %s", log, last).isNotNull();
    assertThat(entry.epoch() > last.epoch() || (entry.epoch() == last.epoch()
        && !Sequence.isAfter(last.sequence() + last.records() - 1, entry.lastSequence())))
        .as("%s would accept %s again with %s", log, last, entry).isTrue();
  }

  /** All of the last epoch's remembered batches that are still in the log. */
  private static void verifyLast(PartitionLog log, List<Written> own, @Nullable ProducerEntry entry) {
    List<Long> expected = own.stream().filter(batch -> batch.epoch() == own.getLast().epoch())
        .map(Written::firstOffset).toList();
    expected = expected.subList(Math.max(0, expected.size() - ProducerEntry.REMEMBERED), expected.size()).stream()
        .filter(offset -> offset >= log.logStartOffset()).toList();
    assertThat(entry).as("%s forgot %s", log, own.getLast()).isNotNull();
    assertThat(entry.batches()).extracting(ProducerBatch::firstOffset).endsWith(expected.toArray(Long[]::new));
  }
}
