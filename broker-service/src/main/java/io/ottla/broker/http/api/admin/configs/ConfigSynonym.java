package io.ottla.broker.http.api.admin.configs;

import io.ottla.broker.admin.ConfigEntry;
import io.ottla.broker.http.api.v3.Resources;
import io.swagger.v3.oas.annotations.media.Schema;
import java.util.List;

/** The value of a setting at one level: topic, broker, cluster or default. */
record ConfigSynonym(String name, String value, ConfigSource source) {

  /** The constants of {@link ConfigEntry.Source} that the REST API reports, as a named schema. */
  @Schema(enumAsRef = true)
  enum ConfigSource {
    DYNAMIC_TOPIC_CONFIG,
    DYNAMIC_BROKER_CONFIG,
    DYNAMIC_DEFAULT_BROKER_CONFIG,
    STATIC_BROKER_CONFIG,
    DEFAULT_CONFIG;

    static ConfigSource of(ConfigEntry.Source source) {
      return valueOf(source.name());
    }
  }

  static List<ConfigSynonym> of(ConfigEntry entry) {
    return Resources.lazily(entry.synonyms(),
        one -> new ConfigSynonym(one.name(), one.value(), ConfigSource.of(one.source())));
  }
}
