package io.ottla.common.metadata.mirror;

import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.MetadataRecord.ConfigRecord;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.queue.QueueDefinition;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A placeholder for the retention holds of a source's queues and subscriptions, which a mirror does not copy. The topic
 * stores their number, and counts all of its records as unsettled until a restore has added that many queues after the
 * switch. The deletion of the mirror also ends the hold, because no restore is possible without the mirror.
 */
public final class AwaitedQueues {
  /** The name under which DescribeConfigs returns {@link #neededBy}, but only to a request that lists this name. */
  public static final String REPORTED = "ottla.retaining.queues";
  /** The number for a source that may have queues, but has not reported them. No restore reaches it. */
  public static final int UNKNOWN = Integer.MAX_VALUE;
  /** A topic setting that clients can neither read nor change. */
  private static final String SETTING = "ottla.awaited.queues";

  private AwaitedQueues() {
  }

  /** Returns the stored number. From the switch on, it includes the queues that the topic had at that time. */
  public static int of(MetadataImage image, String topic) {
    return Integer.parseInt(image.configs(ConfigResource.topic(topic)).getOrDefault(SETTING, "0"));
  }

  /** Returns whether the topic keeps its records for queues that do not exist in this cluster yet. */
  public static boolean areMissing(MetadataImage image, TopicImage topic) {
    int awaited = of(image, topic.name());
    MirrorImage mirrors = image.mirrors();
    return awaited > 0 && (mirrors.mirrored(topic.id()) != null
        || (holders(image, topic).size() < awaited && mirrors.all().keySet().stream()
            .map(mirror -> mirrors.topicsOf(mirror).get(topic.name()))
            .anyMatch(state -> state != null && state.topicId().equals(topic.id()))));
  }

  /** Returns the number of queues that a copy of the topic must await. The topic may itself be a copy. */
  public static int neededBy(MetadataImage image, TopicImage topic) {
    return Math.max(holders(image, topic).size(), areMissing(image, topic) ? of(image, topic.name()) : 0);
  }

  /** Returns the records that store a number. */
  public static List<MetadataRecord> recordsOf(MetadataImage image, String topic, int count) {
    return count == of(image, topic) ? List.of()
        : List.of(new ConfigRecord(ConfigResource.topic(topic), SETTING, count > 0 ? Integer.toString(count) : null));
  }

  /** Returns the records of a switch, which keep the topic's local queues from being counted as restored ones. */
  public static List<MetadataRecord> recordsOfSwitch(MetadataImage image, TopicImage topic) {
    long awaited = of(image, topic.name());
    return awaited == 0 ? List.of()
        : recordsOf(image, topic.name(), Math.clamp(awaited + holders(image, topic).size(), 0, UNKNOWN));
  }

  /** Returns the records that end the holds that a queue completes, so that no later deletion resumes them. */
  public static List<MetadataRecord> recordsOfQueue(MetadataImage image, QueueDefinition queue) {
    Optional<TopicImage> deadLetters = Optional.ofNullable(queue.settings().deadLetterTopic()).flatMap(image::topic);
    return Stream.concat(image.topic(queue.topicId()).stream(), deadLetters.stream())
        .filter(topic -> queue.holdsRetention() && image.mirrors().mirrored(topic.id()) == null)
        .filter(topic -> of(image, topic.name()) <= 1
            + holders(image, topic).stream().filter(other -> !other.queueId().equals(queue.queueId())).count())
        .flatMap(topic -> recordsOf(image, topic.name(), 0).stream()).toList();
  }

  /** Returns the local queues for which the topic's retention and compaction wait. */
  public static List<QueueDefinition> holders(MetadataImage image, TopicImage topic) {
    return image.queuesByTopic().using(topic.id(), topic.name()).stream().filter(QueueDefinition::holdsRetention)
        .toList();
  }
}
