package io.ottla.broker.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.log.Compaction;
import io.ottla.broker.log.LogConfig;
import io.ottla.broker.log.LogConfigs;
import io.ottla.broker.log.LogStore;
import io.ottla.broker.log.OffsetAtTimestamp;
import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.log.cleaner.Cleaning;
import io.ottla.broker.log.cleaner.Cleaning.CleaningLimits;
import io.ottla.broker.log.port.PartitionMetadata;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.record.AppendLimits;
import io.ottla.common.record.BatchBuilder;
import io.ottla.common.record.Compression;
import io.ottla.common.record.TimestampRules;
import io.ottla.common.time.TimeInterval;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.FileRecords;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A log under {@code LogAppendTime}, its time index included, is what the field's library and its dump tool expect,
 * also after a compaction.
 */
class AppendTimeOracleTest {
  private static final long NOW = 1_700_000_000_000L;
  private static final TopicIdPartition ID = new TopicIdPartition(new UUID(1, 1), 0);

  @TempDir
  private Path root;

  private List<Path> files(String suffix) throws IOException {
    try (Stream<Path> files = Files.list(root.resolve(ID.topicId() + "-0"))) {
      return files.filter(file -> file.toString().endsWith(suffix)).sorted().toList();
    }
  }

  @Test
  void everyoneSeesTheTimeOfTheAppend() throws IOException {
    LogConfig config = LogConfigs.with(
        new LogConfig(5_000, 500, new AppendLimits(100_000, new TimestampRules(true, 0, 0), false)),
        new Compaction(0, 1_000, 0));
    LogStore store = new LogStore(NioLogDirectory.open(root, "cluster", 1, new UUID(9, 9)), config);
    store.start();
    PartitionLog log = store.create(new PartitionMetadata(ID, "orders", new UUID(2, 2)));
    log.startEpoch(1);
    Random random = new Random(5);
    for (int i = 0; i < 400; i++) {
      BatchBuilder builder = new BatchBuilder(100);
      builder.leaderGivesTimes();
      for (int r = 0; r < 3; r++) {
        builder.add(random.nextInt(3) - 1L, ("k" + random.nextInt(900)).getBytes(UTF_8), new byte[40], List.of());
      }
      log.appender().appendAsLeader(
          log.config().inStoredForm(builder.build(i % 2 == 0 ? Compression.NONE : Compression.LZ4), NOW),
          1,
          NOW + i);
    }
    for (int round = 0; round < 2; round++) {
      for (int i = 0; i < 400; i += 13) {
        OffsetAtTimestamp found = log.reader().offsetForTimestamp(NOW + i, Long.MAX_VALUE).orElseThrow();
        assertThat(found.offset() / 3).isEqualTo(found.timestamp() - NOW).isGreaterThanOrEqualTo(i);
      }
      Cleaning cleaning = Cleaning.begin(log, log.logEndOffset(), TimeInterval.exactly(NOW + 900),
          new CleaningLimits(1 << 20, bytes -> true))
          .orElseThrow();
      while (cleaning.hasNext()) {
        assertThat(cleaning.swap(cleaning.next().orElseThrow())).isTrue();
      }
    }
    store.closeCleanly(1);

    int records = 0;
    for (Path segment : files(".log")) {
      try (FileRecords file = FileRecords.open(segment.toFile(), false)) {
        for (var batch : file.batches()) {
          batch.ensureValid();
          for (var record : batch) {
            assertThat(batch.timestampType()).isEqualTo(TimestampType.LOG_APPEND_TIME);
            assertThat(record.timestamp()).isEqualTo(NOW + record.offset() / 3);
            records++;
          }
        }
      }
    }
    assertThat(records).isGreaterThan(500).isLessThan(1_200);
    DumpTool.Output dumped = DumpTool.run(files(".log"), "--print-data-log");
    assertThat(dumped.records()).hasSize(records)
        .allMatch(one -> one.timestamp() == NOW + one.offset() / 3);
    assertThat(DumpTool.run(files(".timeindex")).out()).noneMatch(line -> line.contains("mismatch"))
        .noneMatch(line -> line.contains("out of order"));
  }
}
