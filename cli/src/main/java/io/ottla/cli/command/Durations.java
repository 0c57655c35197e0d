package io.ottla.cli.command;

import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses and formats durations such as {@code 500ms}, {@code 30s} and {@code 1h30m}. */
public final class Durations implements ITypeConverter<Duration> {
  private static final List<String> UNITS = List.of("d", "h", "m", "s", "ms");
  private static final List<Long> UNIT_MS = List.of(86_400_000L, 3_600_000L, 60_000L, 1_000L, 1L);
  private static final Pattern SYNTAX = Pattern.compile(
      UNITS.stream().map(unit -> "(?:([0-9]{1,10})" + unit + ")?").collect(Collectors.joining()));

  /** A number other than 0 needs a unit, because other options count in seconds and the REST API in milliseconds. */
  @Override
  public Duration convert(String text) {
    if (text.equals("0"))
      return Duration.ZERO;
    Matcher parts = SYNTAX.matcher(text);
    if (text.isEmpty() || !parts.matches()) {
      throw new TypeConversionException("'" + text + "' is not a duration such as 500ms, 30s, 5m, 1h30m or 7d");
    }
    long millis = 0;
    for (int i = 0; i < UNITS.size(); i++) {
      String count = parts.group(i + 1);
      millis += count == null ? 0 : Long.parseLong(count) * UNIT_MS.get(i);
    }
    return Duration.ofMillis(millis);
  }

  public static String format(long millis) {
    StringBuilder text = new StringBuilder();
    long rest = millis;
    for (int i = 0; i < UNITS.size(); i++) {
      if (rest >= UNIT_MS.get(i))
        text.append(rest / UNIT_MS.get(i)).append(UNITS.get(i));
      rest %= UNIT_MS.get(i);
    }
    return text.isEmpty() ? "0s" : text.toString();
  }
}
