package io.ottla.broker.queue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ottla.broker.queue.core.DeadRecord;
import io.ottla.broker.queue.core.Lease;
import io.ottla.broker.records.produce.ProduceGuard;
import io.ottla.broker.records.produce.ProducerRecord;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.record.Header;
import io.ottla.common.record.Record;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The format of the records in a dead-letter topic. The header names are those of Kafka's share groups. */
final class DeadLetter {
  static final String PREFIX = "__dlq.errors.";

  private DeadLetter() {
  }

  /** The position of a dead letter's original in the queue's topic. */
  record Origin(int partition, long offset) {}

  /** @param needsKey whether the dead-letter topic is compacted, so that a record without a key must get one */
  static ProducerRecord of(QueueDefinition queue, String topic, DeadRecord dead, Origin origin, Record original,
      boolean needsKey, long nowMs) {
    List<Header> headers = new ArrayList<>(ownHeaders(original));
    headers.addAll(List.of(header("topic", topic), header("partition", origin.partition()),
        header("offset", origin.offset()), header("group", queue.name()),
        header("delivery.count", dead.deliveryCount()),
        header("cause", dead.cause())));
    if (!dead.reason().isEmpty()) {
      headers.add(header("message", dead.reason()));
    }
    byte[] key = original.key() == null && needsKey
        ? (topic + "-" + origin.partition() + "-" + origin.offset()).getBytes(UTF_8)
        : original.key();
    return new ProducerRecord(null, Math.max(nowMs, queue.createdMs()), key, original.value(), headers);
  }

  /** Returns the key of all attempts to write the letter of a death. */
  static ProduceGuard.IdempotencyKey idempotencyKey(QueueDefinition queue, Lease lease) {
    // A client's key cannot contain a space, so it never collides with this one.
    return new ProduceGuard.IdempotencyKey(
        queue.queueId() + " " + lease.partition() + " " + lease.offset() + " " + lease.holder(), 0);
  }

  private static Header header(String name, Object value) {
    return new Header(PREFIX + name, value.toString().getBytes(UTF_8));
  }

  /** Returns whether a record's headers name this queue and its topic. Any producer can write such headers. */
  static boolean names(Record record, String queue, String topic) {
    return text(record, "group").equals(queue) && text(record, "topic").equals(topic);
  }

  /** Returns the position in a record's headers, or null if there is none. */
  static @Nullable Origin origin(Record record) {
    try {
      Origin origin = new Origin(Integer.parseInt(text(record, "partition")), Long.parseLong(text(record, "offset")));
      return origin.partition() >= 0 ? origin : null;
    } catch (NumberFormatException e) {
      return null;
    }
  }

  /**
   * Returns the position that workers see for the copy in a signed letter: that of its original. After a restore,
   * another record can have that position, so the copy gets a negative offset that is derived from the letter's.
   */
  static Origin position(QueueDefinition queue, int letterPartition, Record letter) {
    return Objects.requireNonNull(LetterSignature.of(letter)).queueId().equals(queue.queueId())
        ? Objects.requireNonNull(origin(letter))
        : new Origin(letterPartition, -1 - letter.offset());
  }

  /** Returns the record that a signed letter is a copy of, with this offset. */
  static Record original(Record letter, long offset) {
    LetterSignature signature = Objects.requireNonNull(LetterSignature.of(letter));
    return new Record(offset, signature.timestamp(),
        signature.content() == LetterSignature.Content.KEY_ADDED ? null : letter.key(), letter.value(),
        ownHeaders(letter));
  }

  private static List<Header> ownHeaders(Record record) {
    return record.headers().stream().filter(header -> !header.key().startsWith(PREFIX)).toList();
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
