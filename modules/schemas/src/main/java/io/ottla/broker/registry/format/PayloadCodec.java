package io.ottla.broker.registry.format;

import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Validates the payloads of one schema, and converts them from and to JSON. A payload has no {@link WireFormat} prefix.
 * Thread-safe.
 *
 * <p>Each method calls {@link PayloadBudget#startValue}, leaves the position of its input unchanged, and appends to its
 * output. It throws {@link InvalidPayloadException} for an invalid value, and the exceptions of the budget if the whole
 * request exceeds a limit. After a failure, the caller truncates the output.
 */
public interface PayloadCodec {
  /** Returns the name for the subject name strategies, or null if the schema has none. */
  @Nullable
  String recordName();

  /** Returns a few warnings about declarations that are valid, but give values a meaning that is rarely intended. */
  default List<String> warnings() {
    return List.of();
  }

  /** Checks that the payload decodes completely, with no bytes left over. */
  void validate(ByteBuffer payload, PayloadBudget budget);

  /** Converts one JSON value in UTF-8 to a payload. */
  void encode(ByteBuffer json, JsonMapping mapping, PayloadOutput out, PayloadBudget budget);

  /** Converts a payload to one JSON value in UTF-8, without line breaks. */
  void decode(ByteBuffer payload, JsonMapping mapping, PayloadOutput out, PayloadBudget budget);
}
