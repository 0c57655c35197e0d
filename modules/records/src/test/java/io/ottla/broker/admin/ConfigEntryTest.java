package io.ottla.broker.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord.ConfigRecord;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigEntryTest {
  /** Backups and checkpoints copy this list. */
  @ParameterizedTest
  @ValueSource(strings = {"share.retention.hold.enable", "unnamed.client.retry.order.enable"})
  void theStoredValueOfARemovedSettingIsNotListed(String name) {
    MetadataImage image = MetadataDelta.apply(MetadataImage.EMPTY, 1, 1, List.of(
        new ConfigRecord(ConfigResource.CLUSTER, name, "true"),
        new ConfigRecord(ConfigResource.CLUSTER, "durability", "sync")));

    assertThat(ConfigEntry.ofCluster(image)).extracting(ConfigEntry::name).contains("durability").doesNotContain(name);
  }
}
