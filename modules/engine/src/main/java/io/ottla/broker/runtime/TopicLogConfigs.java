package io.ottla.broker.runtime;

import io.ottla.broker.log.Compaction;
import io.ottla.broker.log.LogConfig;
import io.ottla.broker.log.Retention;
import io.ottla.broker.log.guard.GuardLimits;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.remote.RemoteTopic;
import io.ottla.common.metadata.settings.ConfigValue;
import io.ottla.common.metadata.settings.TopicConfigs;
import io.ottla.common.metadata.settings.TopicSettings;
import io.ottla.common.record.AppendLimits;
import io.ottla.common.record.Compression;
import io.ottla.common.record.Expansion;
import io.ottla.common.record.TimestampRules;
import org.jspecify.annotations.Nullable;

/** Converts a topic's settings to the {@link LogConfig} of its logs. Thread-safe. */
final class TopicLogConfigs {
  private final LogConfig defaults;
  /** Caches the last result, because the partitions of a topic are configured consecutively. */
  private volatile @Nullable CachedConfig last;

  private record CachedConfig(TopicImage topic, MetadataImage image, LogConfig config) {}

  /**
   * @param defaults the log configuration from the broker's own settings
   */
  TopicLogConfigs(LogConfig defaults) {
    this.defaults = defaults;
  }

  /** Returns the effective configuration for the logs of a topic. */
  @SuppressWarnings("ReferenceEquality") // the cache is keyed by identity
  LogConfig configOf(TopicImage topic, MetadataImage image) {
    CachedConfig known = last;
    if (known == null || known.topic() != topic || known.image() != image) {
      known = new CachedConfig(topic, image, read(topic, image));
      last = known;
    }
    return known.config();
  }

  private LogConfig read(TopicImage topic, MetadataImage image) {
    TopicSettings settings = image.settings(topic);
    LogConfig config = configOf(settings,
        ownOr(defaults.segmentBytes(), settings.segmentBytes(), topic, image,
            TopicConfigs.SEGMENT_BYTES),
        ownOr(defaults.indexIntervalBytes(), settings.indexIntervalBytes(), topic, image,
            TopicConfigs.INDEX_INTERVAL_BYTES));
    boolean explicit =
        image.topicConfig(topic, TopicConfigs.IDEMPOTENCY_MAX_KEYS).source() != ConfigValue.Source.DEFAULT;
    GuardLimits limits = config.guardLimits();
    config = config.withGuardLimits(new GuardLimits(limits.windowMs(), limits.maxKeys(), explicit));
    if (image.mirrors().mirrored(topic.id()) != null) { // the log start follows the source
      config = config.withRetention(new Retention(-1, -1, settings.fileDeleteDelayMs()));
    }
    RemoteTopic remote = image.remote().topic(topic.id());
    return remote == null || remote.kind() != RemoteTopic.Kind.TIERED ? config
        : config.tiered(settings.localRetentionMs(), settings.localRetentionBytes());
  }

  /** Returns {@code effective} if the topic or the cluster overrides the setting, else this broker's default. */
  private static int ownOr(int brokerDefault, int effective, TopicImage topic, MetadataImage image, String name) {
    return image.topicConfig(topic, name).source() == ConfigValue.Source.DEFAULT ? brokerDefault : effective;
  }

  static LogConfig configOf(TopicSettings settings, int segmentBytes, int indexIntervalBytes) {
    TimestampRules times = new TimestampRules(settings.logAppendTime(), settings.timestampBeforeMaxMs(),
        settings.timestampAfterMaxMs());
    int maxUncompressedBytes = Math.max(Expansion.USUAL_BYTES, settings.maxMessageBytes());
    return new LogConfig(segmentBytes, indexIntervalBytes,
        new AppendLimits(settings.maxMessageBytes(), times, settings.compacts(), maxUncompressedBytes),
        settings.segmentMs(),
        settings.segmentIndexBytes(), retentionOf(settings),
        Compression.ofTopicSetting(settings.compressionType()).orElse(null), compactionOf(settings),
        settings.segmentJitterMs(), new LogConfig.FlushPolicy(settings.flushMessages(), settings.flushMs()))
        .withGuardLimits(new GuardLimits(settings.idempotencyWindowMs(), settings.idempotencyMaxKeys()));
  }

  private static @Nullable Compaction compactionOf(TopicSettings settings) {
    return settings.compacts()
        ? new Compaction(settings.minCleanableDirtyRatio(), settings.deleteRetentionMs(), settings.minCompactionLagMs(),
            settings.maxCompactionLagMs())
        : null;
  }

  private static Retention retentionOf(TopicSettings settings) {
    return new Retention(settings.deletes() ? settings.retentionMs() : -1,
        settings.deletes() ? settings.retentionBytes() : -1, settings.fileDeleteDelayMs());
  }
}
