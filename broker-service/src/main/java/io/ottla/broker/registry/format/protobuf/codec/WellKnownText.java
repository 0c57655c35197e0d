package io.ottla.broker.registry.format.protobuf.codec;

import io.ottla.broker.registry.format.InvalidPayloadException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The strings that represent a {@code Timestamp}, a {@code Duration} and a path of a {@code FieldMask} in JSON. */
final class WellKnownText {
  private static final long MIN_TIMESTAMP = Instant.parse("0001-01-01T00:00:00Z").getEpochSecond();
  private static final long MAX_TIMESTAMP = Instant.parse("9999-12-31T23:59:59Z").getEpochSecond();
  private static final long MAX_DURATION = 315_576_000_000L;
  private static final int MAX_NANOS = 999_999_999;
  private static final Pattern DURATION = Pattern.compile("(-?)(\\d{1,12})(?:\\.(\\d{1,9}))?s");

  record Time(long seconds, long nanos) {}

  private WellKnownText() {
  }

  static String timestamp(Time time) {
    checkTimestamp(time);
    return Instant.ofEpochSecond(time.seconds(), time.nanos()).toString();
  }

  static Time parseTimestamp(String text) {
    try {
      OffsetDateTime parsed = OffsetDateTime.parse(text);
      Time time = new Time(parsed.toEpochSecond(), parsed.getNano());
      checkTimestamp(time);
      return time;
    } catch (DateTimeException e) {
      throw new InvalidPayloadException("", "expected an RFC 3339 timestamp such as \"2026-01-31T12:00:00Z\"");
    }
  }

  private static void checkTimestamp(Time time) {
    if (time.seconds() < MIN_TIMESTAMP || time.seconds() > MAX_TIMESTAMP || time.nanos() < 0
        || time.nanos() > MAX_NANOS) {
      throw new InvalidPayloadException("", "the timestamp is not a time in the years 1 to 9999");
    }
  }

  static String duration(Time time) {
    checkDuration(time);
    String digits = Long.toString(MAX_NANOS + 1 + Math.abs(time.nanos())).substring(1);
    while (digits.endsWith("000")) {
      digits = digits.substring(0, digits.length() - 3);
    }
    return (time.seconds() < 0 || time.nanos() < 0 ? "-" : "") + Math.abs(time.seconds())
        + (digits.isEmpty() ? "" : "." + digits) + "s";
  }

  static Time parseDuration(String text) {
    Matcher parts = DURATION.matcher(text);
    if (!parts.matches()) {
      throw new InvalidPayloadException("", "expected a duration in seconds such as \"1.5s\"");
    }
    int sign = parts.group(1).isEmpty() ? 1 : -1;
    String fraction = parts.group(3) == null ? "0" : (parts.group(3) + "00000000").substring(0, 9);
    Time time = new Time(sign * Long.parseLong(parts.group(2)), sign * Long.parseLong(fraction));
    checkDuration(time);
    return time;
  }

  private static void checkDuration(Time time) {
    if (time.seconds() < -MAX_DURATION || time.seconds() > MAX_DURATION || Math.abs(time.nanos()) > MAX_NANOS
        || Long.signum(time.seconds()) * Long.signum(time.nanos()) < 0) {
      throw new InvalidPayloadException("", "the duration exceeds 10,000 years, or its parts are inconsistent");
    }
  }

  /** Converts a path to lowerCamelCase, and rejects a path that could not be converted back. */
  static String maskPath(String path) {
    StringBuilder result = new StringBuilder();
    for (int i = 0; i < path.length(); i++) {
      char c = path.charAt(i);
      if (c != '_') {
        result.append(i > 0 && path.charAt(i - 1) == '_' ? Character.toUpperCase(c) : c);
      }
    }
    if (path.isEmpty() || path.contains(",") || !parseMaskPath(result.toString()).equals(path)) {
      throw new InvalidPayloadException("", "the field mask has a path that is not in snake_case");
    }
    return result.toString();
  }

  static String parseMaskPath(String path) {
    StringBuilder result = new StringBuilder();
    for (int i = 0; i < path.length(); i++) {
      char c = path.charAt(i);
      if (c >= 'A' && c <= 'Z') {
        result.append('_').append(Character.toLowerCase(c));
      } else {
        result.append(c);
      }
    }
    return result.toString();
  }
}
