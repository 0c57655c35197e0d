package io.ottla.broker.records.filter;

import io.ottla.formats.TimestampText;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import org.jspecify.annotations.Nullable;

/**
 * A time that a string holds. Its text does not sort correctly, because the offset and the fraction's length vary.
 *
 * @param position orders the times of one kind
 */
record Time(Kind kind, Instant position) {
  private static final int MAX_LENGTH = 64;
  private static final int HOUR_DIGITS = 2;

  enum Kind {
    TIMESTAMP,
    LOCAL_TIMESTAMP,
    TIME_OF_DAY
  }

  /** Returns null if the text is not a time. */
  static @Nullable Time of(Bytes text) {
    if (text.length() > MAX_LENGTH) {
      return null;
    }
    String iso = TimestampText.toIso(text.toString());
    int colon = iso.indexOf(':');
    if (colon < HOUR_DIGITS || !Character.isDigit(iso.charAt(colon - 1))) {
      return null;
    }
    try {
      if (colon == HOUR_DIGITS) {
        return new Time(Kind.TIME_OF_DAY, LocalTime.parse(iso).atDate(LocalDate.EPOCH).toInstant(ZoneOffset.UTC));
      }
      return iso.chars().skip(colon).noneMatch(c -> "Zz+-".indexOf(c) >= 0)
          ? new Time(Kind.LOCAL_TIMESTAMP, LocalDateTime.parse(iso).toInstant(ZoneOffset.UTC))
          : new Time(Kind.TIMESTAMP, OffsetDateTime.parse(iso).toInstant());
    } catch (DateTimeException e) {
      return null;
    }
  }
}
