package io.ottla.formats.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.ottla.formats.text.Utf8;
import java.io.IOException;

/** How stored bytes are shown to people so that nothing is lost: as the JSON they are, as text, or as base64. */
public enum StoredAs {
  /** One JSON value on one line; stands as it is. */
  JSON,
  /** Other text in UTF-8: a string, marked as text. */
  TEXT,
  /** Anything else: a string of base64, marked so. */
  BASE64;

  private static final JsonFactory PARSERS = JsonLimits.parsers(0);

  /** Looks at a key or a value. */
  public static StoredAs of(byte[] stored) {
    return of(stored, 0, stored.length);
  }

  /** Looks at a key or a value that is a part of an array. */
  public static StoredAs of(byte[] stored, int from, int to) {
    if (Utf8.invalidAt(stored, from, to) >= 0) {
      return BASE64;
    }
    return isOneLineOfJson(stored, from, to) ? JSON : TEXT;
  }

  /** What marks a shown key or value in {@code key_encoding} and {@code value_encoding}; JSON carries no mark. */
  public String encoding() {
    return this == BASE64 ? "base64" : this == TEXT ? "text" : "json";
  }

  /**
   * JSON null is excluded, which could not be told from a record without value; so is JSON in blanks, which would be
   * lost.
   */
  private static boolean isOneLineOfJson(byte[] stored, int from, int to) {
    if (from == to || isBlank(stored[from]) || isBlank(stored[to - 1])) {
      return false;
    }
    for (int i = from; i < to; i++) {
      byte b = stored[i];
      if (b == '\n' || b == '\r') {
        return false;
      }
    }
    boolean json = JsonSyntax.of(stored, from, to) != JsonSyntax.OTHER;
    if (!json || stored[from] == '"') {
      return json;
    }
    try (JsonParser parser = PARSERS.createParser(stored, from, to - from)) {
      if (parser.nextToken() == JsonToken.VALUE_NULL) {
        return false;
      }
      parser.skipChildren();
      parser.finishToken();
      return parser.nextToken() == null;
    } catch (IOException | IllegalStateException e) {
      // not JSON, or more names that collide than the parser puts up with
      return false;
    }
  }

  private static boolean isBlank(byte b) {
    return b == ' ' || b == '\t' || b == '\n' || b == '\r';
  }
}
