package io.ottla.common.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataFixtures;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.MetadataRecord.MirrorRecord;
import io.ottla.common.metadata.mirror.Mirror;
import io.ottla.common.metadata.mirror.MirrorTopic;
import io.ottla.common.metadata.registry.RegistryMode;
import io.ottla.common.metadata.settings.TopicTyping;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeyVersionPinTest {
  private static final String KEYS = "orders-key";
  private static final ConfigResource TOPIC = ConfigResource.topic("orders");

  private final TestRegistry registry = new TestRegistry();

  @BeforeEach
  void createTopic() {
    registry.image = withTopic(MetadataLevel.RELEASE_0_5);
  }

  private static MetadataImage withTopic(int level) {
    return MetadataFixtures.next(MetadataFixtures.threeBrokersOneTopic(),
        new MetadataRecord.FeatureLevel(MetadataLevel.FEATURE, level));
  }

  private @Nullable String pinned() {
    return registry.image.configs(TOPIC).get(TopicTyping.KEY_VERSION);
  }

  @Test
  void theEntryOfTheSecondVersionPinsTheFirst() {
    registry.register(KEYS, "a");
    registry.register(KEYS, "a");
    registry.register("orders-value", "a");
    registry.register("orders-value", "b");
    assertThat(pinned()).isNull();

    assertThat(registry.register(KEYS, "b")).endsWith("/2");
    assertThat(pinned()).isEqualTo("1");
    registry.register(KEYS, "c");
    assertThat(pinned()).isEqualTo("1");
  }

  @Test
  void nothingIsPinnedBelowLevel6() {
    registry.image = withTopic(MetadataLevel.RELEASE_0_4);
    registry.register(KEYS, "a");
    assertThat(registry.register(KEYS, "b")).isEqualTo("2/2");
    assertThat(pinned()).isNull();
  }

  @ParameterizedTest
  @CsvSource({"key.schema.version,latest,latest", "key.schema.version,7,7", "key.subject.name.strategy,RECORD_NAME,"})
  void aTopicWithAVersionOrAnotherStrategyIsUnchanged(String name, String value, @Nullable String expected) {
    registry.image = MetadataFixtures.next(registry.image, new MetadataRecord.ConfigRecord(TOPIC, name, value));
    registry.register(KEYS, "a");
    registry.register(KEYS, "b");
    assertThat(pinned()).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({"MIRRORING,", "PROMOTED,1"})
  void aMirrorTopicIsPinnedOnlyAfterItsPromotion(MirrorTopic.State state, @Nullable String expected) {
    registry.image = MetadataFixtures.next(registry.image,
        new MirrorRecord.Put(new Mirror("m", "old", "c1", List.of("*"), List.of(), List.of(), List.of(), true)),
        new MirrorRecord.Topic(new MirrorTopic("m", "orders", MetadataFixtures.TOPIC, null, state, null, 9, false,
            List.of(), List.of())));
    registry.register(KEYS, "a");
    registry.register(KEYS, "b");
    assertThat(pinned()).isEqualTo(expected);
  }

  @Test
  void anImportPinsNothingAndTheNextRegistrationPinsTheLatestLiveVersion() {
    registry.mode(KEYS, RegistryMode.IMPORT, false);
    for (int version = 1; version <= 3; version++) {
      registry.importAs(KEYS, TestRegistry.schema("v" + version), version, version, null);
    }
    registry.mode(KEYS, RegistryMode.READWRITE, false);
    registry.delete(KEYS, 3);
    assertThat(pinned()).isNull();

    registry.register(KEYS, "v4");
    assertThat(pinned()).isEqualTo("2");
  }

  @Test
  void aDeletedSubjectPinsItsLastVersionUnlessItGetsThatSchemaAgain() {
    registry.register(KEYS, "a");
    registry.delete(KEYS, null);
    assertThat(registry.register(KEYS, "a")).isEqualTo("1/2");
    assertThat(pinned()).isNull();

    registry.delete(KEYS, null);
    registry.register(KEYS, "b");
    assertThat(pinned()).isEqualTo("2");
  }
}
