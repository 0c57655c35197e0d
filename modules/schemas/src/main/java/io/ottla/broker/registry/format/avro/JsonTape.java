package io.ottla.broker.registry.format.avro;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.ottla.broker.registry.format.InvalidPayloadException;
import io.ottla.broker.registry.format.PayloadBudget;
import io.ottla.formats.json.JsonDefaults;
import io.ottla.formats.json.JsonLimits;
import io.ottla.formats.text.ByteScan;
import io.ottla.formats.text.Utf8;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/**
 * The tokens of Jackson's parser in a flat array, like the tape of simdjson. Avro needs random access to its input,
 * because fields are written in the schema's order and a union tries its branches. Unlike Jackson's tree, the tape
 * keeps duplicate names and the text of numbers, and its memory is charged to a budget.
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
  /** The tape has its own limits. Without a symbol table, no name outlives its value. */
  private static final JsonFactory PARSERS =
      JsonDefaults.factory().disable(JsonFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
          .streamReadConstraints(JsonDefaults.readLimits().maxNestingDepth(Integer.MAX_VALUE)
              .maxNumberLength(Integer.MAX_VALUE).maxNameLength(Integer.MAX_VALUE).maxStringLength(Integer.MAX_VALUE)
              .build())
          .build();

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
    budget.allocate(to - from);
    // In ISO 8859-1, each character is one byte, so the parser's lengths and offsets apply to the bytes.
    try (JsonParser parser =
        PARSERS.createParser(ObjectReadContext.empty(), new String(bytes, from, to - from, ISO_8859_1))) {
      addToken(parser, parser.nextToken(), 0);
      if (parser.nextToken() != null) {
        throw syntaxError(parser.currentTokenLocation().getCharOffset());
      }
    } catch (JacksonException e) {
      throw syntaxError(e.getLocation().getCharOffset());
    } finally {
      budget.free(to - from);
    }
  }

  private void addToken(JsonParser parser, @Nullable JsonToken token, int depth) {
    if (token == null) {
      throw syntaxError(end - start);
    }
    skipSeparators();
    switch (token) {
      case START_OBJECT -> addContainer(parser, OBJECT, depth);
      case START_ARRAY -> addContainer(parser, ARRAY, depth);
      case PROPERTY_NAME, VALUE_STRING -> addString();
      case VALUE_NUMBER_INT -> addUnquoted(NUMBER, parser.getStringLength());
      case VALUE_NUMBER_FLOAT -> addUnquoted(NUMBER | COMPLEX, parser.getStringLength());
      default -> addUnquoted(token.isBoolean() ? BOOLEAN : NULL, parser.getStringLength());
    }
  }

  /** Advances to the parser's current token. The parser's own locations would allocate an object each. */
  private void skipSeparators() {
    while (bytes[at] <= ' ' || bytes[at] == ',' || bytes[at] == ':') {
      at++;
    }
  }

  private void addContainer(JsonParser parser, int kind, int depth) {
    if (depth == MAX_DEPTH) {
      throw PayloadReader.tooDeep();
    }
    int token = add(kind, 0, 0);
    int children = 0;
    at++;
    for (JsonToken child = parser.nextToken(); !child.isStructEnd(); child = parser.nextToken(), children++) {
      addToken(parser, child, depth + 1);
    }
    skipSeparators();
    at++;
    tape[token + 1] = kind == OBJECT ? children / 2 : children;
    tape[token + 2] = used;
  }

  /** Finds the end of a string, which the parser validates only when it advances to the next token. */
  private void addString() {
    int from = at + 1;
    int kind = STRING;
    int to = ByteScan.escaped(bytes, from, end);
    for (; to < end && bytes[to] == '\\'; to = ByteScan.escaped(bytes, Math.min(end, to + 2), end)) {
      kind |= COMPLEX;
    }
    add(kind, from, to);
    at = to + 1;
  }

  private void addUnquoted(int kind, int length) {
    if (length > JsonLimits.MAX_NUMBER_LENGTH) {
      throw InvalidPayloadException.limit("a number is longer than " + JsonLimits.MAX_NUMBER_LENGTH + " characters");
    }
    add(kind, at, at + length);
    at += length;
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

  private InvalidPayloadException syntaxError(long offset) {
    return new InvalidPayloadException("",
        "it is not JSON (" + (offset >= end - start ? "it ends too early" : "syntax error at byte " + (offset + 1))
            + ")");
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
    if (isSimple(token) || kind(token) != STRING) {
      return new String(bytes, from(token), length, UTF_8);
    }
    try (JsonParser quoted =
        PARSERS.createParser(ObjectReadContext.empty(), new String(bytes, from(token) - 1, length + 2, UTF_8))) {
      return quoted.nextStringValue();
    }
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
