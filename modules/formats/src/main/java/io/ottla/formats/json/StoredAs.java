package io.ottla.formats.json;

import io.ottla.formats.text.ByteScan;
import io.ottla.formats.text.Utf8;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/** The lossless representation in which a stored key or value is displayed: as JSON, as text or as Base64. */
public enum StoredAs {
  /** A single JSON value, which is displayed unchanged. */
  JSON,
  /** Any other UTF-8 text, which is displayed as a string and marked as text. */
  TEXT,
  /** Any other bytes, which are displayed as a Base64 string and marked as such. */
  BASE64;

  private static final JsonFactory PARSERS = JsonLimits.parsers(0);

  public static StoredAs of(byte[] stored) {
    return of(stored, 0, stored.length);
  }

  public static StoredAs of(byte[] stored, int from, int to) {
    if (Utf8.invalidAt(stored, from, to) >= 0) {
      return BASE64;
    }
    return isOneLineOfJson(stored, from, to) ? JSON : TEXT;
  }

  /** Like {@link #of}, but JSON may have any white space. For readers that need the value, not its exact bytes. */
  public static StoredAs ignoringWhiteSpace(byte[] stored, int from, int to) {
    if (Utf8.invalidAt(stored, from, to) >= 0) {
      return BASE64;
    }
    int start = from;
    while (start < to && isBlank(stored[start])) {
      start++;
    }
    return start < to && isJson(stored, start, to) ? JSON : TEXT;
  }

  /** Returns the value for {@code key_encoding} or {@code value_encoding}. Callers omit these fields for JSON. */
  public String encoding() {
    return this == BASE64 ? "base64" : this == TEXT ? "text" : "json";
  }

  /**
   * Returns whether the bytes are one JSON value on one line. Excludes JSON null, which could not be distinguished from
   * a record without a value, and JSON with surrounding white space, which would be lost.
   */
  private static boolean isOneLineOfJson(byte[] stored, int from, int to) {
    if (from == to || isBlank(stored[from]) || isBlank(stored[to - 1])) {
      return false;
    }
    for (int i = ByteScan.control(stored, from, to); i < to; i = ByteScan.control(stored, i + 1, to)) {
      if (stored[i] == '\n' || stored[i] == '\r') {
        return false;
      }
    }
    return isJson(stored, from, to);
  }

  /** Returns whether the bytes, which do not start with white space, are one JSON value other than null. */
  private static boolean isJson(byte[] stored, int from, int to) {
    StrictCheck strict = new StrictCheck();
    JsonSyntax syntax = JsonSyntax.of(stored, from, to, strict);
    if (syntax == JsonSyntax.OTHER || stored[from] == 'n') {
      return false;
    }
    return (syntax == JsonSyntax.VALUE && strict.hasPassed()) || parses(stored, from, to);
  }

  private static boolean parses(byte[] stored, int from, int to) {
    try (JsonParser parser = PARSERS.createParser(ObjectReadContext.empty(), stored, from, to - from)) {
      parser.nextToken();
      parser.skipChildren();
      parser.finishToken();
      return parser.nextToken() == null;
    } catch (JacksonException | IllegalStateException e) {
      // The bytes are not JSON, or have more hash collisions between names than the parser tolerates.
      return false;
    }
  }

  private static boolean isBlank(byte b) {
    return b == ' ' || b == '\t' || b == '\n' || b == '\r';
  }
}
