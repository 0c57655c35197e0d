package io.ottla.controller.control;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.settings.KeyFormat;
import io.ottla.common.metadata.settings.TopicConfigs;
import java.util.Map;

/** Gives a new topic its {@link KeyFormat}, and keeps later changes of settings from moving its keys. */
final class KeyFormatControl {
  private static final String NAME = TopicConfigs.KEY_FORMAT;

  private KeyFormatControl() {
  }

  /**
   * Completes a new topic's settings. Below level 6, every topic has JSON keys, and stores no value.
   *
   * @param restored whether the settings are those of a stored topic, which has JSON keys if it has no value
   */
  static void prepareCreation(MetadataImage image, Map<String, String> configs, boolean restored) {
    if (image.level() >= MetadataLevel.RELEASE_0_5) {
      configs.putIfAbsent(NAME, (restored ? KeyFormat.JSON : KeyFormat.TEXT).value());
    } else if (KeyFormat.TEXT.value().equals(configs.remove(NAME))) {
      throw ErrorCode.UNSUPPORTED_LEVEL.exception(NAME + "=text requires " + MetadataLevel.FEATURE + " "
          + MetadataLevel.RELEASE_0_5 + ", but the cluster has " + image.level()
          + ". To raise the level, run: ottla features upgrade.");
    }
  }

  /**
   * Undoes a reset of the format in a topic's wanted settings, and rejects another format.
   *
   * @param byMirror whether the value is that of the topic's source, whose producers have written all its keys
   */
  static void prepareChange(MetadataImage image, TopicImage topic, Map<String, String> wanted, boolean byMirror) {
    String current = image.settings(topic).keyFormat().value();
    if (wanted.getOrDefault(NAME, current).equals(current)) {
      wanted.compute(NAME, (_, _) -> image.configs(ConfigResource.topic(topic.name())).get(NAME));
    } else if (!byMirror || image.level() < MetadataLevel.RELEASE_0_5) {
      throw ErrorCode.INVALID_CONFIG.exception("Topic '" + topic.name() + "' has " + NAME + "=" + current
          + ", which cannot be changed, because its keys would move to other partitions. Create another topic with "
          + NAME + "=" + wanted.get(NAME) + ".");
    }
  }
}
