package io.ottla.cli.consume;

import com.fasterxml.jackson.databind.JsonNode;
import io.ottla.cli.client.Reply;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.Json;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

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
  /** Converts an element of a page, or a record event of a live tail. */
  static FetchedRecord of(JsonNode json) {
    JsonNode headers = json.path("headers");
    return new FetchedRecord(json.path("topic").asText(), json.path("partition").asInt(),
        json.path("offset").asLong(), json.has("timestamp") ? json.path("timestamp").asLong() : null,
        decode(json.path("key")), decode(json.path("value")), headers.isEmpty() ? null : Json.compact(headers),
        Decoding.of(json, "key"), Decoding.of(json, "value"));
  }

  private static byte @Nullable [] decode(JsonNode base64) {
    return base64.isTextual() ? Base64.getDecoder().decode(base64.asText()) : null;
  }

  /**
   * Parses the response to a read or a poll.
   *
   * @throws CommandFailure if the body is not JSON
   */
  static List<FetchedRecord> listOf(Reply page) {
    List<FetchedRecord> scanned = PageScanner.scan(page.body());
    return scanned != null ? scanned : page.json().valueStream().map(FetchedRecord::of).toList();
  }
}
