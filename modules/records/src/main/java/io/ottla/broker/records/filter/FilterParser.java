package io.ottla.broker.records.filter;

import io.ottla.broker.records.filter.RecordFilter.Expression;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A recursive-descent parser of the filter language. An instance parses one text.
 *
 * <pre>
 * filter  = [ term { "and" term } ] | or
 * or      = and { "or" and }
 * and     = factor { "and" factor }
 * factor  = "not" factor | "(" or ")" | term
 * term    = field operator literal | field ( "=*" | "!=*" | "~*" ) string | word | string
 * field   = ( "key" | "value" ) { "." ( name | string ) | "[" digits "]" } | "header." ( word | string )
 * literal = string | number | "true" | "false" | "null"
 * </pre>
 *
 * <p>The first alternative of {@code filter}, the plain form, takes precedence. It has no reserved words, and its words
 * and names may contain parentheses. Earlier versions had only that form, so their filters keep their meaning.
 */
final class FilterParser {
  static final int MAX_LENGTH = 1_000;
  static final int MAX_TERMS = 16;
  static final int MAX_STEPS = 16;
  static final int MAX_DEPTH = 16;
  private static final Pattern NUMBER = Pattern.compile("-?(0|[1-9]\\d*)(\\.\\d+)?([eE][+-]?\\d{1,9})?");
  private static final Pattern FIELD = Pattern.compile("(key|value|header)([.\\[].*)?", Pattern.DOTALL);
  private static final Set<String> KEYWORDS = Set.of("true", "false", "null");
  private static final String POSITION = "position";

  private final String text;
  private final boolean plain;
  private int at;
  private int terms;
  /** In the plain form, the position of the first parenthesis that would start a group in the other form, or -1. */
  private int ambiguousAt = -1;
  /** The position of the first term that is an unquoted word, or -1. */
  private int firstWordAt = -1;

  private FilterParser(String text, boolean plain) {
    this.text = text;
    this.plain = plain;
  }

  /** @param strict whether to reject a filter in the plain form whose parentheses look like grouping */
  static RecordFilter parse(String text, boolean strict) {
    if (text.length() > MAX_LENGTH) {
      throw error(MAX_LENGTH, "a filter has at most " + MAX_LENGTH + " characters");
    }
    FilterParser parser = new FilterParser(text, true);
    Expression root;
    try {
      root = parser.plainFilter();
    } catch (OttlaException notPlain) {
      try {
        FilterParser second = new FilterParser(text, false);
        return second.filter(second.booleanFilter());
      } catch (OttlaException e) {
        throw position(notPlain) > position(e) ? notPlain : e; // the form that got further is the intended one
      }
    }
    if (strict && parser.ambiguousAt >= 0) {
      throw error(parser.ambiguousAt, "the parenthesis can start a group or be text. To group terms, put a space after "
          + "it, as in ( a and b ) or not ( a ). To search for it, put the text in double quotes");
    }
    return parser.filter(root);
  }

  private RecordFilter filter(Expression root) {
    return new RecordFilter(text, root, firstWordAt);
  }

  private Expression plainFilter() {
    List<Expression> operands = new ArrayList<>();
    while (skipSpaces()) {
      if (!operands.isEmpty() && !keyword("and")) {
        throw expectedConnective();
      }
      skipSpaces();
      if (ambiguousAt < 0 && (isAt('(') || text.regionMatches(true, at, "not(", 0, "not(".length()))) {
        ambiguousAt = text.indexOf('(', at);
      }
      operands.add(term());
    }
    return new RecordFilter.And(List.copyOf(operands));
  }

  private Expression booleanFilter() {
    Expression root = or(0);
    if (skipSpaces()) {
      throw isAt(')') ? error(at, "the parenthesis closes no group") : expectedConnective();
    }
    return root;
  }

  private OttlaException expectedConnective() {
    return error(at, "expected 'and' or 'or'; put text that contains spaces or parentheses in double quotes");
  }

  private Expression or(int depth) {
    List<Expression> operands = new ArrayList<>();
    do {
      operands.add(and(depth));
    } while (keyword("or"));
    return operands.size() == 1 ? operands.getFirst() : new RecordFilter.Or(List.copyOf(operands));
  }

  private Expression and(int depth) {
    List<Expression> operands = new ArrayList<>();
    do {
      operands.add(factor(depth));
    } while (keyword("and"));
    return operands.size() == 1 ? operands.getFirst() : new RecordFilter.And(List.copyOf(operands));
  }

  private Expression factor(int depth) {
    skipSpaces();
    int start = at;
    if (keyword("and") || keyword("or")) {
      throw error(start, "expected a term; to search for 'and' or 'or', put the word in double quotes");
    }
    boolean negated = keyword("not");
    if (!negated && !isAt('(')) {
      return term();
    }
    if (depth == MAX_DEPTH) {
      throw error(start, "parentheses and 'not' are nested at most " + MAX_DEPTH + " deep");
    }
    if (negated) {
      return new RecordFilter.Not(factor(depth + 1));
    }
    at++;
    Expression group = or(depth + 1);
    if (!isAt(')')) {
      throw error(at, "expected 'and', 'or' or the end of the group that starts at position " + start);
    }
    at++;
    return group;
  }

  /** Skips white space, and consumes the next word if it is this keyword. */
  private boolean keyword(String keyword) {
    skipSpaces();
    int start = at;
    boolean found = word("").equalsIgnoreCase(keyword);
    at = found ? at : start;
    return found;
  }

  private Expression term() {
    skipSpaces();
    int start = at;
    if (start < text.length() && terms++ == MAX_TERMS) {
      throw error(start, "a filter has at most " + MAX_TERMS + " terms");
    }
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
      if (!quoted && firstWordAt < 0) {
        firstWordAt = start;
      }
      return new RecordFilter.OnValue(new Condition(List.of(), Operator.CONTAINS, bare, true, false));
    }
    if (!isField) {
      throw error(start, "expected key, value, value.<path> or header.<name> before the operator; put text that "
          + "contains an operator in double quotes");
    }
    at = start;
    return comparison();
  }

  private Expression comparison() {
    return switch (word(".[")) {
      case "key" -> new RecordFilter.OnKey(condition(path()));
      case "value" -> new RecordFilter.OnValue(condition(path()));
      default -> {
        if (!isAt('.')) {
          throw error(at, "expected header.<name>");
        }
        at++;
        String name = name("").toString();
        yield new RecordFilter.OnHeader(name, condition(List.of()));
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
      throw error(at, "expected one of the operators =, !=, <, <=, >, >=, ~, =*, !=* and ~*");
    }
    boolean isEquality = operator == Operator.EQUAL || operator == Operator.NOT_EQUAL;
    boolean ignoresCase = isAt('*') && (isEquality || operator == Operator.CONTAINS);
    at += ignoresCase ? 1 : 0;
    skipSpaces();
    if (isAt('"')) {
      return new Condition(path, operator, string(), true, ignoresCase);
    }
    if (ignoresCase) {
      throw error(at, "expected a string in double quotes");
    }
    int start = at;
    String literal = word("");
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

  /** Consumes the characters up to a space, a quote, an operator, a grouping parenthesis or one of the delimiters. */
  private String word(String delimiters) {
    int start = at;
    String reserved = plain ? "\"=<>~" : "\"=<>~()";
    while (at < text.length() && !Character.isWhitespace(text.charAt(at)) && reserved.indexOf(text.charAt(at)) < 0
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

  static OttlaException error(int position, String problem) {
    return new OttlaException(ErrorCode.INVALID_QUERY_PARAMETER,
        "The filter is malformed at position " + position + ": " + problem + ".", Map.of(POSITION, position));
  }

  private static int position(OttlaException error) {
    return (Integer) Objects.requireNonNull(error.details().get(POSITION));
  }
}
