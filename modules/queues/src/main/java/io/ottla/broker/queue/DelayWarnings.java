package io.ottla.broker.queue;

import io.ottla.broker.queue.core.DeliverAt;
import io.ottla.broker.records.produce.ProducerRecord;
import io.ottla.broker.records.produce.ProducerRecords;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.queue.QueueDefinition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;

/** Warns of records that retention may delete before a queue can deliver them. */
public final class DelayWarnings {
  private DelayWarnings() {
  }

  /** The limit for the age of a topic's records, and whether their age starts when they are appended. */
  private record Limit(long ageMs, boolean appendTime, boolean held) {
    static Limit of(MetadataImage image, TopicImage topic, boolean held) {
      return new Limit(RecordLifetime.of(image, topic, held).retentionMs(), image.settings(topic).logAppendTime(),
          held);
    }

    String consequence() {
      return " ms old when it is due. That exceeds the topic's " + RecordLifetime.retentionSettings(held)
          + ", so the record can be deleted before a queue delivers it.";
    }
  }

  /** Returns the warning for a produce request, if any. Examines no record unless the topic has queues. */
  public static List<String> ofProduce(MetadataImage image, String topic, List<ProducerRecord> records, long nowMs) {
    Limit limit = limit(image, topic);
    return limit.ageMs() == RecordLifetime.UNLIMITED ? List.of() : ofRecords(records, _ -> limit, nowMs);
  }

  /** @param topics the topic of each record */
  public static List<String> ofProduce(MetadataImage image, List<String> topics, List<ProducerRecord> records,
      long nowMs) {
    Map<String, Limit> limits = new HashMap<>();
    return image.queues().isEmpty() ? List.of()
        : ofRecords(records, index -> limits.computeIfAbsent(topics.get(index), topic -> limit(image, topic)), nowMs);
  }

  private static Limit limit(MetadataImage image, String name) {
    TopicImage topic = image.queues().isEmpty() ? null : image.topic(name).orElse(null);
    List<QueueDefinition> queues = topic == null ? List.of() : image.queuesByTopic().of(topic.id());
    return topic == null || queues.isEmpty() ? new Limit(RecordLifetime.UNLIMITED, false, true)
        : Limit.of(image, topic, queues.stream().allMatch(QueueDefinition::holdsRetention));
  }

  private static List<String> ofRecords(List<ProducerRecord> given, IntFunction<Limit> limits, long nowMs) {
    ProducerRecords records = ProducerRecords.of(given);
    for (int i = 0; i < records.size(); i++) {
      Limit limit = limits.apply(i);
      long timestamp = limit.appendTime() || records.timestamp(i) < 0 ? nowMs : records.timestamp(i);
      long ageMs = Math.max(nowMs, DeliverAt.of(records.headers(i))) - timestamp;
      if (ageMs > limit.ageMs()) {
        return List.of("Record " + i + " of the request is " + ageMs + limit.consequence());
      }
    }
    return List.of();
  }

  /** @param ageMs the highest age that a released record will have at its next delivery */
  static List<String> ofRelease(MetadataImage image, QueueDefinition queue, long ageMs) {
    return ageMs <= 0 ? List.of()
        : image.topic(queue.topicId()).map(topic -> Limit.of(image, topic, queue.holdsRetention()))
            .filter(limit -> ageMs > limit.ageMs())
            .map(limit -> List.of("A released record is at least " + ageMs + limit.consequence())).orElse(List.of());
  }
}
