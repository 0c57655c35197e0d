package io.ottla.cli.client;

import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import io.ottla.formats.json.JsonFailure;
import io.ottla.formats.json.JsonKey;
import io.ottla.formats.json.JsonLimits;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Converts records from the REST API's auto format, in which brokers decode typed topics, to the layout of the binary
 * format. JSON keys and values are copied byte for byte, because a tree would change the digits of their numbers.
 */
public final class AutoFormat {
  public static final String MEDIA_TYPE = "application/vnd.ottla.auto.v2+json";
  /** A page adds two levels around a value. A stored value may repeat a member's name. */
  private static final JsonFactory PARSERS = JsonLimits.parsers(2).rebuild()
      .disable(StreamReadFeature.STRICT_DUPLICATE_DETECTION).disable(JsonFactory.Feature.FAIL_ON_SYMBOL_HASH_OVERFLOW)
      .disable(JsonFactory.Feature.INTERN_PROPERTY_NAMES).build();
  private static final Pattern ESCAPED_LINE_BREAK = Pattern.compile("\\\\u(0085|2028|2029)");
  private static final ObjectReader TREES =
      Json.mapper().reader().without(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

  private AutoFormat() {
  }

  /** Converts the array of records in a response. Throws a {@link CommandFailure} if the body is anything else. */
  public static JsonNode records(Reply page) {
    ArrayNode records = Json.array();
    try (JsonParser json = PARSERS.createParser(ObjectReadContext.empty(), page.body())) {
      expect(json, json.nextToken(), JsonToken.START_ARRAY);
      while (json.nextToken() != JsonToken.END_ARRAY) {
        records.add(record(json, page.body()));
      }
      return records;
    } catch (IOException | JacksonException e) {
      throw new CommandFailure(ExitCode.FAILED, page.server() + " returned a body that is not an array of records",
          "check that the URL is the client port of an Ottla broker");
    }
  }

  /** Converts one line of a live tail. A control event is returned unchanged. */
  public static JsonNode event(byte[] line) throws IOException {
    try (JsonParser json = PARSERS.createParser(ObjectReadContext.empty(), line)) {
      json.nextToken();
      return withUnescapedKey(record(json, line));
    } catch (JacksonException e) {
      throw JsonFailure.checked(e);
    }
  }

  /** Restores a JSON string key in which the tail has escaped a Unicode line break, so that it keeps its partition. */
  private static JsonNode withUnescapedKey(ObjectNode record) throws IOException {
    if (record.hasNonNull("key") && !record.has("key_encoding")) {
      byte[] json = Base64.getDecoder().decode(record.path("key").asString());
      if (json[0] == '"' && ESCAPED_LINE_BREAK.matcher(new String(json, StandardCharsets.UTF_8)).find()) {
        record.put("key", Base64.getEncoder().encodeToString(JsonKey.of(json)));
      }
    }
    return record;
  }

  /** Restores the stored key in a converted record of a topic with text keys, and returns the record. */
  public static JsonNode withTextKey(JsonNode record) {
    if (record instanceof ObjectNode fields && record.hasNonNull("key") && !record.has("key_encoding")) {
      byte[] json = Base64.getDecoder().decode(record.path("key").asString());
      byte[] text = JsonKey.text(json, 0, json.length);
      fields.put("key", Base64.getEncoder().encodeToString(text == null ? json : text));
    }
    return record;
  }

  /** Returns whether the {@code key} or the {@code value} of a record is JSON that the broker has decoded. */
  public static boolean isDecoded(JsonNode record, String part) {
    return record.hasNonNull(part + "_schema_id") && !record.hasNonNull(part + "_decode_error");
  }

  private static ObjectNode record(JsonParser json, byte[] source) throws IOException {
    expect(json, json.currentToken(), JsonToken.START_OBJECT);
    ObjectNode record = Json.object();
    Map<String, byte[]> parts = new HashMap<>();
    for (String name = json.nextName(); name != null; name = json.nextName()) {
      json.nextToken();
      if (name.equals("key") || name.equals("value")) {
        int from = (int) json.currentTokenLocation().getByteOffset();
        json.skipChildren();
        json.finishToken();
        parts.put(name, Arrays.copyOfRange(source, from, (int) json.currentLocation().getByteOffset()));
      } else {
        record.set(name, TREES.readTree(json));
      }
    }
    for (Map.Entry<String, byte[]> part : parts.entrySet()) {
      putBase64(record, part.getKey(), part.getValue());
    }
    return record;
  }

  private static void putBase64(ObjectNode record, String part, byte[] json) throws IOException {
    Base64.Encoder base64 = Base64.getEncoder();
    // A null with a schema id is a decoded value, such as the null of an Avro union, and not a tombstone.
    if (json[0] == 'n' && !isDecoded(record, part)) {
      record.putNull(part);
      return;
    }
    record.put(part, switch (record.path(part + "_encoding").asString()) {
      case "base64" -> Json.parse(json).asString();
      case "text" -> base64.encodeToString(Json.parse(json).asString().getBytes(StandardCharsets.UTF_8));
      default -> base64.encodeToString(json);
    });
  }

  private static void expect(JsonParser json, JsonToken found, JsonToken expected) {
    if (found != expected) {
      throw new StreamReadException(json, "expected " + expected + ", but found " + found);
    }
  }
}
