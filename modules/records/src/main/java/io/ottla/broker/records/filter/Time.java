package io.ottla.broker.records.filter;

import io.ottla.broker.registry.format.TimestampText;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A time that a string holds. Its text does not sort correctly, because the offset and the fraction's length vary.
 *
 * @param position orders the times of one kind
 */
record Time(Kind kind, Instant position) {
  private static final int MAX_LENGTH = 64;
  private static final Pattern SHAPE = Pattern
      .compile("(?<date>[+-]?\\d{4,9}-\\d\\d-\\d\\d[Tt])?\\d\\d:\\d\\d[\\d:.]*(?<offset>[Zz]|[+-][\\d:]+)?");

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
    Matcher shape = SHAPE.matcher(iso);
    if (!shape.matches()) {
      return null;
    }
    try {
      if (shape.group("date") == null) {
        return new Time(Kind.TIME_OF_DAY, LocalTime.parse(iso).atDate(LocalDate.EPOCH).toInstant(ZoneOffset.UTC));
      }
      return shape.group("offset") == null
          ? new Time(Kind.LOCAL_TIMESTAMP, LocalDateTime.parse(iso).toInstant(ZoneOffset.UTC))
          : new Time(Kind.TIMESTAMP, OffsetDateTime.parse(iso).toInstant());
    } catch (DateTimeException e) {
      return null;
    }
  }
}
