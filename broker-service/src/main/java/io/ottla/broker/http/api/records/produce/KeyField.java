package io.ottla.broker.http.api.records.produce;

import io.ottla.common.error.ErrorCode;
import io.ottla.formats.json.FieldPath;
import io.ottla.formats.json.JsonKey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Extracts a record's key from a field of its JSON value. The key has the same bytes as with
 * {@code ottla produce --key-field}. Not thread-safe.
 */
final class KeyField {
  private final FieldPath path;
  private final boolean textKeys;
  private FieldPath.@Nullable Match match;
  private boolean unquoted;

  /**
   * @param dotted the names that lead to the field, separated by dots
   * @param textKeys whether a string is stored without its quotes
   */
  KeyField(String dotted, boolean textKeys) {
    this.path = new FieldPath(dotted);
    this.textKeys = textKeys;
    if (List.of(dotted.split("\\.", -1)).contains("")) {
      throw ErrorCode.INVALID_REQUEST.exception("Query parameter 'key_field' must be the name of a field, or names "
          + "that are separated by dots, such as customer.id.");
    }
  }

  /**
   * Returns the key in a value, or null if the field is null.
   *
   * @param index the record's position in the request, for the error if the value has no such field
   */
  byte @Nullable [] of(JsonSlice value, int index) {
    value.readValue(json -> match = path.find(json, JsonKey::read));
    if (match == null) {
      throw JsonSlice.error(ErrorCode.INCOMPLETE_REQUEST, "Record " + index + " (line " + value.line()
          + ") has no field " + path.dotted() + ", which 'key_field' names.", value.line());
    }
    byte[] json = match.key();
    byte[] text = textKeys && json != null ? JsonKey.text(json, 0, json.length) : null;
    unquoted = text != null;
    return unquoted ? text : json;
  }

  /** Returns whether the last key was a string that has lost its quotes. */
  boolean isUnquoted() {
    return unquoted;
  }
}
