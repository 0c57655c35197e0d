package io.ottla.cli.produce;

import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** The result of one attempt to send a batch. */
sealed interface Delivery {
  /**
   * The server returned a result for each record, in the order in which the records were sent.
   *
   * @param keyWindow how long the cluster remembered idempotency keys when it wrote the records; null if it has not
   *     stated that, or if the response is a replay
   */
  record Responded(List<Entry> entries, @Nullable Duration keyWindow) implements Delivery {}

  /** No record was written, and a retry of the same request may succeed. */
  record NotWritten(String reason) implements Delivery {}

  /** No record was written, because the user's quota allows no request until the delay has passed. */
  record Throttled(String reason, Duration delay) implements Delivery {}

  /** The batch may or may not have been written. */
  record Unknown(String reason) implements Delivery {}

  /** No record was written, and the error is not retriable. */
  record Refused(int exitCode, String reason) implements Delivery {}

  /** No record was written because the request is too large. Smaller requests may succeed. */
  record TooLarge() implements Delivery {}

  /**
   * No record was written because some records violate the topic's schema or have expired. The broker may have reported
   * only the first of them.
   *
   * @param reasons the violations of each reported record, by its index in the request; not empty
   */
  record InvalidRecords(SortedMap<Integer, String> reasons) implements Delivery {}

  record Entry(Fate fate, int partition, long offset, @Nullable String reason) {}

  /** The outcome for one record: written, not written but retriable, unknown, or permanently rejected. */
  enum Fate {
    WRITTEN,
    NOT_WRITTEN,
    UNKNOWN,
    REJECTED
  }
}
