package io.ottla.broker.registry.format.avro;

import io.ottla.broker.registry.format.InvalidPayloadException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoField;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Avro's logical types for dates and times, and their ISO-8601 forms. */
enum TimeType {
  DATE("date", 0),
  TIME_MILLIS("time-millis", 1_000),
  TIME_MICROS("time-micros", 1_000_000),
  TIMESTAMP_MILLIS("timestamp-millis", 1_000),
  TIMESTAMP_MICROS("timestamp-micros", 1_000_000),
  TIMESTAMP_NANOS("timestamp-nanos", 1_000_000_000),
  LOCAL_TIMESTAMP_MILLIS("local-timestamp-millis", 1_000),
  LOCAL_TIMESTAMP_MICROS("local-timestamp-micros", 1_000_000),
  LOCAL_TIMESTAMP_NANOS("local-timestamp-nanos", 1_000_000_000);

  private static final int NANOS_PER_SECOND = 1_000_000_000;
  private static final long SECONDS_PER_DAY = 86_400;

  final String logicalName;
  /** The units in a second; 0 for a date, whose unit is a day. */
  final int perSecond;

  TimeType(String logicalName, int perSecond) {
    this.logicalName = logicalName;
    this.perSecond = perSecond;
  }

  static @Nullable TimeType named(String logicalName) {
    return Arrays.stream(values()).filter(type -> type.logicalName.equals(logicalName)).findAny().orElse(null);
  }

  /** Returns the ISO-8601 form, or null for a time of day outside the day. */
  @Nullable
  String format(long value) {
    return switch (this) {
      case DATE -> LocalDate.ofEpochDay(value).toString();
      case TIME_MILLIS, TIME_MICROS -> value < 0 || value >= SECONDS_PER_DAY * perSecond ? null
          : DateTimeFormatter.ISO_LOCAL_TIME.format(LocalTime.ofNanoOfDay(value * (NANOS_PER_SECOND / perSecond)));
      case TIMESTAMP_MILLIS, TIMESTAMP_MICROS, TIMESTAMP_NANOS -> instant(value).toString();
      default -> DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(LocalDateTime.ofInstant(instant(value), ZoneOffset.UTC));
    };
  }

  private Instant instant(long value) {
    return Instant.ofEpochSecond(Math.floorDiv(value, perSecond),
        (long) Math.floorMod(value, perSecond) * (NANOS_PER_SECOND / perSecond));
  }

  /** Parses the ISO-8601 form, which is never rounded. */
  long parse(String text) {
    try {
      return switch (this) {
        case DATE -> LocalDate.parse(text).toEpochDay();
        case TIME_MILLIS, TIME_MICROS -> {
          LocalTime time = LocalTime.parse(text);
          yield units(time.toSecondOfDay(), time.get(ChronoField.NANO_OF_SECOND));
        }
        case TIMESTAMP_MILLIS, TIMESTAMP_MICROS, TIMESTAMP_NANOS -> {
          OffsetDateTime time = OffsetDateTime.parse(text);
          yield units(time.toEpochSecond(), time.getNano());
        }
        default -> {
          LocalDateTime time = LocalDateTime.parse(text);
          yield units(time.toEpochSecond(ZoneOffset.UTC), time.get(ChronoField.NANO_OF_SECOND));
        }
      };
    } catch (DateTimeException e) {
      throw new InvalidPayloadException("",
          JsonStrings.excerpt(text) + " is not a " + logicalName + "; expected a number or a text such as "
              + example());
    } catch (ArithmeticException e) {
      throw new InvalidPayloadException("", JsonStrings.excerpt(text) + " is outside the range of " + logicalName);
    }
  }

  private long units(long seconds, int nanos) {
    int nanosPerUnit = NANOS_PER_SECOND / perSecond;
    if (nanos % nanosPerUnit != 0) {
      throw new InvalidPayloadException("", "the fraction of the second is too precise for " + logicalName);
    }
    // Near the lowest value, the whole seconds alone would overflow.
    int carry = seconds < 0 ? 1 : 0;
    return Math.addExact(Math.multiplyExact(seconds + carry, perSecond), nanos / nanosPerUnit - carry * perSecond);
  }

  private String example() {
    return switch (this) {
      case DATE -> "2026-12-31";
      case TIME_MILLIS, TIME_MICROS -> "23:59:59";
      case TIMESTAMP_MILLIS, TIMESTAMP_MICROS, TIMESTAMP_NANOS -> "2026-12-31T23:59:59Z";
      default -> "2026-12-31T23:59:59";
    };
  }
}
