package io.ottla.common.metadata;

import io.ottla.common.metadata.settings.KeyFormat;

/** Applies a topic's {@link KeyFormat} to the keys in requests and responses. */
public final class TopicKeys {
  private TopicKeys() {
  }

  /** Returns whether a string key is stored as text. A missing topic has the format that it gets on first use. */
  public static boolean areStoredAsText(MetadataImage image, String topic) {
    return image.topic(topic).map(known -> image.settings(known).keyFormat() == KeyFormat.TEXT)
        .orElse(image.level() >= MetadataLevel.RELEASE_0_5);
  }

  /** Returns whether the stored keys are text. The setting does not apply to keys that a schema encodes. */
  public static boolean areText(MetadataImage image, String topic) {
    return areStoredAsText(image, topic)
        && image.topic(topic).filter(known -> known.typing().key().isTyped()).isEmpty();
  }
}
