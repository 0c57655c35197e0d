package io.ottla.broker.registry.format.protobuf.codec;

import static com.google.protobuf.Descriptors.FieldDescriptor.Type.BOOL;
import static com.google.protobuf.Descriptors.FieldDescriptor.Type.FLOAT;
import static com.google.protobuf.Descriptors.FieldDescriptor.Type.STRING;

import com.google.protobuf.util.Durations;
import com.google.protobuf.util.FieldMaskUtil;
import com.google.protobuf.util.Timestamps;
import io.ottla.broker.registry.format.InvalidPayloadException;
import io.ottla.broker.registry.format.SchemaText;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.text.ParseException;
import java.time.DateTimeException;
import java.time.OffsetDateTime;
import java.util.Base64;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * Checks the parser's current token as a scalar of Protobuf. {@code JsonFormat} would silently turn 7 into "7", a lone
 * surrogate into "?", February 30 into a day in March, a number just above the maximum into infinity, and -0.0 into 0.
 * It also rounds a float twice, and drops the tenth digit of a second.
 */
final class JsonScalars {
  static final Pattern MASK_CHARACTERS = Pattern.compile("[\\w.,*]*+");

  private static final int MAX_NUMBER_LENGTH = 1000;
  private static final int MAX_INTEGER_DIGITS = 20;
  private static final int MAX_QUOTED_LENGTH = 200;
  private static final Set<String> NON_FINITE = Set.of("NaN", "Infinity", "-Infinity");
  private static final Pattern NUMBER = Pattern.compile("-?\\d++(\\.\\d++)?([eE][+-]?\\d{1,9})?");
  private static final Pattern TIMESTAMP = Pattern
      .compile("(?!0000)\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d(\\.\\d{1,9})?(Z|[+-]\\d\\d:\\d\\d)");
  private static final Pattern DURATION = Pattern.compile("-?\\d{1,12}(\\.\\d{1,9})?s");

  private JsonScalars() {
  }

  /** Returns the text that the library must get instead of the token, or null if it reads the token exactly. */
  static @Nullable String check(Field field, JsonParser in) {
    switch (field.type) {
      case BOOL -> {
        if (!in.currentToken().isBoolean()) {
          throw expected("true or false", in);
        }
      }
      case STRING -> string(in);
      case BYTES -> checkBase64(string(in));
      case FLOAT, DOUBLE -> {
        String text = numberText(field, in);
        return NON_FINITE.contains(text) ? null : exactText(floatingPoint(field, text));
      }
      case ENUM -> {
        return field.isNullValue && in.currentToken() == JsonToken.VALUE_NULL ? null
            : enumNumber(field, numberText(field, in));
      }
      default -> {
        return integer(field, numberText(field, in)).toString();
      }
    }
    return null;
  }

  /** Accepts only one spelling of a number, so that different keys are different entries. */
  static void checkKey(Field field, String key) {
    if (field.type == STRING) {
      checkText(key);
    } else if (field.type == BOOL) {
      require(key.equals("true") || key.equals("false"), "the key must be \"true\" or \"false\"");
    } else {
      require(integer(field, key).toString().equals(key), "the key must be a plain integer without leading zeros");
    }
  }

  private static String numberText(Field field, JsonParser in) {
    if (!in.currentToken().isNumeric() && in.currentToken() != JsonToken.VALUE_STRING) {
      throw expected("a value of the type " + field.typeName(), in);
    }
    return in.getString();
  }

  private static @Nullable String enumNumber(Field field, String text) {
    if (field.descriptor.getEnumType().findValueByName(text) != null) {
      return null;
    }
    if (!isNumber(text)) {
      throw new InvalidPayloadException("",
          "the enum " + field.typeName() + " has no value \"" + SchemaText.shorten(text, MAX_QUOTED_LENGTH) + "\"");
    }
    BigInteger number = integer(field, text);
    field.checkEnumNumber(number.intValue());
    return number.toString();
  }

  private static BigInteger integer(Field field, String text) {
    checkNumber(field, text);
    BigDecimal number = new BigDecimal(text);
    if (number.scale() != 0) {
      number = number.stripTrailingZeros();
    }
    if (number.scale() > 0) {
      throw new InvalidPayloadException("", "the type " + field.typeName() + " cannot hold a fraction");
    }
    // A huge exponent must not be expanded.
    checkRange(field, number.precision() - number.scale() <= MAX_INTEGER_DIGITS);
    BigInteger integer = number.toBigIntegerExact();
    checkRange(field, switch (field.type) {
      case UINT32, FIXED32 -> integer.signum() >= 0 && integer.bitLength() <= Integer.SIZE;
      case UINT64, FIXED64 -> integer.signum() >= 0 && integer.bitLength() <= Long.SIZE;
      case INT64, SINT64, SFIXED64 -> integer.bitLength() < Long.SIZE;
      default -> integer.bitLength() < Integer.SIZE;
    });
    return integer;
  }

  private static double floatingPoint(Field field, String text) {
    checkNumber(field, text);
    double value = field.type == FLOAT ? Float.parseFloat(text) : Double.parseDouble(text);
    checkRange(field, Double.isFinite(value));
    return value;
  }

  /** The library reads a double as a {@code BigDecimal}, which becomes -0.0 only by underflow. */
  private static String exactText(double value) {
    return Double.compare(value, -0.0) == 0 ? "-1e-400" : Double.toString(value);
  }

  /**
   * A {@code google.protobuf.Value} stores every number as a double, which must not change a large id. Returns the text
   * that the library must get instead of the token, because Gson reads some long numbers as strings.
   */
  static String checkDynamicNumber(Field field, JsonParser in) {
    double value = floatingPoint(field, in.getString());
    if (in.currentToken() == JsonToken.VALUE_NUMBER_INT) {
      BigDecimal integer = in.getDecimalValue();
      require(integer.compareTo(new BigDecimal(value)) == 0 || integer.compareTo(BigDecimal.valueOf(value)) == 0,
          "a google.protobuf.Value cannot hold this integer exactly; send it as a string");
    }
    return exactText(value);
  }

  private static boolean isNumber(String text) {
    return text.length() <= MAX_NUMBER_LENGTH && NUMBER.matcher(text).matches();
  }

  private static void checkNumber(Field field, String text) {
    if (!isNumber(text)) {
      throw new InvalidPayloadException("", "the value is not a number of the type " + field.typeName());
    }
  }

  private static void checkRange(Field field, boolean fits) {
    if (!fits) {
      throw new InvalidPayloadException("", "the number is outside the range of the type " + field.typeName());
    }
  }

  static String string(JsonParser in) {
    if (in.currentToken() != JsonToken.VALUE_STRING) {
      throw expected("a string", in);
    }
    String text = in.getString();
    checkText(text);
    return text;
  }

  static void checkText(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (Character.isSurrogate(text.charAt(i))) {
        require(Character.isSupplementaryCodePoint(text.codePointAt(i++)), "the string has an unpaired surrogate");
      }
    }
  }

  /** Accepts the standard or the URL-safe alphabet, with or without padding. */
  private static void checkBase64(String text) {
    try {
      (text.contains("-") || text.contains("_") ? Base64.getUrlDecoder() : Base64.getDecoder()).decode(text);
    } catch (IllegalArgumentException e) {
      throw new InvalidPayloadException("", "the string is not valid base64");
    }
  }

  static void checkTimestamp(JsonParser in) {
    String text = string(in);
    String problem = "expected an RFC 3339 timestamp in the years 1 to 9999, such as \"2026-01-31T12:00:00Z\"";
    try {
      require(TIMESTAMP.matcher(text).matches() && Timestamps.isValid(OffsetDateTime.parse(text).toEpochSecond(), 0),
          problem);
    } catch (DateTimeException e) {
      throw new InvalidPayloadException("", problem);
    }
  }

  static void checkDuration(JsonParser in) {
    String text = string(in);
    require(DURATION.matcher(text).matches(), "expected a duration in seconds such as \"1.5s\"");
    try {
      var _ = Durations.parse(text);
    } catch (ParseException e) {
      throw new InvalidPayloadException("", "the duration exceeds 10,000 years");
    }
  }

  static void checkFieldMask(JsonParser in) {
    String text = string(in);
    require(
        MASK_CHARACTERS.matcher(text).matches()
            && FieldMaskUtil.toJsonString(FieldMaskUtil.fromJsonString(text)).equals(text),
        "expected comma-separated paths in lowerCamelCase, such as \"user.displayName,photo\"");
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

  private static void require(boolean condition, String problem) {
    if (!condition) {
      throw new InvalidPayloadException("", problem);
    }
  }
}
