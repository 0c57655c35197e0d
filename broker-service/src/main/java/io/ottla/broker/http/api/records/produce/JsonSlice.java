package io.ottla.broker.http.api.records.produce;

import io.ottla.broker.http.api.JsonErrors;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.formats.json.JsonLimits;
import java.util.Map;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.json.JsonFactory;

/**
 * A range of a UTF-8 request body that should contain JSON. Errors report the line in the whole body. They use the code
 * INVALID_REQUEST, which is 400 in every dialect.
 *
 * @param line the line in which the range starts, counted from 1
 */
record JsonSlice(byte[] body, int from, int to, int line) {
  private static final JsonFactory VALUE_PARSERS = parsers(0);
  private static final JsonFactory ARRAY_PARSERS = parsers(1);

  @FunctionalInterface
  interface Reading {
    void read(JsonParser json);
  }

  /** Allows duplicate names in values, as the other produce endpoints do. */
  private static JsonFactory parsers(int envelope) {
    return JsonLimits.parsers(envelope).rebuild().disable(StreamReadFeature.STRICT_DUPLICATE_DETECTION).build();
  }

  static JsonSlice whole(byte[] body) {
    return new JsonSlice(body, 0, body.length, 1);
  }

  /**
   * Parses the range. The parser is positioned before the first token. It allows one more nesting level than a value
   * may have, for an array around the values.
   */
  void read(Reading reading) {
    read(ARRAY_PARSERS, reading);
  }

  private void read(JsonFactory parsers, Reading reading) {
    try (JsonParser json = parsers.createParser(ObjectReadContext.empty(), body, from, to - from)) {
      try {
        reading.read(json);
      } catch (JacksonException e) {
        TokenStreamLocation at = e.getLocation() == null ? json.currentLocation() : e.getLocation();
        int failed = line - 1 + at.getLineNr();
        throw error(ErrorCode.INVALID_REQUEST, JsonErrors.describe(e, failed, at.getColumnNr()), failed);
      }
    } catch (IllegalStateException e) {
      // The parser reads from an array, so the only remaining cause is its guard against hash collisions of names.
      throw error(ErrorCode.INVALID_REQUEST, "Malformed JSON at or after line " + line + ".", line);
    }
  }

  /** Parses a range that must be exactly one value. The reading starts at its first token and ends at its last. */
  void readValue(Reading reading) {
    read(VALUE_PARSERS, json -> {
      if (json.nextToken() == null) {
        throw error(ErrorCode.INVALID_REQUEST, "Malformed JSON at line " + line + ": a value is expected.", line);
      }
      reading.read(json);
      if (json.nextToken() != null) {
        int failed = line - 1 + json.currentTokenLocation().getLineNr();
        throw error(ErrorCode.INVALID_REQUEST, "Malformed JSON at line " + failed + ": a second value "
            + "follows.", failed);
      }
    });
  }

  /** Creates an error whose response has the field {@code line}. */
  static OttlaException error(ErrorCode code, String message, long line) {
    return new OttlaException(code, message, Map.of("line", line));
  }
}
