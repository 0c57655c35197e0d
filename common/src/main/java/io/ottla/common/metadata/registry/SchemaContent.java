package io.ottla.common.metadata.registry;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.ottla.formats.security.Digests;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Everything that a schema id identifies.
 *
 * @param text the canonical text
 * @param metadata the client's {@code metadata} object as canonical JSON text, or null if there is none
 */
public record SchemaContent(SchemaType type, String text, List<SchemaReference> references,
    @Nullable String metadata) {
  private static final int CHUNK_CHARACTERS = 1_024;

  public SchemaContent {
    requireNonNull(type, "type");
    requireNonNull(text, "text");
    references = List.copyOf(references);
  }

  /** Computes the hash of all components. Image digests include it, so its input must not change. */
  public Fingerprint fingerprint() {
    MessageDigest hash = Digests.sha256();
    update(hash, type.name());
    update(hash, text);
    update(hash, references.size());
    for (SchemaReference reference : references) {
      update(hash, reference.name());
      update(hash, reference.subject());
      update(hash, reference.version());
    }
    if (metadata != null) {
      update(hash, metadata);
    }
    ByteBuffer words = ByteBuffer.wrap(hash.digest());
    return new Fingerprint(words.getLong(), words.getLong(), words.getLong(), words.getLong());
  }

  /** Computes the guid of a new schema: the MD5 of the text, the references and any metadata. */
  public UUID guid() {
    MessageDigest hash = Digests.of("MD5");
    hash.update(text.getBytes(UTF_8));
    for (SchemaReference reference : references) {
      hash.update(reference.name().getBytes(UTF_8));
      hash.update(reference.subject().getBytes(UTF_8));
      update(hash, reference.version());
    }
    if (metadata != null) {
      hash.update(metadata.getBytes(UTF_8));
    }
    ByteBuffer words = ByteBuffer.wrap(hash.digest());
    return new UUID(words.getLong(), words.getLong());
  }

  /** Omits the text, which may be large. */
  @Override
  public String toString() {
    return type + " schema of " + text.length() + " characters with " + references.size() + " references";
  }

  /** Hashes UTF-16 code units, because the UTF-8 encoder replaces all unpaired surrogates by the same character. */
  private static void update(MessageDigest hash, String text) {
    update(hash, text.length());
    byte[] chunk = new byte[Character.BYTES * Math.min(text.length(), CHUNK_CHARACTERS)];
    for (int start = 0; start < text.length(); start += CHUNK_CHARACTERS) {
      int end = Math.min(text.length(), start + CHUNK_CHARACTERS);
      ByteBuffer.wrap(chunk).asCharBuffer().put(text, start, end);
      hash.update(chunk, 0, Character.BYTES * (end - start));
    }
  }

  private static void update(MessageDigest hash, int number) {
    hash.update(ByteBuffer.allocate(Integer.BYTES).putInt(number).array());
  }
}
