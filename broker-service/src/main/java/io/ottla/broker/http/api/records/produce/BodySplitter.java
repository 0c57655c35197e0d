package io.ottla.broker.http.api.records.produce;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.formats.json.JsonLimits;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.exc.StreamConstraintsException;

/**
 * Splits a request body into the byte ranges of its records. The splitter copies nothing: it removes the white space
 * from JSON values in place. It is a pure function of the body.
 */
final class BodySplitter {
  private BodySplitter() {
  }

  /** Receives the records of a body in order. */
  @FunctionalInterface
  interface Sink {
    /** Receives the range from {@code from}, inclusive, to {@code to}, exclusive, which starts in this line. */
    void accept(int from, int to, int line);
  }

  /**
   * Passes each record of the body to the sink. A body that is split as JSON must be valid UTF-8.
   *
   * @throws OttlaException INVALID_REQUEST with {@code line} if the JSON is malformed
   */
  static void split(byte[] body, BodyFormat.Split split, Sink sink) {
    switch (split) {
      case NONE -> sink.accept(0, body.length, 1);
      case LINES -> lines(body, '\n', sink);
      case JSON_LINES -> jsonLines(body, sink);
      case JSON_VALUES -> JsonSlice.whole(body).read(json -> values(json, body, sink));
      case JSON_ARRAY -> JsonSlice.whole(body).read(json -> array(json, body, sink));
    }
  }

  /** Passes each part of the body that should be a record to the sink. Neither validates nor modifies the body. */
  static void splitUnchecked(byte[] body, BodyFormat.Split split, Sink sink) {
    switch (split) {
      case NONE, LINES -> split(body, split, sink);
      case JSON_LINES -> nonBlankLines(body, sink);
      case JSON_VALUES, JSON_ARRAY -> LenientJsonSplitter.split(body, sink);
    }
  }

  private static void lines(byte[] body, char terminator, Sink sink) {
    int line = 1;
    for (int from = 0; from < body.length; line++) {
      int end = indexOf(body, terminator, from);
      int to = end > from && body[end - 1] == '\r' ? end - 1 : end;
      if (to > from) {
        sink.accept(from, to, line);
      }
      from = end + 1;
    }
  }

  /** Returns the index of the next occurrence of a character, or the length of the body if there is none. */
  static int indexOf(byte[] body, char wanted, int from) {
    int at = from;
    while (at < body.length && body[at] != wanted) {
      at++;
    }
    return at;
  }

  private static void jsonLines(byte[] body, Sink sink) {
    nonBlankLines(body, (start, end, line) -> {
      requireValue(new JsonSlice(body, start, end, line));
      sink.accept(skipBlanks(body, start, end), trimBlanks(body, start, end), line);
    });
  }

  private static void nonBlankLines(byte[] body, Sink sink) {
    // In a body without any line feed, carriage returns end the lines, as in classic Mac OS.
    lines(body, indexOf(body, '\n', 0) < body.length ? '\n' : '\r', (start, end, line) -> {
      if (skipBlanks(body, start, end) < end) {
        sink.accept(start, end, line);
      }
    });
  }

  private static void requireValue(JsonSlice line) {
    try {
      line.readValue(JsonParser::skipChildren);
    } catch (OttlaException e) {
      throw new OttlaException(e.code(), e.getMessage() + " In NDJSON, each line must be one complete value; send "
          + "other JSON with Content-Type: application/json.", e.details());
    }
  }

  /** Returns the index of the first byte in the range that is not JSON white space, or {@code to}. */
  static int skipBlanks(byte[] body, int from, int to) {
    int at = from;
    while (at < to && isBlank(body[at])) {
      at++;
    }
    return at;
  }

  /** Returns the end of the range without its trailing JSON white space. */
  static int trimBlanks(byte[] body, int from, int to) {
    int end = to;
    while (end > from && isBlank(body[end - 1])) {
      end--;
    }
    return end;
  }

  static boolean isBlank(byte b) {
    return b == ' ' || b == '\t' || b == '\r' || b == '\n';
  }

  private static void values(JsonParser json, byte[] body, Sink sink) {
    for (JsonToken token = json.nextToken(); token != null; token = json.nextToken()) {
      if (token == JsonToken.START_ARRAY) {
        elements(json, body, sink);
      } else {
        value(json, body, sink);
      }
    }
  }

  private static void array(JsonParser json, byte[] body, Sink sink) {
    JsonToken first = json.nextToken();
    if (first == JsonToken.START_ARRAY) {
      elements(json, body, sink);
    }
    if (first != null && (first != JsonToken.START_ARRAY || json.nextToken() != null)) {
      throw JsonSlice.error(ErrorCode.INVALID_REQUEST, "A batch of CloudEvents must be one JSON array.",
          json.currentTokenLocation().getLineNr());
    }
  }

  private static void elements(JsonParser json, byte[] body, Sink sink) {
    while (json.nextToken() != JsonToken.END_ARRAY) {
      value(json, body, sink);
    }
  }

  /** Validates and compacts the value at the current token. The parser has passed all bytes that are modified. */
  private static void value(JsonParser json, byte[] body, Sink sink) {
    var start = json.currentTokenLocation();
    int from = (int) start.getByteOffset();
    int to;
    if (json.currentToken().isStructStart()) {
      skipChildren(json);
      to = CompactJson.compactInPlace(body, from);
    } else if (json.currentToken() == JsonToken.VALUE_STRING) {
      json.finishToken();
      to = CompactJson.endOfString(body, from) + 1;
    } else {
      to = from + json.getStringLength();
    }
    sink.accept(from, to, start.getLineNr());
  }

  /** Skips an object or array and limits its depth. The parser's own limit includes an optional array around it. */
  private static void skipChildren(JsonParser json) {
    for (int depth = 1; depth > 0;) {
      JsonToken token = json.nextToken(); // throws if the input ends inside the value
      if (token.isStructEnd()) {
        depth--;
      } else if (token.isStructStart() && ++depth > JsonLimits.MAX_DEPTH) {
        throw new StreamConstraintsException("The value is nested too deeply.");
      }
    }
  }
}
