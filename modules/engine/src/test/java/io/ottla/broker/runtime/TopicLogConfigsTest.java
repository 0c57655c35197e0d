package io.ottla.broker.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.catalog.MetadataLog;
import io.ottla.broker.log.LogConfig;
import io.ottla.broker.log.LogStore;
import io.ottla.broker.log.MemoryDisk;
import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.log.cleaner.Cleaning;
import io.ottla.broker.log.cleaner.Cleaning.CleaningLimits;
import io.ottla.broker.log.cleaner.CleaningStatus;
import io.ottla.broker.log.cleaner.RetentionPlan;
import io.ottla.broker.log.guard.GuardLimits;
import io.ottla.broker.log.port.PartitionMetadata;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord.ConfigRecord;
import io.ottla.common.metadata.settings.ConfigKey;
import io.ottla.common.metadata.settings.TopicConfigs;
import io.ottla.common.metadata.settings.TopicSettings;
import io.ottla.common.record.AppendLimits;
import io.ottla.common.record.BatchBuilder;
import io.ottla.common.time.TimeInterval;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What the catalogue accepts a log can apply. */
class TopicLogConfigsTest {
  private static final long NOW = 1_700_000_000_000L;
  private static final LogConfig OF_BROKER = new LogConfig(1 << 20, 4096, AppendLimits.DEFAULT);
  /** Around every bound there is, and all that is no number. */
  private static final List<String> VALUES = Stream.concat(
      LongStream.of(0, 1 << 10, 1 << 20, Integer.MAX_VALUE, Long.MAX_VALUE - 1, TopicConfigs.LEAST_MAX_MESSAGE_BYTES)
          .flatMap(around -> LongStream.rangeClosed(around - 4, around + 1)).mapToObj(Long::toString),
      Stream.of("true", "false", "", "0.5", "delete", "compact", "compact,delete", "producer", "none", "uncompressed",
          "gzip", "snappy", "lz4", "zstd", "CreateTime", "LogAppendTime", "last-known-leader", "id", "full",
          "text", "RECORD_NAME", "io.confluent.kafka.serializers.subject.RecordNameStrategy"))
      .toList();

  static Stream<ConfigKey> settings() {
    return TopicConfigs.all().values().stream();
  }

  @ParameterizedTest
  @MethodSource("settings")
  void aLogWorksWithEveryValueThatTheCatalogueAccepts(ConfigKey key) {
    List<String> accepted = Stream.concat(VALUES.stream(), Stream.of(key.defaultValue())).distinct()
        .filter(value -> key.problem(value).isEmpty()).toList();
    // A setting without effect may accept only its default.
    assertThat(accepted).hasSizeGreaterThan(key.withoutEffect() == null ? 1 : 0);
    for (String policy : List.of(TopicConfigs.DELETE, TopicConfigs.COMPACT)) {
      for (String value : accepted) {
        Map<String, String> own = key.name().equals(TopicConfigs.CLEANUP_POLICY)
            ? Map.of(key.name(), value)
            : Map.of(TopicConfigs.CLEANUP_POLICY, policy, key.name(), value);
        TopicSettings settings = MetadataImage.EMPTY.settings(own);
        LogConfig config = TopicLogConfigs.configOf(settings, settings.segmentBytes(),
            settings.indexIntervalBytes());
        assertThat(endAfterThreeRecords(config)).as("%s", own).isEqualTo(3);
      }
    }
  }

  @Test
  void aBatchMayExpandToMaxMessageBytes(@TempDir Path root) throws Exception {
    try (TestHost host = new TestHost(root, 1)) {
      MetadataLog metadata = MetadataLog.withBrokers(1);
      TopicIdPartition id = new TopicIdPartition(metadata.create("t", 1, 1), 0);
      MetadataImage before = metadata.image();
      host.manager.metadata().onDelta(MetadataDelta.between(MetadataImage.EMPTY, before));
      PartitionLog log = host.store.log(id).orElseThrow();
      assertThat(log.config().limits().maxUncompressedBytes()).isEqualTo(16 << 20);
      metadata.add(new ConfigRecord(ConfigResource.topic("t"), TopicConfigs.MAX_MESSAGE_BYTES, "52428800"));
      host.manager.metadata().onDelta(MetadataDelta.between(before, metadata.image()));
      assertThat(log.config().limits().maxUncompressedBytes()).isEqualTo(52_428_800);
    }
  }

  @Test
  void anExplicitNumberOfKeysIsStrictEvenIfItEqualsTheDefault() {
    MetadataLog metadata = MetadataLog.withBrokers(1);
    metadata.create("orders", 1, 1);
    assertThat(guardLimits(metadata.image())).isEqualTo(new GuardLimits(86_400_000, 100_000, false));
    metadata.add(new ConfigRecord(ConfigResource.topic("orders"), "idempotency.max.keys", "100000"));
    assertThat(guardLimits(metadata.image())).isEqualTo(new GuardLimits(86_400_000, 100_000, true));
  }

  private static GuardLimits guardLimits(MetadataImage image) {
    return new TopicLogConfigs(OF_BROKER).configOf(image.topic("orders").orElseThrow(), image).guardLimits();
  }

  private static long endAfterThreeRecords(LogConfig config) {
    try (LogStore store = new LogStore(new MemoryDisk(), OF_BROKER)) {
      store.start();
      PartitionLog log = store.create(
          new PartitionMetadata(new TopicIdPartition(new UUID(1, 2), 0), "orders", new UUID(3, 4)));
      log.updateConfig(config);
      log.startEpoch(1);
      for (int i = 0; i < 3; i++) {
        BatchBuilder batch = new BatchBuilder(64);
        batch.add(NOW, new byte[] {1}, null, List.of());
        log.appender().appendAsLeader(log.config().inStoredForm(batch.build(), NOW), 1, NOW);
      }
      long end = log.logEndOffset();
      Cleaning.rollIfOverdue(log, end, NOW + 10);
      CleaningStatus.of(log, end, NOW + 10);
      Cleaning.begin(log, end, TimeInterval.exactly(NOW + 10), new CleaningLimits(1 << 20, bytes -> true))
          .ifPresent(cleaning -> clean(log, cleaning));
      RetentionPlan.of(log, end, NOW + 10).apply(log, end);
      log.deletion().removeRetired(NOW + 10);
      return end;
    }
  }

  private static void clean(PartitionLog log, Cleaning cleaning) {
    while (cleaning.hasNext()) {
      cleaning.swap(cleaning.next().orElseThrow());
    }
    cleaning.finish();
  }
}
