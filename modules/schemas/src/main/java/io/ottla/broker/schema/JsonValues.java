package io.ottla.broker.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ottla.formats.json.JsonDefaults;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Map;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.exc.MismatchedInputException;

/** Parses and compares JSON values within a {@link Budget}. Numbers keep their exact decimal value. */
final class JsonValues {
  /** Duplicate names are rejected, because a consumer might read the member that was not validated. */
  private static final ObjectReader READER = JsonDefaults
      .mapper(JsonDefaults.factory().disable(JsonFactory.Feature.CANONICALIZE_PROPERTY_NAMES).build())
      .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS, DeserializationFeature.FAIL_ON_READING_DUP_TREE_KEY)
      .build().readerFor(JsonNode.class);
  /** The heap bytes for each input byte: the decoded input, and the strings of the tree. */
  private static final int TEXT_BYTES = 4;
  private static final int CONTAINER_OR_MEMBER_BYTES = 120;
  private static final int ELEMENT_BYTES = 48;

  private JsonValues() {
  }

  /** Parses exactly one JSON value in UTF-8, or throws {@link UnusableInputException}. */
  static JsonNode parse(ByteBuffer bytes, Budget budget) {
    budget.spend(1 + bytes.remaining() / 8);
    budget.allocate(treeBytes(bytes));
    try {
      CharBuffer text = UTF_8.newDecoder().decode(bytes);
      if (text.hasRemaining() && text.get(0) == '\uFEFF') {
        throw UnusableInputException.notJson("it starts with a byte order mark");
      }
      try (JsonParser parser = READER.createParser(text.array(), 0, text.limit())) {
        if (parser.nextToken() == null) {
          throw UnusableInputException.notJson("it is empty");
        }
        JsonNode value = READER.readValue(parser);
        if (parser.nextToken() != null) {
          throw UnusableInputException.notJson("more text follows the first value");
        }
        return value;
      }
    } catch (CharacterCodingException e) {
      throw UnusableInputException.notJson("the bytes are not UTF-8");
    } catch (MismatchedInputException e) {
      throw new UnusableInputException("an object has the same name twice" + position(e));
    } catch (JacksonException e) {
      if (e instanceof StreamConstraintsException || e.getCause() instanceof NumberFormatException) {
        throw UnusableInputException.limit("it is nested too deeply, or has a number or name that is too long");
      }
      throw UnusableInputException.notJson("syntax error" + position(e));
    }
  }

  private static String position(JacksonException failure) {
    TokenStreamLocation at = failure.getLocation();
    return at == null ? "" : " at line " + at.getLineNr() + ", column " + at.getColumnNr();
  }

  /** Estimates the heap size of the parsed tree from the punctuation outside strings. */
  private static long treeBytes(ByteBuffer bytes) {
    long size = (long) TEXT_BYTES * bytes.remaining();
    boolean inString = false;
    boolean escaped = false;
    for (int at = bytes.position(); at < bytes.limit(); at++) {
      byte next = bytes.get(at);
      if (inString) {
        inString = escaped || next != '"';
        escaped = !escaped && next == '\\';
      } else if (next == '"') {
        inString = true;
      } else if (next == '{' || next == '[' || next == ':') {
        size += CONTAINER_OR_MEMBER_BYTES;
      } else if (next == ',') {
        size += ELEMENT_BYTES;
      }
    }
    return size;
  }

  /**
   * Returns a text that is the same for two values if and only if JSON Schema considers them equal. A hash set of such
   * strings stays fast when their hash codes collide, which a set of trees does not.
   */
  static String canonical(JsonNode value, Budget budget) {
    StringBuilder text = new StringBuilder();
    append(value, text, budget);
    return text.toString();
  }

  private static void append(JsonNode value, StringBuilder text, Budget budget) {
    budget.spend(1L + value.size() + (value.isNumber() ? numberSteps(value) : 0));
    if (value.isObject()) {
      text.append('{');
      for (Map.Entry<String, JsonNode> member : value.properties().stream().sorted(Map.Entry.comparingByKey())
          .toList()) {
        appendString(member.getKey(), text, budget);
        append(member.getValue(), text, budget);
      }
      text.append('}');
    } else if (value.isArray()) {
      text.append('[');
      for (JsonNode element : value) {
        append(element, text, budget);
      }
      text.append(']');
    } else if (value.isString()) {
      appendString(value.stringValue(), text, budget);
    } else {
      text.append(canonicalScalar(value));
    }
  }

  /** Returns the {@link #canonical} text of a value that is not an object or an array. */
  static String canonicalScalar(JsonNode value) {
    if (value.isString()) {
      return canonicalString(value.stringValue());
    }
    return (value.isNumber() ? value.decimalValue().stripTrailingZeros().toString() : text(value)) + ',';
  }

  /** Returns the content of a string, the JSON of another scalar, or an empty text for an object or an array. */
  static String text(JsonNode value) {
    return value.isNull() ? "null" : value.asString("");
  }

  private static String canonicalString(String string) {
    return "\"" + string.length() + ':' + string;
  }

  private static void appendString(String string, StringBuilder text, Budget budget) {
    budget.spend(string.length() / 16);
    text.append(canonicalString(string));
  }

  /** Returns the work of arithmetic on a number, which is quadratic in its digits but independent of its exponent. */
  static long numberSteps(JsonNode number) {
    long digits = number.isInt() || number.isLong() ? 0 : number.decimalValue().precision();
    return digits * digits / 256;
  }
}
