package io.ottla.broker.queue.webhook;

import io.ottla.common.metadata.queue.QueueSettings;
import io.ottla.common.random.RandomSource;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import org.jspecify.annotations.Nullable;

/** The backoff with jitter between the attempts of a subscription. */
public final class RetrySchedule {
  private static final long MAX_RETRY_AFTER_MS = 3_600_000;

  private RetrySchedule() {
  }

  /**
   * Returns the wait after a failed attempt: the configured wait plus up to a tenth, or the receiver's wait if longer.
   *
   * @param attempt the number of the failed attempt, counted from 1
   */
  public static long delayMs(QueueSettings settings, int attempt, long retryAfterMs, RandomSource random) {
    long plannedMs = settings.retryDelayMs(attempt);
    return Math.max(plannedMs + random.nextInt((int) (plannedMs / 10) + 1), retryAfterMs);
  }

  /** Returns the wait that a {@code Retry-After} header requests, at most one hour, or 0 if the header is invalid. */
  public static long retryAfterMs(@Nullable String header, long nowMs) {
    if (header == null) {
      return 0;
    }
    try {
      // A double represents any number of digits, and its conversion to long saturates.
      long requestedMs = header.matches("\\d+") ? (long) (Double.parseDouble(header) * 1000)
          : ZonedDateTime.parse(header, DateTimeFormatter.RFC_1123_DATE_TIME).toInstant().toEpochMilli() - nowMs;
      return Math.clamp(requestedMs, 0, MAX_RETRY_AFTER_MS);
    } catch (DateTimeParseException e) {
      return 0;
    }
  }
}
