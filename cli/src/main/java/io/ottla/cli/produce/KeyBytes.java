package io.ottla.cli.produce;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.node.TextNode;
import io.ottla.cli.terminal.Json;
import io.ottla.formats.json.JsonKey;
import io.ottla.formats.json.Utf8;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/** How a key is serialized to bytes, which determines its partition. Each constant matches a REST API format. */
public enum KeyBytes {
  /** As in the REST API's JSON format: a string key includes its quotes. */
  JSON,
  /** As in the REST API's text format: a string key has no quotes. */
  TEXT;

  /** Serializes the JSON value at the parser's current token as a key. */
  byte[] of(JsonParser parser) throws IOException {
    if (this == JSON || parser.currentToken() != JsonToken.VALUE_STRING)
      return JsonKey.read(parser);
    byte[] text = Utf8.encode(parser.getText());
    return text == null ? JsonKey.read(parser) : text;
  }

  /** Serializes a plain-text key. */
  byte[] of(byte[] text) {
    if (this == TEXT)
      return text;
    try {
      return JsonKey.of(Json.mapper().writeValueAsBytes(new TextNode(new String(text, StandardCharsets.UTF_8))));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
