package io.ottla.broker.queue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ottla.broker.records.produce.ProducerRecord;
import io.ottla.common.record.Header;
import io.ottla.common.record.Record;
import io.ottla.formats.security.Digests;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The last header of a dead letter: these fields and the signature of a SHA-256 digest, as text. The digest also covers
 * the name of the dead-letter topic, the partition, the key, the value and the other headers, all of which a restore
 * preserves.
 *
 * @param queueId the queue whose key has signed the letter
 * @param serial the letter's number for the {@link io.ottla.broker.queue.core.ReplayWindow}
 * @param timestamp the timestamp of the original
 */
record LetterSignature(UUID queueId, long serial, long timestamp, Content content) {
  private static final String HEADER = DeadLetter.PREFIX + "signature";
  private static final String VERSION = "v1";
  private static final Base64.Encoder BASE64 = Base64.getUrlEncoder().withoutPadding();
  private static final int FIELDS = 6;
  private static final int MAX_BYTES = 256;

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
  ProducerRecord sign(SignatureScheme.Signer key, String topic, ProducerRecord letter) {
    List<Header> headers = new ArrayList<>(letter.headers());
    byte[] digest = digest(topic, Objects.requireNonNull(letter.partition()), letter.key(), letter.value(), headers);
    headers.add(new Header(HEADER, text(key.sign(digest)).getBytes(UTF_8)));
    return new ProducerRecord(letter.partition(), letter.timestamp(), letter.key(), letter.value(), headers);
  }

  /** @param letter the record that this signature was parsed from */
  boolean isValid(SignatureScheme.Verifier key, String topic, int partition, Record letter) {
    List<Header> headers = letter.headers();
    String text = new String(Objects.requireNonNull(headers.getLast().value()), UTF_8);
    byte[] signature;
    try {
      signature = Base64.getUrlDecoder().decode(text.substring(text.lastIndexOf(' ') + 1));
    } catch (IllegalArgumentException e) {
      return false;
    }
    // The parsers accept several spellings of a value, and only the one that was signed is valid.
    return text.equals(text(signature)) && key.verify(
        digest(topic, partition, letter.key(), letter.value(), headers.subList(0, headers.size() - 1)), signature);
  }

  private String fields() {
    return VERSION + " " + queueId + " " + serial + " " + timestamp + " " + content;
  }

  private String text(byte[] signature) {
    return fields() + " " + BASE64.encodeToString(signature);
  }

  private byte[] digest(String topic, int partition, byte @Nullable [] key, byte @Nullable [] value,
      List<Header> headers) {
    MessageDigest digest = Digests.sha256();
    update(digest, (fields() + " " + topic + " " + partition).getBytes(UTF_8));
    update(digest, key);
    update(digest, value);
    for (Header header : headers) {
      update(digest, header.key().getBytes(UTF_8));
      update(digest, header.value());
    }
    return digest.digest();
  }

  /** Prefixes each part with its length, so that no byte can move to another part. */
  private static void update(MessageDigest digest, byte @Nullable [] part) {
    digest.update(ByteBuffer.allocate(Integer.BYTES).putInt(part == null ? -1 : part.length).array());
    if (part != null) {
      digest.update(part);
    }
  }
}
