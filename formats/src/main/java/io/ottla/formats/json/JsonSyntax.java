package io.ottla.formats.json;

import io.ottla.formats.text.ByteScan;

/**
 * Tells whether bytes are JSON without making an object of them: a reader asks that for each key and value that it
 * shows. Stateless; the bytes are valid UTF-8.
 */
public enum JsonSyntax {
  /** Exactly one value. */
  VALUE,
  /** Anything else. */
  OTHER,
  /** Nested deeper than this looks; a parser can tell. */
  DEEP;

  /** One bit for each level. */
  private static final int MAX_DEPTH = Long.SIZE;
  private static final int WRONG = -1;

  /** Looks at all of the bytes. */
  public static JsonSyntax of(byte[] json) {
    return of(json, 0, json.length);
  }

  /** Looks at a part of the bytes. */
  public static JsonSyntax of(byte[] json, int from, int end) {
    long objects = 0; // whether each level is an object or an array, the innermost in the lowest bit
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
          at = first == '{' ? name(json, end, at) : at;
          if (at == WRONG) {
            return OTHER;
          }
          continue;
        }
      } else {
        at = scalar(json, end, at);
        if (at == WRONG) {
          return OTHER;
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
      at = (objects & 1) == 1 ? name(json, end, at) : at;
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

  /** Where the value behind a member's name begins. */
  private static int name(byte[] json, int end, int from) {
    int close = from < end && json[from] == '"' ? string(json, end, from) : WRONG;
    int colon = close == WRONG ? end : skipBlanks(json, end, close);
    return colon < end && json[colon] == ':' ? skipBlanks(json, end, colon + 1) : WRONG;
  }

  /** The end of a value that holds no other. */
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

  /** The end of at least one digit. */
  private static int digits(byte[] json, int end, int from) {
    int at = from;
    while (at < end && json[at] >= '0' && json[at] <= '9') {
      at++;
    }
    return at == from ? WRONG : at;
  }
}
