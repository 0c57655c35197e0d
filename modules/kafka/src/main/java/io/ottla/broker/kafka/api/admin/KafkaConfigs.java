package io.ottla.broker.kafka.api.admin;

import io.ottla.broker.admin.ConfigEntry;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.ThrottleRate;
import io.ottla.common.metadata.settings.BrokerConfigs;
import io.ottla.common.metadata.settings.ConfigKey;
import io.ottla.common.metadata.settings.RemoteConfigs;
import io.ottla.common.metadata.settings.ThrottleConfigs;
import io.ottla.common.wire.admin.AlterTopicConfigsRequest.Change;
import java.util.Optional;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;

/** Translates settings between Kafka's protocol and Ottla's catalogue. */
final class KafkaConfigs {
  private KafkaConfigs() {
  }

  /**
   * Returns whether a valid value is dropped, because the value has no effect and the cluster's metadata level is too
   * low to store it. Tools that copy topics from Apache Kafka send such settings, and must work during an upgrade.
   */
  static boolean isDropped(Optional<ConfigKey> key, String value, int level) {
    return key.filter(known -> known.level() > level).flatMap(known -> known.canonical(value)
        .filter(canonical -> known.withoutEffect() != null || RemoteConfigs.isDefault(known, canonical))).isPresent();
  }

  /** Rejects one of Kafka's throttle settings where it cannot take effect. A deletion is always accepted. */
  static void checkThrottle(MetadataImage image, ConfigResource resource, Change change) {
    String name = change.name();
    String value = change.value();
    if (value == null || value.isBlank() || !name.contains(".replication.throttled.")) {
      return;
    }
    if (!ThrottleRate.isSupported(image)) {
      throw ErrorCode.INVALID_CONFIG.exception("Cannot set " + name + ": replication throttles require metadata level "
          + ThrottleConfigs.RATE.level() + ". Run `ottla features upgrade`, or run kafka-reassign-partitions without "
          + "--throttle.");
    }
    if (resource.type() == ConfigResource.Type.CLUSTER && BrokerConfigs.key(name).isPresent()) {
      throw ErrorCode.INVALID_CONFIG.exception("Cannot set " + name + " for the whole cluster. Specify a broker, or "
          + "set " + ThrottleConfigs.RATE.name() + ".");
    }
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
