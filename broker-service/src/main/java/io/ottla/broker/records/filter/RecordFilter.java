package io.ottla.broker.records.filter;

import io.ottla.common.record.Header;
import io.ottla.common.record.PackedRecords;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A parsed filter, such as {@code key = "a" and value.amount > 10}: a conjunction of terms. Immutable. */
public final class RecordFilter {
  private final List<Term> terms;

  /** A condition on one field of a record. */
  sealed interface Term {}

  record OnKey(Condition condition) implements Term {}

  record OnValue(Condition condition) implements Term {}

  record OnHeader(String name, Condition condition) implements Term {}

  private RecordFilter(List<Term> terms) {
    this.terms = terms;
  }

  /**
   * Parses a filter. A blank text matches every record.
   *
   * @throws io.ottla.common.error.OttlaException INVALID_QUERY_PARAMETER, with the detail {@code position}
   */
  public static RecordFilter parse(String text) {
    return new RecordFilter(new FilterParser(text).terms());
  }

  /** Returns whether the record at this index matches. No content of a record makes this method fail. */
  public boolean matches(PackedRecords records, int index) {
    return matches(records, index, null, null);
  }

  /**
   * Like {@link #matches(PackedRecords, int)}, for a record whose key or value has been decoded.
   *
   * @param keyJson the JSON that replaces the stored key, or null
   * @param valueJson the JSON that replaces the stored value, or null
   */
  public boolean matches(PackedRecords records, int index, byte @Nullable [] keyJson, byte @Nullable [] valueJson) {
    for (Term term : terms) {
      boolean holds = switch (term) {
        case OnKey(Condition condition) -> keyJson != null ? condition.testDecoded(Bytes.of(keyJson))
            : condition.test(field(records.bytes(index), records.keyAt(index), records.keySize(index)));
        case OnValue(Condition condition) -> valueJson != null ? condition.testDecoded(Bytes.of(valueJson))
            : condition.test(field(records.bytes(index), records.valueAt(index), records.valueSize(index)));
        case OnHeader(String name, Condition condition) -> anyMatches(records.headers(index), name, condition);
      };
      if (!holds) {
        return false;
      }
    }
    return true;
  }

  /** Returns whether the record meets the terms on headers. If it does not, there is no need to decode it. */
  public boolean matchesHeaders(PackedRecords records, int index) {
    for (Term term : terms) {
      if (term instanceof OnHeader(String name, Condition condition)
          && !anyMatches(records.headers(index), name, condition)) {
        return false;
      }
    }
    return true;
  }

  private static @Nullable Bytes field(byte[] array, int at, int size) {
    return size < 0 ? null : new Bytes(array, at, at + size);
  }

  private static boolean anyMatches(List<Header> headers, String name, Condition condition) {
    for (Header header : headers) {
      byte[] value = header.value();
      if (header.key().equals(name) && condition.test(value == null ? null : Bytes.of(value))) {
        return true;
      }
    }
    return false;
  }
}
