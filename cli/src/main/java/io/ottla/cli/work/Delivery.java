package io.ottla.cli.work;

import io.ottla.cli.client.AutoFormat;
import java.util.Base64;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** A leased record, as a receive request in the binary format returns it. */
record Delivery(JsonNode json) {
  String topic() {
    return json.path("topic").asString();
  }

  int partition() {
    return json.path("partition").asInt();
  }

  long offset() {
    return json.path("offset").asLong();
  }

  int count() {
    return json.path("delivery_count").asInt();
  }

  String receipt() {
    return json.path("receipt").asString();
  }

  byte @Nullable [] key() {
    return json.hasNonNull("key") ? Base64.getDecoder().decode(json.path("key").asString()) : null;
  }

  /** Returns the value, which is empty for a tombstone. */
  byte[] value() {
    return Base64.getDecoder().decode(json.path("value").asString(""));
  }

  /** Returns the id of the schema with which the {@code key} or the {@code value} was decoded, if it was. */
  @Nullable
  String schemaId(String part) {
    return AutoFormat.isDecoded(json, part) ? json.path(part + "_schema_id").asString() : null;
  }

  /** Returns the Protobuf message as which the {@code key} or the {@code value} was decoded, if it was. */
  @Nullable
  String message(String part) {
    return json.path(part + "_message").stringValue(null);
  }

  /** Returns why the {@code key} or the {@code value} could not be decoded, or an empty string. */
  String decodeError(String part) {
    return json.path(part + "_decode_error").asString("").replaceAll("\\p{Cc}", "?");
  }

  @Override
  public String toString() {
    return topic() + "-" + partition() + " offset " + offset();
  }
}
