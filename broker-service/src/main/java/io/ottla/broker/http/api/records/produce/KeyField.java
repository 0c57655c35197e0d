package io.ottla.broker.http.api.records.produce;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.ottla.common.error.ErrorCode;
import io.ottla.formats.json.JsonKey;
import io.ottla.formats.json.Utf8;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Extracts a record's key from a field of its JSON value. The key has the same bytes as with
 * {@code ottla produce --key-field}. Not thread-safe.
 */
final class KeyField {
  private final List<String> path;
  private final boolean textKeys;
  private boolean found;
  private byte @Nullable [] key;

  /**
   * @param dotted the names that lead to the field, separated by dots
   * @param textKeys whether a string is stored without its quotes
   */
  KeyField(String dotted, boolean textKeys) {
    this.path = List.of(dotted.split("\\.", -1));
    this.textKeys = textKeys;
    if (path.contains("")) {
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
    found = false;
    value.readValue(json -> search(json, 0));
    if (!found) {
      throw JsonSlice.error(ErrorCode.INCOMPLETE_REQUEST, "Record " + index + " (line " + value.line()
          + ") has no field " + String.join(".", path) + ", which 'key_field' names.", value.line());
    }
    return key;
  }

  private void search(JsonParser json, int depth) throws IOException {
    if (depth == path.size()) {
      found = true;
      key = json.currentToken() == JsonToken.VALUE_NULL ? null : bytes(json);
    } else if (json.currentToken() == JsonToken.START_OBJECT) {
      for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
        json.nextToken();
        if (name.equals(path.get(depth))) {
          search(json, depth + 1);
        } else {
          json.skipChildren();
        }
      }
    } else {
      json.skipChildren();
    }
  }

  private byte[] bytes(JsonParser json) throws IOException {
    byte[] text = textKeys && json.currentToken() == JsonToken.VALUE_STRING ? Utf8.encode(json.getText()) : null;
    return text == null ? JsonKey.read(json) : text;
  }
}
