package io.ottla.broker.http.api.options;

import io.swagger.v3.oas.annotations.media.Schema;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The values that the OpenAPI declaration of a query parameter or of a body's field allows.
 *
 * @param allowed the only valid values, or empty if they are not enumerated
 */
record Option(Class<?> type, long min, long max, int maxLength, List<String> allowed) {
  /** @param type the Java type, which applies unless the schema names one */
  static Option of(Class<?> type, @Nullable Schema schema) {
    if (schema == null) {
      return new Option(type, Long.MIN_VALUE, Long.MAX_VALUE, Integer.MAX_VALUE, List.of());
    }
    return new Option(schema.implementation() == Void.class ? type : schema.implementation(),
        schema.minimum().isEmpty() ? Long.MIN_VALUE : Long.parseLong(schema.minimum()),
        schema.maximum().isEmpty() ? Long.MAX_VALUE : Long.parseLong(schema.maximum()), schema.maxLength(),
        List.of(schema.allowableValues()));
  }

  static boolean isScalar(Class<?> type) {
    return type == Long.class || type == Integer.class || type == Boolean.class || type == String.class;
  }

  /** Returns the value, or null if the text is invalid. As in every query, a number above the limit counts as it. */
  @Nullable
  Object parse(String text) {
    if (type == Boolean.class) {
      return List.of("true", "false").contains(text.toLowerCase(Locale.ROOT)) ? Boolean.valueOf(text) : null;
    }
    if (!isNumber()) {
      boolean valid = allowed.isEmpty() ? text.codePointCount(0, text.length()) <= maxLength : allowed.contains(text);
      return valid ? text : null;
    }
    try {
      long number = Math.min(Long.parseLong(text), max);
      if (number < min) {
        return null;
      }
      return type == Long.class ? (Object) number : (Object) Math.clamp(number, Integer.MIN_VALUE, Integer.MAX_VALUE);
    } catch (NumberFormatException e) {
      return null;
    }
  }

  /** Returns a sentence that describes the valid values. */
  String requirement() {
    if (isNumber()) {
      return "It must be a whole number" + (min == Long.MIN_VALUE ? "." : " of at least " + min + ".");
    }
    if (type == Boolean.class) {
      return "It must be true or false.";
    }
    return allowed.isEmpty() ? "It may have at most " + maxLength + " characters."
        : "It must be one of " + String.join(", ", allowed) + ".";
  }

  private boolean isNumber() {
    return type == Long.class || type == Integer.class;
  }
}
