package io.ottla.broker.queue.core;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ottla.common.metadata.queue.QueueSettings;
import io.ottla.common.record.Header;
import io.ottla.formats.Timestamps;
import java.time.Duration;
import java.util.List;

/** The record header that delays a record for queues and subscriptions: a time in a format of {@link Timestamps}. */
public final class DeliverAt {
  public static final String HEADER = "ottla-deliver-at";
  /** The reason in the dead letter of a record that {@linkplain #isTooLate cannot wait} for its time. */
  static final String TOO_LATE = "The time in " + HEADER + " is more than 7 days ahead, and the topic does not keep "
      + "the record until then.";
  /** A time more than 1,000 years ahead has the wrong unit. An earlier one may be meant to park a record. */
  static final long HORIZON_MS = Duration.ofDays(365_250).toMillis();
  /** A number with this many digits has microseconds or a smaller unit, and {@link Timestamps} rejects it. */
  private static final int MICROSECOND_DIGITS = 16;

  private DeliverAt() {
  }

  public static Header header(long epochMs) {
    return new Header(HEADER, Long.toString(epochMs).getBytes(UTF_8));
  }

  /** Returns the time in the record's last such header, or 0 if there is none or it is not a time. */
  public static long of(List<Header> headers) {
    for (int i = headers.size() - 1; i >= 0; i--) {
      byte[] value = headers.get(i).value();
      if (value != null && headers.get(i).key().equals(HEADER)) {
        return parse(new String(value, UTF_8).strip());
      }
    }
    return 0;
  }

  private static long parse(String text) {
    try {
      return Math.max(0, Long.parseLong(text));
    } catch (NumberFormatException notMillis) {
      try {
        return Timestamps.parse(text);
      } catch (IllegalArgumentException notATime) {
        return text.chars().takeWhile(Character::isDigit).count() >= MICROSECOND_DIGITS ? Long.MAX_VALUE : 0;
      }
    }
  }

  /**
   * Returns whether a new record is dead instead of waiting for its time. Beyond the longest delay that the REST API
   * accepts, on a broker whose clock may be ahead, a record waits only if its topic keeps it. Without a dead-letter
   * topic, a dead record is dropped, so such a queue honors every delay that may be intended.
   */
  static boolean isTooLate(QueueState queue, long deliverAtMs, long timestampMs, long nowMs) {
    if (deliverAtMs <= nowMs + QueueSettings.MAX_DELAY_MS + QueueRules.CLOCK_TOLERANCE_MS) {
      return false;
    }
    long ageWhenDueMs = deliverAtMs - (timestampMs < 0 ? nowMs : Math.min(timestampMs, nowMs));
    return deliverAtMs > nowMs + HORIZON_MS
        || (queue.definition().settings().deadLetterTopic() != null && ageWhenDueMs > queue.recordLifetimeMs());
  }
}
