package io.ottla.broker.records.filter;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.record.Header;
import io.ottla.common.record.PackedRecords;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A parsed filter, such as {@code key = "a" and not value.amount > 10}. The number of its terms is limited, and each
 * takes time linear in the size of a record. Immutable.
 */
public final class RecordFilter {
  private final String text;
  private final Expression root;
  private final int firstWordAt;

  /** A node of the syntax tree. */
  sealed interface Expression {}

  record OnKey(Condition condition) implements Expression {}

  record OnValue(Condition condition) implements Expression {}

  record OnHeader(String name, Condition condition) implements Expression {}

  /** Tests the names and the values of all headers. */
  record OnHeaders(Condition condition) implements Expression {}

  record Not(Expression operand) implements Expression {}

  record And(List<Expression> operands) implements Expression {}

  record Or(List<Expression> operands) implements Expression {}

  /** @param firstWordAt the position of the first term that is an unquoted word, or -1 */
  RecordFilter(String text, Expression root, int firstWordAt) {
    this.text = text;
    this.root = root;
    this.firstWordAt = firstWordAt;
  }

  /**
   * Parses a filter. A blank text matches every record.
   *
   * @throws io.ottla.common.error.OttlaException INVALID_QUERY_PARAMETER, with the detail {@code position}
   */
  public static RecordFilter parse(String text) {
    return FilterParser.parse(text, false);
  }

  /** Like {@link #parse}, but rejects a filter that would search for parentheses that look like grouping. */
  public static RecordFilter parseStrictly(String text) {
    return FilterParser.parse(text, true);
  }

  /**
   * Returns a filter that also requires a text in the key, the value or a header, in any case. Its {@link #text}
   * identifies it, but cannot be parsed.
   *
   * @param wanted null or empty to add no requirement
   */
  public RecordFilter andContains(@Nullable String wanted) {
    if (wanted == null || wanted.isEmpty()) {
      return this;
    }
    if (text.length() + wanted.length() > FilterParser.MAX_LENGTH) {
      throw ErrorCode.INVALID_QUERY_PARAMETER.exception(
          "Query parameter 'text' and the filter have at most " + FilterParser.MAX_LENGTH + " characters together.");
    }
    Condition contains = new Condition(List.of(), Operator.CONTAINS, utf8(wanted), true, true);
    Expression anywhere = new Or(List.of(new OnHeaders(contains), new OnKey(contains), new OnValue(contains)));
    return new RecordFilter("text=" + wanted.length() + ":" + wanted + ";" + text.strip(),
        new And(List.of(root, anywhere)), firstWordAt);
  }

  /**
   * Returns a filter that also requires {@code key = "wanted"}. Its {@link #text} identifies it, but cannot be parsed.
   *
   * @param wanted null to add no requirement
   */
  public RecordFilter andKey(@Nullable String wanted) {
    if (wanted == null) {
      return this;
    }
    if (text.length() + wanted.length() > FilterParser.MAX_LENGTH) {
      throw ErrorCode.INVALID_QUERY_PARAMETER.exception("Query parameters 'key', 'text' and 'filter' have at most "
          + FilterParser.MAX_LENGTH + " characters together.");
    }
    Expression key = new OnKey(new Condition(List.of(), Operator.EQUAL, utf8(wanted), true, false));
    return new RecordFilter("key=" + wanted.length() + ":" + wanted + ";" + text.strip(), new And(List.of(key, root)),
        firstWordAt);
  }

  private static Bytes utf8(String text) {
    return Bytes.of(text.getBytes(StandardCharsets.UTF_8));
  }

  public String text() {
    return text;
  }

  /**
   * Rejects a term that is an unquoted word. It searches the value for that text, but is often meant to test a field.
   *
   * @throws io.ottla.common.error.OttlaException INVALID_QUERY_PARAMETER, with the detail {@code position}
   */
  public void requireQuotedText() {
    if (firstWordAt >= 0) {
      throw FilterParser.error(firstWordAt, "the word has no operator. To test a field, compare it, as in "
          + "value.urgent = true or header.type != null. To search for text, put it in double quotes");
    }
  }

  /** Returns whether the record at this index matches. No content of a record makes this method fail. */
  public boolean matches(PackedRecords records, int index) {
    return test(records, index, Operand.STORED, Operand.STORED) == Truth.TRUE;
  }

  /** Evaluates the filter. A result other than UNKNOWN holds for any content of the unknown operands. */
  public Truth test(PackedRecords records, int index, Operand key, Operand value) {
    return new Subject(records, index, key, value).test(root);
  }

  private record Subject(PackedRecords records, int index, Operand key, Operand value) {
    Truth test(Expression expression) {
      return switch (expression) {
        case OnKey(Condition condition) ->
            key.test(condition, records.bytes(index), records.keyAt(index), records.keySize(index));
        case OnValue(Condition condition) ->
            value.test(condition, records.bytes(index), records.valueAt(index), records.valueSize(index));
        case OnHeader(String name, Condition condition) -> Truth.of(anyHeaderMatches(name, condition));
        case OnHeaders(Condition condition) -> Truth.of(anyHeaderContains(condition));
        case Not(Expression operand) -> test(operand).negated();
        case And(List<Expression> operands) -> combine(operands, Truth.FALSE);
        case Or(List<Expression> operands) -> combine(operands, Truth.TRUE);
      };
    }

    /** @param decisive the value of one operand that determines the result */
    private Truth combine(List<Expression> operands, Truth decisive) {
      Truth result = decisive.negated();
      for (Expression operand : operands) {
        Truth next = test(operand);
        if (next == decisive) {
          return decisive;
        }
        result = next == Truth.UNKNOWN ? next : result;
      }
      return result;
    }

    private boolean anyHeaderContains(Condition condition) {
      for (Header header : records.headers(index)) {
        byte[] content = header.value();
        if (condition.test(utf8(header.key())) || (content != null && condition.test(Bytes.of(content)))) {
          return true;
        }
      }
      return false;
    }

    private boolean anyHeaderMatches(String name, Condition condition) {
      for (Header header : records.headers(index)) {
        byte[] content = header.value();
        if (header.key().equalsIgnoreCase(name) && condition.test(content == null ? null : Bytes.of(content))) {
          return true;
        }
      }
      return false;
    }
  }
}
