package io.ottla.cli.produce;

import io.ottla.formats.json.FieldPath;
import io.ottla.formats.json.JsonLimits;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.async.ByteArrayFeeder;
import tools.jackson.core.json.JsonFactory;

/**
 * Reads a sequence of JSON values, normally one per line. Each value is stored byte for byte, so numbers are never
 * reformatted. A value that spans several lines is stored on one line, without the whitespace between its tokens.
 */
final class JsonValues implements RecordSource {
  private static final JsonFactory PARSERS = JsonLimits.parsers(0);
  private static final int MAX_VALUE_BYTES = 64 << 20;
  private static final Pattern NON_STANDARD_NUMBER = Pattern.compile("Non-standard token '([^']*)'");
  private final LineSource lines;
  private final List<String> keyPath;
  private final KeyBytes keys;

  /**
   * @param keyField the dotted path of the key field, or an empty string for records without a key
   */
  JsonValues(LineSource lines, String keyField, KeyBytes keys) {
    this.lines = lines;
    this.keyPath = keyField.isEmpty() ? List.of() : List.of(keyField.split("\\."));
    this.keys = keys;
  }

  @Override
  public @Nullable InputRecord next() throws IOException, BadLine {
    byte[] text = lines.next();
    while (text != null && LineSource.isBlank(text)) {
      text = lines.next();
    }
    if (text == null)
      return null;
    long line = lines.number();
    try {
      return value(line, stripped(text), keyPath, keys);
    } catch (JacksonException e) {
      if (isIncomplete(e))
        return value(line, readMultilineValue(line, text));
      throw notJson(line, e);
    }
  }

  /** Returns whether the text ends within a value. For an end after a comma, Jackson throws no specific type. */
  static boolean isIncomplete(JacksonException e) {
    return ("" + e.getOriginalMessage()).startsWith("Unexpected end-of-input");
  }

  private InputRecord value(long line, byte[] text) throws BadLine {
    try {
      return value(line, text, keyPath, keys);
    } catch (JacksonException e) {
      throw notJson(line, e);
    }
  }

  /** Validates one JSON value, extracts its key, and returns a record with the unchanged text as its value. */
  static InputRecord value(long line, byte[] text, List<String> keyPath, KeyBytes keys) throws BadLine {
    try (JsonParser parser = PARSERS.createParser(ObjectReadContext.empty(), text)) {
      parser.nextToken();
      byte[] key = keyPath.isEmpty() ? null : key(line, parser, new FieldPath(String.join(".", keyPath)), keys);
      if (keyPath.isEmpty()) {
        parser.skipChildren();
        parser.finishToken();
      }
      if (parser.nextToken() != null)
        throw new BadLine(line, "it is not JSON: there is more text after the value");
      return new InputRecord(line, key, text, null, null, List.of());
    }
  }

  static BadLine notJson(long line, JacksonException e) {
    String reason = ("" + e.getOriginalMessage()).lines().findFirst().orElse("");
    Matcher number = NON_STANDARD_NUMBER.matcher(reason);
    if (number.find()) {
      return new BadLine(line, "it is not JSON: " + number.group(1) + " is not a JSON number",
          "write null or a string instead");
    }
    if (reason.contains("comment")) {
      return new BadLine(line, "it is not JSON: JSON has no comments", "remove the comment");
    }
    if (reason.contains("hexadecimal number")) {
      return new BadLine(line, "it is not JSON: JSON has no hexadecimal numbers", "write the number in decimal");
    }
    // Drop the rest of Jackson's message, which refers to parser settings that the user cannot change.
    return new BadLine(line,
        "it is not JSON: " + reason.replaceFirst("(:| \\(|, from) ?(enable |consider enabling )?`.*", ""));
  }

  /** Extracts the key from the JSON value at the parser's current token, and advances to that value's last token. */
  private static byte @Nullable [] key(long line, JsonParser parser, FieldPath path, KeyBytes keys) throws BadLine {
    if (parser.currentToken() == JsonToken.START_ARRAY)
      throw new BadLine(line, "it is a JSON array, which has no field " + path.dotted(),
          "--input array creates a record from each element");
    FieldPath.Match match = path.find(parser, keys::of);
    if (match == null)
      throw new BadLine(line, "it has no field " + path.dotted());
    return match.key();
  }

  /**
   * Reads the rest of a value that spans several lines, and returns the whole value. A line that is not a valid
   * continuation is pushed back to the line source.
   */
  private byte[] readMultilineValue(long first, byte[] start) throws IOException, BadLine {
    ByteArrayOutputStream whole = new ByteArrayOutputStream();
    try (JsonParser parser = PARSERS.createNonBlockingByteArrayParser(ObjectReadContext.empty())) {
      ByteArrayFeeder feeder = (ByteArrayFeeder) parser.nonBlockingInputFeeder();
      for (byte[] text = start; text != null; text = lines.next()) {
        byte[] ended = Arrays.copyOf(text, text.length + 1);
        ended[text.length] = '\n';
        if (!isAccepted(parser, feeder, ended)) {
          if (whole.size() > 0)
            lines.pushBack(text);
          throw new BadLine(first,
              "the JSON value that starts in this line is incomplete, and line " + lines.number()
                  + " does not continue it");
        }
        whole.writeBytes(ended);
        if (parser.streamReadContext().inRoot())
          return compact(whole.toByteArray());
        if (whole.size() > MAX_VALUE_BYTES)
          throw new BadLine(first, "the JSON value that starts in this line is longer than 64 MiB");
      }
    }
    throw new BadLine(first, "the JSON value that starts in this line is incomplete");
  }

  private static boolean isAccepted(JsonParser parser, ByteArrayFeeder feeder, byte[] text) {
    try {
      feeder.feedInput(text, 0, text.length);
      while (parser.nextToken() != JsonToken.NOT_AVAILABLE) {
        // Discard the tokens; only the syntax is checked here.
      }
      return true;
    } catch (JacksonException e) {
      return false;
    }
  }

  private static byte[] stripped(byte[] text) {
    int from = 0;
    int to = text.length;
    while (text[from] >= 0 && text[from] <= ' ') {
      from++;
    }
    while (text[to - 1] >= 0 && text[to - 1] <= ' ') {
      to--;
    }
    return from == 0 && to == text.length ? text : Arrays.copyOfRange(text, from, to);
  }

  /** Removes the whitespace between JSON tokens and changes nothing else. */
  static byte[] compact(byte[] json) {
    byte[] kept = new byte[json.length];
    int length = 0;
    boolean inString = false;
    for (int i = 0; i < json.length; i++) {
      byte b = json[i];
      if (!inString && (b == ' ' || b == '\t' || b == '\n' || b == '\r'))
        continue;
      kept[length++] = b;
      if (b == '"') {
        inString = !inString;
      } else if (b == '\\' && inString) {
        kept[length++] = json[++i];
      }
    }
    return Arrays.copyOf(kept, length);
  }
}
