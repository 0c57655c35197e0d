package io.ottla.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class KnownTopicsTest {
  @Test
  void aChangeOfOnlyAGroupsSettingsReachesTheCoordinators() {
    KnownTopics before = KnownTopics.none((_, _, _) -> true);
    KnownTopics after = before.after(MetadataDelta.of(before.image(), 1, 1,
        List.of(new MetadataRecord.FeatureLevel(MetadataLevel.FEATURE, MetadataLevel.RELEASE_0_4),
            new MetadataRecord.ConfigRecord(ConfigResource.group("g"), "consumer.session.timeout.ms", "50000"))));

    assertThat(after.topics().groupConfigs("g")).isEqualTo(Map.of("consumer.session.timeout.ms", "50000"));
    assertThat(after.topics().groupConfigs("other")).isEmpty();
  }

  @Test
  void aChangeOfOnlyTheClustersSettingsReachesTheCoordinators() {
    KnownTopics before = KnownTopics.none((_, _, _) -> true);
    KnownTopics after = before.after(MetadataDelta.of(before.image(), 1, 1,
        List.of(new MetadataRecord.ConfigRecord(ConfigResource.CLUSTER, "offsets.retention.minutes", "43200"))));

    assertThat(after.topics().clusterConfigs()).isEqualTo(Map.of("offsets.retention.minutes", "43200"));
  }
}
