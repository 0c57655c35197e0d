package io.ottla.broker.records.filter;

import java.nio.charset.StandardCharsets;
import java.util.BitSet;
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
  private final @Nullable Time time;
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
    this.time = isString ? Time.of(text) : null;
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
    // The syntax check costs as much as the search, and only a match needs it.
    Bytes value = JsonText.find(stored, path, null);
    return value != null && testNested(value) && JsonText.root(stored) != null;
  }

  private boolean testNested(Bytes value) {
    if (operator == Operator.CONTAINS) {
      return value.at(0) == '"' ? substring.occursIn(comparable(JsonText.content(value))) : contains(value);
    }
    return test(null, value);
  }

  /**
   * Tests decoded JSON. Decimals, times and Protobuf's 64-bit integers are strings in it, so a number or a time in the
   * filter is compared by value with a string that holds one.
   *
   * @param namedBranches the index of each object that only names the branch of a union, or null
   */
  boolean testDecoded(Bytes json, @Nullable BitSet namedBranches) {
    Bytes value = path.isEmpty() ? json : JsonText.find(json, path, namedBranches);
    if (value == null) {
      return false;
    }
    boolean isWholeText = path.isEmpty() && isString && json.compare(text) == 0;
    if (operator != Operator.CONTAINS && !isWholeText) {
      value = JsonText.withoutBranchName(value, namedBranches);
      OptionalInt order = compareContent(value);
      if (order.isPresent()) {
        return holds(order, order.getAsInt() == 0);
      }
    }
    return path.isEmpty() ? test(value) : testNested(value);
  }

  /** Returns the order of a string relative to the literal if both hold numbers, or times of the same kind. */
  private OptionalInt compareContent(Bytes value) {
    if (value.length() <= 2 || value.at(0) != '"') {
      return OptionalInt.empty();
    }
    if (time != null) {
      Time other = Time.of(JsonText.content(value));
      if (other != null && other.kind() == time.kind()) {
        return OptionalInt.of(other.position().compareTo(time.position()));
      }
    }
    return number == null ? OptionalInt.empty() : compare(null, JsonText.root(JsonText.content(value)));
  }

  /**
   * Searches the bytes as they are, and JSON also as a reader sees it, because many producers escape non-ASCII text.
   */
  private boolean contains(Bytes stored) {
    return substring.occursIn(comparable(stored))
        || (JsonText.hasEscapes(stored) && substring.occursIn(comparable(JsonText.unescaped(stored)))
            && JsonText.root(stored) != null);
  }

  /**
   * @param raw the operand as plain text, or null if it is a value within a JSON document
   * @param json the operand as JSON, or null if it is not JSON
   */
  private boolean test(@Nullable Bytes raw, @Nullable Bytes json) {
    OptionalInt order = compare(raw, json);
    boolean equal = (order.isPresent() && order.getAsInt() == 0)
        || (isString && raw != null && comparable(raw).compare(text) == 0);
    return holds(order, equal);
  }

  private boolean holds(OptionalInt order, boolean equal) {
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
