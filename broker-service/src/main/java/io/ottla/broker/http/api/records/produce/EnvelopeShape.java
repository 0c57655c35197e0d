package io.ottla.broker.http.api.records.produce;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.ottla.broker.http.api.JsonInput;
import io.ottla.common.error.OttlaException;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/** Recognizes a body that is meant for {@link ProduceParser}: {@code records}, and no field that it does not know. */
final class EnvelopeShape {
  private static final String RECORDS = "records";
  private static final Set<String> SCHEMA_FIELDS =
      Set.of("key_schema", "key_schema_id", "value_schema", "value_schema_id");
  private static final Set<String> RECORD_FIELDS = Set.of("key", "value", "key_encoding", "value_encoding", "headers",
      "topic", "partition", "offset", "timestamp", "delay_ms", "deliver_at");
  private static final List<byte[]> FIRST_NAMES = Stream.concat(Stream.of(RECORDS), SCHEMA_FIELDS.stream())
      .map(name -> ('"' + name + '"').getBytes(US_ASCII)).toList();

  private EnvelopeShape() {
  }

  /** Parses the body only if it starts with a field of the envelope. */
  static boolean matches(byte[] body) {
    try {
      return startsWithKnownField(body) && JsonInput.read(body, EnvelopeShape::isEnvelope);
    } catch (OttlaException notOneJsonValue) {
      return false;
    }
  }

  private static boolean startsWithKnownField(byte[] body) {
    int start = BodySplitter.skipBlanks(body, 0, body.length);
    if (start == body.length || body[start] != '{') {
      return false;
    }
    int at = BodySplitter.skipBlanks(body, start + 1, body.length);
    for (byte[] name : FIRST_NAMES) {
      if (Arrays.equals(body, at, Math.min(body.length, at + name.length), name, 0, name.length)) {
        return true;
      }
    }
    return false;
  }

  private static boolean isEnvelope(JsonParser json) {
    json.nextToken();
    boolean hasRecords = false;
    for (String name = json.nextName(); name != null; name = json.nextName()) {
      JsonToken token = json.nextToken();
      if (SCHEMA_FIELDS.contains(name) && token.isScalarValue()) {
        continue;
      }
      if (!name.equals(RECORDS) || token != JsonToken.START_ARRAY) {
        return false;
      }
      while (json.nextToken() != JsonToken.END_ARRAY) {
        if (!isRecord(json)) {
          return false;
        }
        hasRecords = true;
      }
    }
    return hasRecords;
  }

  private static boolean isRecord(JsonParser json) {
    if (json.currentToken() != JsonToken.START_OBJECT) {
      return false;
    }
    boolean hasPayload = false;
    for (String name = json.nextName(); name != null; name = json.nextName()) {
      if (!RECORD_FIELDS.contains(name)) {
        return false;
      }
      hasPayload |= name.equals("key") || name.equals("value");
      json.nextToken();
      JsonInput.skipValue(json);
    }
    return hasPayload;
  }
}
