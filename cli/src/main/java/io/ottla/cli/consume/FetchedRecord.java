package io.ottla.cli.consume;

import io.ottla.cli.client.Reply;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.Json;
import io.ottla.formats.text.Utf8;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.node.ObjectNode;

/**
 * A record in the REST API's binary format, with its key and value as bytes.
 *
 * @param headers the headers as compact JSON, or null if the record has none
 * @param keyDecoding the result of decoding the key with a schema, or null if the broker made no attempt
 * @param valueDecoding the same for the value
 */
@SuppressWarnings("ArrayRecordComponent") // The arrays are never compared or modified.
record FetchedRecord(String topic, int partition, long offset, @Nullable Long timestamp, byte @Nullable [] key,
    byte @Nullable [] value, @Nullable String headers, @Nullable Decoding keyDecoding,
    @Nullable Decoding valueDecoding) {
  private static final ObjectReader MEMBERS = Json.mapper().reader()
      .without(DeserializationFeature.FAIL_ON_TRAILING_TOKENS).without(StreamReadFeature.STRICT_DUPLICATE_DETECTION);

  /** Converts an element of a page, or a record event of a live tail. */
  static FetchedRecord of(JsonNode json) {
    return new FetchedRecord(json.path("topic").asString(), json.path("partition").asInt(),
        json.path("offset").asLong(), json.has("timestamp") ? json.path("timestamp").asLong() : null,
        decode(json.path("key")), decode(json.path("value")), compactHeaders(json.path("headers")),
        Decoding.of(json, "key"), Decoding.of(json, "value"));
  }

  private static byte @Nullable [] decode(JsonNode base64) {
    return base64.isString() ? Base64.getDecoder().decode(base64.stringValue()) : null;
  }

  /**
   * Parses the response to a read or a poll. It streams, because a tree of the page would slow {@code consume} down.
   *
   * @throws CommandFailure if the body is not a JSON array of objects
   */
  static List<FetchedRecord> listOf(Reply page) {
    try (JsonParser json = MEMBERS.createParser(page.body())) {
      List<FetchedRecord> records = new ArrayList<>();
      boolean isArray = json.nextToken() == JsonToken.START_ARRAY;
      while (json.nextToken() == JsonToken.START_OBJECT) {
        records.add(read(json));
      }
      if (!isArray || !json.hasToken(JsonToken.END_ARRAY) || json.nextToken() != null)
        throw page.unexpectedBody("an array of records");
      return records;
    } catch (JacksonException e) {
      throw page.unexpectedBody("JSON");
    }
  }

  private static FetchedRecord read(JsonParser json) {
    String topic = "";
    int partition = 0;
    long offset = 0;
    Long timestamp = null;
    byte[] key = null;
    byte[] value = null;
    String headers = null;
    ObjectNode others = Json.object();
    for (String name = json.nextName(); name != null; name = json.nextName()) {
      boolean isText = json.nextToken() == JsonToken.VALUE_STRING;
      switch (name) {
        case "topic" -> topic = json.getString();
        case "partition" -> partition = json.getIntValue();
        case "offset" -> offset = json.getLongValue();
        case "timestamp" -> timestamp = json.getValueAsLong();
        case "key" -> key = isText ? Base64.getDecoder().decode(json.getString()) : null;
        case "value" -> value = isText ? Base64.getDecoder().decode(json.getString()) : null;
        case "headers" -> headers = compactHeaders(MEMBERS.readTree(json));
        default -> others.set(name, MEMBERS.readTree(json));
      }
      json.skipChildren();
    }
    return new FetchedRecord(topic, partition, offset, timestamp, key, value, headers,
        others.isEmpty() ? null : Decoding.of(others, "key"), others.isEmpty() ? null : Decoding.of(others, "value"));
  }

  /** Returns the headers as the auto format has them, in which a value that is not UTF-8 names its encoding. */
  private static @Nullable String compactHeaders(JsonNode headers) {
    for (JsonNode header : headers) {
      byte[] value = decode(header.path("value"));
      if (value != null && !Utf8.isValid(value))
        ((ObjectNode) header).put("value_encoding", "base64");
    }
    return headers.isEmpty() ? null : Json.compact(headers);
  }
}
