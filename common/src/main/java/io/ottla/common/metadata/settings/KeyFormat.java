package io.ottla.common.metadata.settings;

import io.ottla.common.metadata.MetadataLevel;
import java.util.Locale;

/**
 * The values of {@link TopicConfigs#KEY_FORMAT}, which determines the bytes of a key that a client sends as a JSON
 * string. Because these bytes select the partition, a topic keeps the format with which it was created.
 */
public enum KeyFormat {
  /** The string's UTF-8 bytes, as Kafka's {@code StringSerializer} stores them. */
  TEXT,
  /** The string's JSON text, with quotes. */
  JSON;

  /** Returns the format of a topic that is created without one at the given metadata level. */
  public static KeyFormat ofNewTopic(int level) {
    return level >= MetadataLevel.RELEASE_0_5 ? TEXT : JSON;
  }

  /** Returns the value of the setting. */
  public String value() {
    return name().toLowerCase(Locale.ROOT);
  }
}
