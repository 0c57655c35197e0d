package io.ottla.broker.http.api.records.produce.v3;

import com.fasterxml.jackson.core.JsonToken;
import io.ottla.broker.http.api.JsonInput;
import io.ottla.broker.http.api.records.produce.CompactJson;
import io.ottla.broker.http.api.records.produce.HeaderFields;
import io.ottla.broker.records.produce.ProducerRecord;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.record.Header;
import io.ottla.formats.Timestamps;
import io.ottla.formats.json.JsonKey;
import io.ottla.formats.json.Utf8;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One parsed JSON object of a v3 produce request. An invalid field rejects only this record.
 *
 * @param id the id of a batch entry, or null
 * @param record the record, or null if it is rejected
 * @param rejection the reason for the rejection, or null if the record is valid
 */
record RecordDocument(@Nullable String id, @Nullable String keyType, @Nullable String valueType,
    @Nullable ProducerRecord record, @Nullable OttlaException rejection) {
  private static final byte[] NULL = "null".getBytes(StandardCharsets.US_ASCII);
  private static final int MAX_EXCERPT_LENGTH = 40;

  private record Part(@Nullable String type, byte @Nullable [] bytes) {}

  /** Parses a record. Reports an invalid field in {@link #rejection}, and throws if the input is not a JSON object. */
  static RecordDocument read(byte[] json, boolean inBatch) {
    Map<String, byte[]> members = members(json);
    byte[] name = inBatch ? members.remove("id") : null;
    String id = name == null ? null : text(name);
    try {
      Integer partition = null;
      Long timestamp = null;
      List<Header> headers = List.of();
      Part key = new Part(null, null);
      Part value = key;
      for (Map.Entry<String, byte[]> member : members.entrySet()) {
        byte[] content = member.getValue();
        boolean given = !isNull(content);
        switch (member.getKey()) {
          case "partition_id" -> partition = given ? partition(content) : null;
          case "timestamp" -> timestamp = given ? timestamp(content) : null;
          case "headers" -> headers = headers(content);
          case "key" -> key = given ? part(content, true) : key;
          case "value" -> value = given ? part(content, false) : value;
          default -> throw rejected("Unknown field '" + member.getKey() + "'.");
        }
      }
      return new RecordDocument(id, key.type(), value.type(),
          new ProducerRecord(partition, timestamp, key.bytes(), value.bytes(), headers), null);
    } catch (OttlaException e) {
      return rejected(id, e);
    }
  }

  static RecordDocument rejected(@Nullable String id, OttlaException rejection) {
    return new RecordDocument(id, null, null, null, rejection);
  }

  private static OttlaException rejected(String message) {
    return ErrorCode.MALFORMED_BODY.exception("Bad Request: " + message);
  }

  /** Returns the members of an object, each as compact JSON. */
  private static Map<String, byte[]> members(byte[] json) {
    return JsonInput.read(json, parser -> {
      if (parser.nextToken() != JsonToken.START_OBJECT) {
        throw rejected(excerpt(json) + " must be an object.");
      }
      Map<String, byte[]> members = new LinkedHashMap<>();
      for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
        parser.nextToken();
        members.put(name, CompactJson.take(parser, json));
      }
      return members;
    });
  }

  private static boolean isNull(byte[] json) {
    return Arrays.equals(json, NULL);
  }

  private static String excerpt(byte[] json) {
    String text = new String(json, StandardCharsets.UTF_8);
    return text.length() > MAX_EXCERPT_LENGTH ? text.substring(0, MAX_EXCERPT_LENGTH) + "…" : text;
  }

  /** Returns the content of a JSON string, or null for any other value. */
  private static @Nullable String text(byte[] json) {
    return JsonInput.read(json, parser -> parser.nextToken() == JsonToken.VALUE_STRING ? parser.getText() : null);
  }

  private static Part part(byte[] json, boolean isKey) {
    Map<String, byte[]> members = members(json);
    byte[] data = members.remove("data");
    byte[] given = members.remove("type");
    String type = given == null || isNull(given) ? "JSON" : String.valueOf(text(given)).toUpperCase(Locale.ROOT);
    if (!members.isEmpty()) {
      throw rejected("Unknown field '" + members.keySet().iterator().next()
          + "': a key or value has 'type' and 'data'; a schema registry is not supported.");
    }
    if (data == null || isNull(data)) {
      return new Part(type, null);
    }
    return new Part(type, switch (type) {
      case "JSON" -> isKey ? key(data) : data;
      case "STRING" -> string(data);
      case "BINARY" -> binary(data);
      default -> throw rejected("'type' must be JSON, STRING or BINARY; a schema registry is not supported.");
    });
  }

  /** Returns the canonical form of a JSON key, so that equal JSON values are the same key however they are written. */
  private static byte[] key(byte[] json) {
    return JsonInput.read(json, parser -> {
      parser.nextToken();
      return JsonKey.read(parser);
    });
  }

  private static byte[] string(byte[] json) {
    String text = text(json);
    byte[] utf8 = text == null ? null : Utf8.encode(text);
    if (utf8 == null) {
      throw rejected("data=" + excerpt(json) + " is not a string.");
    }
    return utf8;
  }

  private static byte[] binary(byte[] json) {
    String text = text(json);
    try {
      if (text != null) {
        return Base64.getDecoder().decode(text);
      }
    } catch (IllegalArgumentException e) {
      // reported below
    }
    throw rejected("data=" + excerpt(json) + " is not a valid base64 string.");
  }

  private static int partition(byte[] json) {
    try {
      return Integer.parseInt(new String(json, StandardCharsets.UTF_8));
    } catch (NumberFormatException e) {
      throw rejected("'partition_id' must be an integer.");
    }
  }

  private static long timestamp(byte[] json) {
    String text = text(json);
    try {
      return text == null
          ? Timestamps.requireMillis(Long.parseLong(new String(json, StandardCharsets.UTF_8)))
          : Timestamps.parse(text);
    } catch (NumberFormatException e) {
      throw rejected("'timestamp' must be a time such as 2026-12-31T23:59:59Z, or milliseconds since 1970.");
    } catch (IllegalArgumentException e) {
      throw rejected("'timestamp': " + e.getMessage() + ".");
    }
  }

  private static List<Header> headers(byte[] json) {
    return JsonInput.read(json,
        parser -> new HeaderFields(parser, what -> rejected(what + ".")).read(parser.nextToken()));
  }
}
