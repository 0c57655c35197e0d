package io.ottla.cli.consume;

import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import io.ottla.cli.client.Reply;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import io.ottla.formats.text.ByteScan;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A record in the REST API's binary format, with its key and value decoded.
 *
 * @param headers the headers as the broker sent them, or null if the record has none
 */
@SuppressWarnings("ArrayRecordComponent") // The arrays are never compared or modified.
record FetchedRecord(String topic, int partition, long offset, @Nullable Long timestamp, byte @Nullable [] key,
    byte @Nullable [] value, @Nullable JsonNode headers) {
  private static final ObjectReader READER = Json.mapper().reader()
      .without(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

  /** Converts a record event of a live tail. */
  static FetchedRecord of(JsonNode event) {
    return new FetchedRecord(event.path("topic").asText(), event.path("partition").asInt(),
        event.path("offset").asLong(), event.has("timestamp") ? event.path("timestamp").asLong() : null,
        decode(event.path("key")), decode(event.path("value")), unlessEmpty(event.path("headers")));
  }

  private static byte @Nullable [] decode(JsonNode base64) {
    return base64.isTextual() ? Base64.getDecoder().decode(base64.asText()) : null;
  }

  private static @Nullable JsonNode unlessEmpty(JsonNode headers) {
    return headers.isEmpty() ? null : headers;
  }

  /**
   * Parses the response to a read or a poll. The parser streams over the body, because a JSON tree and its strings
   * would cost more than all other work on a record.
   *
   * @throws CommandFailure if the body is not an array of records
   */
  static List<FetchedRecord> listOf(Reply page) {
    List<FetchedRecord> records = new ArrayList<>();
    try (JsonParser json = READER.createParser(page.body())) {
      json.disable(StreamReadFeature.STRICT_DUPLICATE_DETECTION.mappedFeature());
      JsonToken first = json.nextToken();
      while (first == JsonToken.START_ARRAY && json.nextToken() == JsonToken.START_OBJECT) {
        records.add(read(json, page.body()));
      }
      if (first != null && (!json.hasToken(JsonToken.END_ARRAY) || json.nextToken() != null))
        throw new JsonParseException(json, "expected an array of objects");
      return records;
    } catch (IOException | IllegalArgumentException e) {
      throw new CommandFailure(ExitCode.FAILED,
          page.server() + " returned status " + page.status() + " with a body that is not JSON with Base64 records",
          "check that the URL is the client port of an Ottla broker");
    }
  }

  private static FetchedRecord read(JsonParser json, byte[] body) throws IOException {
    String topic = "";
    int partition = 0;
    long offset = 0;
    Long timestamp = null;
    byte[] key = null;
    byte[] value = null;
    JsonNode headers = null;
    for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
      json.nextToken();
      switch (name) {
        case "topic" -> topic = json.getText();
        case "partition" -> partition = json.getValueAsInt();
        case "offset" -> offset = json.getValueAsLong();
        case "timestamp" -> timestamp = json.getValueAsLong();
        case "key" -> key = decode(json, body);
        case "value" -> value = decode(json, body);
        case "headers" -> headers = unlessEmpty(READER.readTree(json));
        default -> {
          // A newer broker may send more fields.
        }
      }
      json.skipChildren();
    }
    return new FetchedRecord(topic, partition, offset, timestamp, key, value, headers);
  }

  /** Decodes the current string. Unless it has escapes, its bytes are decoded directly from the body. */
  private static byte @Nullable [] decode(JsonParser json, byte[] body) throws IOException {
    if (!json.hasToken(JsonToken.VALUE_STRING))
      return null;
    int from = (int) json.currentTokenLocation().getByteOffset() + 1;
    int to = ByteScan.escaped(body, from, body.length);
    return to < body.length && body[to] == '"' ? Base64.getDecoder().decode(Arrays.copyOfRange(body, from, to))
        : Base64.getDecoder().decode(json.getText());
  }
}
