package io.ottla.broker.queue;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.queue.QueueDefinition;
import java.time.Instant;
import java.util.List;

/** The position at which a queue starts, or to which it seeks. */
public sealed interface QueueStart {
  QueueStart EARLIEST = new Named("earliest");
  QueueStart LATEST = new Named("latest");
  QueueStart RESTORE = new Named(QueueDefinition.RESTORE);

  record Named(String name) implements QueueStart {}

  record AtTime(long timestampMs) implements QueueStart {
    /** A smaller number is more likely an offset than a time, because this one is in 1973. */
    private static final long PLAUSIBLE_FROM_MS = 100_000_000_000L;

    /** Rejects a number that was probably meant as an offset. Zero has the same effect as either. */
    void requirePlausible(String field) {
      if (timestampMs > 0 && timestampMs < PLAUSIBLE_FROM_MS) {
        throw ErrorCode.INCOMPLETE_REQUEST.exception("'" + field + "' is a time in milliseconds since 1970, so "
            + timestampMs + " means " + Instant.ofEpochMilli(timestampMs) + ". To set offsets, seek with 'positions'. "
            + "To deliver all records, specify earliest.");
      }
    }
  }

  /** @param offsets by partition; a seek does not reposition the partitions beyond the list */
  record AtOffsets(List<Long> offsets) implements QueueStart {}
}
