package io.ottla.cli.produce;

import io.ottla.cli.terminal.Json;
import io.ottla.formats.json.JsonKey;
import io.ottla.formats.json.Utf8;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.node.StringNode;

/** How a key is serialized to bytes, which determines its partition. Each constant matches a REST API format. */
public enum KeyBytes {
  /** As in the REST API's JSON format: a string key includes its quotes. */
  JSON,
  /** As in the REST API's text format: a string key has no quotes. */
  TEXT;

  /** Serializes the JSON value at the parser's current token as a key. */
  byte[] of(JsonParser parser) {
    if (this == JSON || parser.currentToken() != JsonToken.VALUE_STRING)
      return JsonKey.read(parser);
    byte[] text = Utf8.encode(parser.getString());
    return text == null ? JsonKey.read(parser) : text;
  }

  /** Serializes a plain-text key. */
  byte[] of(byte[] text) {
    if (this == TEXT)
      return text;
    try {
      return JsonKey.of(Json.mapper().writeValueAsBytes(new StringNode(new String(text, StandardCharsets.UTF_8))));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
