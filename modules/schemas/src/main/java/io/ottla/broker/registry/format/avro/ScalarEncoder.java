package io.ottla.broker.registry.format.avro;

import io.ottla.broker.registry.format.InvalidPayloadException;
import io.ottla.broker.registry.format.JsonMapping;
import io.ottla.broker.registry.format.PayloadBudget;
import io.ottla.broker.registry.format.SchemaText;
import io.ottla.formats.TimestampText;
import io.ottla.formats.json.JsonLimits;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.Base64;
import java.util.regex.Pattern;
import org.apache.avro.Schema;
import org.apache.avro.io.Encoder;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.io.NumberInput;

/** Converts JSON scalars to Avro. A number is converted exactly or rejected, unless its type is float or double. */
final class ScalarEncoder {
  private static final int MAX_SAFE_DIGITS = 18;
  private static final int TIME_STEPS = 10;
  private static final Pattern JSON_NUMBER = Pattern.compile("-?(0|[1-9]\\d*+)(\\.\\d++)?([eE][+-]?\\d++)?");

  private final JsonTape json;
  private final boolean plain;
  private final boolean fallback;
  private final PayloadBudget budget;

  ScalarEncoder(JsonTape json, JsonMapping mapping, PayloadBudget budget) {
    this.json = json;
    this.plain = mapping != JsonMapping.PROXY;
    this.fallback = mapping == JsonMapping.FALLBACK;
    this.budget = budget;
  }

  /** @param lenient whether a string may spell a number or a Boolean, and a timestamp need not be ISO-8601 */
  void write(AvroType type, int token, boolean lenient, Encoder out) throws IOException {
    switch (type.kind) {
      case NULL -> require(type, token, JsonTape.NULL);
      case BOOLEAN -> {
        if (lenient && spells(token, JsonTape.BOOLEAN)) {
          out.writeBoolean(json.text(token).equals("true"));
        } else {
          require(type, token, JsonTape.BOOLEAN);
          out.writeBoolean(json.bytes[json.from(token)] == 't');
        }
      }
      case INT, LONG -> out.writeLong(integer(type, token, lenient));
      case FLOAT -> out.writeFloat((float) floatingPoint(type, token, lenient));
      case DOUBLE -> out.writeDouble(floatingPoint(type, token, lenient));
      case STRING -> {
        require(type, token, JsonTape.STRING);
        writeString(token, out);
      }
      case BYTES -> out.writeBytes(binary(type, token));
      case FIXED -> out.writeFixed(binary(type, token));
      case ENUM -> out.writeEnum(symbol(type, token));
      default -> throw new IllegalArgumentException(type.kind + " is not a scalar");
    }
  }

  void require(AvroType type, int token, int kinds) {
    if ((json.kind(token) & kinds) == 0) {
      throw json.mismatch(token, type.describe());
    }
  }

  /** Returns the kind of the JSON number or Boolean that a string contains, and otherwise the token's own kind. */
  int spelledKind(int token) {
    if (json.kind(token) != JsonTape.STRING || json.length(token) > JsonLimits.MAX_NUMBER_LENGTH) {
      return json.kind(token);
    }
    String text = json.text(token);
    if (text.equals("true") || text.equals("false")) {
      return JsonTape.BOOLEAN;
    }
    return JSON_NUMBER.matcher(text).matches() ? JsonTape.NUMBER : JsonTape.STRING;
  }

  private boolean spells(int token, int kind) {
    return json.kind(token) == JsonTape.STRING && spelledKind(token) == kind;
  }

  /** Rejects a number for a decimal that is treated as bytes, because digits are also valid base64. */
  void rejectNumberAsBase64(AvroType type, int token) {
    boolean mayBeAmount = type.ignoredDecimal || (fallback && type.isBinary() && type.decimal == null);
    if (plain && mayBeAmount && json.kind(token) == JsonTape.STRING
        && Decimal.looksLikeNumber(json.text(token))) {
      throw invalid(JsonStrings.excerpt(json.text(token)) + " would be read as base64, because the schema's decimal is "
          + "treated as plain bytes; correct its logicalType, precision and scale, or send the record in binary");
    }
  }

  /** Returns whether a number that fits a float or a double is stored in it without rounding. */
  boolean isExact(AvroType type, int token) {
    double stored = floatingPoint(type, token, true);
    String text = json.text(token);
    if (stored == 0) { // the exponent may be too large for a BigDecimal
      return text.chars().takeWhile(c -> c != 'e' && c != 'E').noneMatch(c -> c >= '1' && c <= '9');
    }
    budget.spend(Math.abs(Math.getExponent(stored)) / 16);
    return Decimal.exact(text, budget).compareTo(new BigDecimal(stored)) == 0;
  }

  void writeString(int token, Encoder out) throws IOException {
    if (json.isSimple(token)) {
      out.writeBytes(json.bytes, json.from(token), json.length(token));
      return;
    }
    byte[] bytes = io.ottla.formats.json.Utf8.encode(json.text(token));
    if (bytes == null) {
      throw invalid("the string contains an unpaired surrogate, which is not valid Unicode");
    }
    out.writeBytes(bytes);
  }

  private long integer(AvroType type, int token, boolean lenient) {
    long value;
    if (plain && type.time != null && json.kind(token) == JsonTape.STRING) {
      budget.spend(TIME_STEPS);
      value = type.time.parse(lenient ? TimestampText.toIso(json.text(token)) : json.text(token));
    } else if (lenient && spells(token, JsonTape.NUMBER)) {
      value = exactLong(type, token);
    } else {
      require(type, token, JsonTape.NUMBER);
      value = json.isSimple(token) && json.length(token) <= MAX_SAFE_DIGITS ? digits(token) : exactLong(type, token);
    }
    if (type.kind == Schema.Type.INT && value != (int) value) {
      throw outOfRange(type, token);
    }
    return value;
  }

  private long digits(int token) {
    int from = json.from(token);
    boolean negative = json.bytes[from] == '-';
    long value = 0;
    for (int i = negative ? 1 : 0; i < json.length(token); i++) {
      value = 10 * value + (json.bytes[from + i] - '0');
    }
    return negative ? -value : value;
  }

  private long exactLong(AvroType type, int token) {
    BigDecimal value = Decimal.exact(json.text(token), budget);
    if (value.scale() > 0) {
      throw invalid("expected " + type.describe() + ", but found a number with a fraction");
    }
    if ((long) value.precision() - value.scale() > MAX_SAFE_DIGITS + 1
        || value.toBigInteger().bitLength() >= Long.SIZE) {
      throw outOfRange(type, token);
    }
    return value.longValue();
  }

  private double floatingPoint(AvroType type, int token, boolean lenient) {
    require(type, token, JsonTape.NUMBER | JsonTape.STRING);
    String text = json.text(token);
    if (json.kind(token) == JsonTape.STRING && !(lenient && spells(token, JsonTape.NUMBER))) {
      Double value = nonFinite(text);
      if (value == null) {
        throw json.mismatch(token, type.describe());
      }
      return value;
    }
    double value =
        type.kind == Schema.Type.FLOAT ? NumberInput.parseFloat(text, true) : NumberInput.parseDouble(text, true);
    if (Double.isInfinite(value)) {
      throw outOfRange(type, token);
    }
    return value;
  }

  /** Returns the value for which JSON has no number, or null if the text names none. */
  static @Nullable Double nonFinite(String text) {
    return text.equals("NaN") || text.equals("Infinity") || text.equals("-Infinity") ? Double.valueOf(text) : null;
  }

  private int symbol(AvroType type, int token) {
    require(type, token, JsonTape.STRING);
    String symbol = json.text(token);
    Integer index = type.indexes.get(symbol);
    if (index == null) {
      throw invalid(JsonStrings.excerpt(symbol) + " is not a symbol of the " + type.describe());
    }
    return index;
  }

  /** Returns the content of a bytes or fixed value. */
  byte[] binary(AvroType type, int token) {
    boolean fixed = type.kind == Schema.Type.FIXED;
    if (plain && type.decimal != null) {
      require(type, token, JsonTape.NUMBER | JsonTape.STRING);
      byte[] unscaled = type.decimal.parse(json.text(token), budget);
      return fixed ? signExtended(unscaled, type, token) : unscaled;
    }
    require(type, token, JsonTape.STRING);
    byte[] bytes = plain ? base64(json.text(token)) : JsonStrings.latin1(json.text(token));
    if (bytes == null) {
      throw invalid(plain ? "the string is not base64" : "the string has a character above U+00FF, which is no byte");
    }
    if (fixed && bytes.length != type.fixedSize) {
      throw invalid("the " + type.describe() + " has " + type.fixedSize + " bytes, but the value has " + bytes.length);
    }
    if (type.decimal != null) {
      Decimal.requireNotEmpty(bytes.length);
      type.decimal.check(bytes, 0, bytes.length, budget);
    }
    return bytes;
  }

  private byte[] signExtended(byte[] unscaled, AvroType type, int token) {
    int padding = type.fixedSize - unscaled.length;
    if (padding < 0) {
      throw outOfRange(type, token);
    }
    budget.spend(padding / 8);
    byte[] bytes = new byte[type.fixedSize];
    Arrays.fill(bytes, 0, padding, (byte) (unscaled[0] >> 7));
    System.arraycopy(unscaled, 0, bytes, padding, unscaled.length);
    return bytes;
  }

  private static byte @Nullable [] base64(String text) {
    try {
      return Base64.getDecoder().decode(text);
    } catch (IllegalArgumentException e) {
      return null;
    }
  }

  private InvalidPayloadException outOfRange(AvroType type, int token) {
    return invalid(SchemaText.shorten(json.text(token), 60) + " is outside the range of " + type.describe());
  }

  private static InvalidPayloadException invalid(String message) {
    return new InvalidPayloadException("", message);
  }
}
