package io.ottla.controller.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord.FeatureLevel;
import io.ottla.common.metadata.mirror.Mirror;
import io.ottla.common.metadata.settings.KeyFormat;
import io.ottla.common.wire.admin.MirrorRequest;
import io.ottla.common.wire.admin.UpdateFeaturesRequest;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class KeyFormatControlTest {
  private final RemoteCluster on = new RemoteCluster();

  private KeyFormat format(String topic) {
    return on.image().settings(on.image().topic(topic).orElseThrow()).keyFormat();
  }

  private Map<String, String> stored(String topic) {
    return on.image().configs(ConfigResource.topic(topic));
  }

  private void startAtLevel5() {
    on.cluster.startFrom(MetadataDelta.apply(MetadataImage.EMPTY, 1, 1,
        List.of(new FeatureLevel(MetadataLevel.FEATURE, MetadataLevel.RELEASE_0_4))));
    on.join(1, null);
    on.join(2, null);
  }

  @Test
  void aNewTopicHasTextKeysUnlessItAsksForJson() {
    on.create("plain");
    on.create("quoted", "key.format=json");
    assertThat(format("plain")).isEqualTo(KeyFormat.TEXT);
    assertThat(format("quoted")).isEqualTo(KeyFormat.JSON);
  }

  @Test
  void noChangeOfSettingsAltersTheFormat() {
    on.create("t");
    on.alter("t", "key.format", "retention.ms=5");
    on.alter("t", "key.format=text");
    assertThatThrownBy(() -> on.alter("t", "key.format=json")).hasMessageContaining("cannot be changed");
    assertThatThrownBy(() -> on.alterCluster("key.format=json")).hasMessageContaining("key.format");
    assertThat(stored("t")).containsEntry("key.format", "text").containsEntry("retention.ms", "5");
  }

  /** A node of 0.4.0 would ignore a stored format, and place the keys differently. */
  @Test
  void level5StoresNoFormatAndItsTopicsKeepJsonKeysAtLevel6() {
    startAtLevel5();
    on.create("old");
    on.create("copied", "key.format=json");
    on.alter("old", "key.format=json");
    assertThatThrownBy(() -> on.create("t", "key.format=text")).hasMessageContaining("ottla features upgrade");
    assertThat(stored("old")).doesNotContainKey("key.format");
    assertThat(stored("copied")).doesNotContainKey("key.format");

    on.send(new UpdateFeaturesRequest(MetadataLevel.RELEASE_0_5, false, List.of()));
    on.create("new");
    assertThatThrownBy(() -> on.alter("old", "key.format=text")).hasMessageContaining("cannot be changed");
    assertThat(format("old")).isEqualTo(KeyFormat.JSON);
    assertThat(format("new")).isEqualTo(KeyFormat.TEXT);
  }

  @Test
  void aMirrorTopicFollowsTheFormatOfItsSource() {
    on.send(new MirrorRequest.Put(new Mirror("m", "old", "source", List.of("t"), List.of(), List.of(), List.of(),
        false)));
    on.send(new MirrorRequest.Sync("m", "t", null, null, 1, Map.of("key.format", "json"), 7));
    assertThat(format("t")).isEqualTo(KeyFormat.JSON);

    UUID id = on.image().topic("t").orElseThrow().id();
    on.send(new MirrorRequest.Sync("m", "t", id, null, 1, Map.of("key.format", "text"), 7));
    assertThat(format("t")).isEqualTo(KeyFormat.TEXT);
  }
}
