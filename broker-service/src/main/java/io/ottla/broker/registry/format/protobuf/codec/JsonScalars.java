package io.ottla.broker.registry.format.protobuf.codec;

import static com.google.protobuf.Descriptors.FieldDescriptor.Type.BOOL;
import static com.google.protobuf.Descriptors.FieldDescriptor.Type.FIXED64;
import static com.google.protobuf.Descriptors.FieldDescriptor.Type.FLOAT;
import static com.google.protobuf.Descriptors.FieldDescriptor.Type.UINT64;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import io.ottla.broker.registry.format.InvalidPayloadException;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Base64;
import java.util.regex.Pattern;

/** Reads the parser's current token as a scalar of Protobuf. Integers are exact, and never pass through a double. */
final class JsonScalars {
  private static final int MAX_NUMBER_LENGTH = 1000;
  private static final int MAX_INTEGER_DIGITS = 20;
  private static final int DIGITS_THAT_FIT_A_LONG = 18;
  private static final Pattern NUMBER = Pattern.compile("-?\\d++(\\.\\d++)?([eE][+-]?\\d{1,9})?");

  private JsonScalars() {
  }

  /** Returns the value of a field that is no string, bytes or message. A float or double is returned as bits. */
  static long number(Field field, JsonParser in) throws IOException {
    JsonToken token = in.currentToken();
    if (field.type == BOOL) {
      if (!token.isBoolean()) {
        throw expected("true or false", in);
      }
      return token == JsonToken.VALUE_TRUE ? 1 : 0;
    }
    if (field.isNullValue && token == JsonToken.VALUE_NULL) {
      return 0;
    }
    if (!token.isNumeric() && token != JsonToken.VALUE_STRING) {
      throw expected("a value of the type " + field.typeName(), in);
    }
    return switch (field.type) {
      case FLOAT, DOUBLE -> floatingPoint(field, in.getText());
      case ENUM -> enumNumber(field, in.getText());
      default -> token == JsonToken.VALUE_NUMBER_INT && in.getTextLength() <= DIGITS_THAT_FIT_A_LONG
          ? inRange(field, in.getLongValue())
          : integer(field, in.getText());
    };
  }

  /** Returns the value of a map's key that is no string. */
  static long key(Field field, String text) {
    if (field.type != BOOL) {
      return integer(field, text);
    }
    if (!text.equals("true") && !text.equals("false")) {
      throw new InvalidPayloadException("", "the key must be \"true\" or \"false\"");
    }
    return text.equals("true") ? 1 : 0;
  }

  private static long enumNumber(Field field, String text) {
    EnumValueDescriptor constant = field.descriptor.getEnumType().findValueByName(text);
    if (constant != null) {
      return constant.getNumber();
    }
    if (!isNumber(text)) {
      throw new InvalidPayloadException("", "the enum " + field.typeName() + " has no value \"" + text + "\"");
    }
    long number = integer(field, text);
    field.checkEnumNumber((int) number);
    return number;
  }

  private static long integer(Field field, String text) {
    if (isShortInteger(text)) {
      return inRange(field, Long.parseLong(text));
    }
    if (!isNumber(text)) {
      throw notANumber(field);
    }
    BigDecimal number = new BigDecimal(text).stripTrailingZeros();
    if (number.scale() > 0) {
      throw new InvalidPayloadException("", "the type " + field.typeName() + " cannot hold a fraction");
    }
    if (number.precision() - number.scale() > MAX_INTEGER_DIGITS) {
      throw outOfRange(field);
    }
    BigInteger integer = number.toBigIntegerExact();
    if (integer.bitLength() < Long.SIZE) {
      return inRange(field, integer.longValue());
    }
    if ((field.type == UINT64 || field.type == FIXED64) && integer.signum() > 0
        && integer.bitLength() == Long.SIZE) {
      return integer.longValue();
    }
    throw outOfRange(field);
  }

  private static boolean isShortInteger(String text) {
    if (text.isEmpty() || text.length() > DIGITS_THAT_FIT_A_LONG) {
      return false;
    }
    for (int i = text.length() > 1 && text.charAt(0) == '-' ? 1 : 0; i < text.length(); i++) {
      if (text.charAt(i) < '0' || text.charAt(i) > '9') {
        return false;
      }
    }
    return true;
  }

  private static boolean isNumber(String text) {
    return text.length() <= MAX_NUMBER_LENGTH && NUMBER.matcher(text).matches();
  }

  private static long inRange(Field field, long value) {
    boolean fits = switch (field.type) {
      case INT32, SINT32, SFIXED32, ENUM -> value == (int) value;
      case UINT32, FIXED32 -> value >>> 32 == 0;
      case UINT64, FIXED64 -> value >= 0;
      default -> true;
    };
    if (!fits) {
      throw outOfRange(field);
    }
    return value;
  }

  private static long floatingPoint(Field field, String text) {
    boolean isSpecial = text.equals("NaN") || text.equals("Infinity") || text.equals("-Infinity");
    if (!isSpecial && !isNumber(text)) {
      throw notANumber(field);
    }
    double value = field.type == FLOAT ? Float.parseFloat(text) : Double.parseDouble(text);
    if (!isSpecial && Double.isInfinite(value)) {
      throw outOfRange(field);
    }
    return field.type == FLOAT ? Float.floatToIntBits((float) value) : Double.doubleToLongBits(value);
  }

  static String string(JsonParser in) throws IOException {
    if (in.currentToken() != JsonToken.VALUE_STRING) {
      throw expected("a string", in);
    }
    return in.getText();
  }

  /** Accepts the standard and the URL-safe alphabet, with or without padding. */
  static byte[] bytes(JsonParser in) throws IOException {
    try {
      return Base64.getDecoder().decode(string(in).replace('-', '+').replace('_', '/'));
    } catch (IllegalArgumentException e) {
      throw new InvalidPayloadException("", "the string is not valid base64");
    }
  }

  static InvalidPayloadException expected(String expected, JsonParser in) {
    String found = switch (in.currentToken()) {
      case START_OBJECT -> "an object";
      case START_ARRAY -> "an array";
      case VALUE_STRING -> "a string";
      case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> "a number";
      case VALUE_TRUE, VALUE_FALSE -> "a boolean";
      default -> "null";
    };
    return new InvalidPayloadException("", "expected " + expected + ", but found " + found);
  }

  private static InvalidPayloadException notANumber(Field field) {
    return new InvalidPayloadException("", "expected a value of the type " + field.typeName() + ", but found a string "
        + "that is not a number");
  }

  private static InvalidPayloadException outOfRange(Field field) {
    return new InvalidPayloadException("", "the number is outside the range of the type " + field.typeName());
  }
}
