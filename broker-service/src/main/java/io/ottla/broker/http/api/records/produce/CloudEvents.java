package io.ottla.broker.http.api.records.produce;

import static io.ottla.broker.records.fetch.RawRecordHeaders.EVENT_PREFIX;
import static io.ottla.broker.records.fetch.RawRecordHeaders.STORED_EVENT_PREFIX;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.record.Header;
import io.ottla.formats.text.Utf8;
import java.io.ByteArrayOutputStream;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * Translates between the HTTP binding and the Kafka binding of CloudEvents 1.0. In binary mode, the attributes are
 * headers. In structured mode, they are members of the JSON value.
 */
final class CloudEvents {
  static final String VERSION = "specversion";
  private static final String KEY = "partitionkey";
  private static final List<String> REQUIRED = List.of(VERSION, "id", "source", "type");

  private CloudEvents() {
  }

  /** Validates the stored headers of an event in binary mode, and returns its {@code partitionkey} or null. */
  static byte @Nullable [] binaryKey(List<Header> headers) {
    Map<String, String> attributes = new HashMap<>();
    for (Header header : headers) {
      byte[] value = header.value();
      if (header.key().startsWith(STORED_EVENT_PREFIX) && value != null) {
        attributes.put(header.key().substring(STORED_EVENT_PREFIX.length()), new String(value, UTF_8));
      }
    }
    String problem = problem(attributes, "the header " + EVENT_PREFIX);
    if (problem != null) {
      throw ErrorCode.INVALID_REQUEST.exception("The request is not a valid CloudEvent: " + problem + ".");
    }
    return key(attributes);
  }

  /** Validates an event in structured mode, and returns its {@code partitionkey} or null. */
  static byte @Nullable [] structuredKey(JsonSlice event, int index) {
    Map<String, String> attributes = new HashMap<>();
    event.readValue(json -> readAttributes(json, attributes));
    String problem = problem(attributes, "the string attribute ");
    if (problem != null) {
      throw JsonSlice.error(ErrorCode.INVALID_REQUEST,
          "Record " + index + " (line " + event.line() + ") is not a valid CloudEvent: " + problem + ".", event.line());
    }
    return key(attributes);
  }

  private static void readAttributes(JsonParser json, Map<String, String> attributes) {
    if (json.currentToken() != JsonToken.START_OBJECT) {
      json.skipChildren();
      return;
    }
    for (String name = json.nextName(); name != null; name = json.nextName()) {
      JsonToken token = json.nextToken();
      boolean isKey = name.equals(KEY) && token.isScalarValue() && token != JsonToken.VALUE_NULL;
      if (isKey || (token == JsonToken.VALUE_STRING && REQUIRED.contains(name))) {
        attributes.put(name, json.getString());
      }
      json.skipChildren();
    }
  }

  private static @Nullable String problem(Map<String, String> attributes, String kind) {
    for (String name : REQUIRED) {
      if (attributes.getOrDefault(name, "").isEmpty()) {
        return kind + name + " is missing or empty";
      }
    }
    return "1.0".equals(attributes.get(VERSION)) ? null : kind + VERSION + " must be 1.0";
  }

  private static byte @Nullable [] key(Map<String, String> attributes) {
    String key = attributes.get(KEY);
    return key == null ? null : key.getBytes(UTF_8);
  }

  /**
   * Percent-decodes the value of a {@code ce-} header. A percent sign without two hexadecimal digits stands for itself,
   * because some SDKs do not encode values.
   *
   * @param value the header's bytes, one in each character
   */
  static byte[] decode(String name, String value) {
    ByteArrayOutputStream out = new ByteArrayOutputStream(value.length());
    int at = 0;
    while (at < value.length()) {
      boolean escape = value.charAt(at) == '%' && at + 2 < value.length() && HexFormat.isHexDigit(value.charAt(at + 1))
          && HexFormat.isHexDigit(value.charAt(at + 2));
      out.write(escape ? HexFormat.fromHexDigits(value, at + 1, at + 3) : value.charAt(at));
      at += escape ? 3 : 1;
    }
    byte[] decoded = out.toByteArray();
    if (!Utf8.isValid(decoded)) {
      throw ErrorCode.INVALID_REQUEST.exception("The header " + name + " must be percent-encoded UTF-8.");
    }
    return decoded;
  }
}
