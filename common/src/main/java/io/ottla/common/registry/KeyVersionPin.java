package io.ottla.common.registry;

import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord.ConfigRecord;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.registry.Subject;
import io.ottla.common.metadata.settings.RecordPart;
import io.ottla.common.metadata.settings.SubjectNameStrategy;
import io.ottla.common.metadata.settings.TopicTyping;
import java.util.Optional;

/**
 * Pins a topic to the current version of its key subject when the subject gets another one. An encoded key contains its
 * schema's id, so the new version would move the keys to other partitions.
 */
final class KeyVersionPin {
  private static final String SUFFIX = "-" + RecordPart.KEY.label();

  private KeyVersionPin() {
  }

  /** Returns the record for the entry that adds the schema {@code nextId} to a subject, if a topic needs one. */
  static Optional<ConfigRecord> before(MetadataImage image, Subject subject, int nextId) {
    String name = subject.name();
    if (image.level() < MetadataLevel.RELEASE_0_5 || !name.endsWith(SUFFIX)) {
      return Optional.empty();
    }
    return image.topic(name.substring(0, name.length() - SUFFIX.length())).filter(topic -> needsPin(image, topic))
        .flatMap(topic -> subject.latestOrDeleted().filter(current -> current.id() != nextId)
            .map(current -> new ConfigRecord(ConfigResource.topic(topic.name()), TopicTyping.KEY_VERSION,
                Integer.toString(current.version()))));
  }

  /** A topic that is not typed counts, because a request can select the latest version. A mirror follows its source. */
  private static boolean needsPin(MetadataImage image, TopicImage topic) {
    return topic.typing().key().strategy() == SubjectNameStrategy.TOPIC_NAME
        && !image.configs(ConfigResource.topic(topic.name())).containsKey(TopicTyping.KEY_VERSION)
        && !image.isInternal(topic) && image.mirrors().mirrored(topic.id()) == null;
  }
}
