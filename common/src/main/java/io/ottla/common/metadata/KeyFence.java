package io.ottla.common.metadata;

import io.ottla.common.metadata.MetadataRecord.ConfigRecord;
import io.ottla.common.metadata.registry.Subject;
import io.ottla.common.metadata.settings.TopicTyping;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A fencing token for a request with an idempotency key whose partitions depend on the encoding of its record keys. A
 * leader rejects the request if the encoding has changed since, because a retry may already have used the new one.
 *
 * @param metadataIndex the index of an image with which the keys have their encoding
 * @param subject the subject of the keys' schema, or null if the keys are not encoded
 */
public record KeyFence(long metadataIndex, @Nullable String subject) {
  /** A topic setting that clients can neither read nor change. */
  private static final String SETTING = "ottla.key.encoding.changed";

  /**
   * Returns the fence of keys that are not encoded. Only the key settings can move them, so a leader need not have any
   * later entry of the image.
   */
  public static KeyFence ofPlainKeys(MetadataImage image, TopicImage topic) {
    return new KeyFence(settingsChangedAt(image, topic), null);
  }

  /** Returns the record for the entry that gives a topic a new typing, if that changes the encoding of its keys. */
  public static Optional<ConfigRecord> recordOfChange(MetadataImage image, TopicImage topic, TopicTyping next) {
    TopicTyping.Rule before = topic.typing().key();
    boolean same = before.isTyped() == next.key().isTyped() && before.strategy() == next.key().strategy()
        && Objects.equals(topic.typing().keyVersion(), next.keyVersion());
    return same ? Optional.empty()
        : Optional.of(new ConfigRecord(ConfigResource.topic(topic.name()), SETTING, Long.toString(image.index() + 1)));
  }

  /** Returns the index of the last entry that changed the key settings of a topic, or 0 if none has. */
  public static long settingsChangedAt(MetadataImage image, TopicImage topic) {
    String stored = image.configs(ConfigResource.topic(topic.name())).get(SETTING);
    return stored == null ? 0 : Long.parseLong(stored);
  }

  /** Returns an upper bound on the index of the last entry that changed the encoding of the keys. */
  public long changedAt(MetadataImage image, TopicImage topic) {
    return Math.max(settingsChangedAt(image, topic),
        subject == null ? 0 : image.registry().subject(subject).map(Subject::revision).orElse(image.index()));
  }

  public boolean isOutdated(MetadataImage image, TopicImage topic) {
    return image.index() > metadataIndex && changedAt(image, topic) > metadataIndex;
  }
}
