package io.ottla.broker.queue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ottla.broker.records.produce.ProducerRecord;
import io.ottla.common.record.Header;
import io.ottla.common.record.Record;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * The last header of a dead letter: these fields and an HMAC-SHA256, as text. The HMAC also covers the name of the
 * dead-letter topic, the partition, the key, the value and the other headers, all of which a restore preserves.
 *
 * @param queueId the queue whose secret has signed the letter
 * @param serial the letter's number for the {@link io.ottla.broker.queue.core.ReplayWindow}
 * @param timestamp the timestamp of the original
 */
record LetterSignature(UUID queueId, long serial, long timestamp, Content content) {
  private static final String HEADER = DeadLetter.PREFIX + "signature";
  private static final String VERSION = "v1";
  private static final String ALGORITHM = "HmacSHA256";
  private static final int FIELDS = 6;
  private static final int MAX_BYTES = 200;

  /** How a letter's key, value and headers relate to the original. The names are stored. */
  enum Content {
    COMPLETE,
    /** The original has no key, and the letter has one because its topic is compacted. */
    KEY_ADDED,
    /** The original is too large for the dead-letter topic. */
    OMITTED
  }

  /** Returns the signature of a letter without verifying it, or null if the letter has none in a known format. */
  static @Nullable LetterSignature of(Record letter) {
    Header last = letter.headers().isEmpty() ? null : letter.headers().getLast();
    if (last == null || !last.key().equals(HEADER) || last.value() == null || last.value().length > MAX_BYTES) {
      return null;
    }
    String[] fields = new String(last.value(), UTF_8).split(" ", -1);
    try {
      return fields.length != FIELDS || !fields[0].equals(VERSION) ? null
          : new LetterSignature(UUID.fromString(fields[1]), Long.parseLong(fields[2]), Long.parseLong(fields[3]),
              Content.valueOf(fields[4]));
    } catch (IllegalArgumentException e) {
      return null;
    }
  }

  /** Returns a letter with this signature. The letter must specify its partition. */
  ProducerRecord sign(String secret, String topic, ProducerRecord letter) {
    List<Header> headers = new ArrayList<>(letter.headers());
    headers.add(new Header(HEADER, value(secret, topic, Objects.requireNonNull(letter.partition()), letter.key(),
        letter.value(), letter.headers())));
    return new ProducerRecord(letter.partition(), letter.timestamp(), letter.key(), letter.value(), headers);
  }

  /** @param letter the record that this signature was parsed from */
  boolean isValid(String secret, String topic, int partition, Record letter) {
    List<Header> headers = letter.headers();
    return MessageDigest.isEqual(
        value(secret, topic, partition, letter.key(), letter.value(), headers.subList(0, headers.size() - 1)),
        headers.getLast().value());
  }

  private byte[] value(String secret, String topic, int partition, byte @Nullable [] key, byte @Nullable [] value,
      List<Header> headers) {
    String fields = VERSION + " " + queueId + " " + serial + " " + timestamp + " " + content;
    try {
      Mac mac = Mac.getInstance(ALGORITHM);
      mac.init(new SecretKeySpec(secret.getBytes(UTF_8), ALGORITHM));
      update(mac, (fields + " " + topic + " " + partition).getBytes(UTF_8));
      update(mac, key);
      update(mac, value);
      for (Header header : headers) {
        update(mac, header.key().getBytes(UTF_8));
        update(mac, header.value());
      }
      return (fields + " " + Base64.getUrlEncoder().withoutPadding().encodeToString(mac.doFinal())).getBytes(UTF_8);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java runtime has " + ALGORITHM, e);
    }
  }

  /** Prefixes each part with its length, so that no byte can move to another part. */
  private static void update(Mac mac, byte @Nullable [] part) {
    mac.update(ByteBuffer.allocate(Integer.BYTES).putInt(part == null ? -1 : part.length).array());
    if (part != null) {
      mac.update(part);
    }
  }
}
