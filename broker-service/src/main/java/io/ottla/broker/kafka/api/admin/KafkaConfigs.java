package io.ottla.broker.kafka.api.admin;

import io.ottla.broker.admin.ConfigEntry;
import io.ottla.common.metadata.settings.ConfigKey;
import java.util.Optional;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;

/** Translates settings between Kafka's protocol and Ottla's catalogue. */
final class KafkaConfigs {
  private KafkaConfigs() {
  }

  /**
   * Returns whether a valid value is dropped, because the setting has no effect and the cluster's metadata level is too
   * low to store it. Tools that copy topics from Apache Kafka send such settings, and must work during an upgrade.
   */
  static boolean isDropped(Optional<ConfigKey> key, String value, int level) {
    return key.filter(known -> known.level() > level && known.withoutEffect() != null)
        .flatMap(known -> known.canonical(value)).isPresent();
  }

  /** Returns whether the value would throttle replication. */
  static boolean isThrottle(String name, String value) {
    return name.contains(".replication.throttled.") && !value.isBlank();
  }

  static byte source(ConfigEntry.Source source) {
    return (switch (source) {
      case DYNAMIC_TOPIC_CONFIG -> ConfigSource.TOPIC_CONFIG;
      case DYNAMIC_GROUP_CONFIG -> ConfigSource.GROUP_CONFIG;
      case DYNAMIC_BROKER_CONFIG -> ConfigSource.DYNAMIC_BROKER_CONFIG;
      case DYNAMIC_DEFAULT_BROKER_CONFIG -> ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG;
      case STATIC_BROKER_CONFIG -> ConfigSource.STATIC_BROKER_CONFIG;
      case DEFAULT_CONFIG -> ConfigSource.DEFAULT_CONFIG;
    }).id();
  }
}
