package io.ottla.cli.terminal;

import io.ottla.formats.json.JsonDefaults;
import io.ottla.formats.json.JsonFailure;
import java.io.IOException;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The CLI's shared JSON mapper. It rejects duplicate keys and trailing text, and parses numbers losslessly. */
public final class Json {
  private static final ObjectMapper MAPPER = JsonDefaults.mapper(JsonDefaults.factory()
      .streamReadConstraints(JsonDefaults.readLimits().maxStringLength(Integer.MAX_VALUE).build()).build())
      .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
      .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS).enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
      .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES).build();

  private Json() {
  }

  public static ObjectNode object() {
    return MAPPER.createObjectNode();
  }

  public static ArrayNode array() {
    return MAPPER.createArrayNode();
  }

  public static ObjectMapper mapper() {
    return MAPPER;
  }

  /** Parses exactly one JSON value. */
  public static JsonNode parse(byte[] bytes) throws IOException {
    try {
      return MAPPER.readTree(bytes);
    } catch (JacksonException e) {
      throw JsonFailure.checked(e);
    }
  }

  public static String compact(Object value) {
    return MAPPER.writeValueAsString(value);
  }

  /** Serializes a value as indented JSON, for human readers and for state files. */
  public static String pretty(Object value) {
    return MAPPER.writerWithDefaultPrettyPrinter().writeValueAsString(value);
  }
}
