package io.ottla.common.metadata.registry;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

/** The fixed limits of the registry, and the sizes that count towards {@code schema.registry.max.bytes}. */
public final class RegistryLimits {
  /** The limit for the text and the metadata of one schema, in UTF-8. */
  public static final int MAX_SCHEMA_BYTES = 1024 * 1024;
  /** The limit for the direct and indirect references of one schema. */
  public static final int MAX_REFERENCES = 200;
  /** The limit for the live and soft-deleted versions of one subject. */
  public static final int MAX_VERSIONS = 10_000;
  /** The highest id to which an import may raise the counter. About 147 million ids remain for new schemas. */
  public static final int MAX_IMPORTED_ID = 2_000_000_000;
  /**
   * The highest value to which a client may set the counter. It is above {@link #MAX_IMPORTED_ID}, so that a restore
   * can reserve the ids that were assigned after such an import. About 47 million ids remain.
   */
  public static final int MAX_NEXT_ID = 2_100_000_000;

  /** The approximate heap of a schema's objects and index entries, without its strings. */
  private static final int SCHEMA_OVERHEAD = 512;
  /** The same for a subject, a version or a reference. */
  private static final int ITEM_OVERHEAD = 128;

  private RegistryLimits() {
  }

  /** Returns the size that {@link #MAX_SCHEMA_BYTES} limits. */
  public static long schemaBytes(SchemaContent content) {
    return utf8Bytes(content.text()) + utf8Bytes(requireNonNullElse(content.metadata(), ""));
  }

  static long cost(SchemaContent content) {
    long bytes = SCHEMA_OVERHEAD + cost(content.text()) + cost(requireNonNullElse(content.metadata(), ""));
    for (SchemaReference reference : content.references()) {
      bytes += 2 * ITEM_OVERHEAD + cost(reference.name()) + cost(reference.subject());
    }
    return bytes;
  }

  static long cost(Subject subject) {
    return subject.isEmpty() || subject.name().equals(Subject.GLOBAL) ? 0
        : cost(subject.name()) + ITEM_OVERHEAD * (1L + subject.versions().size());
  }

  /** Returns the size in UTF-8 or on the heap, whichever is larger. One wide character doubles a string's heap. */
  private static long cost(String text) {
    return Math.max(utf8Bytes(text), text.chars().anyMatch(c -> c > 0xFF) ? 2L * text.length() : 0);
  }

  private static long utf8Bytes(String text) {
    return text.getBytes(UTF_8).length;
  }
}
