package io.ottla.broker.records.filter;

import io.ottla.formats.json.JsonSyntax;
import io.ottla.formats.text.ByteScan;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds values in stored JSON without building a tree. The methods accept any bytes: they never throw, never recurse,
 * and take linear time.
 *
 * <p>A search with Jackson's parser is about as fast (1.0 to 1.1 times the CPU time), but that parser allocates an
 * object for each level of nesting. Without a depth limit, one record could exhaust the heap. With a limit, a queue
 * would settle a deeper record that its filter matches.
 */
final class JsonText {
  private JsonText() {
  }

  /** Returns the document without surrounding white space, or null if it is not JSON. */
  static @Nullable Bytes root(Bytes stored) {
    // The syntax check gives up on deep nesting. Such a document counts as JSON, so that its members can be found.
    return JsonSyntax.of(stored.array(), stored.from(), stored.to()) == JsonSyntax.OTHER ? null : stripped(stored);
  }

  /** Returns the bytes without surrounding white space, or null if none remain. */
  private static @Nullable Bytes stripped(Bytes stored) {
    byte[] json = stored.array();
    int to = stored.to();
    int from = skipBlanks(json, stored.from(), to);
    while (to > from && isBlank(json[to - 1])) {
      to--;
    }
    return from == to ? null : new Bytes(json, from, to);
  }

  /**
   * Returns the value at a path, or null if there is none. Of duplicate names, the last one counts. The value is JSON,
   * but the rest of the document may not be.
   *
   * @param namedBranches the index of each object that names the branch of a union, or null. A path may omit that name.
   */
  static @Nullable Bytes find(Bytes stored, List<Step> path, @Nullable BitSet namedBranches) {
    Bytes value = stripped(stored);
    for (int i = 0; i < path.size() && value != null; i++) {
      Bytes child = child(value, path.get(i));
      if (child == null && namesBranch(value, namedBranches)) {
        child = child(withoutBranchName(value, namedBranches), path.get(i));
      }
      value = child;
    }
    return value == null ? null : root(value);
  }

  private static @Nullable Bytes child(Bytes value, Step step) {
    return switch (value.at(0)) {
      case '{' -> member(value, step.name());
      case '[' -> element(value, step.index());
      default -> null;
    };
  }

  private static boolean namesBranch(Bytes value, @Nullable BitSet namedBranches) {
    return namedBranches != null && namedBranches.get(value.from());
  }

  /** Returns the value inside an object that names the branch of a union, and any other value unchanged. */
  static Bytes withoutBranchName(Bytes value, @Nullable BitSet namedBranches) {
    if (!namesBranch(value, namedBranches)) {
      return value;
    }
    int nameEnd = endOfString(value.array(), value.from() + 1, value.to());
    return new Bytes(value.array(), skipSeparator(value.array(), nameEnd, value.to()), value.to() - 1);
  }

  /**
   * One step of a path.
   *
   * @param index the position that the name means in an array, or -1 if the name is not a number
   */
  record Step(Bytes name, int index) {
    static Step of(Bytes name) {
      String text = name.toString();
      return new Step(name, text.matches("\\d{1,9}") ? Integer.parseInt(text) : -1);
    }
  }

  private static @Nullable Bytes member(Bytes object, Bytes name) {
    byte[] json = object.array();
    int end = object.to();
    Bytes found = null;
    int at = skipBlanks(json, object.from() + 1, end);
    while (at < end && json[at] == '"') {
      int nameEnd = endOfString(json, at, end);
      int value = skipSeparator(json, nameEnd, end);
      if (value == end) {
        break;
      }
      int valueEnd = endOfValue(json, value, end);
      if (isName(json, at, nameEnd, name)) {
        found = new Bytes(json, value, valueEnd);
      }
      at = skipSeparator(json, valueEnd, end);
    }
    return found;
  }

  /** Returns whether a quoted string has this text. A string with escapes is longer than its text. */
  private static boolean isName(byte[] json, int from, int to, Bytes name) {
    int length = to - from - 2;
    boolean mayMatch =
        length == name.length() || (length > name.length() && ByteScan.escaped(json, from + 1, to) < to - 1);
    return mayMatch && content(new Bytes(json, from, to)).compare(name) == 0;
  }

  private static @Nullable Bytes element(Bytes array, int index) {
    byte[] json = array.array();
    int end = array.to();
    int at = skipBlanks(json, array.from() + 1, end);
    for (int i = 0; i < index && at < end; i++) {
      at = skipSeparator(json, endOfValue(json, at, end), end);
    }
    return index < 0 || at == end || json[at] == ']' ? null : new Bytes(json, at, endOfValue(json, at, end));
  }

  /** Returns the end of the value at {@code from}, which is always after {@code from}. */
  private static int endOfValue(byte[] json, int from, int end) {
    int depth = 0;
    int at = from;
    do {
      switch (json[at]) {
        case '"' -> at = endOfString(json, at, end) - 1;
        case '{', '[' -> depth++;
        case '}', ']' -> depth--;
        default -> {
        }
      }
      at++;
    } while (at < end && (depth > 0 || !(isBlank(json[at]) || json[at] == ',' || json[at] == '}' || json[at] == ']')));
    return at;
  }

  private static int endOfString(byte[] json, int from, int end) {
    int at = ByteScan.escaped(json, from + 1, end);
    while (at < end && json[at] != '"') {
      at = ByteScan.escaped(json, at + (json[at] == '\\' ? 2 : 1), end);
    }
    return Math.min(end, at + 1);
  }

  /** Skips a colon or a comma with the white space around it. */
  private static int skipSeparator(byte[] json, int from, int end) {
    return skipBlanks(json, Math.min(end, skipBlanks(json, from, end) + 1), end);
  }

  private static int skipBlanks(byte[] json, int from, int end) {
    int at = from;
    while (at < end && isBlank(json[at])) {
      at++;
    }
    return at;
  }

  private static boolean isBlank(byte b) {
    return b == ' ' || b == '\n' || b == '\r' || b == '\t';
  }

  /** Returns the UTF-8 text of a JSON string, which is given with its quotes. */
  static Bytes content(Bytes string) {
    return unescaped(new Bytes(string.array(), string.from() + 1, string.to() - 1));
  }

  static boolean hasEscapes(Bytes json) {
    return nextEscape(json, 0) < json.length();
  }

  /** Returns the position of the next backslash, or the length if there is none. */
  private static int nextEscape(Bytes json, int at) {
    return ByteScan.indexOf(json.array(), json.from() + at, json.to(), (byte) '\\') - json.from();
  }

  /** Replaces each escape sequence by its character. An unpaired surrogate becomes U+FFFD. */
  static Bytes unescaped(Bytes json) {
    if (!hasEscapes(json)) {
      return json;
    }
    ByteArrayOutputStream text = new ByteArrayOutputStream(json.length());
    int at = 0;
    while (at < json.length()) {
      int unit = codeUnit(json, at);
      if (unit >= 0) {
        int low = Character.isHighSurrogate((char) unit) ? codeUnit(json, at + 6) : -1;
        boolean pair = low >= 0 && Character.isLowSurrogate((char) low);
        int codePoint = pair ? Character.toCodePoint((char) unit, (char) low)
            : Character.isSurrogate((char) unit) ? 0xFFFD : unit;
        text.writeBytes(Character.toString(codePoint).getBytes(StandardCharsets.UTF_8));
        at += pair ? 12 : 6;
      } else if (json.at(at) == '\\' && at + 1 < json.length()) {
        int control = "bfnrt".indexOf(json.at(at + 1));
        text.write(control < 0 ? json.at(at + 1) : "\b\f\n\r\t".charAt(control));
        at += 2;
      } else {
        int end = nextEscape(json, at + 1);
        text.write(json.array(), json.from() + at, end - at);
        at = end;
      }
    }
    return Bytes.of(text.toByteArray());
  }

  /** Returns the UTF-16 code unit of the Unicode escape at this position, or -1 if there is none. */
  private static int codeUnit(Bytes json, int at) {
    if (at + 6 > json.length() || json.at(at) != '\\' || json.at(at + 1) != 'u') {
      return -1;
    }
    int unit = 0;
    for (int i = at + 2; i < at + 6; i++) {
      int digit = Character.digit(json.at(i), 16);
      if (digit < 0) {
        return -1;
      }
      unit = unit * 16 + digit;
    }
    return unit;
  }
}
