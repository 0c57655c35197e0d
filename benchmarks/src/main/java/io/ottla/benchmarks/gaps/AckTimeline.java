package io.ottla.benchmarks.gaps;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Records the time of each acknowledgement that a client receives ({@link System#nanoTime()}), and counts all other
 * outcomes. One thread writes the timeline while another reads it.
 */
public final class AckTimeline {
  private static final double NANOS_PER_MS = 1e6;

  private final List<Long> acknowledgedAt = new ArrayList<>();
  private final SortedMap<String, Integer> problems = new TreeMap<>();
  private int refused;
  private int unknown;

  synchronized void acknowledged(long nanos) {
    acknowledgedAt.add(nanos);
  }

  synchronized void refused(String what) {
    refused++;
    problems.merge("refused: " + what, 1, Integer::sum);
  }

  synchronized void unknown(String what) {
    unknown++;
    problems.merge("unknown: " + what, 1, Integer::sum);
  }

  /** Returns the number of acknowledged requests. */
  public synchronized int count() {
    return acknowledgedAt.size();
  }

  /** Returns the number of acknowledgements received after the given time. */
  public synchronized int countAfter(long nanos) {
    int count = 0;
    for (int i = acknowledgedAt.size() - 1; i >= 0 && acknowledgedAt.get(i) > nanos; i--) {
      count++;
    }
    return count;
  }

  /** Returns the number of requests that definitely had no effect. */
  public synchronized int refusedCount() {
    return refused;
  }

  /** Returns the number of requests that may or may not have had an effect. */
  public synchronized int unknownCount() {
    return unknown;
  }

  /** Returns the number of occurrences of each error that the client received. */
  public synchronized SortedMap<String, Integer> problems() {
    return new TreeMap<>(problems);
  }

  /** Returns the longest gap between consecutive acknowledgements that ends after the given time. */
  public double longestGapMs(long afterNanos) {
    return longestGapMs(afterNanos, Long.MAX_VALUE);
  }

  /** Returns the longest gap between consecutive acknowledgements that overlaps the given interval. */
  public synchronized double longestGapMs(long afterNanos, long beforeNanos) {
    long longest = 0;
    for (int i = 1; i < acknowledgedAt.size(); i++) {
      if (acknowledgedAt.get(i) > afterNanos && acknowledgedAt.get(i - 1) < beforeNanos) {
        longest = Math.max(longest, acknowledgedAt.get(i) - acknowledgedAt.get(i - 1));
      }
    }
    return longest / NANOS_PER_MS;
  }
}
