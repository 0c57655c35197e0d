package io.ottla.common.config;

import jakarta.validation.constraints.Positive;
import java.util.List;
import java.util.Objects;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.bind.Name;

// @formatter:off: as in NodeConfig
/** The settings of the Kafka listeners. */
public record KafkaSettings(
    @Name("connections.max.idle.ms") @DefaultValue("600000") @Positive(message = "must be between 1 and 2147483647")
    @Doc("The time in milliseconds without a request after which a Kafka listener closes a connection.")
    int maxIdleMs,
    @Name("kafka.api.max.versions") @DefaultValue
    @Doc("The highest version that the Kafka listeners offer for an API, as `Fetch:11,Metadata:9,...`. Use it to work "
        + "around a client that implements a version incorrectly. By default, all supported versions are offered.")
    List<String> maxVersions) {
  // @formatter:on

  /** Drops empty list elements. */
  public KafkaSettings {
    maxVersions = maxVersions.stream().filter(Objects::nonNull).toList();
  }

  /** Checks the syntax. The listener, which knows the APIs, checks the names and versions. */
  void check() {
    for (String entry : maxVersions) {
      if (!entry.matches("\\w+:\\d{1,4}")) {
        throw new ConfigException(
            "kafka.api.max.versions=" + entry + " must be the name of an API and a version, such as Fetch:11");
      }
    }
  }
}
