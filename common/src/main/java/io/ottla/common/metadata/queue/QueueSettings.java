package io.ottla.common.metadata.queue;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The delivery rules of a queue or a subscription.
 *
 * @param retryDelaysMs the wait after the first, second and each further failed delivery; the last value repeats
 * @param maxInFlight the limit on leased records in each partition
 * @param keyOrder true or null; see {@link #ordered}
 * @param filter the query that a record must match to be delivered, or null
 */
public record QueueSettings(int leaseMs, int maxDeliveries, List<Long> retryDelaysMs, @Nullable String deadLetterTopic,
    int maxInFlight, @Nullable Boolean keyOrder, @Nullable String filter) {
  public static final int MIN_LEASE_MS = 1_000;
  public static final int MAX_LEASE_MS = 43_200_000;
  public static final int MAX_DELIVERIES = 1_000;
  /** Seven days. */
  public static final long MAX_DELAY_MS = 604_800_000;

  public QueueSettings {
    retryDelaysMs = List.copyOf(retryDelaysMs);
    keyOrder = Boolean.TRUE.equals(keyOrder) ? keyOrder : null; // the default is not stored
  }

  /** Creates the settings of an unordered queue without a filter. */
  public QueueSettings(int leaseMs, int maxDeliveries, List<Long> retryDelaysMs, @Nullable String deadLetterTopic,
      int maxInFlight) {
    this(leaseMs, maxDeliveries, retryDelaysMs, deadLetterTopic, maxInFlight, null, null);
  }

  /** Returns whether the records of a key are leased one at a time, in offset order. */
  public boolean ordered() {
    return keyOrder != null;
  }

  public QueueSettings withOrdering(boolean byKey) {
    return new QueueSettings(leaseMs, maxDeliveries, retryDelaysMs, deadLetterTopic, maxInFlight, byKey, filter);
  }

  public QueueSettings withFilter(@Nullable String query) {
    return new QueueSettings(leaseMs, maxDeliveries, retryDelaysMs, deadLetterTopic, maxInFlight, keyOrder, query);
  }

  /** Returns the wait after a record's delivery with this number, counted from 1, has failed. */
  public long retryDelayMs(int delivery) {
    return retryDelaysMs.isEmpty() ? 0 : retryDelaysMs.get(Math.clamp(delivery - 1, 0, retryDelaysMs.size() - 1));
  }

  /** Returns the text for the audit log. It omits the filter's query, which can contain values of records. */
  @Override
  public String toString() {
    return "QueueSettings[leaseMs=" + leaseMs + ", maxDeliveries=" + maxDeliveries + ", retryDelaysMs=" + retryDelaysMs
        + ", deadLetterTopic=" + deadLetterTopic + ", maxInFlight=" + maxInFlight + (ordered() ? ", ordering=key" : "")
        + (filter == null ? "" : ", filtered=true") + "]";
  }
}
