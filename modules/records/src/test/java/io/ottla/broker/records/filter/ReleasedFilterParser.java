package io.ottla.broker.records.filter;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The parser of the filter language before it had {@code or}, {@code not} and groups. It is the oracle for the meaning
 * of released filters, so it must not follow changes of {@link FilterParser}.
 *
 * <pre>
 * filter  = [ term { "and" term } ]
 * term    = field operator literal | word | string
 * field   = ( "key" | "value" ) { "." ( name | string ) | "[" digits "]" } | "header." ( word | string )
 * literal = string | number | "true" | "false" | "null"
 * </pre>
 */
final class ReleasedFilterParser {
  static final int MAX_LENGTH = 1_000;
  static final int MAX_TERMS = 16;
  static final int MAX_STEPS = 16;
  private static final Pattern NUMBER = Pattern.compile("-?(0|[1-9]\\d*)(\\.\\d+)?([eE][+-]?\\d{1,9})?");
  private static final Pattern FIELD = Pattern.compile("(key|value|header)([.\\[].*)?", Pattern.DOTALL);
  private static final Set<String> KEYWORDS = Set.of("true", "false", "null");

  private final String text;
  private int at;

  ReleasedFilterParser(String text) {
    this.text = text;
  }

  List<RecordFilter.Expression> terms() {
    if (text.length() > MAX_LENGTH) {
      throw error(MAX_LENGTH, "a filter has at most " + MAX_LENGTH + " characters");
    }
    List<RecordFilter.Expression> terms = new ArrayList<>();
    while (skipSpaces()) {
      int start = at;
      if (!terms.isEmpty() && !word("").equalsIgnoreCase("and")) {
        throw error(start, "expected 'and'; put text that contains spaces in double quotes");
      }
      if (!skipSpaces()) {
        throw error(at, "expected a term after 'and'");
      }
      if (terms.size() == MAX_TERMS) {
        throw error(at, "a filter has at most " + MAX_TERMS + " terms");
      }
      terms.add(term());
    }
    return List.copyOf(terms);
  }

  private RecordFilter.Expression term() {
    int start = at;
    boolean quoted = isAt('"');
    Bytes bare = quoted ? string() : utf8(word(""));
    if (at == start) {
      throw error(start, "expected a field, a word or a string");
    }
    boolean isField = !quoted && FIELD.matcher(bare.toString()).matches();
    if (isField && isAt('"')) {
      at = start;
      return comparison(); // the field has a quoted name
    }
    skipSpaces();
    if (operator() == null) {
      return new RecordFilter.OnValue(new Condition(List.of(), Operator.CONTAINS, bare, true, false));
    }
    if (!isField) {
      throw error(start, "expected key, value, value.<path> or header.<name> before the operator; put text that "
          + "contains an operator in double quotes");
    }
    at = start;
    return comparison();
  }

  private RecordFilter.Expression comparison() {
    return switch (word(".[")) {
      case "key" -> new RecordFilter.OnKey(condition(path()));
      case "value" -> new RecordFilter.OnValue(condition(path()));
      default -> {
        if (!isAt('.')) {
          throw error(at, "expected header.<name>");
        }
        at++;
        yield new RecordFilter.OnHeader(name("").toString(), condition(List.of()));
      }
    };
  }

  private List<JsonText.Step> path() {
    List<JsonText.Step> path = new ArrayList<>();
    while (isAt('.') || isAt('[')) {
      if (path.size() == MAX_STEPS) {
        throw error(at, "a path has at most " + MAX_STEPS + " steps");
      }
      path.add(text.charAt(at++) == '.' ? JsonText.Step.of(name(".[")) : index());
    }
    return List.copyOf(path);
  }

  private JsonText.Step index() {
    int start = at;
    JsonText.Step step = JsonText.Step.of(utf8(word("]")));
    if (step.index() < 0 || !isAt(']')) {
      throw error(start, "expected an array index, such as [0]");
    }
    at++;
    return step;
  }

  private Bytes name(String delimiters) {
    if (isAt('"')) {
      return string();
    }
    String name = word(delimiters);
    if (name.isEmpty()) {
      throw error(at, "expected a name");
    }
    return utf8(name);
  }

  private Condition condition(List<JsonText.Step> path) {
    skipSpaces();
    Operator operator = operator();
    if (operator == null) {
      throw error(at, "expected one of the operators =, !=, <, <=, >, >= and ~");
    }
    skipSpaces();
    if (isAt('"')) {
      return new Condition(path, operator, string(), true, false);
    }
    int start = at;
    String literal = word("");
    boolean isEquality = operator == Operator.EQUAL || operator == Operator.NOT_EQUAL;
    if (!NUMBER.matcher(literal).matches() && !(isEquality && KEYWORDS.contains(literal))) {
      throw error(start,
          "expected a string in double quotes" + (isEquality ? ", a number, true, false or null" : " or a number"));
    }
    return new Condition(path, operator, utf8(literal), false, false);
  }

  /** Consumes an operator, or returns null if there is none. */
  private @Nullable Operator operator() {
    for (Operator operator : Operator.values()) {
      if (text.startsWith(operator.symbol, at)) {
        at += operator.symbol.length();
        return operator;
      }
    }
    return null;
  }

  /** Consumes a JSON string and returns its content. */
  private Bytes string() {
    int start = at++;
    while (at < text.length() && !isAt('"')) {
      at += isAt('\\') ? 2 : 1;
    }
    if (at >= text.length()) {
      throw error(start, "the string has no closing quote");
    }
    Bytes string = JsonText.root(utf8(text.substring(start, ++at)));
    if (string == null) {
      throw error(start, "the string has an invalid escape sequence or a control character");
    }
    return JsonText.content(string);
  }

  /** Consumes the characters up to a space, a quote, an operator or one of the delimiters. */
  private String word(String delimiters) {
    int start = at;
    while (at < text.length() && !Character.isWhitespace(text.charAt(at)) && "\"=<>~".indexOf(text.charAt(at)) < 0
        && delimiters.indexOf(text.charAt(at)) < 0 && !text.startsWith("!=", at)) {
      at++;
    }
    return text.substring(start, at);
  }

  /** Skips white space, and returns whether any text remains. */
  private boolean skipSpaces() {
    while (at < text.length() && Character.isWhitespace(text.charAt(at))) {
      at++;
    }
    return at < text.length();
  }

  private boolean isAt(char expected) {
    return at < text.length() && text.charAt(at) == expected;
  }

  private static Bytes utf8(String text) {
    return Bytes.of(text.getBytes(StandardCharsets.UTF_8));
  }

  private static OttlaException error(int position, String problem) {
    return new OttlaException(ErrorCode.INVALID_QUERY_PARAMETER,
        "The filter is malformed at position " + position + ": " + problem + ".", Map.of("position", position));
  }
}
