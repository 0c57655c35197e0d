package io.ottla.broker.queue;

import io.ottla.broker.queue.core.DeliverAt;
import io.ottla.broker.records.produce.ProducerRecord;
import io.ottla.broker.records.produce.ProducerRecords;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.queue.QueueDefinition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;

/** Detects the delays after which retention may delete a record before a queue can deliver it. */
public final class DelayLimits {
  private DelayLimits() {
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

  /**
   * Checks the delayed records of a produce request. Examines no record unless the topic has queues.
   *
   * @throws OttlaException RECORD_EXPIRED if retention may delete a record before it is due
   */
  public static void check(MetadataImage image, String topic, List<ProducerRecord> records, long nowMs) {
    Limit limit = limit(image, topic);
    if (limit.ageMs() != RecordLifetime.UNLIMITED) {
      check(records, _ -> limit, nowMs);
    }
  }

  /** @param topics the topic of each record */
  public static void check(MetadataImage image, List<String> topics, List<ProducerRecord> records, long nowMs) {
    if (!image.queues().isEmpty()) {
      Map<String, Limit> limits = new HashMap<>();
      check(records, index -> limits.computeIfAbsent(topics.get(index), topic -> limit(image, topic)), nowMs);
    }
  }

  private static Limit limit(MetadataImage image, String name) {
    TopicImage topic = image.queues().isEmpty() ? null : image.topic(name).orElse(null);
    List<QueueDefinition> queues = topic == null ? List.of() : image.queuesByTopic().of(topic.id());
    return topic == null || queues.isEmpty() ? new Limit(RecordLifetime.UNLIMITED, false, true)
        : Limit.of(image, topic, queues.stream().allMatch(QueueDefinition::holdsRetention));
  }

  private static void check(List<ProducerRecord> given, IntFunction<Limit> limits, long nowMs) {
    ProducerRecords records = ProducerRecords.of(given);
    for (int i = 0; i < records.size(); i++) {
      Limit limit = limits.apply(i);
      long timestamp = limit.appendTime() || records.timestamp(i) < 0 ? nowMs : records.timestamp(i);
      long dueMs = DeliverAt.of(records.headers(i));
      if (dueMs > nowMs && dueMs - timestamp > limit.ageMs()) {
        throw ErrorCode.RECORD_EXPIRED.exception("Record " + i + " of the request is " + (dueMs - timestamp)
            + limit.consequence() + " No record was written. Shorten the delay, or raise retention.ms.");
      }
    }
  }

  /** @param ageMs the highest age that a released record will have at its next delivery */
  static List<String> ofRelease(MetadataImage image, QueueDefinition queue, long ageMs) {
    return ageMs <= 0 ? List.of()
        : image.topic(queue.topicId()).map(topic -> Limit.of(image, topic, queue.holdsRetention()))
            .filter(limit -> ageMs > limit.ageMs())
            .map(limit -> List.of("A released record is at least " + ageMs + limit.consequence())).orElse(List.of());
  }
}
