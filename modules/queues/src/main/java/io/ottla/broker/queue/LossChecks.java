package io.ottla.broker.queue;

import io.ottla.broker.records.filter.RecordFilter;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.TopicKeys;
import io.ottla.common.metadata.queue.QueueDefinition;
import org.jspecify.annotations.Nullable;

/**
 * Rejects new settings with which a queue would silently lose records or change their keys. Settings that a queue
 * already has, or had at the time of its backup, are accepted.
 */
final class LossChecks {
  private LossChecks() {
  }

  /** @param current null if the request creates the queue */
  static void require(MetadataImage image, TopicImage topic, @Nullable QueueDefinition current, QueueDefinition next) {
    if (current == null && next.start().equals(QueueDefinition.RESTORE)) {
      return;
    }
    String filter = next.settings().filter();
    if (filter != null && (current == null || !filter.equals(current.settings().filter()))) {
      RecordFilter.parse(filter).requireQuotedText();
    }
    if (losesDeadLetters(image, next) && (current == null || !losesDeadLetters(image, current))) {
      throw ErrorCode.INCOMPLETE_REQUEST.exception("The retries of the " + next.kind().label() + " outlast the topic's "
          + RecordLifetime.retentionSettings(true) + ", so a failing record would be deleted before it reaches the "
          + "dead-letter topic. Raise one of these settings, or choose fewer or shorter retries.");
    }
    String deadLetters = next.settings().deadLetterTopic();
    if (deadLetters != null && (current == null || !deadLetters.equals(current.settings().deadLetterTopic()))
        && hasQuotedKeys(image, topic) && TopicKeys.areText(image, deadLetters)) {
      throw ErrorCode.INCOMPLETE_REQUEST.exception("Topic " + topic.name() + " has key.format=json, but the "
          + "dead-letter topic " + deadLetters + " has key.format=text, so its consumers would take the quotes for a "
          + "part of each key. Use a dead-letter topic that was created with key.format=json.");
    }
  }

  /** The opposite case is harmless, because the auto format returns a text key of a JSON topic with its encoding. */
  private static boolean hasQuotedKeys(MetadataImage image, TopicImage topic) {
    return !TopicKeys.areStoredAsText(image, topic.name()) && !topic.typing().key().isTyped();
  }

  private static boolean losesDeadLetters(MetadataImage image, QueueDefinition queue) {
    return queue.settings().deadLetterTopic() != null && LossRisk.of(image, queue).contains(LossRisk.SCHEDULE);
  }
}
