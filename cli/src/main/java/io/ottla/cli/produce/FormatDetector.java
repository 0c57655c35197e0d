package io.ottla.cli.produce;

import io.ottla.formats.json.JsonLimits;
import java.util.HashSet;
import java.util.Set;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/**
 * Detects the input format from the start of the input. The input is JSON only if it starts with an object or an array.
 * Any other first line means text, because a line of text can also be a number or a quoted string.
 */
final class FormatDetector {
  private static final JsonFactory PARSERS = JsonLimits.parsers(0);
  private static final Set<String> OF_EVERY_RECORD = Set.of("topic", "partition", "offset", "key", "value");
  private static final Set<String> OF_SOME_RECORDS = Set.of("timestamp", "headers", "key_encoding", "value_encoding",
      "key_schema_id", "value_schema_id", "key_message", "value_message", "key_decode_error", "value_decode_error");
  private final byte[] head;
  private final boolean whole;
  private final int start;
  private final int lineEnd;
  private boolean decoded;

  /**
   * @param whole whether {@code head}, the first bytes of the input, is the entire input
   */
  FormatDetector(byte[] head, boolean whole) {
    this.head = head;
    this.whole = whole;
    this.start = skipWhitespace(0);
    this.lineEnd = lineEnd(start);
  }

  InputFormat format() throws BadLine {
    if (start == head.length)
      return InputFormat.TEXT;
    if (!beginsJson(start)) {
      rejectCommentBeforeJson();
      return InputFormat.TEXT;
    }
    return switch (value(start, lineEnd)) {
      case WHOLE -> isRecord() ? InputFormat.RECORD : InputFormat.JSON;
      case STARTED -> overSeveralLines();
      case NONE -> InputFormat.TEXT;
    };
  }

  /** Returns whether {@link #format} has found a first record that {@code consume} decoded with a schema. */
  boolean isDecoded() {
    return decoded;
  }

  /** Returns whether the input is one line with an array of objects, which the user may have meant as many records. */
  boolean isOnlyAnArrayOfObjects() {
    if (!whole || start == head.length || head[start] != '[' || skipWhitespace(lineEnd) < head.length)
      return false;
    try (JsonParser parser = PARSERS.createParser(ObjectReadContext.empty(), head, start, lineEnd - start)) {
      parser.nextToken();
      return parser.nextToken() == JsonToken.START_OBJECT;
    }
  }

  private InputFormat overSeveralLines() throws BadLine {
    if (lineEnd == head.length)
      return whole ? InputFormat.TEXT : InputFormat.JSON;
    if (value(start, head.length) == Found.NONE)
      return InputFormat.TEXT;
    if (head[start] == '[')
      throw new BadLine(number(start), "it starts a JSON array that spans several lines",
          "use --input array for one record per element, or --input json for one record with the whole array");
    return InputFormat.JSON;
  }

  private enum Found {
    /** The range contains exactly one JSON value. */
    WHOLE,
    /** The range starts with a JSON value that may continue beyond the range or end before the range does. */
    STARTED,
    NONE
  }

  private Found value(int from, int to) {
    try (JsonParser parser = PARSERS.createParser(ObjectReadContext.empty(), head, from, to - from)) {
      parser.nextToken();
      parser.skipChildren();
      // If more text follows the value on the same line, as in "[1] first", the line is plain text.
      return to == head.length && to != lineEnd ? Found.STARTED : parser.nextToken() == null ? Found.WHOLE : Found.NONE;
    } catch (JacksonException e) {
      return JsonValues.isIncomplete(e) ? Found.STARTED : Found.NONE;
    }
  }

  private boolean isRecord() {
    Set<String> names = new HashSet<>();
    try (JsonParser parser = PARSERS.createParser(ObjectReadContext.empty(), head, start, lineEnd - start)) {
      if (parser.nextToken() != JsonToken.START_OBJECT)
        return false;
      while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
        names.add(parser.currentName());
        parser.nextToken();
        parser.skipChildren();
      }
    }
    decoded = names.contains("key_schema_id") || names.contains("value_schema_id");
    boolean all = names.containsAll(OF_EVERY_RECORD);
    names.removeAll(OF_EVERY_RECORD);
    return all && OF_SOME_RECORDS.containsAll(names);
  }

  /**
   * Rejects JSON input that starts with a comment or a Markdown code fence. Such input would otherwise be treated as
   * text, and the following lines would get no JSON validation and no key.
   */
  private void rejectCommentBeforeJson() throws BadLine {
    int next = skipWhitespace(lineEnd);
    boolean foreign = begins("//") || begins("#") || begins("```");
    if (foreign && next < head.length && beginsJson(next) && value(next, lineEnd(next)) == Found.WHOLE)
      throw new BadLine(number(start), "it is not JSON, but the lines below it are",
          "remove the line, or use --input text to send every line unchanged");
  }

  private boolean beginsJson(int at) {
    return head[at] == '{' || head[at] == '[';
  }

  private boolean begins(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (start + i >= head.length || head[start + i] != text.charAt(i))
        return false;
    }
    return true;
  }

  private int skipWhitespace(int from) {
    int i = from;
    while (i < head.length && (head[i] == ' ' || head[i] == '\t' || head[i] == '\r' || head[i] == '\n')) {
      i++;
    }
    return i;
  }

  private int lineEnd(int from) {
    int i = from;
    while (i < head.length && head[i] != '\r' && head[i] != '\n') {
      i++;
    }
    return i;
  }

  private long number(int at) {
    return lineNumber(head, at);
  }

  /** Returns the 1-based number of the line that contains the byte at the given index. */
  static long lineNumber(byte[] text, int at) {
    long line = 1;
    for (int i = 0; i < at; i++) {
      if (text[i] == '\n' || (text[i] == '\r' && text[i + 1] != '\n'))
        line++;
    }
    return line;
  }
}
