package io.ottla.broker.http.api.queue;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.queue.QueueSettings;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Combines a queue's fields {@code retry_delay_ms} and {@code retry_ms} into one schedule. A request may have both
 * fields, as a description does, if they agree.
 */
final class RetryFields {
  private static final int MAX_WAITS = 20;
  /** With the highest number of deliveries, these waits total almost seven days. */
  private static final List<Long> DEFAULT_WAITS_MS = List.of(1_000L, 5_000L, 30_000L, 120_000L, 600_000L);

  private RetryFields() {
  }

  /** Validates the waits of {@code retry_ms}. */
  static List<Long> waits(List<Long> waits, long minMs) {
    if (waits.size() > MAX_WAITS) {
      throw ErrorCode.INCOMPLETE_REQUEST.exception("'retry_ms' may have at most " + MAX_WAITS + " waits.");
    }
    waits.forEach(wait -> QueueFields.number("retry_ms", Objects.requireNonNullElse(wait, -1L), 0, minMs,
        QueueSettings.MAX_DELAY_MS));
    return waits;
  }

  /** @param redrivable whether the queue has a dead-letter topic, so that an outage loses no records */
  static List<Long> schedule(@Nullable Long retryDelayMs, @Nullable List<Long> retryMs, boolean redrivable) {
    if (retryDelayMs == null && retryMs == null && !redrivable) {
      return DEFAULT_WAITS_MS;
    }
    long delayMs = QueueFields.number("retry_delay_ms", retryDelayMs, 0, 0, QueueSettings.MAX_DELAY_MS);
    List<Long> waits = retryMs == null ? List.of() : waits(retryMs, 0);
    if (waits.isEmpty()) {
      return List.of(delayMs);
    }
    if (retryDelayMs != null && waits.getFirst() != delayMs) {
      throw ErrorCode.INCOMPLETE_REQUEST.exception("'retry_delay_ms' is " + delayMs + ", but 'retry_ms' starts with "
          + waits.getFirst() + ". Remove one of the two fields.");
    }
    return waits;
  }
}
