package io.ottla.common.metadata.settings;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The definition of one topic, group or broker setting, like Kafka's {@code ConfigDef.ConfigKey}. Values are passed and
 * stored as strings. Only this definition validates them and converts them to the canonical form that readers such as
 * {@link TopicSettings} parse.
 *
 * @param name the name on the topic, group or broker, such as {@code retention.ms}
 * @param clusterName the name of the cluster-wide default, such as {@code log.retention.ms}
 * @param defaultValue the value that applies if neither the topic nor the cluster sets one
 * @param expected a human-readable description of the valid values
 * @param meaning a short description of the setting
 * @param withoutEffect the reason why the setting is accepted but ignored, or null if it has an effect
 * @param type the type of the value, as clients see it
 * @param syntax the validator for values
 */
public record ConfigKey(String name, String clusterName, String defaultValue, String expected, String meaning,
    @Nullable String withoutEffect, Type type, Syntax syntax) {
  private static final int MAX_DISPLAY_LENGTH = 100;
  private static final int MAX_NUMBER_LENGTH = 100;

  /** The types of values, under the names of Kafka's {@code ConfigDef.Type}. */
  public enum Type {
    BOOLEAN,
    STRING,
    INT,
    LONG,
    DOUBLE,
    LIST
  }

  /** Validates and normalizes a value. Leading and trailing whitespace has already been removed. */
  @FunctionalInterface
  public interface Syntax {
    /** Returns the value in canonical form, or null if the value is invalid. */
    @Nullable
    String canonical(String value);
  }

  /** Returns a warning if this setting is accepted but has no effect. */
  public Optional<String> warning() {
    return Optional.ofNullable(withoutEffect).map(reason -> name + " has no effect here: " + reason + ".");
  }

  /** Returns the meaning, followed by the warning if there is one. */
  public String description() {
    return warning().map(warning -> meaning + " " + warning).orElse(meaning);
  }

  /** Returns the value in canonical form, or empty if the value is invalid. */
  public Optional<String> canonical(String value) {
    return Optional.ofNullable(syntax.canonical(value.strip()));
  }

  /** Returns the validation error for a value, or empty if the value is valid. */
  public Optional<String> problem(String value) {
    return canonical(value).isPresent()
        ? Optional.empty()
        : Optional.of("Invalid value '" + shown(value) + "' for configuration " + name + ": expected " + expected + "."
            + (defaultValue.isEmpty() ? "" : " The default is " + defaultValue + "."));
  }

  /** Truncates long user input for use in an error message. */
  static String shown(String text) {
    return text.length() <= MAX_DISPLAY_LENGTH ? text : text.substring(0, MAX_DISPLAY_LENGTH) + "…";
  }

  /** Returns a copy of this definition that is marked as accepted but ignored. */
  ConfigKey withoutEffect(String reason) {
    return new ConfigKey(name, clusterName, defaultValue, expected, meaning, reason, type, syntax);
  }

  /**
   * @param unit the unit for error messages, with the meaning of any special minimum, such as "-1 for no limit"
   */
  static ConfigKey number(String name, String clusterName, long defaultValue, long min, long max, String unit,
      String meaning) {
    String range = max == Long.MAX_VALUE ? "an integer of at least " + min : "an integer from " + min + " to " + max;
    return new ConfigKey(name, clusterName, Long.toString(defaultValue), range + " (" + unit + ")", meaning, null,
        max <= Integer.MAX_VALUE ? Type.INT : Type.LONG, value -> integer(value, min, max));
  }

  /** Defines a positive integer without a built-in default. */
  static ConfigKey count(String name, int min) {
    return new ConfigKey(name, name, "", "an integer from " + min + " to " + Integer.MAX_VALUE, "", null, Type.INT,
        value -> integer(value, min, Integer.MAX_VALUE));
  }

  static ConfigKey ratio(String name, String clusterName, String defaultValue, String meaning) {
    return new ConfigKey(name, clusterName, defaultValue, "a number from 0 to 1", meaning, null, Type.DOUBLE,
        ConfigKey::ratio);
  }

  /** Defines a boolean setting. As in Kafka, the value is case-insensitive. */
  static ConfigKey flag(String name, String clusterName, String meaning) {
    return flag(name, clusterName, false, meaning);
  }

  static ConfigKey flag(String name, String clusterName, boolean defaultValue, String meaning) {
    List<String> allowed = List.of("true", "false");
    return new ConfigKey(name, clusterName, "" + defaultValue, "true or false", meaning, null, Type.BOOLEAN, value -> {
      String lower = value.toLowerCase(Locale.ROOT);
      return allowed.contains(lower) ? lower : null;
    });
  }

  /** Defines a setting without effect that accepts only one value, for the given reason. */
  static ConfigKey fixed(String name, Type type, String only, String meaning, String reason) {
    return new ConfigKey(name, name, only, (only.isEmpty() ? "nothing" : only) + ", because " + reason, meaning, reason,
        type, value -> value.equalsIgnoreCase(only) ? only : null);
  }

  static ConfigKey pattern(String name, String clusterName, String defaultValue, String regex, String expected,
      String meaning) {
    return new ConfigKey(name, clusterName, defaultValue, expected, meaning, null, Type.STRING,
        value -> value.matches(regex) ? value : null);
  }

  static ConfigKey choice(String name, String clusterName, String defaultValue, String meaning, String... choices) {
    List<String> allowed = List.of(choices);
    return new ConfigKey(name, clusterName, defaultValue, "one of " + described(allowed), meaning, null,
        Type.STRING, value -> allowed.contains(value) ? value : null);
  }

  private static String described(List<String> choices) {
    List<String> shown = new ArrayList<>(choices);
    shown.replaceAll(choice -> choice.isEmpty() ? "nothing" : choice);
    return String.join(", ", shown);
  }

  static ConfigKey choices(String name, String clusterName, String defaultValue, String meaning, String... choices) {
    List<String> allowed = List.of(choices);
    return new ConfigKey(name, clusterName, defaultValue,
        "one or more of " + described(allowed) + ", separated by commas",
        meaning, null, Type.LIST, value -> {
          Set<String> parts = new LinkedHashSet<>(Arrays.stream(value.split(",", -1)).map(String::strip).toList());
          return allowed.containsAll(parts) ? String.join(",", parts) : null;
        });
  }

  /**
   * Returns an integer in canonical form, or null if it is invalid or out of range. Accepts notations such as
   * {@code 1e3} and {@code 1000.0}, which clients may produce when they serialize numbers as JSON.
   */
  private static @Nullable String integer(String value, long min, long max) {
    if (value.length() > MAX_NUMBER_LENGTH) {
      return null;
    }
    try {
      long number = new BigDecimal(value).longValueExact();
      return number >= min && number <= max ? Long.toString(number) : null;
    } catch (ArithmeticException | NumberFormatException e) {
      return null;
    }
  }

  private static @Nullable String ratio(String value) {
    try {
      double number = Double.parseDouble(value);
      return number >= 0 && number <= 1 && value.length() <= MAX_NUMBER_LENGTH ? value : null;
    } catch (NumberFormatException e) {
      return null;
    }
  }
}
