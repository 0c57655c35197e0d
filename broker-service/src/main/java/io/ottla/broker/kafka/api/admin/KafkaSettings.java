package io.ottla.broker.kafka.api.admin;

import io.ottla.broker.admin.ConfigEntry;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;

/** Translates settings between Kafka's protocol and Ottla's catalogue. */
final class KafkaSettings {
  /** Kafka's topic settings for features that Ottla lacks, each with the value that disables the feature. */
  private static final Map<String, String> DISABLED = Map.of("remote.storage.enable", "false",
      "remote.log.copy.disable", "false", "remote.log.delete.on.disable", "false", "local.retention.ms", "-2",
      "local.retention.bytes", "-2", "leader.replication.throttled.replicas", "",
      "follower.replication.throttled.replicas", "");
  /** Kafka's topic settings that affect neither the records that clients read nor how long they are retained. */
  private static final Set<String> IRRELEVANT = Set.of("message.format.version", "message.downconversion.enable",
      "compression.gzip.level", "compression.lz4.level", "compression.zstd.level");

  private KafkaSettings() {
  }

  /**
   * Returns whether a topic setting is accepted but not stored. Tools that copy a topic from Apache Kafka send such
   * settings.
   */
  static boolean isIgnored(String name, String value) {
    return IRRELEVANT.contains(name) || value.strip().equalsIgnoreCase(DISABLED.get(name));
  }

  static byte source(ConfigEntry.Source source) {
    return (switch (source) {
      case DYNAMIC_TOPIC_CONFIG -> ConfigSource.TOPIC_CONFIG;
      case DYNAMIC_BROKER_CONFIG -> ConfigSource.DYNAMIC_BROKER_CONFIG;
      case DYNAMIC_DEFAULT_BROKER_CONFIG -> ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG;
      case STATIC_BROKER_CONFIG -> ConfigSource.STATIC_BROKER_CONFIG;
      case DEFAULT_CONFIG -> ConfigSource.DEFAULT_CONFIG;
    }).id();
  }
}
