package io.ottla.broker.kafka.api.admin;

import io.ottla.broker.admin.ConfigEntry;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.settings.BrokerConfigs;
import io.ottla.common.metadata.settings.ThrottleConfigs;
import io.ottla.common.wire.admin.AlterTopicConfigsRequest.Change;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;

/** Translates settings between Kafka's protocol and Ottla's catalogue. */
final class KafkaConfigs {
  private KafkaConfigs() {
  }

  /** Rejects one of Kafka's throttle settings where it cannot take effect. A deletion is always accepted. */
  static void checkThrottle(ConfigResource resource, Change change) {
    String name = change.name();
    String value = change.value();
    if (value == null || value.isBlank() || !name.contains(".replication.throttled.")) {
      return;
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
