package io.ottla.formats;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses timestamps in common formats: milliseconds since the epoch, ISO 8601, and the output of {@code date}, email,
 * JavaScript, Python and spreadsheets. A time without a zone is interpreted as UTC. Ambiguous input is rejected.
 */
public final class Timestamps {
  private static final String TIME =
      "(?<hour>\\d{1,2})(?::?(?<minute>\\d{2})(?::?(?<second>\\d{2})(?:[.,](?<fraction>\\d{1,9}))?)?)?"
          + "(?:\\s*(?<half>[ap]m))?";
  /** An unescaped plus sign in a URL arrives as a space. Some formats repeat the zone's name after the offset. */
  private static final String ZONE =
      "\\s*(?:z|utc|gmt)?(?:\\s*(?<sign>[+\\s\\u2212-])(?<zoneHour>\\d{2}):?(?<zoneMinute>\\d{2})?)?"
          + "(?:\\s*\\(.*\\)|\\[.*\\])?";
  private static final String WEEKDAY = "(?:(?:mon|tue|wed|thu|fri|sat|sun)[a-z]*,?\\s+)?";
  private static final String MONTH = "(?<month>jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*";
  private static final String MONTHS = "janfebmaraprmayjunjulaugsepoctnovdec";
  private static final String YEAR = "(?<year>\\d{4})";
  private static final List<Pattern> SPELLINGS = patterns(
      YEAR + "(?<separator>[-/.]?)(?<month>\\d{2})\\k<separator>(?<day>\\d{2})(?:(?:t|\\s+)" + TIME + ZONE + ")?",
      "(?<day>\\d{1,2})\\.(?<month>\\d{1,2})\\." + YEAR + "(?:,?\\s+" + TIME + ZONE + ")?",
      WEEKDAY + "(?<day>\\d{1,2})[\\s-]" + MONTH + "[\\s-]" + YEAR + "(?:,?\\s+" + TIME + ZONE + ")?",
      WEEKDAY + MONTH + "\\s+(?<day>\\d{1,2}),?\\s+" + YEAR + "(?:,?\\s+" + TIME + ZONE + ")?",
      WEEKDAY + MONTH + "\\s+(?<day>\\d{1,2})\\s+" + TIME + ZONE + "\\s+" + YEAR);

  private static final int MAX_LENGTH = 100;
  private static final Pattern NUMBER = Pattern.compile("(?<whole>-?\\d+)(?:\\.(?<fraction>\\d*))?");
  private static final Pattern DAY_OR_MONTH_FIRST = Pattern.compile("\\d{1,2}/\\d{1,2}/\\d{2,4}.*");
  /** A ten-digit number is ambiguous: seconds between 2001 and 2286, or milliseconds in early 1970. */
  private static final long FIRST_SECONDS = 1_000_000_000L;
  private static final long AFTER_SECONDS = 10_000_000_000L;
  /** This many milliseconds reach the year 33658. Larger numbers are probably microseconds or nanoseconds. */
  private static final long AFTER_MILLIS = 1_000_000_000_000_000L;

  private Timestamps() {
  }

  private static List<Pattern> patterns(String... spellings) {
    return List.of(spellings).stream().map(one -> Pattern.compile(one, Pattern.CASE_INSENSITIVE)).toList();
  }

  /**
   * Parses a timestamp and returns non-negative milliseconds since the epoch.
   *
   * @throws IllegalArgumentException with a user-facing message that gives the cause and a correction
   */
  public static long parse(String text) {
    String trimmed = text.strip();
    if (trimmed.length() > MAX_LENGTH) {
      throw unknown(trimmed.substring(0, MAX_LENGTH) + "…");
    }
    Matcher number = NUMBER.matcher(trimmed);
    long millis = number.matches() ? number(trimmed, number) : time(trimmed);
    if (millis < 0) {
      throw new IllegalArgumentException("'" + trimmed + "' is before 1970");
    }
    return millis;
  }

  /** Returns the given epoch milliseconds. Throws {@link IllegalArgumentException} if they could also be seconds. */
  public static long requireMillis(long number) {
    if (number >= FIRST_SECONDS && number < AFTER_SECONDS) {
      throw new IllegalArgumentException(number + " could be seconds or milliseconds since 1970: write " + number
          + "000, or " + Instant.ofEpochMilli(number));
    }
    return number;
  }

  private static long number(String text, Matcher number) {
    String fraction = number.group("fraction");
    boolean isWhole = fraction == null || fraction.isEmpty() || fraction.chars().allMatch(digit -> digit == '0');
    long whole;
    try {
      whole = Long.parseLong(number.group("whole"));
    } catch (NumberFormatException e) {
      throw unknown(text);
    }
    if (fraction != null && whole >= FIRST_SECONDS && whole < AFTER_SECONDS) {
      // A ten-digit number with a fraction can only be seconds.
      return whole * 1000 + Long.parseLong((fraction + "000").substring(0, 3));
    }
    if (whole >= AFTER_MILLIS) {
      throw new IllegalArgumentException("'" + text + "' is too large for milliseconds since 1970");
    }
    if (isWhole && (text.length() == 8 || text.length() == 14) && isDate(text)) {
      throw new IllegalArgumentException("'" + text + "' could be a date or milliseconds since 1970: write "
          + text.substring(0, 4) + "-" + text.substring(4, 6) + "-" + text.substring(6, 8) + " for the date");
    }
    return requireMillis(whole);
  }

  private static boolean isDate(String digits) {
    return digits.matches("(19|20)\\d\\d(0[1-9]|1[0-2])(0[1-9]|[12]\\d|3[01])(([01]\\d|2[0-3])([0-5]\\d){2})?");
  }

  private static long time(String text) {
    if (DAY_OR_MONTH_FIRST.matcher(text).matches()) {
      throw new IllegalArgumentException("in '" + text + "' the day or the month could be first: write the year first, "
          + "as in 2026-12-31");
    }
    for (Pattern spelling : SPELLINGS) {
      Matcher found = spelling.matcher(text);
      if (found.matches()) {
        try {
          return instant(found).toEpochMilli();
        } catch (DateTimeException e) {
          throw new IllegalArgumentException("there is no such time as '" + text + "'", e);
        }
      }
    }
    throw unknown(text);
  }

  private static Instant instant(Matcher found) {
    String fraction = found.group("fraction");
    int nanos = fraction == null ? 0 : Integer.parseInt((fraction + "00000000").substring(0, 9));
    LocalDateTime local = LocalDateTime.of(value(found, "year"), month(found.group("month")), value(found, "day"),
        hour(found), value(found, "minute"), value(found, "second"), nanos);
    String sign = found.group("sign");
    int direction = sign == null || sign.equals("+") || sign.isBlank() ? 1 : -1;
    return local.toInstant(
        ZoneOffset.ofHoursMinutes(direction * value(found, "zoneHour"), direction * value(found, "zoneMinute")));
  }

  private static int month(String text) {
    int at = text.length() < 3 ? -1 : MONTHS.indexOf(text.toLowerCase(Locale.ROOT));
    return at < 0 ? Integer.parseInt(text) : at / 3 + 1;
  }

  private static int hour(Matcher found) {
    int hour = value(found, "hour");
    String half = found.group("half");
    if (half == null) {
      return hour;
    }
    if (hour < 1 || hour > 12) {
      throw new DateTimeException("no such hour");
    }
    return hour % 12 + (half.equalsIgnoreCase("pm") ? 12 : 0);
  }

  private static int value(Matcher found, String group) {
    String digits = found.group(group);
    return digits == null ? 0 : Integer.parseInt(digits);
  }

  private static IllegalArgumentException unknown(String text) {
    return new IllegalArgumentException("'" + text + "' is neither milliseconds since 1970 nor a time such as "
        + "2026-12-31T23:59:59Z");
  }
}
