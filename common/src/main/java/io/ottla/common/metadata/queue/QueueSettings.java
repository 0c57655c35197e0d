package io.ottla.common.metadata.queue;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The delivery rules of a queue or a subscription.
 *
 * @param retryDelaysMs the wait after the first, second and each further failed delivery; the last value repeats
 * @param maxInFlight the limit on leased records in each partition
 */
public record QueueSettings(int leaseMs, int maxDeliveries, List<Long> retryDelaysMs, @Nullable String deadLetterTopic,
    int maxInFlight) {
  public static final int MIN_LEASE_MS = 1_000;
  public static final int MAX_LEASE_MS = 43_200_000;
  /** Seven days. */
  public static final long MAX_DELAY_MS = 604_800_000;

  public QueueSettings {
    retryDelaysMs = List.copyOf(retryDelaysMs);
  }

  /** Returns the wait after a record's delivery with this number, counted from 1, has failed. */
  public long retryDelayMs(int delivery) {
    return retryDelaysMs.isEmpty() ? 0 : retryDelaysMs.get(Math.clamp(delivery - 1, 0, retryDelaysMs.size() - 1));
  }
}
