package io.ottla.broker.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.log.epoch.EpochEntry;
import io.ottla.broker.log.epoch.LeaderEpochCache;
import io.ottla.broker.log.segment.SegmentNames;
import io.ottla.common.record.AppendLimits;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class LogRecoveryTest {
  private static final LogConfig CONFIG = new LogConfig(600, 100, new AppendLimits(10_000, 1_000));

  private final MemoryDisk disk = new MemoryDisk();
  private final List<Long> batchEnds = new ArrayList<>();
  private final List<Integer> positions = new ArrayList<>();

  /** A log of several segments; remembers where the batches of the last one lie. */
  private MemoryDisk.Directory writtenLog(int batches) {
    LogStore store = new LogStore(disk, CONFIG);
    store.start();
    PartitionLog log = store.create(Batches.METADATA);
    log.startEpoch(1);
    for (int i = 0; i < batches; i++) {
      if (i % 10 == 7) {
        log.startEpoch(i);
      }
      log.appender().appendAsLeader(Batches.of("first" + i, "second" + i), log.latestEpoch(), Batches.NOW);
      batchEnds.add(log.logEndOffset());
      positions.add(directory().file(lastLog()).content().length);
    }
    log.close();
    return directory();
  }

  private MemoryDisk.Directory directory() {
    return (MemoryDisk.Directory) disk.scan().partitions().getFirst();
  }

  private String lastLog() {
    return directory().list().stream().filter(name -> name.endsWith(".log")).sorted().toList().getLast();
  }

  private static LogRecovery.Outcome recover(MemoryDisk.Directory directory, long knownDurable,
      LogRecovery.OnCorruption onDamage) {
    try {
      return LogRecovery.open(directory, CONFIG, knownDurable, offset -> {}, new Journal(new MemoryDisk(), 0, () -> 1),
          new FreeSpaceMargin(new MemoryDisk()), onDamage,
          UnflushedTailPolicy.FLUSH);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private static PartitionLog open(LogRecovery.Outcome outcome) {
    assertThat(outcome.report().corruption()).isNull();
    PartitionLog log = outcome.log();
    assertThat(log).isNotNull();
    return log;
  }

  private static List<String> expected(long logEndOffset) {
    List<String> values = new ArrayList<>();
    for (long offset = 0; offset < logEndOffset; offset++) {
      values.add((offset % 2 == 0 ? "first" : "second") + offset / 2);
    }
    return values;
  }

  @Test
  void aCutAtEveryByteOfTheLastTwoBatchesLeavesTheWholeBatchesBefore() {
    MemoryDisk.Directory directory = writtenLog(18);
    String name = lastLog();
    byte[] whole = directory.file(name).content().clone();
    int n = batchEnds.size();
    int from = positions.get(n - 3) < positions.get(n - 2) ? positions.get(n - 3) : 0;
    assertThat(from).as("the last segment holds at least three batches").isPositive();
    for (int cut = from; cut <= whole.length; cut++) {
      directory.file(name).setContent(Arrays.copyOf(whole, cut));
      int kept = cut == whole.length ? n - 1 : cut >= positions.get(n - 2) ? n - 2 : n - 3;

      LogRecovery.Outcome outcome = recover(directory, batchEnds.get(n - 3), LogRecovery.OnCorruption.LEAVE);

      PartitionLog log = open(outcome);
      assertThat(log.logEndOffset()).as("cut at %d", cut).isEqualTo(batchEnds.get(kept));
      assertThat(outcome.report().bytesTruncated()).isEqualTo(cut - positions.get(kept));
      assertThat(Batches.values(log)).isEqualTo(expected(log.logEndOffset()));
      assertThat(log.durableOffset()).isEqualTo(log.logEndOffset());
      log.startEpoch(100 + cut);
      log.appender().appendAsLeader(Batches.of("next"), 100 + cut, Batches.NOW);
      assertThat(Batches.values(log)).hasSize((int) log.logEndOffset()).endsWith("next");
    }
  }

  @Test
  void aTailOfZerosOrGarbageIsCutOff() {
    MemoryDisk.Directory directory = writtenLog(18);
    String name = lastLog();
    byte[] whole = directory.file(name).content().clone();
    Random random = new Random(11);
    for (int extra = 1; extra < 200; extra += 7) {
      byte[] longer = Arrays.copyOf(whole, whole.length + extra);
      if (extra % 2 == 0) {
        byte[] garbage = new byte[extra];
        random.nextBytes(garbage);
        System.arraycopy(garbage, 0, longer, whole.length, extra);
      }
      directory.file(name).setContent(longer);

      LogRecovery.Outcome outcome = recover(directory, batchEnds.getLast(), LogRecovery.OnCorruption.LEAVE);

      assertThat(Batches.values(open(outcome))).isEqualTo(expected(batchEnds.getLast()));
      assertThat(outcome.report().bytesTruncated()).isEqualTo(extra);
      assertThat(directory.file(name).content()).isEqualTo(whole);
    }
  }

  @Test
  void aBatchThatIsSoundButStaleIsCutOff() {
    MemoryDisk.Directory directory = writtenLog(18);
    MemoryFile file = directory.file(lastLog());
    byte[] whole = file.content().clone();
    int last = positions.getLast() - positions.get(positions.size() - 2);
    byte[] longer = Arrays.copyOf(whole, whole.length + last);
    System.arraycopy(whole, whole.length - last, longer, whole.length, last);
    file.setContent(longer);

    assertThat(Batches.values(open(recover(directory, 0, LogRecovery.OnCorruption.LEAVE))))
        .isEqualTo(expected(batchEnds.getLast()));
  }

  @Test
  void aFlippedBitAboveTheRecoveryPointCutsAndBelowItIsDamage() {
    MemoryDisk.Directory directory = writtenLog(18);
    String name = lastLog();
    byte[] whole = directory.file(name).content().clone();
    int n = batchEnds.size();
    int from = positions.get(n - 2);
    for (int bit = from * 8; bit < whole.length * 8; bit++) {
      byte[] damaged = whole.clone();
      damaged[bit / 8] ^= (byte) (1 << bit % 8);
      directory.file(name).setContent(damaged.clone());
      LogRecovery.Outcome damage = recover(directory, batchEnds.getLast(), LogRecovery.OnCorruption.LEAVE);
      boolean inEpoch = bit / 8 - from >= 12 && bit / 8 - from < 16;
      if (inEpoch && damage.log() != null) {
        continue; // a higher leader epoch looks sound by itself: it lies outside the checksum
      }
      assertThat(damage.report().isCorrupt()).as("bit %d", bit).isTrue();
      assertThat(damage.log()).isNull();
      assertThat(directory.file(name).content()).as("nothing is changed").isEqualTo(damaged);

      LogRecovery.Outcome torn = recover(directory, batchEnds.get(n - 2), LogRecovery.OnCorruption.LEAVE);
      assertThat(Batches.values(open(torn))).isEqualTo(expected(batchEnds.get(n - 2)));
    }
  }

  @Test
  void aRepairKeepsTheSoundPrefix() {
    MemoryDisk.Directory directory = writtenLog(60);
    List<String> logs = directory.list().stream().filter(name -> name.endsWith(".log")).sorted().toList();
    MemoryFile third = directory.file(logs.get(2));
    third.setContent(Arrays.copyOf(third.content(), third.content().length - 5));

    LogRecovery.Outcome left = recover(directory, 0, LogRecovery.OnCorruption.LEAVE);
    assertThat(left.report().isCorrupt()).isTrue();
    assertThat(directory.list()).containsAll(logs);

    LogRecovery.Outcome cut = recover(directory, 0, LogRecovery.OnCorruption.TRUNCATE);
    PartitionLog log = cut.log();
    assertThat(log).isNotNull();
    assertThat(Batches.values(log)).isEqualTo(expected(log.logEndOffset()));
    assertThat(log.logEndOffset()).isEqualTo(cut.report().logEndOffset()).isGreaterThan(SegmentNames
        .baseOffsets(logs, ".log")[2]);
    assertThat(log.epochs()).allMatch(entry -> entry.startOffset() <= log.logEndOffset());
    log.close();
    assertThat(Batches.values(open(recover(directory, log.logEndOffset(), LogRecovery.OnCorruption.LEAVE))))
        .isEqualTo(expected(log.logEndOffset()));
  }

  @Test
  void everyMissingSegmentIsDamage() {
    MemoryDisk.Directory directory = writtenLog(60);
    List<String> logs = directory.list().stream().filter(name -> name.endsWith(".log")).sorted().toList();
    for (String name : logs) {
      MemoryFile file = directory.file(name);
      directory.files.remove(name);
      long known = batchEnds.getLast();
      assertThat(recover(directory, known, LogRecovery.OnCorruption.LEAVE).report().isCorrupt()).as(name).isTrue();
      directory.files.put(name, file);
    }
    directory.files.keySet().removeAll(logs);
    assertThat(recover(directory, 5, LogRecovery.OnCorruption.LEAVE).report().isCorrupt()).isTrue();
    PartitionLog repaired = recover(directory, 5, LogRecovery.OnCorruption.TRUNCATE).log();
    assertThat(repaired).isNotNull();
    assertThat(repaired.logEndOffset()).isZero();
  }

  @Test
  void lostOrGarbledIndexesAreRebuilt() {
    MemoryDisk.Directory directory = writtenLog(60);
    List<String> indexes = directory.list().stream().filter(name -> name.endsWith(".index")).sorted().toList();
    List<byte[]> sound = indexes.stream().map(name -> directory.file(name).content().clone()).toList();
    Random random = new Random(5);
    for (int kind = 0; kind < 4; kind++) {
      for (int i = 0; i < indexes.size(); i++) {
        byte[] content = sound.get(i);
        byte[] garbage = new byte[content.length];
        random.nextBytes(garbage);
        directory.file(indexes.get(i)).setContent(switch (kind) {
          case 0 -> new byte[0];
          case 1 -> garbage;
          case 2 -> new byte[content.length];
          default -> Arrays.copyOf(content, Math.max(0, content.length - 3));
        });
      }
      LogRecovery.Outcome outcome = recover(directory, 0, LogRecovery.OnCorruption.LEAVE);
      assertThat(Batches.values(open(outcome))).isEqualTo(expected(batchEnds.getLast()));
      assertThat(outcome.report().indexesRebuilt()).as("kind %d", kind).isEqualTo(indexes.size());
      for (int i = 0; i < indexes.size(); i++) {
        assertThat(directory.file(indexes.get(i)).content()).as("index %d, kind %d", i, kind)
            .isEqualTo(sound.get(i));
      }
    }
  }

  @Test
  void anIndexWithWrongButPlausibleEntriesNeverMisleadsAReader() {
    MemoryDisk.Directory directory = writtenLog(60);
    PartitionLog log = open(recover(directory, batchEnds.getLast(), LogRecovery.OnCorruption.LEAVE));
    for (String name : directory.list()) {
      if (name.endsWith(".index") && directory.file(name).content().length >= 16) {
        byte[] content = directory.file(name).content();
        content[7]++;
        content[11]--;
      }
    }
    assertThat(Batches.values(log)).isEqualTo(expected(batchEnds.getLast()));
  }

  @Test
  void aLostEpochCheckpointIsRebuiltFromTheBatches() {
    MemoryDisk.Directory directory = writtenLog(60);
    List<EpochEntry> before = open(recover(directory, batchEnds.getLast(), LogRecovery.OnCorruption.LEAVE)).epochs();
    assertThat(before).hasSizeGreaterThan(5);

    directory.deleteCheckpoint(LeaderEpochCache.FILE);
    assertThat(open(recover(directory, batchEnds.getLast(), LogRecovery.OnCorruption.LEAVE)).epochs())
        .isEqualTo(before);

    byte[] content = directory.readCheckpoint(LeaderEpochCache.FILE);
    assertThat(content).isNotNull();
    content[content.length / 2] ^= 4;
    assertThat(open(recover(directory, batchEnds.getLast(), LogRecovery.OnCorruption.LEAVE)).epochs())
        .isEqualTo(before);
  }

  @Test
  void aCleanRestartReadsLittle() {
    MemoryDisk.Directory directory = writtenLog(60);
    long bytes = directory.files.values().stream().mapToLong(file -> file.content().length).sum();

    LogRecovery.Outcome outcome = recover(directory, batchEnds.getLast(), LogRecovery.OnCorruption.LEAVE);

    assertThat(open(outcome).logEndOffset()).isEqualTo(batchEnds.getLast());
    assertThat(outcome.report().bytesScanned()).isLessThan(600).isLessThan(bytes / 10);
  }

  @Test
  void anEpochWhoseRecordsWereTornIsForgottenButOneWithoutRecordsIsKept() {
    MemoryDisk.Directory directory = writtenLog(18);
    PartitionLog log = open(recover(directory, 0, LogRecovery.OnCorruption.LEAVE));
    long end = log.logEndOffset();
    log.startEpoch(50);
    log.appender().appendAsLeader(Batches.of("torn"), 50, Batches.NOW);
    log.startEpoch(51);
    MemoryFile file = directory.file(lastLog());
    file.setContent(Arrays.copyOf(file.content(), file.content().length - 1));

    PartitionLog recovered = open(recover(directory, end, LogRecovery.OnCorruption.LEAVE));

    assertThat(recovered.logEndOffset()).isEqualTo(end);
    assertThat(recovered.epochs().getLast()).isEqualTo(new EpochEntry(50, end));
    assertThat(recovered.lastEpoch()).isEqualTo(17);
  }

  /**
   * The page cache shows what a failed force did not write and counts it as clean: only a copy of it reaches the disk
   * (Q42).
   */
  @Test
  void recordsOfAFailedForceSurviveThePowerCutAfterTheNextStart() {
    for (int durable : new int[] {0, 1, 5}) {
      MemoryDisk broken = new MemoryDisk();
      LogStore store = new LogStore(broken, CONFIG);
      store.start();
      PartitionLog log = store.create(Batches.METADATA);
      log.startEpoch(1);
      for (int i = 0; i < 5; i++) {
        log.appender().appendAsLeader(Batches.of("first" + i, "second" + i), 1, Batches.NOW);
        if (i + 1 == durable) {
          log.flush();
          store.checkpointRecoveryPoints();
        }
      }
      broken.failForces();
      if (durable < 5) {
        assertThatThrownBy(log::flush).isInstanceOf(LogFailedException.class);
      }
      broken.repair();

      LogStore next = new LogStore(broken, CONFIG);
      next.start();
      assertThat(next.logs().getFirst().durableOffset()).isEqualTo(10);
      broken.losePower(new Random(1));
      LogStore last = new LogStore(broken, CONFIG);
      assertThat(last.start().isCorrupt()).isFalse();
      assertThat(Batches.values(last.logs().getFirst())).isEqualTo(expected(10));
    }
  }
}
