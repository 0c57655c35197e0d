package io.ottla.broker.records.filter;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/** A term without its field: a path, an operator and a literal. It tests one key, value or header value. */
final class Condition {
  private static final Bytes NULL = Bytes.of("null".getBytes(StandardCharsets.US_ASCII));

  private final List<JsonText.Step> path;
  private final Operator operator;
  private final boolean isString;
  private final boolean ignoresCase;
  /** The content of a string literal, or any other literal as it was written. */
  private final Bytes text;
  private final @Nullable Decimal number;
  private final Substring substring;

  /**
   * @param isString false if the text is a JSON number, {@code true}, {@code false} or {@code null}
   * @param ignoresCase whether text is compared after {@link CaseFolding}
   */
  Condition(List<JsonText.Step> path, Operator operator, Bytes text, boolean isString, boolean ignoresCase) {
    this.path = path;
    this.operator = operator;
    this.isString = isString;
    this.ignoresCase = ignoresCase;
    this.text = comparable(text);
    this.number = !isString && isNumber(text) ? Decimal.of(text) : null;
    this.substring = new Substring(this.text);
  }

  private Bytes comparable(Bytes operand) {
    return ignoresCase ? CaseFolding.fold(operand) : operand;
  }

  private static boolean isNumber(Bytes json) {
    return json.at(0) == '-' || (json.at(0) >= '0' && json.at(0) <= '9');
  }

  boolean isTextSearch() {
    return path.isEmpty() && operator == Operator.CONTAINS;
  }

  boolean isNullTest() {
    return path.isEmpty() && !isString && text.compare(NULL) == 0;
  }

  /** @param stored the bytes, or null for a null key, value or header value */
  boolean test(@Nullable Bytes stored) {
    if (stored == null) {
      return path.isEmpty() && operator != Operator.CONTAINS && test(null, NULL);
    }
    if (path.isEmpty()) {
      return operator == Operator.CONTAINS ? contains(stored) : test(stored, JsonText.root(stored));
    }
    Bytes value = JsonText.find(stored, path);
    if (value == null) {
      return false;
    }
    if (operator == Operator.CONTAINS) {
      return value.at(0) == '"' ? substring.occursIn(comparable(JsonText.content(value))) : contains(value);
    }
    return test(null, value);
  }

  /**
   * Tests decoded JSON. Decimals and Protobuf's 64-bit integers are strings in it, so a number in the filter is also
   * compared with a string that holds a number.
   */
  boolean testDecoded(Bytes json) {
    if (number == null || operator == Operator.CONTAINS) {
      return test(json);
    }
    Bytes value = path.isEmpty() ? json : JsonText.find(json, path);
    if (value != null && value.at(0) == '"' && value.length() > 2) {
      Bytes content = JsonText.root(JsonText.content(value));
      if (content != null && isNumber(content)) {
        return test(null, content);
      }
    }
    return test(json);
  }

  /**
   * Searches the bytes as they are, and JSON also as a reader sees it, because many producers escape non-ASCII text.
   */
  private boolean contains(Bytes stored) {
    return substring.occursIn(comparable(stored))
        || (JsonText.hasEscapes(stored) && JsonText.root(stored) != null
            && substring.occursIn(comparable(JsonText.unescaped(stored))));
  }

  /**
   * @param raw the operand as plain text, or null if it is a value within a JSON document
   * @param json the operand as JSON, or null if it is not JSON
   */
  private boolean test(@Nullable Bytes raw, @Nullable Bytes json) {
    OptionalInt order = compare(raw, json);
    boolean equal = (order.isPresent() && order.getAsInt() == 0)
        || (isString && raw != null && comparable(raw).compare(text) == 0);
    return switch (operator) {
      case EQUAL -> equal;
      case NOT_EQUAL -> !equal;
      case LESS -> order.orElse(0) < 0;
      case GREATER -> order.orElse(0) > 0;
      case AT_MOST -> order.orElse(1) <= 0;
      case AT_LEAST -> order.orElse(-1) >= 0;
      case CONTAINS -> throw new IllegalStateException("~ is not a comparison");
    };
  }

  /** Returns the order of the operand relative to the literal, or nothing if their types differ. */
  private OptionalInt compare(@Nullable Bytes raw, @Nullable Bytes json) {
    if (isString) {
      Bytes operand = json != null && json.at(0) == '"' ? JsonText.content(json) : raw;
      return operand == null ? OptionalInt.empty() : OptionalInt.of(comparable(operand).compare(text));
    }
    if (json != null && number != null && isNumber(json)) {
      return OptionalInt.of(Decimal.of(json).compareTo(number));
    }
    return json != null && json.compare(text) == 0 ? OptionalInt.of(0) : OptionalInt.empty();
  }
}
