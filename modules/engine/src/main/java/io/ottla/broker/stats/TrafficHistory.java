package io.ottla.broker.stats;

import io.ottla.common.wire.replica.TrafficReport;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One broker's traffic during the last hour, in total and for each topic, in steps that are aligned to the wall clock.
 * Recording updates the current step in place, so an idle broker does no work. Thread-safe.
 */
public final class TrafficHistory {
  public static final long STEP_MS = 10_000;
  public static final int STEPS = 360;
  /** The number of complete seconds over which current rates are measured. */
  static final int RECENT_SECONDS = 5;
  /** The limit on topics with their own series, each of which takes 12 KB. */
  static final int MAX_TOPICS = 500;
  /** The spare slots hold the current step, and allow for the clock of a requesting broker that is behind. */
  private static final int SLOTS = STEPS + 6;
  private static final int RECORDS_IN = 0;
  private static final int BYTES_IN = 1;
  private static final int BYTES_OUT = 2;

  private final Predicate<UUID> exists;
  private final Series total;
  private final StepCounters latencies = new StepCounters(STEP_MS, SLOTS, LatencyBuckets.COUNT);
  private final Map<UUID, Series> topics = new ConcurrentHashMap<>();
  /** The time since which no topic has been denied a series, so that a topic without a series has had no traffic. */
  private volatile long completeSinceMs;

  private static final class Series {
    private final StepCounters steps = new StepCounters(STEP_MS, SLOTS, 3);
    private final StepCounters seconds = new StepCounters(1_000, RECENT_SECONDS + 2, 3);
    private final long knownSinceMs;
    private volatile long usedMs;

    Series(long knownSinceMs, long nowMs) {
      this.knownSinceMs = knownSinceMs;
      this.usedMs = nowMs;
    }

    void add(long nowMs, int counter, long amount) {
      steps.add(nowMs, counter, amount);
      seconds.add(nowMs, counter, amount);
      usedMs = nowMs;
    }
  }

  /** @param exists whether a topic still exists; a deleted topic gives up its series when another topic gets one */
  public TrafficHistory(long startMs, Predicate<UUID> exists) {
    this.exists = exists;
    this.completeSinceMs = startOfStep(startMs);
    this.total = new Series(startOfStep(startMs), startMs);
  }

  public static long startOfStep(long timeMs) {
    return timeMs - Math.floorMod(timeMs, STEP_MS);
  }

  /** @param internal whether to leave the records out of the total */
  public void produced(long nowMs, UUID topic, boolean internal, long records, long bytes) {
    add(nowMs, topic, internal, RECORDS_IN, records);
    add(nowMs, topic, internal, BYTES_IN, bytes);
  }

  /** @param internal whether to leave the bytes out of the total */
  public void consumed(long nowMs, UUID topic, boolean internal, long bytes) {
    add(nowMs, topic, internal, BYTES_OUT, bytes);
  }

  public void acknowledged(long nowMs, long latencyNanos) {
    latencies.add(nowMs, LatencyBuckets.of(latencyNanos), 1);
  }

  private void add(long nowMs, UUID topic, boolean internal, int counter, long amount) {
    if (!internal) {
      total.add(nowMs, counter, amount);
    }
    Series series = topics.get(topic);
    if (series == null && !isFullAt(nowMs)) {
      series = admit(nowMs, topic);
    }
    if (series != null) {
      series.add(nowMs, counter, amount);
    }
  }

  /** Returns whether a topic has already been denied a series in this step. Eviction thus runs once a step at most. */
  private boolean isFullAt(long nowMs) {
    return completeSinceMs == startOfStep(nowMs) + STEP_MS;
  }

  private synchronized @Nullable Series admit(long nowMs, UUID topic) {
    topics.keySet().removeIf(exists.negate());
    if (topics.size() >= MAX_TOPICS) {
      topics.values().removeIf(series -> nowMs - series.usedMs > SLOTS * STEP_MS);
    }
    if (topics.size() >= MAX_TOPICS && !topics.containsKey(topic)) {
      completeSinceMs = startOfStep(nowMs) + STEP_MS;
      return null;
    }
    return topics.computeIfAbsent(topic, _ -> new Series(completeSinceMs, nowMs));
  }

  /**
   * Reports the hour before {@code endMs}. Latencies are reported only for the total.
   *
   * @param topic the topic, or null for the total
   */
  public TrafficReport report(long nowMs, long endMs, @Nullable UUID topic) {
    Series series = topic == null ? total
        : Objects.requireNonNullElseGet(topics.get(topic), () -> new Series(completeSinceMs, nowMs));
    long oldestMs = Math.max(series.knownSinceMs, startOfStep(nowMs) - (SLOTS - 1) * STEP_MS);
    List<TrafficReport.@Nullable Step> steps = new ArrayList<>(STEPS);
    for (int before = STEPS; before > 0; before--) {
      long startMs = startOfStep(endMs) - before * STEP_MS;
      steps.add(startMs < oldestMs || startMs > nowMs ? null
          : step(series.steps.at(startMs), topic == null ? latencies.at(startMs) : new long[0]));
    }
    long[] recent = new long[3];
    for (int before = 1; before <= RECENT_SECONDS; before++) {
      long[] second = series.seconds.at(nowMs - before * 1_000L);
      Arrays.setAll(recent, counter -> recent[counter] + second[counter]);
    }
    return new TrafficReport(steps, series.knownSinceMs > nowMs ? null : step(recent, new long[0]));
  }

  private static TrafficReport.Step step(long[] counts, long[] histogram) {
    Map<Integer, Long> buckets = new TreeMap<>();
    for (int bucket = 0; bucket < histogram.length; bucket++) {
      if (histogram[bucket] > 0) {
        buckets.put(bucket, histogram[bucket]);
      }
    }
    return new TrafficReport.Step(counts[RECORDS_IN], counts[BYTES_IN], counts[BYTES_OUT], buckets);
  }
}
