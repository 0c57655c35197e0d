package io.ottla.cli.consume;

import io.ottla.cli.client.AutoFormat;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** The result of a broker's attempt to decode a key or a value. */
sealed interface Decoding {
  /** The key or value is JSON that was decoded with this schema, and with this message if it is Protobuf. */
  record Decoded(int schemaId, @Nullable String message) implements Decoding {}

  /** The key or value has its stored bytes. */
  record Failed(String error) implements Decoding {}

  /** Returns the result for the {@code key} or the {@code value}, or null if the broker made no attempt. */
  static @Nullable Decoding of(JsonNode record, String part) {
    if (AutoFormat.isDecoded(record, part))
      return new Decoded(record.path(part + "_schema_id").asInt(), record.path(part + "_message").stringValue(null));
    JsonNode error = record.path(part + "_decode_error");
    return error.isString() ? new Failed(error.asString()) : null;
  }
}
