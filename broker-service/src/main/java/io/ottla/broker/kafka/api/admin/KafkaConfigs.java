package io.ottla.broker.kafka.api.admin;

import io.ottla.broker.admin.ConfigEntry;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.settings.BrokerConfigs;
import io.ottla.common.metadata.settings.ClusterConfigs;
import io.ottla.common.metadata.settings.ConfigKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType;

/** Translates settings between Kafka's protocol and Ottla's catalogue. */
final class KafkaConfigs {
  /** Kafka's topic settings for features that Ottla lacks, each with the value that disables the feature. */
  private static final Map<String, String> DISABLED = Map.of("remote.storage.enable", "false",
      "remote.log.copy.disable", "false", "remote.log.delete.on.disable", "false", "local.retention.ms", "-2",
      "local.retention.bytes", "-2", "leader.replication.throttled.replicas", "",
      "follower.replication.throttled.replicas", "");
  /** Kafka's topic settings that affect neither the records that clients read nor how long they are retained. */
  private static final Set<String> IRRELEVANT = Set.of("message.format.version", "message.downconversion.enable",
      "compression.gzip.level", "compression.lz4.level", "compression.zstd.level");

  /** The types of the cluster and broker settings that are not defaults of topic settings, unless they are STRING. */
  private static final Map<String, ConfigType> TYPES = Map.ofEntries(
      Map.entry(ClusterConfigs.AUTO_CREATE_TOPICS, ConfigType.BOOLEAN),
      Map.entry("delete.topic.enable", ConfigType.BOOLEAN), Map.entry(BrokerConfigs.DECOMMISSION, ConfigType.BOOLEAN),
      Map.entry("node.id", ConfigType.INT), Map.entry("broker.id", ConfigType.INT),
      Map.entry(ClusterConfigs.NUM_PARTITIONS, ConfigType.INT),
      Map.entry(ClusterConfigs.DEFAULT_REPLICATION_FACTOR, ConfigType.INT),
      Map.entry(ClusterConfigs.OFFSETS_TOPIC_NUM_PARTITIONS, ConfigType.INT),
      Map.entry(ClusterConfigs.OFFSETS_TOPIC_REPLICATION_FACTOR, ConfigType.SHORT),
      Map.entry(ClusterConfigs.OFFSETS_RETENTION_MINUTES, ConfigType.INT),
      Map.entry(ClusterConfigs.GROUP_CONSUMER_SESSION_TIMEOUT_MS, ConfigType.INT),
      Map.entry(ClusterConfigs.CONSUMER_INSTANCE_TIMEOUT_MS, ConfigType.INT));

  private KafkaConfigs() {
  }

  /**
   * Returns whether a topic setting is accepted but not stored. Tools that copy a topic from Apache Kafka send such
   * settings.
   */
  static boolean isIgnored(String name, String value) {
    return IRRELEVANT.contains(name) || value.strip().equalsIgnoreCase(DISABLED.get(name));
  }

  /** Returns whether the value would throttle replication. */
  static boolean isThrottle(String name, String value) {
    return name.contains(".replication.throttled.") && !value.isBlank();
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

  static byte type(Optional<ConfigKey> key, String name) {
    return key.map(known -> ConfigType.valueOf(known.type().name())).orElse(TYPES.getOrDefault(name, ConfigType.STRING))
        .id();
  }

  /**
   * Returns the broker settings that Ottla lacks but that consoles read to decide which features to offer. This broker
   * serves at least the request versions of Kafka 2.8.
   */
  static List<ConfigEntry> constants(ConfigResource resource) {
    return resource.type() == ConfigResource.Type.BROKER
        ? List.of(constant("broker.id", resource.name()), constant("delete.topic.enable", "true"),
            constant("inter.broker.protocol.version", "2.8"))
        : List.of();
  }

  private static ConfigEntry constant(String name, String value) {
    ConfigEntry.Source source = ConfigEntry.Source.STATIC_BROKER_CONFIG;
    return new ConfigEntry(name, value, source, false, true, List.of(new ConfigEntry.Synonym(name, value, source)),
        null);
  }
}
