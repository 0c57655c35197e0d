package io.ottla.broker.http.api.records.produce;

import static io.ottla.formats.text.Utf8.isValid;

import io.ottla.common.error.OttlaException;
import io.ottla.common.record.Header;
import io.ottla.formats.json.Utf8;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * Parses the headers of a produced record. Two forms are accepted: an array of {@code {"key":…,"value":…}} objects, or
 * an object that maps names to text values. In the array form, a value is base64 unless its entry has
 * {@code "value_encoding":"text"}.
 */
public final class HeaderFields {
  private final JsonParser json;
  private final boolean declaresBinary;
  private final Function<String, OttlaException> error;

  /**
   * @param declaresBinary whether base64 that does not decode to UTF-8 needs {@code "value_encoding":"base64"}, because
   *     many words, such as "paid", are also valid base64
   */
  public HeaderFields(JsonParser json, boolean declaresBinary, Function<String, OttlaException> error) {
    this.json = json;
    this.declaresBinary = declaresBinary;
    this.error = error;
  }

  public List<Header> read(JsonToken token) {
    return switch (token) {
      case VALUE_NULL -> List.of();
      case START_ARRAY -> array();
      case START_OBJECT -> object();
      default -> throw error.apply("'headers' must be an array or an object");
    };
  }

  private List<Header> object() {
    List<Header> headers = new ArrayList<>();
    for (String name = json.nextName(); name != null; name = json.nextName()) {
      String text = scalar(json.nextToken());
      headers.add(new Header(text(name), text == null ? null : utf8(text)));
    }
    return headers;
  }

  private List<Header> array() {
    List<Header> headers = new ArrayList<>();
    for (JsonToken element = json.nextToken(); element != JsonToken.END_ARRAY; element = json.nextToken()) {
      if (element != JsonToken.START_OBJECT) {
        throw error.apply("A header must be an object with 'key' and 'value'");
      }
      headers.add(header());
    }
    return headers;
  }

  private Header header() {
    String key = null;
    String value = null;
    String encoding = null;
    for (String name = json.nextName(); name != null; name = json.nextName()) {
      JsonToken token = json.nextToken();
      switch (name) {
        case "key", "name" -> {
          if (token != JsonToken.VALUE_STRING || key != null) {
            throw error.apply("A header's key must be a single string");
          }
          key = text(json.getString());
        }
        case "value" -> value = scalar(token);
        case "value_encoding" -> encoding = json.getString();
        default -> throw error.apply("Unknown field '" + name + "' in a header");
      }
    }
    if (key == null) {
      throw error.apply("A header has no 'key'");
    }
    byte[] bytes = value == null ? null : bytes(value, Objects.requireNonNullElse(encoding, "base64"));
    if (declaresBinary && encoding == null && bytes != null && !isValid(bytes)) {
      throw error.apply("A header value is not UTF-8 in base64 (add \"value_encoding\":\"text\" to send text, or "
          + "\"value_encoding\":\"base64\" to send binary data)");
    }
    return new Header(key, bytes);
  }

  private byte[] bytes(String value, String encoding) {
    try {
      return switch (encoding) {
        case "text" -> utf8(value);
        case "base64" -> Base64.getDecoder().decode(value);
        default -> throw error.apply("A header's 'value_encoding' must be text or base64");
      };
    } catch (IllegalArgumentException e) {
      throw error.apply("A header value is not base64 (add \"value_encoding\":\"text\" to send text)");
    }
  }

  private @Nullable String scalar(JsonToken token) {
    if (!token.isScalarValue()) {
      throw error.apply("A header value must be a string");
    }
    return token == JsonToken.VALUE_NULL ? null : json.getString();
  }

  private String text(String name) {
    utf8(name);
    return name;
  }

  private byte[] utf8(String text) {
    byte[] utf8 = Utf8.encode(text);
    if (utf8 == null) {
      throw error.apply("A header contains an unpaired UTF-16 surrogate");
    }
    return utf8;
  }
}
