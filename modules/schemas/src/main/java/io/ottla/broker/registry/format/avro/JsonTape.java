package io.ottla.broker.registry.format.avro;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ottla.broker.registry.format.InvalidPayloadException;
import io.ottla.broker.registry.format.PayloadBudget;
import io.ottla.formats.json.JsonLimits;
import io.ottla.formats.text.ByteScan;
import io.ottla.formats.text.Utf8;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * A JSON value that is parsed into a flat array of tokens, like the tape of simdjson. Avro needs random access to its
 * input, because fields are written in the schema's order and a union tries its branches. Unlike a tree, the tape
 * creates no object for a value.
 *
 * <p>A token is an index into the tape. The first child of a container is {@code first(token)}, and the children of an
 * object alternate between names and values.
 */
final class JsonTape {
  static final int NULL = 1;
  static final int BOOLEAN = 2;
  static final int NUMBER = 4;
  static final int STRING = 8;
  static final int ARRAY = 16;
  static final int OBJECT = 32;
  static final int ROOT = 0;
  private static final int KIND_MASK = 63;
  /** Marks a string with an escape sequence, or a number with a fraction or an exponent. */
  private static final int COMPLEX = 64;
  /** A token has its kind, and then the start and end of its text, or a container's size and the following token. */
  private static final int SLOTS = 3;
  /** Each level of a value may be inside the object that selects the branch of a union. */
  private static final int MAX_DEPTH = 2 * PayloadReader.MAX_DEPTH + 1;

  final byte[] bytes;
  private final int start;
  private final int end;
  private final PayloadBudget budget;
  private int[] tape;
  private int used;
  private int at;
  private long charged;

  /** Parses exactly one JSON value in UTF-8, or throws {@link InvalidPayloadException}. */
  JsonTape(byte[] bytes, int from, int to, PayloadBudget budget) {
    this.bytes = bytes;
    this.start = from;
    this.end = to;
    this.budget = budget;
    this.at = from;
    this.tape = new int[SLOTS * Math.min(64, 1 + (to - from) / 6)];
    budget.spend(1 + (to - from) / 16);
    if (Utf8.invalidAt(bytes, from, to) >= 0) {
      throw new InvalidPayloadException("", "it is not JSON (the bytes are not UTF-8)");
    }
    parseValue(0);
    if (peek() != -1) {
      throw syntaxError();
    }
  }

  private void parseValue(int depth) {
    switch (peek()) {
      case '"' -> parseString();
      case '{' -> parseContainer(OBJECT, '}', depth);
      case '[' -> parseContainer(ARRAY, ']', depth);
      case 't' -> parseLiteral(BOOLEAN, "true");
      case 'f' -> parseLiteral(BOOLEAN, "false");
      case 'n' -> parseLiteral(NULL, "null");
      default -> parseNumber();
    }
  }

  private void parseContainer(int kind, char closing, int depth) {
    if (depth == MAX_DEPTH) {
      throw PayloadReader.tooDeep();
    }
    int token = add(kind, 0, 0);
    int size = 0;
    at++;
    for (; peek() != closing; size++) {
      if (size > 0) {
        expect(',');
      }
      if (kind == OBJECT) {
        parseString();
        expect(':');
      }
      parseValue(depth + 1);
    }
    at++;
    tape[token + 1] = size;
    tape[token + 2] = used;
  }

  private void parseString() {
    expect('"');
    int from = at;
    int kind = STRING;
    for (at = ByteScan.escaped(bytes, at, end); !accept('"'); at = ByteScan.escaped(bytes, at, end)) {
      kind |= COMPLEX;
      if (!accept('\\') || at == end) {
        throw syntaxError();
      }
      if (accept('u')) {
        for (int digitsEnd = at + 4; at < digitsEnd; at++) {
          if (at == end || !HexFormat.isHexDigit(bytes[at])) {
            throw syntaxError();
          }
        }
      } else if ("\"\\/bfnrt".indexOf(bytes[at++]) < 0) {
        throw syntaxError();
      }
    }
    add(kind, from, at - 1);
  }

  private void parseLiteral(int kind, String literal) {
    int from = at;
    for (int i = 0; i < literal.length(); i++) {
      if (!accept(literal.charAt(i))) {
        throw syntaxError();
      }
    }
    add(kind, from, at);
  }

  private void parseNumber() {
    int from = at;
    accept('-');
    if (!accept('0')) {
      parseDigits();
    }
    int integerEnd = at;
    if (accept('.')) {
      parseDigits();
    }
    if (accept('e') || accept('E')) {
      if (!accept('+')) {
        accept('-');
      }
      parseDigits();
    }
    if (at - from > JsonLimits.MAX_NUMBER_LENGTH) {
      throw InvalidPayloadException.limit("a number is longer than " + JsonLimits.MAX_NUMBER_LENGTH + " characters");
    }
    add(at == integerEnd ? NUMBER : NUMBER | COMPLEX, from, at);
  }

  private void parseDigits() {
    int from = at;
    while (at < end && bytes[at] >= '0' && bytes[at] <= '9') {
      at++;
    }
    if (at == from) {
      throw syntaxError();
    }
  }

  /** Skips white space, and returns the next byte, or -1 at the end. */
  private int peek() {
    for (; at < end; at++) {
      byte next = bytes[at];
      if (next > ' ' || (next != ' ' && next != '\n' && next != '\r' && next != '\t')) {
        return next & 0xFF;
      }
    }
    return -1;
  }

  private void expect(char expected) {
    if (peek() != expected) {
      throw syntaxError();
    }
    at++;
  }

  private boolean accept(char wanted) {
    boolean found = at < end && bytes[at] == wanted;
    at += found ? 1 : 0;
    return found;
  }

  private int add(int kind, int first, int second) {
    if (used == tape.length) {
      budget.allocate(2L * Integer.BYTES * used);
      charged += 2L * Integer.BYTES * used;
      tape = Arrays.copyOf(tape, 2 * used);
    }
    int token = used;
    tape[token] = kind;
    tape[token + 1] = first;
    tape[token + 2] = second;
    used += SLOTS;
    return token;
  }

  private InvalidPayloadException syntaxError() {
    return new InvalidPayloadException("",
        "it is not JSON (" + (at >= end ? "it ends too early" : "syntax error at byte " + (at - start + 1)) + ")");
  }

  /** Returns the tape's memory to the budget before the end of the value. */
  void release() {
    budget.free(charged);
  }

  int kind(int token) {
    return tape[token] & KIND_MASK;
  }

  /** Returns whether the bytes of a string need no unescaping, or whether a number has only digits and a sign. */
  boolean isSimple(int token) {
    return (tape[token] & COMPLEX) == 0;
  }

  /** Returns the index of a scalar's first byte, after any quote. */
  int from(int token) {
    return tape[token + 1];
  }

  int length(int token) {
    return tape[token + 2] - tape[token + 1];
  }

  /** Returns the number of elements or members of a container. */
  int size(int token) {
    return tape[token + 1];
  }

  int first(int token) {
    return token + SLOTS;
  }

  /** Returns the token that follows a value and its children. */
  int next(int token) {
    return kind(token) >= ARRAY ? tape[token + 2] : token + SLOTS;
  }

  /** Returns whether a string is written exactly like a quoted name. */
  boolean matches(int token, byte[] quoted) {
    return Arrays.equals(bytes, from(token), tape[token + 2], quoted, 1, quoted.length - 1);
  }

  /** Returns the content of a string, or the text of another scalar. */
  String text(int token) {
    int length = length(token);
    budget.spend(length / 16);
    // The text and the copies that a caller makes of it are garbage before the next call.
    budget.allocate(6L * length);
    budget.free(6L * length);
    String raw = new String(bytes, from(token), length, UTF_8);
    return isSimple(token) || kind(token) != STRING ? raw : unescape(raw);
  }

  private static String unescape(String raw) {
    StringBuilder text = new StringBuilder(raw.length());
    for (int i = 0; i < raw.length();) {
      char next = raw.charAt(i++);
      if (next != '\\') {
        text.append(next);
      } else if (raw.charAt(i) == 'u') {
        text.append((char) HexFormat.fromHexDigits(raw, i + 1, i + 5));
        i += 5;
      } else {
        text.append("\"\\/\b\f\n\r\t".charAt("\"\\/bfnrt".indexOf(raw.charAt(i++))));
      }
    }
    return text.toString();
  }

  /** Returns the error for a value of the wrong kind. */
  InvalidPayloadException mismatch(int token, String expected) {
    return new InvalidPayloadException("", "expected " + expected + ", but found " + switch (kind(token)) {
      case NULL -> "null";
      case BOOLEAN -> "a boolean";
      case NUMBER -> "a number";
      case STRING -> "a string";
      case ARRAY -> "an array";
      default -> "an object";
    });
  }
}
