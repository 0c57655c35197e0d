package io.ottla.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.log.port.PartitionDirectory;
import io.ottla.broker.log.producer.AbortIndex;
import io.ottla.broker.log.producer.ProducerEntry;
import io.ottla.broker.log.segment.SegmentNames;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.record.AppendLimits;
import io.ottla.common.record.Compression;
import io.ottla.common.record.Sequence;
import io.ottla.common.record.TransactionMarker;
import io.ottla.seeds.SeedRange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares a log with a model of its transactions, through power cuts, truncations, resets, retention, compaction, a
 * full disk and the loss of derived files.
 */
class TransactionPowerCutTest {
  private static final LogConfig CONFIG =
      LogConfigs.with(new LogConfig(900, 120, new AppendLimits(2_000, 10_000_000)), new Compaction(0, 1_000, 0));
  private static final int LIVES = 25;
  private static final int PRODUCERS = 4;

  /** A batch: records of a transaction, records without a producer (-1), or a marker. */
  private record Written(long offset, long producer, List<String> records, @Nullable TransactionMarker marker) {
    long next() {
      return offset + Math.max(1, records.size());
    }
  }

  private final List<Written> written = new ArrayList<>();
  private final MemoryDisk disk = new MemoryDisk();
  private Random random = new Random(0);
  private int leaderEpoch;
  private long highWatermark;
  /** The offset below which compaction may have removed records. */
  private long compacted;
  private long pendingReset = -1;
  private long counter;

  static LongStream seeds() {
    return SeedRange.configured().times(4).dividedBy(3).stream();
  }

  @Tag("simulation")
  @ParameterizedTest
  @MethodSource("seeds")
  void readersSeeExactlyTheCommittedRecords(long seed) {
    SeedRange.run(seed, this::simulate);
  }

  @Test
  void aRunWritesRecordsAndMarkers() throws IOException {
    simulate(1);

    assertThat(counter).as("records and markers written").isGreaterThan(200);
  }

  private void simulate(long seed) throws IOException {
    random = new Random(seed * 7_368_787);
    for (int life = 0; life < LIVES; life++) {
      disk.planPowerCut(random.nextInt(life % 3 == 0 ? 60 : 1_500));
      try {
        live();
      } catch (MemoryDisk.PowerCut e) {
        disk.planPowerCut(-1);
        if (random.nextInt(3) > 0) {
          disk.losePower(random);
        }
      }
      disk.planPowerCut(-1);
      disk.setRoom(Long.MAX_VALUE / 2);
      damageDerivedFiles();
    }
    verify(open(new LogStore(disk, CONFIG)));
  }

  private void damageDerivedFiles() throws IOException {
    for (PartitionDirectory directory : disk.scan().partitions()) {
      for (String name : directory.list().stream().sorted().toList()) {
        boolean derived = name.equals(AbortIndex.FILE) || name.endsWith(SegmentNames.PRODUCERS_SUFFIX);
        int size = derived ? disk.size(Batches.ID, name) : 0;
        if (size > 0 && random.nextInt(8) == 0) {
          disk.rot(Batches.ID, name, random.nextInt(size));
        } else if (derived && random.nextInt(8) == 0) {
          directory.delete(name);
        }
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
    for (int i = random.nextInt(200); i > 0; i--) {
      work(store, log);
      if (random.nextInt(25) == 0) {
        verify(log);
      }
    }
    store.closeCleanly(1);
  }

  private void work(LogStore store, PartitionLog log) {
    int kind = random.nextInt(200);
    if (kind < 5) {
      log.producers().evict(Long.MAX_VALUE);
    } else if (kind < 140) {
      append(log);
    } else if (kind < 170) {
      store.flushTogether(List.of(log));
      log.flush();
      highWatermark = boundaryBetween(highWatermark, log.logEndOffset());
      log.onCommitted(highWatermark);
    } else if (kind < 175) {
      store.checkpointRecoveryPoints();
    } else if (kind < 183) {
      long end = log.truncation().truncateTo(boundaryBetween(highWatermark, log.logEndOffset()));
      written.removeIf(batch -> batch.offset() >= end);
      leaderEpoch++;
    } else if (kind < 189) {
      log.deletion().raiseLogStart(Math.min(highWatermark, log.logStartOffset() + random.nextInt(50)), highWatermark);
      log.deletion().dropDeletedRecords();
    } else if (kind < 199) {
      compacted = Math.max(compacted, log.lastStableOffset(highWatermark));
      TransactionalLogs.compact(log, highWatermark, random.nextBoolean() ? 400 : 1 << 20);
    } else {
      pendingReset = log.logEndOffset() + 1 + random.nextInt(5);
      log.truncation().resetTo(pendingReset);
      verify(log);
    }
  }

  private long boundaryBetween(long low, long high) {
    long[] ends = written.stream().mapToLong(Written::next).filter(end -> end >= low && end <= high).toArray();
    return ends.length == 0 ? low : ends[random.nextBoolean() ? ends.length - 1 : random.nextInt(ends.length)];
  }

  private void append(PartitionLog log) {
    if (log.latestEpoch() != leaderEpoch) {
      leaderEpoch = Math.max(leaderEpoch, log.latestEpoch()) + 1;
      log.startEpoch(leaderEpoch);
    }
    long producer = random.nextLong(-1, PRODUCERS);
    ProducerEntry known = log.producers().find(producer);
    short epoch = known == null ? 0 : known.epoch();
    int sequence = known == null ? 0 : Sequence.plus(known.lastSequence(), 1);
    // Producer 0 has long transactions.
    boolean ends = producer >= 0 && random.nextInt(producer == 0 ? 12 : 2) == 0;
    TransactionMarker marker = ends
        ? new TransactionMarker(producer, (short) (epoch + random.nextInt(2)), 1, ++counter, random.nextBoolean())
        : null;
    String[] records = new String[ends ? 0 : 1 + random.nextInt(3)];
    Arrays.setAll(records, _ -> "k" + random.nextInt(12) + "=" + ++counter);
    ByteBuffer batch = marker != null ? marker.toBatch(Batches.NOW)
        : producer < 0 ? Batches.keyed(Compression.NONE, Batches.NOW, records)
            : TransactionalLogs.batch(producer, epoch, sequence, records);
    written.add(new Written(log.logEndOffset(), producer, List.of(records), marker));
    disk.setRoom(random.nextInt(20) == 0 ? random.nextInt(200) : Long.MAX_VALUE / 2);
    try {
      if (random.nextBoolean()) {
        log.appender().appendAsFollower(Batches.stamped(batch, log.logEndOffset(), leaderEpoch), leaderEpoch);
      } else if (marker != null) {
        log.appender().appendMarker(marker, leaderEpoch, Batches.NOW);
      } else {
        log.appender().appendAsLeader(batch, leaderEpoch, Batches.NOW);
      }
    } catch (OttlaException e) {
      assertThat(e.code()).isEqualTo(ErrorCode.STORAGE_FULL);
      written.removeLast();
    }
    disk.setRoom(Long.MAX_VALUE / 2);
    assertThat(log.logEndOffset()).isGreaterThanOrEqualTo(written.isEmpty() ? 0 : written.getLast().next());
  }

  private void verify(PartitionLog log) {
    if (log.logStartOffset() == pendingReset) {
      written.clear();
      highWatermark = pendingReset;
    }
    pendingReset = -1;
    assertThat(log.logEndOffset()).isGreaterThanOrEqualTo(highWatermark);
    written.removeIf(batch -> batch.offset() >= log.logEndOffset());
    verifyReads(log, highWatermark);
    verifyReads(log, boundaryBetween(highWatermark, log.logEndOffset()));
    for (long producer = 0; producer < PRODUCERS; producer++) {
      verifyProducer(log, producer);
    }
  }

  private void verifyProducer(PartitionLog log, long producer) {
    List<Written> own = written.stream().filter(batch -> batch.producer() == producer).toList();
    ProducerEntry entry = log.producers().find(producer);
    if (own.isEmpty() || own.getLast().marker() != null) {
      assertThat(entry != null && entry.hasOpenTransaction()).as("producer %d hangs in %s", producer, log).isFalse();
    }
    for (Written batch : own) {
      TransactionMarker marker = batch.marker();
      if (marker != null && batch.offset() >= log.logStartOffset()) {
        assertThat(entry != null && (marker.serial() <= entry.serial() || marker.producerEpoch() < entry.epoch()))
            .as("a copy of %s is ignored", marker).isTrue();
      }
    }
  }

  private void verifyReads(PartitionLog log, long end) {
    long start = log.logStartOffset();
    // A log may forget the batches of an open transaction that are below its start offset.
    long lowest = end;
    long highest = end;
    NavigableMap<Long, String> committed = new TreeMap<>();
    Map<Long, TransactionMarker> nextMarker = new HashMap<>();
    for (Written batch : written.reversed()) {
      TransactionMarker marker = batch.marker();
      if (marker != null && batch.offset() < end) {
        nextMarker.put(batch.producer(), marker);
      }
      TransactionMarker outcome = nextMarker.get(batch.producer());
      if (marker == null && batch.producer() >= 0 && outcome == null) {
        lowest = Math.min(lowest, Math.max(start, batch.offset()));
        highest = batch.next() > start ? Math.min(highest, Math.max(start, batch.offset())) : highest;
      } else if (outcome == null || outcome.commit()) {
        for (int i = 0; i < batch.records().size(); i++) {
          committed.put(batch.offset() + i, batch.records().get(i));
        }
      }
    }
    long stable = log.lastStableOffset(end);
    assertThat(stable).as("last stable offset of %s at %d", log, end).isBetween(lowest, highest);

    long from = start + (random.nextBoolean() ? 0 : random.nextLong(stable - start + 1));
    NavigableMap<Long, String> read = TransactionalLogs.readCommitted(log, from, end, 1 + random.nextInt(600));
    NavigableMap<Long, String> expected = new TreeMap<>(committed.subMap(from, stable));
    Set<String> superseding = new HashSet<>();
    for (Map.Entry<Long, String> record : committed.headMap(compacted, false).descendingMap().entrySet()) {
      if (!superseding.add(record.getValue().split("=", -1)[0]) && !read.containsKey(record.getKey())) {
        expected.remove(record.getKey());
      }
    }
    assertThat(read).as("%s from %d to %d", log, from, stable).isEqualTo(expected);
  }
}
