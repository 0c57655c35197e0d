package io.ottla.formats.json;

import io.ottla.formats.text.ByteScan;
import org.jspecify.annotations.Nullable;

/**
 * The result of an allocation-free JSON syntax check, which runs for every key and value that is returned to a reader.
 * The input must be valid UTF-8.
 */
public enum JsonSyntax {
  /** The input is exactly one JSON value. */
  VALUE,
  /** The input is not exactly one JSON value. */
  OTHER,
  /** The input is nested too deeply for this check, so a full parser must decide. */
  DEEP;

  /** The nesting stack is a long with one bit per level. */
  private static final int MAX_DEPTH = Long.SIZE;
  private static final int WRONG = -1;

  public static JsonSyntax of(byte[] json) {
    return of(json, 0, json.length);
  }

  public static JsonSyntax of(byte[] json, int from, int end) {
    return of(json, from, end, null);
  }

  /** Checks the syntax, and reports the names and numbers to {@code strict}. */
  static JsonSyntax of(byte[] json, int from, int end, @Nullable StrictCheck strict) {
    long objects = 0; // One bit per level: 1 for an object, 0 for an array. Bit 0 is the innermost level.
    int depth = 0;
    int at = skipBlanks(json, end, from);
    while (at < end) {
      byte first = json[at];
      if (first == '{' || first == '[') {
        if (depth == MAX_DEPTH) {
          return DEEP;
        }
        depth++;
        objects = objects << 1 | (first == '{' ? 1 : 0);
        at = skipBlanks(json, end, at + 1);
        if (at == end || json[at] != closing(objects)) {
          at = first == '{' ? name(json, end, at, strict, depth, true) : at;
          if (at == WRONG) {
            return OTHER;
          }
          continue;
        }
      } else {
        int start = at;
        at = scalar(json, end, at);
        if (at == WRONG) {
          return OTHER;
        }
        if (strict != null && first != '"') {
          strict.unquoted(at - start);
        }
      }
      at = skipBlanks(json, end, at);
      while (depth > 0 && at < end && json[at] == closing(objects)) {
        depth--;
        objects >>>= 1;
        at = skipBlanks(json, end, at + 1);
      }
      if (depth == 0) {
        return at == end ? VALUE : OTHER;
      }
      if (at == end || json[at] != ',') {
        return OTHER;
      }
      at = skipBlanks(json, end, at + 1);
      at = (objects & 1) == 1 ? name(json, end, at, strict, depth, false) : at;
      if (at == WRONG) {
        return OTHER;
      }
    }
    return OTHER;
  }

  private static char closing(long objects) {
    return (objects & 1) == 1 ? '}' : ']';
  }

  private static int skipBlanks(byte[] json, int end, int from) {
    int at = from;
    while (at < end && (json[at] == ' ' || json[at] == '\n' || json[at] == '\r' || json[at] == '\t')) {
      at++;
    }
    return at;
  }

  /** Skips a member name and its colon, and returns the position of the value, or {@code WRONG}. */
  private static int name(byte[] json, int end, int from, @Nullable StrictCheck strict, int depth, boolean first) {
    int close = from < end && json[from] == '"' ? string(json, end, from) : WRONG;
    if (strict != null && close != WRONG) {
      strict.name(json, from + 1, close - 1, depth, first);
    }
    int colon = close == WRONG ? end : skipBlanks(json, end, close);
    return colon < end && json[colon] == ':' ? skipBlanks(json, end, colon + 1) : WRONG;
  }

  /** Returns the end of the scalar at {@code from}, or {@code WRONG} if it is invalid. */
  private static int scalar(byte[] json, int end, int from) {
    return switch (json[from]) {
      case '"' -> string(json, end, from);
      case 't' -> word(json, end, from, "true");
      case 'f' -> word(json, end, from, "false");
      case 'n' -> word(json, end, from, "null");
      default -> number(json, end, from);
    };
  }

  private static int string(byte[] json, int end, int from) {
    for (int at = ByteScan.escaped(json, from + 1, end); at < end; at = ByteScan.escaped(json, at + 1, end)) {
      byte b = json[at];
      if (b == '"') {
        return at + 1;
      }
      if (b >= 0 && b < ' ') {
        return WRONG;
      }
      if (b == '\\') {
        at++;
        int hex = at < end && json[at] == 'u' ? 4 : 0;
        if (at + hex >= end || "\"\\/bfnrtu".indexOf(json[at]) < 0) {
          return WRONG;
        }
        for (; hex > 0; hex--) {
          at++;
          if (Character.digit(json[at], 16) < 0) {
            return WRONG;
          }
        }
      }
    }
    return WRONG;
  }

  private static int word(byte[] json, int end, int from, String word) {
    for (int i = 0; i < word.length(); i++) {
      if (from + i == end || json[from + i] != word.charAt(i)) {
        return WRONG;
      }
    }
    return from + word.length();
  }

  private static int number(byte[] json, int end, int from) {
    int whole = json[from] == '-' ? from + 1 : from;
    int at = digits(json, end, whole);
    if (at == WRONG || (json[whole] == '0' && at > whole + 1)) {
      return WRONG;
    }
    if (at < end && json[at] == '.') {
      at = digits(json, end, at + 1);
    }
    if (at != WRONG && at < end && (json[at] == 'e' || json[at] == 'E')) {
      boolean signed = at + 1 < end && (json[at + 1] == '+' || json[at + 1] == '-');
      at = digits(json, end, signed ? at + 2 : at + 1);
    }
    return at;
  }

  /** Returns the end of the digits at {@code from}, or {@code WRONG} if there are none. */
  private static int digits(byte[] json, int end, int from) {
    int at = from;
    while (at < end && json[at] >= '0' && json[at] <= '9') {
      at++;
    }
    return at == from ? WRONG : at;
  }
}
