package io.ottla.broker.http.api.queue;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.queue.QueueSettings;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Combines a queue's fields {@code retry_delay_ms} and {@code retry_ms} into one schedule. A description has the first
 * wait in {@code retry_delay_ms}. A client that predates {@code retry_ms} may send that wait back to change another
 * setting, and must not shorten the schedule by doing so.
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
    if (retryDelayMs == null) {
      return waits.isEmpty() ? List.of(0L) : waits;
    }
    if (waits.isEmpty()) {
      List<Long> current = stored.get();
      if (current.size() > 1 && current.getFirst() == delayMs) {
        warnings.accept("The queue keeps its 'retry_ms', because 'retry_delay_ms' equals the first wait. To remove the "
            + "other waits, send 'retry_ms' with one wait.");
        return current;
      }
      return List.of(delayMs);
    }
    if (waits.getFirst() == delayMs) {
      return waits;
    }
    if (delayMs == 0) { // generated clients send the default
      warnings.accept("'retry_delay_ms' is ignored, because the request has 'retry_ms'.");
      return waits;
    }
    if (waits.equals(stored.get())) { // the client has changed only the delay in a description
      warnings.accept("'retry_delay_ms' replaces the queue's 'retry_ms'.");
      return List.of(delayMs);
    }
    throw ErrorCode.INCOMPLETE_REQUEST.exception("'retry_delay_ms' is " + delayMs + ", but 'retry_ms' starts with "
        + waits.getFirst() + ". Send only one of these fields.");
  }
}
