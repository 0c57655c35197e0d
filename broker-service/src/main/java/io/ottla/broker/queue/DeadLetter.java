package io.ottla.broker.queue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ottla.broker.queue.core.DeadRecord;
import io.ottla.broker.queue.core.Lease;
import io.ottla.broker.records.produce.ProducerRecord;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.record.Header;
import io.ottla.common.record.Record;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The format of the records in a dead-letter topic. The header names are those of Kafka's share groups. */
final class DeadLetter {
  private static final String PREFIX = "__dlq.errors.";

  private DeadLetter() {
  }

  /** The position of a dead letter's original in the queue's topic. */
  record Origin(int partition, long offset) {}

  /** @param needsKey whether the dead-letter topic is compacted, so that a record without a key must get one */
  static ProducerRecord of(QueueDefinition queue, String topic, DeadRecord dead, Record original, boolean needsKey,
      long nowMs) {
    Lease lease = dead.lease();
    List<Header> headers =
        new ArrayList<>(original.headers().stream().filter(header -> !header.key().startsWith(PREFIX)).toList());
    headers.addAll(List.of(header("topic", topic), header("partition", lease.partition()),
        header("offset", lease.offset()), header("group", queue.name()), header("delivery.count", dead.deliveryCount()),
        header("cause", dead.cause())));
    if (!dead.reason().isEmpty()) {
      headers.add(header("message", dead.reason()));
    }
    byte[] key = original.key() == null && needsKey
        ? (topic + "-" + lease.partition() + "-" + lease.offset()).getBytes(UTF_8)
        : original.key();
    return new ProducerRecord(null, Math.max(nowMs, queue.createdMs()), key, original.value(), headers);
  }

  private static Header header(String name, Object value) {
    return new Header(PREFIX + name, value.toString().getBytes(UTF_8));
  }

  /** Returns the origin of a record, or null unless it is a dead letter of this queue rather than of a predecessor. */
  static @Nullable Origin origin(Record record, QueueDefinition queue, TopicImage topic) {
    if (record.timestamp() < queue.createdMs() || !text(record, "group").equals(queue.name())
        || !text(record, "topic").equals(topic.name())) {
      return null;
    }
    try {
      Origin origin = new Origin(Integer.parseInt(text(record, "partition")), Long.parseLong(text(record, "offset")));
      return origin.offset() >= 0 && topic.partition(origin.partition()).isPresent() ? origin : null;
    } catch (NumberFormatException e) {
      return null;
    }
  }

  private static String text(Record record, String name) {
    for (Header header : record.headers().reversed()) {
      if (header.value() != null && header.key().equals(PREFIX + name)) {
        return new String(header.value(), UTF_8);
      }
    }
    return "";
  }
}
