package io.ottla.broker.http.api.queue;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.queue.QueueSettings;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Combines a queue's fields {@code retry_delay_ms} and {@code retry_ms} into one schedule. The result depends only on
 * the request. If the request has both fields, as a description does, {@code retry_ms} applies.
 */
final class RetryFields {
  private static final int MAX_WAITS = 20;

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

  /** @param stored returns the queue's current schedule, which is empty for a new queue */
  static List<Long> schedule(@Nullable Long retryDelayMs, @Nullable List<Long> retryMs, Supplier<List<Long>> stored,
      Consumer<String> warnings) {
    long delayMs = QueueFields.number("retry_delay_ms", retryDelayMs, 0, 0, QueueSettings.MAX_DELAY_MS);
    List<Long> waits = retryMs == null ? List.of() : waits(retryMs, 0);
    if (waits.isEmpty()) {
      if (retryDelayMs != null && stored.get().size() > 1) { // the client may not know 'retry_ms'
        warnings.accept("'retry_delay_ms' replaces the queue's 'retry_ms'.");
      }
      return List.of(delayMs);
    }
    if (retryDelayMs != null && waits.getFirst() != delayMs) {
      warnings.accept("'retry_delay_ms' is ignored, because the request has 'retry_ms'. To use it, omit 'retry_ms'.");
    }
    return waits;
  }
}
