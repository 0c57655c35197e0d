package io.ottla.broker.registry.format.jsonschema;

import io.ottla.broker.registry.format.InvalidSchemaException;
import io.ottla.broker.registry.format.SchemaText;
import io.ottla.broker.registry.format.compatibility.jsonschema.Constant;
import io.ottla.broker.registry.format.compatibility.jsonschema.JsonType;
import io.ottla.broker.registry.format.compatibility.jsonschema.SchemaPrinter;
import io.ottla.formats.json.JsonDefaults;
import java.math.BigDecimal;
import java.util.Map;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.cfg.JsonNodeFeature;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Reads and prints the JSON of a schema and its references, within one limit on their total size. */
final class SchemaJson {
  /** Bounds the trees and the model, which are far larger than a text such as {@code [{},{},{}]}. */
  private static final int MAX_VALUES = 150_000;
  private static final int MAX_CHARACTERS = 4 * SchemaText.MAX_BYTES;
  private static final int MAX_DIGITS = 400;
  private static final int MAX_EXPONENT = 1_000;
  private static final ObjectMapper MAPPER = JsonDefaults
      .mapper(JsonDefaults.factory().disable(JsonFactory.Feature.CANONICALIZE_PROPERTY_NAMES).build())
      .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS, DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
      .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES).build();
  private static final ObjectReader UNIQUE_NAMES = MAPPER.reader().with(StreamReadFeature.STRICT_DUPLICATE_DETECTION);

  private int values;
  private long characters;

  /** @param strict whether to reject an object that has a name twice; otherwise its last value counts */
  JsonNode read(String text, boolean strict) {
    characters += text.length();
    if (characters > MAX_CHARACTERS) {
      throw tooLarge(MAX_CHARACTERS + " characters");
    }
    try {
      scan(text, strict);
      return MAPPER.readTree(text);
    } catch (JacksonException e) {
      if (e instanceof StreamConstraintsException || e.getCause() instanceof NumberFormatException) {
        throw InvalidSchemaException.tooLarge("The JSON Schema has a number or a name that is too large.");
      }
      TokenStreamLocation at = e.getLocation();
      throw new InvalidSchemaException("The JSON Schema is not valid JSON"
          + (at == null ? "" : " at line " + at.getLineNr() + ", column " + at.getColumnNr()) + ": "
          + e.getOriginalMessage());
    }
  }

  /** Checks the limits before the tree is built. */
  private void scan(String text, boolean strict) {
    try (JsonParser parser = (strict ? UNIQUE_NAMES : MAPPER.reader()).createParser(text)) {
      for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
        if (parser.streamReadContext().getNestingDepth() > SchemaText.MAX_DEPTH) {
          throw InvalidSchemaException
              .tooLarge("The JSON Schema is nested more than " + SchemaText.MAX_DEPTH + " levels deep.");
        }
        if ((token.isStructStart() || token.isScalarValue()) && ++values > MAX_VALUES) {
          throw tooLarge(MAX_VALUES + " JSON values");
        }
        if (token.isNumeric() && isTooLarge(parser.getDecimalValue())) {
          throw InvalidSchemaException.tooLarge("The JSON Schema has a number with more than " + MAX_DIGITS
              + " digits, or with an exponent beyond " + MAX_EXPONENT + ".");
        }
      }
    }
  }

  private static boolean isTooLarge(BigDecimal number) {
    return number.precision() > MAX_DIGITS || Math.abs((long) number.scale()) > MAX_EXPONENT;
  }

  private static InvalidSchemaException tooLarge(String limit) {
    return InvalidSchemaException.tooLarge("The JSON Schema and its references have more than " + limit + ".");
  }

  /** Returns a copy in which the members of all objects are sorted by name. */
  static JsonNode sorted(JsonNode value) {
    if (value.isObject()) {
      ObjectNode copy = JsonNodeFactory.instance.objectNode();
      value.properties().stream().sorted(Map.Entry.comparingByKey())
          .forEach(member -> copy.set(member.getKey(), sorted(member.getValue())));
      return copy;
    } else if (value.isArray()) {
      ArrayNode copy = JsonNodeFactory.instance.arrayNode(value.size());
      value.forEach(element -> copy.add(sorted(element)));
      return copy;
    }
    return value;
  }

  static Constant constant(JsonNode value) {
    String json = append(value, new StringBuilder()).toString();
    return switch (value.getNodeType()) {
      case NUMBER -> new Constant(isInteger(value) ? JsonType.INTEGER : JsonType.FRACTION, json, value.decimalValue());
      case STRING -> new Constant(JsonType.STRING, json, value.stringValue());
      case BOOLEAN -> new Constant(JsonType.BOOLEAN, json, null);
      case ARRAY -> new Constant(JsonType.ARRAY, json, null);
      case OBJECT -> new Constant(JsonType.OBJECT, json, null);
      default -> new Constant(JsonType.NULL, json, null);
    };
  }

  static boolean isInteger(JsonNode value) {
    return value.isNumber() && value.decimalValue().stripTrailingZeros().scale() <= 0;
  }

  /** Prints a value so that the order of members and the notation of numbers do not matter. */
  private static StringBuilder append(JsonNode value, StringBuilder text) {
    if (value.isNumber()) {
      return text.append(SchemaPrinter.number(value.decimalValue()));
    } else if (!value.isContainer()) {
      return text.append(value.isString() ? SchemaPrinter.quote(value.stringValue()) : value.asString("null"));
    }
    text.append(value.isArray() ? '[' : '{');
    if (value.isArray()) {
      value.forEach(element -> append(element, text).append(','));
    } else {
      value.properties().stream().sorted(Map.Entry.comparingByKey()).forEach(member -> append(member.getValue(),
          text.append(SchemaPrinter.quote(member.getKey())).append(':')).append(','));
    }
    text.setLength(text.length() - (value.isEmpty() ? 0 : 1));
    return text.append(value.isArray() ? ']' : '}');
  }
}
