package io.ottla.broker.http.api.records.produce.v3;

import io.ottla.broker.http.api.JsonInput;
import io.ottla.broker.http.api.records.produce.CompactJson;
import io.ottla.broker.http.api.records.produce.HeaderFields;
import io.ottla.broker.records.produce.ProducerRecord;
import io.ottla.broker.records.typed.Encoding.Input;
import io.ottla.broker.records.typed.SchemaChoice;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.settings.RecordPart;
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
import tools.jackson.core.JsonToken;

/**
 * One parsed JSON object of a v3 produce request. An invalid field rejects only this record.
 *
 * @param id the id of a batch entry, or null
 * @param record the record, or null if it is rejected
 * @param rejection the reason for the rejection, or null if the record is valid
 */
record RecordDocument(@Nullable String id, Part key, Part value, @Nullable ProducerRecord record,
    @Nullable OttlaException rejection) {
  private static final byte[] NULL = "null".getBytes(StandardCharsets.US_ASCII);
  private static final int MAX_EXCERPT_LENGTH = 40;

  /**
   * A key or value.
   *
   * @param type the type in the report, or null if the record has no such part
   * @param schema the schema that its fields select, or null
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Part(@Nullable String type, byte @Nullable [] bytes, Input input, @Nullable SchemaChoice schema) {
    static final Part ABSENT = new Part(null, null, Input.BYTES, null);
  }

  Part part(RecordPart part) {
    return part == RecordPart.KEY ? key : value;
  }

  /** Parses a record. Reports an invalid field in {@link #rejection}, and throws if the input is not a JSON object. */
  static RecordDocument read(byte[] json, boolean inBatch) {
    Map<String, byte[]> members = members(json);
    byte[] name = inBatch ? members.remove("id") : null;
    String id = name == null ? null : text(name);
    try {
      Integer partition = null;
      Long timestamp = null;
      List<Header> headers = List.of();
      Part key = Part.ABSENT;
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
      return new RecordDocument(id, key, value,
          new ProducerRecord(partition, timestamp, key.bytes(), value.bytes(), headers), null);
    } catch (OttlaException e) {
      return rejected(id, e);
    }
  }

  static RecordDocument rejected(@Nullable String id, OttlaException rejection) {
    return new RecordDocument(id, Part.ABSENT, Part.ABSENT, null, rejection);
  }

  static OttlaException rejected(String message) {
    return ErrorCode.MALFORMED_BODY.exception("Bad Request: " + message);
  }

  /** Returns the members of an object, each as compact JSON. */
  private static Map<String, byte[]> members(byte[] json) {
    return JsonInput.read(json, parser -> {
      if (parser.nextToken() != JsonToken.START_OBJECT) {
        throw rejected(excerpt(json) + " must be an object.");
      }
      Map<String, byte[]> members = new LinkedHashMap<>();
      for (String name = parser.nextName(); name != null; name = parser.nextName()) {
        parser.nextToken();
        members.put(name, CompactJson.take(parser, json));
      }
      return members;
    });
  }

  static boolean isNull(byte[] json) {
    return Arrays.equals(json, NULL);
  }

  private static String excerpt(byte[] json) {
    String text = new String(json, StandardCharsets.UTF_8);
    return text.length() > MAX_EXCERPT_LENGTH ? text.substring(0, MAX_EXCERPT_LENGTH) + "…" : text;
  }

  /** Returns the content of a JSON string, or null for any other value. */
  static @Nullable String text(byte[] json) {
    return JsonInput.read(json, parser -> parser.nextToken() == JsonToken.VALUE_STRING ? parser.getString() : null);
  }

  private static Part part(byte[] json, boolean isKey) {
    Map<String, byte[]> members = members(json);
    byte[] data = members.remove("data");
    byte[] given = members.remove("type");
    String named = given == null || isNull(given) ? null : String.valueOf(text(given)).toUpperCase(Locale.ROOT);
    SchemaChoice schema = PartSchema.take(members, named);
    if (!members.isEmpty()) {
      throw rejected("Unknown field '" + members.keySet().iterator().next() + "': a key or value has 'type', 'data', "
          + "'subject', 'subject_name_strategy', 'schema_id', 'schema_version' and 'schema'.");
    }
    String type = named == null ? "JSON" : named;
    if (data == null || isNull(data)) {
      return new Part(type, null, Input.BYTES, schema);
    }
    if (schema != null || type.equals("JSON")) {
      return new Part(type, isKey ? key(data) : data, schema == null ? Input.JSON : Input.PROXY_JSON, schema);
    }
    return switch (type) {
      case "STRING" -> new Part(type, string(data), isKey ? Input.TEXT : Input.BYTES, null);
      case "BINARY" -> new Part(type, binary(data), Input.BYTES, null);
      default -> throw rejected("'type' must be JSON, STRING, BINARY, AVRO, PROTOBUF or JSONSCHEMA.");
    };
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
        parser -> new HeaderFields(parser, false, what -> rejected(what + ".")).read(parser.nextToken()));
  }
}
