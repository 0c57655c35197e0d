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
 * A known setting of topics. Values are text everywhere; only this definition knows which are valid, and brings each
 * into the one spelling that {@link TopicSettings} reads.
 *
 * @param name the topic-level name, such as {@code retention.ms}
 * @param clusterName the name of its cluster-wide default, such as {@code log.retention.ms}
 * @param defaultValue value when neither topic nor cluster sets it
 * @param expected what a valid value looks like, for people
 * @param meaning what it does, in one sentence
 * @param withoutEffect why no value of it changes anything, null for a setting that is in force
 * @param syntax which values are valid
 */
public record ConfigKey(String name, String clusterName, String defaultValue, String expected, String meaning,
    @Nullable String withoutEffect, Syntax syntax) {
  private static final int LONGEST_SHOWN = 100;
  private static final int LONGEST_NUMBER = 100;

  /** Decides about one value; it comes without blanks around it. */
  @FunctionalInterface
  public interface Syntax {
    /** The value in its usual spelling, null when it is not valid. */
    @Nullable
    String canonical(String value);
  }

  /** The warning for a setting that has no effect. */
  public Optional<String> warning() {
    return Optional.ofNullable(withoutEffect).map(reason -> name + " has no effect here: " + reason + ".");
  }

  /** A value in its usual spelling; empty when it is not valid. */
  public Optional<String> canonical(String value) {
    return Optional.ofNullable(syntax.canonical(value.strip()));
  }

  /** Why a value is refused, or empty when it is fine. */
  public Optional<String> problem(String value) {
    return canonical(value).isPresent()
        ? Optional.empty()
        : Optional.of("Invalid value '" + shown(value) + "' for configuration " + name + ": expected " + expected + "."
            + (defaultValue.isEmpty() ? "" : " The default is " + defaultValue + "."));
  }

  /** Text of a user, cut where it would fill a screen. */
  static String shown(String text) {
    return text.length() <= LONGEST_SHOWN ? text : text.substring(0, LONGEST_SHOWN) + "…";
  }

  /** The same setting, accepted but not in force. */
  ConfigKey withoutEffect(String reason) {
    return new ConfigKey(name, clusterName, defaultValue, expected, meaning, reason, syntax);
  }

  /** @param unit what the number counts, and what its least value means if that is special */
  static ConfigKey number(String name, String clusterName, long defaultValue, long min, long max, String unit,
      String meaning) {
    String range = max == Long.MAX_VALUE ? "an integer of at least " + min : "an integer from " + min + " to " + max;
    return new ConfigKey(name, clusterName, Long.toString(defaultValue), range + " (" + unit + ")", meaning, null,
        value -> integer(value, min, max));
  }

  static ConfigKey ratio(String name, String clusterName, String defaultValue, String meaning) {
    return new ConfigKey(name, clusterName, defaultValue, "a number from 0 to 1", meaning, null, ConfigKey::ratio);
  }

  /** True or false in any case, as Kafka takes it. */
  static ConfigKey flag(String name, String clusterName, String meaning) {
    List<String> allowed = List.of("true", "false");
    return new ConfigKey(name, clusterName, "false", "true or false", meaning, null, value -> {
      String lower = value.toLowerCase(Locale.ROOT);
      return allowed.contains(lower) ? lower : null;
    });
  }

  static ConfigKey choice(String name, String clusterName, String defaultValue, String meaning, String... choices) {
    List<String> allowed = List.of(choices);
    return new ConfigKey(name, clusterName, defaultValue, "one of " + described(allowed), meaning, null,
        value -> allowed.contains(value) ? value : null);
  }

  private static String described(List<String> choices) {
    List<String> shown = new ArrayList<>(choices);
    shown.replaceAll(choice -> choice.isEmpty() ? "nothing" : choice);
    return String.join(", ", shown);
  }

  static ConfigKey choices(String name, String clusterName, String defaultValue, String meaning, String... choices) {
    List<String> allowed = List.of(choices);
    return new ConfigKey(name, clusterName, defaultValue, "one or more of " + described(allowed) + ", with commas",
        meaning, null, value -> {
          Set<String> parts = new LinkedHashSet<>(Arrays.stream(value.split(",", -1)).map(String::strip).toList());
          return allowed.containsAll(parts) ? String.join(",", parts) : null;
        });
  }

  /**
   * Whole numbers in any spelling, such as {@code 1e3} and {@code 1000.0}, which programs make of them on their way
   * through JSON.
   */
  private static @Nullable String integer(String value, long min, long max) {
    if (value.length() > LONGEST_NUMBER) {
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
      return number >= 0 && number <= 1 && value.length() <= LONGEST_NUMBER ? value : null;
    } catch (NumberFormatException e) {
      return null;
    }
  }
}
