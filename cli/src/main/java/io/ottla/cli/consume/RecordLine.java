package io.ottla.cli.consume;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import io.ottla.cli.terminal.Json;
import io.ottla.formats.json.StoredAs;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/**
 * Formats a record as one line of JSON without loss of information. A key or value that is JSON is copied verbatim,
 * including the digits of its numbers. Other UTF-8 text becomes a string with {@code *_encoding: "text"}, and anything
 * else becomes Base64 with {@code *_encoding: "base64"}.
 */
final class RecordLine {
  private RecordLine() {
  }

  /** Returns the line for a record that was fetched in the REST API's binary format. */
  static String of(JsonNode fetched) {
    StringWriter line = new StringWriter();
    try (JsonGenerator json = Json.mapper().createGenerator(line)) {
      json.writeStartObject();
      json.writeStringField("topic", fetched.path("topic").asText());
      json.writeNumberField("partition", fetched.path("partition").asInt());
      json.writeNumberField("offset", fetched.path("offset").asLong());
      if (fetched.has("timestamp"))
        json.writeNumberField("timestamp", fetched.path("timestamp").asLong());
      write(json, "key", fetched.path("key"));
      write(json, "value", fetched.path("value"));
      if (!fetched.path("headers").isEmpty())
        json.writeObjectField("headers", fetched.path("headers"));
      json.writeEndObject();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return line.toString();
  }

  private static void write(JsonGenerator json, String field, JsonNode base64) throws IOException {
    if (!base64.isTextual()) {
      json.writeNullField(field);
      return;
    }
    byte[] bytes = Base64.getDecoder().decode(base64.asText());
    StoredAs kind = StoredAs.of(bytes);
    if (kind == StoredAs.JSON) {
      json.writeFieldName(field);
      json.writeRawValue(new String(bytes, StandardCharsets.UTF_8));
    } else {
      json.writeStringField(field, kind == StoredAs.TEXT ? new String(bytes, StandardCharsets.UTF_8) : base64.asText());
      json.writeStringField(field + "_encoding", kind.encoding());
    }
  }
}
