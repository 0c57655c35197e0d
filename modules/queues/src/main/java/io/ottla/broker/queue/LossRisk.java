package io.ottla.broker.queue;

import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.QueueSettings;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/** A combination of the settings of a queue and of its topics with which the queue is likely to lose records. */
enum LossRisk {
  SCHEDULE("The retry schedule of %s outlasts the topic's retention.ms plus retention.queue.grace.ms, so a failing "
      + "record can be deleted before its last delivery. Raise one of these settings."),
  COMPACTED_TOPIC("Compaction does not wait long enough for %s, so an unsettled record can be replaced by a later "
      + "record with the same key. Raise retention.queue.grace.ms, and keep max.compaction.lag.ms above it."),
  NO_HOLD("Retention and compaction do not wait for %s, so they can remove unsettled records. A PUT of a queue makes "
      + "them wait."),
  COMPACTED_DEAD_LETTERS("The dead-letter topic of %s is compacted, so a dead letter can be replaced by a later one "
      + "with the same key. Set that topic's cleanup.policy to delete.");

  private final String message;

  LossRisk(String message) {
    this.message = message;
  }

  /** @param queues the affected queues, such as "queue jobs" */
  String message(String queues) {
    return message.replace("%s", queues);
  }

  static Set<LossRisk> of(MetadataImage image, QueueDefinition queue) {
    Set<LossRisk> risks = EnumSet.noneOf(LossRisk.class);
    QueueSettings settings = queue.settings();
    long scheduleMs = scheduleMs(settings);
    boolean held = queue.holdsRetention();
    image.topic(queue.topicId()).map(topic -> RecordLifetime.of(image, topic, held)).ifPresent(lifetime -> {
      if (scheduleMs > lifetime.retentionMs()) {
        risks.add(held ? SCHEDULE : NO_HOLD);
      }
      if (lifetime.cutByMaxLag() || lifetime.compactionMs() < Math.max(scheduleMs, settings.leaseMs())) {
        risks.add(held ? COMPACTED_TOPIC : NO_HOLD);
      }
    });
    Optional<TopicImage> letters = Optional.ofNullable(settings.deadLetterTopic()).flatMap(image::topic);
    if (letters.filter(topic -> image.settings(topic).compacts()).isPresent()) {
      risks.add(COMPACTED_DEAD_LETTERS);
    }
    return risks;
  }

  /**
   * Returns for how long a failing record must be kept. Without a dead-letter topic, the highest number of deliveries
   * means that the queue retries a record for as long as it can, so each wait counts only once.
   */
  private static long scheduleMs(QueueSettings settings) {
    boolean openEnded = settings.deadLetterTopic() == null && settings.maxDeliveries() == QueueSettings.MAX_DELIVERIES;
    int waits = openEnded ? settings.retryDelaysMs().size() : settings.maxDeliveries() - 1;
    return IntStream.rangeClosed(1, waits).mapToLong(settings::retryDelayMs).sum();
  }
}
