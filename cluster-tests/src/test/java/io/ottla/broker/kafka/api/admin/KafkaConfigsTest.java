package io.ottla.broker.kafka.api.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.settings.TopicConfigs;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KafkaConfigsTest {
  @ParameterizedTest
  @CsvSource({"remote.storage.enable,false,true", "remote.log.copy.disable,FALSE,true", "local.retention.ms,-2,1",
      "remote.log.delete.on.disable,false,true", "local.retention.bytes,-2,1"})
  void anOlderMetadataLevelIgnoresOnlyTheDefaultsOfTieredStorage(String name, String unused, String used) {
    assertThat(KafkaConfigs.isDropped(TopicConfigs.key(name), unused, MetadataLevel.KAFKA_PROTOCOL)).isTrue();
    assertThat(KafkaConfigs.isDropped(TopicConfigs.key(name), used, MetadataLevel.KAFKA_PROTOCOL)).isFalse();
    assertThat(KafkaConfigs.isDropped(TopicConfigs.key(name), unused, MetadataLevel.RELEASE_0_3)).isFalse();
  }
}
