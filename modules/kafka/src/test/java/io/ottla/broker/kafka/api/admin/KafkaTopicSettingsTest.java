package io.ottla.broker.kafka.api.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.metadata.settings.ConfigKey;
import io.ottla.common.metadata.settings.TopicConfigs;
import java.util.List;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.junit.jupiter.api.Test;

/** Compares the catalogue with Kafka's own definitions, so that an update of the library reveals new settings. */
class KafkaTopicSettingsTest {
  @Test
  void everyTopicSettingOfKafkaExistsWithKafkasTypeAndDefault() {
    List<ConfigDef.ConfigKey> kafka =
        LogConfig.configKeys().values().stream().filter(key -> !key.internalConfig).toList();

    assertThat(kafka).hasSizeGreaterThan(30).allSatisfy(theirs -> {
      assertThat(TopicConfigs.all()).containsKey(theirs.name);
      ConfigKey ours = TopicConfigs.key(theirs.name).orElseThrow();
      String value = ConfigDef.convertToString(theirs.defaultValue, theirs.type);
      assertThat(ours.canonical(value)).as(theirs.name).contains(value);
      assertThat(ours.type().name()).as(theirs.name).isEqualTo(theirs.type.name());
      assertThat(ours.defaultValue()).as(theirs.name)
          .isEqualTo(theirs.name.equals(TopicConfigs.MIN_INSYNC_REPLICAS) ? "2" : value);
    });
  }
}
