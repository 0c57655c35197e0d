package io.ottla.broker.registry.format;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A schema with its references resolved. Immutable and thread-safe. */
public interface ParsedSchema {
  /** Returns the text that the registry stores and compares. Parsing it gives the same canonical text again. */
  String canonicalText();

  /** Returns the canonical text with its insignificant order removed, for {@code normalize=true}. */
  String normalizedText();

  /** Returns the text for {@code format=serialized}, which differs from the canonical text only for Protobuf. */
  default String serializedText() {
    return canonicalText();
  }

  /** Returns the normalized text without the differences that {@link #layout} describes. */
  default String lookupText() {
    return normalizedText();
  }

  default PathLayout layout() {
    return PathLayout.NONE;
  }

  /** Returns the estimated heap size in bytes. */
  long weight();

  /**
   * Returns why this schema cannot read all data of another schema, or an empty list if it can.
   *
   * @param writer a schema of the same type
   * @param lenient whether the compatibility policy is {@code LENIENT}
   */
  List<Incompatibility> canRead(ParsedSchema writer, boolean lenient);

  /**
   * Returns the path of a Protobuf message, or an empty list for the other types.
   *
   * @param messageName null for the first message
   * @throws InvalidPayloadException if the schema has no such message
   */
  default List<Integer> messagePath(@Nullable String messageName) {
    if (messageName != null) {
      throw new InvalidPayloadException("", "a message name was specified, but the schema is not a Protobuf schema");
    }
    return List.of();
  }

  /**
   * Returns the codec for a message path.
   *
   * @throws InvalidPayloadException if the schema has no such message, or cannot be used for payloads
   */
  PayloadCodec codec(List<Integer> messagePath);
}
