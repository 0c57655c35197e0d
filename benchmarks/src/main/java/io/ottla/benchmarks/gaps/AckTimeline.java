package io.ottla.benchmarks.gaps;

import java.util.ArrayList;
import java.util.List;

/** The times of a client's acknowledgements ({@link System#nanoTime()}). Thread-safe. */
public final class AckTimeline {
  private static final double NANOS_PER_MS = 1e6;

  private final List<Long> acknowledgedAt = new ArrayList<>();

  synchronized void acknowledged(long nanos) {
    acknowledgedAt.add(nanos);
  }

  /** Returns the number of acknowledgements received after the given time. */
  synchronized int countAfter(long nanos) {
    int count = 0;
    for (int i = acknowledgedAt.size() - 1; i >= 0 && acknowledgedAt.get(i) > nanos; i--) {
      count++;
    }
    return count;
  }

  /** Returns the longest gap between consecutive acknowledgements that ends after the given time. */
  public synchronized double longestGapMs(long afterNanos) {
    long longest = 0;
    for (int i = 1; i < acknowledgedAt.size(); i++) {
      if (acknowledgedAt.get(i) > afterNanos) {
        longest = Math.max(longest, acknowledgedAt.get(i) - acknowledgedAt.get(i - 1));
      }
    }
    return longest / NANOS_PER_MS;
  }
}
