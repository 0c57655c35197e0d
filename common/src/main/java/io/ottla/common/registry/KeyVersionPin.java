package io.ottla.common.registry;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord.ConfigRecord;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.registry.Subject;
import io.ottla.common.metadata.registry.SubjectVersion;
import io.ottla.common.metadata.settings.RecordPart;
import io.ottla.common.metadata.settings.SubjectNameStrategy;
import io.ottla.common.metadata.settings.TopicTyping;
import io.ottla.common.wire.admin.DeleteSubjectRequest;
import java.util.List;
import java.util.Optional;

/**
 * Pins a topic to the current version of its key subject when the subject gets another one. An encoded key contains its
 * schema's id, so the new version would move the keys to other partitions.
 */
public final class KeyVersionPin {
  private static final String SUFFIX = "-" + RecordPart.KEY.label();

  private KeyVersionPin() {
  }

  /** Returns the record for the entry that adds the schema {@code nextId} to a subject, if a topic needs one. */
  static Optional<ConfigRecord> before(MetadataImage image, Subject subject, int nextId) {
    return unpinnedTopic(image, subject.name())
        .flatMap(topic -> subject.latestOrDeleted().filter(current -> current.id() != nextId)
            .map(current -> new ConfigRecord(ConfigResource.topic(topic.name()), TopicTyping.KEY_VERSION,
                Integer.toString(current.version()))));
  }

  /**
   * Rejects a soft deletion after which an earlier version would encode the keys of a typed topic. No pin can prevent
   * that, because a deleted version encodes nothing.
   *
   * @param version a number or {@link DeleteSubjectRequest#LATEST}
   */
  public static void requireDeletionKeepsKeys(MetadataImage image, String subject, int version) {
    if (unpinnedTopic(image, subject).filter(topic -> topic.typing().key().isTyped()).isEmpty()) {
      return;
    }
    List<SubjectVersion> live = image.registry().scope(subject).liveVersions();
    if (live.size() < 2 || (version != DeleteSubjectRequest.LATEST && version != live.getLast().version())) {
      return;
    }
    SubjectVersion previous = live.get(live.size() - 2);
    if (previous.id() != live.getLast().id()) {
      throw ErrorCode.SCHEMA_REFERENCED.exception("Version " + live.getLast().version() + " of subject '" + subject
          + "' encodes the keys of its topic. Without it, the keys get other bytes and can go to other partitions. To "
          + "accept that, first set the topic's " + TopicTyping.KEY_VERSION + " to " + previous.version() + ".");
    }
  }

  private static Optional<TopicImage> unpinnedTopic(MetadataImage image, String subject) {
    if (image.level() < MetadataLevel.RELEASE_0_5 || !subject.endsWith(SUFFIX)) {
      return Optional.empty();
    }
    return image.topic(subject.substring(0, subject.length() - SUFFIX.length()))
        .filter(topic -> needsPin(image, topic));
  }

  /** A topic that is not typed counts, because a request can select the latest version. A mirror follows its source. */
  private static boolean needsPin(MetadataImage image, TopicImage topic) {
    return topic.typing().key().strategy() == SubjectNameStrategy.TOPIC_NAME
        && !image.configs(ConfigResource.topic(topic.name())).containsKey(TopicTyping.KEY_VERSION)
        && !image.isInternal(topic) && image.mirrors().mirrored(topic.id()) == null;
  }
}
