package io.ottla.cli.produce;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.io.JsonEOFException;
import io.ottla.formats.json.JsonLimits;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;

/**
 * Tells by how a text begins what it is. JSON is what begins with an object or an array; any other first line makes it
 * text, as a line of text may well be a number or have quotes.
 */
final class Recognition {
  private static final JsonFactory PARSERS = JsonLimits.parsers(0);
  private static final Set<String> OF_EVERY_RECORD = Set.of("topic", "partition", "offset", "key", "value");
  private static final Set<String> OF_SOME_RECORDS = Set.of("timestamp", "headers", "key_encoding", "value_encoding");
  private final byte[] head;
  private final boolean whole;
  private final int start;
  private final int lineEnd;

  /** @param whole whether nothing comes after this head */
  Recognition(byte[] head, boolean whole) {
    this.head = head;
    this.whole = whole;
    this.start = behindBlanks(0);
    this.lineEnd = lineEnd(start);
  }

  /** The format of a text about which the user says nothing. */
  InputFormat format() throws IOException, BadLine {
    if (start == head.length)
      return InputFormat.TEXT;
    if (!beginsJson(start)) {
      refuseForeignFirstLine();
      return InputFormat.TEXT;
    }
    return switch (value(start, lineEnd)) {
      case WHOLE -> isRecord() ? InputFormat.RECORD : InputFormat.JSON;
      case BEGUN -> overSeveralLines();
      case NONE -> InputFormat.TEXT;
    };
  }

  /** Whether the text is one line, which is an array of objects: a person may have meant the objects. */
  boolean isOnlyAnArrayOfObjects() throws IOException {
    if (!whole || start == head.length || head[start] != '[' || behindBlanks(lineEnd) < head.length)
      return false;
    try (JsonParser parser = PARSERS.createParser(head, start, lineEnd - start)) {
      parser.nextToken();
      return parser.nextToken() == JsonToken.START_OBJECT;
    }
  }

  private InputFormat overSeveralLines() throws IOException, BadLine {
    if (lineEnd == head.length)
      return whole ? InputFormat.TEXT : InputFormat.JSON;
    if (value(start, head.length) == Found.NONE)
      return InputFormat.TEXT;
    if (head[start] == '[')
      throw new BadLine(number(start), "a JSON array begins in it that goes over several lines",
          "--input array makes a record of each element, --input json one of the whole array");
    return InputFormat.JSON;
  }

  private enum Found {
    /** The range is one value. */
    WHOLE,
    /** It begins with one that goes over its end, or that ends before it. */
    BEGUN,
    NONE
  }

  private Found value(int from, int to) throws IOException {
    try (JsonParser parser = PARSERS.createParser(head, from, to - from)) {
      parser.nextToken();
      parser.skipChildren();
      // More behind it on the same line makes it text, e.g. "[1] first".
      return to == head.length && to != lineEnd ? Found.BEGUN : parser.nextToken() == null ? Found.WHOLE : Found.NONE;
    } catch (JsonEOFException e) {
      return Found.BEGUN;
    } catch (com.fasterxml.jackson.core.JsonProcessingException e) {
      return Found.NONE;
    }
  }

  private boolean isRecord() throws IOException {
    Set<String> names = new HashSet<>();
    try (JsonParser parser = PARSERS.createParser(head, start, lineEnd - start)) {
      if (parser.nextToken() != JsonToken.START_OBJECT)
        return false;
      while (parser.nextToken() == JsonToken.FIELD_NAME) {
        names.add(parser.currentName());
        parser.nextToken();
        parser.skipChildren();
      }
    }
    boolean all = names.containsAll(OF_EVERY_RECORD);
    names.removeAll(OF_EVERY_RECORD);
    return all && OF_SOME_RECORDS.containsAll(names);
  }

  /** A comment or the fence of a code block above JSON: as text, every line below would lose its check and its key. */
  private void refuseForeignFirstLine() throws IOException, BadLine {
    int next = behindBlanks(lineEnd);
    boolean foreign = begins("//") || begins("#") || begins("```");
    if (foreign && next < head.length && beginsJson(next) && value(next, lineEnd(next)) == Found.WHOLE)
      throw new BadLine(number(start), "it is not JSON, and the lines below it are",
          "remove it, or take every line as it is with --input text");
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

  private int behindBlanks(int from) {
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

  /** Number of the line in which the byte stands. */
  static long lineNumber(byte[] text, int at) {
    long line = 1;
    for (int i = 0; i < at; i++) {
      if (text[i] == '\n' || (text[i] == '\r' && text[i + 1] != '\n'))
        line++;
    }
    return line;
  }
}
