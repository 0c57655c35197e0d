package io.ottla.formats;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Normalizes the unambiguous spellings of a timestamp that databases and date libraries write. */
public final class TimestampText {
  private static final Pattern TIMESTAMP = Pattern.compile("(?<date>\\d{4}-\\d\\d-\\d\\d)[Tt ](?<time>[\\d:.]{5,18})"
      + "(?: ?(?:(?<utc>[Zz]|UTC)|(?<hours>[+-]\\d\\d)(?::?(?<minutes>\\d\\d))?))?");

  private TimestampText() {
  }

  /**
   * Returns the extended format of ISO-8601 for a timestamp that has a space before its time or offset, an offset
   * without a colon, or the zone {@code UTC}. Returns any other text unchanged.
   */
  public static String toIso(String text) {
    int sign = text.length() - "+0000".length();
    if (text.indexOf(' ') < 0 && !text.startsWith("+", sign) && !text.startsWith("-", sign) && !text.endsWith("UTC")) {
      return text;
    }
    Matcher parts = TIMESTAMP.matcher(text);
    if (!parts.matches()) {
      return text;
    }
    String local = parts.group("date") + "T" + parts.group("time");
    if (parts.group("hours") == null) {
      return parts.group("utc") == null ? local : local + "Z";
    }
    return local + parts.group("hours") + ":" + (parts.group("minutes") == null ? "00" : parts.group("minutes"));
  }
}
