package io.ottla.broker.stats;

import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The buckets of a logarithmic histogram from 16 microseconds to about two minutes, with four buckets for each
 * doubling. Brokers exchange bucket numbers, so the layout is part of their protocol.
 */
final class LatencyBuckets {
  static final int COUNT = 92;
  private static final double FIRST_NANOS = 16_000;
  private static final double LOG_WIDTH = Math.log(2) / 4;

  private LatencyBuckets() {
  }

  static int of(long nanos) {
    return Math.clamp((long) (Math.log(Math.max(1, nanos / FIRST_NANOS)) / LOG_WIDTH), 0, COUNT - 1);
  }

  /** Returns a quantile in milliseconds, interpolated within its bucket, or null if the histogram is empty. */
  static @Nullable Double quantileMs(SortedMap<Integer, Long> counts, double quantile) {
    double rank = quantile * counts.values().stream().mapToLong(Long::longValue).sum();
    for (Map.Entry<Integer, Long> bucket : counts.entrySet()) {
      if (rank <= bucket.getValue()) {
        return FIRST_NANOS * Math.exp((bucket.getKey() + rank / bucket.getValue()) * LOG_WIDTH) / 1e6;
      }
      rank -= bucket.getValue();
    }
    return null;
  }
}
