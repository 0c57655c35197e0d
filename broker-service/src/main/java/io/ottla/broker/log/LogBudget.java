package io.ottla.broker.log;

import io.ottla.broker.log.guard.GuardBudget;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The limits that all logs of one broker share, so that clients cannot fill the heap with segments or producer state.
 * Each log is entitled to an equal share, whether it leads or follows. Thread-safe.
 */
public final class LogBudget {
  /** A budget without limits. It has no clock, so it does not limit time-based rolls either. */
  public static final LogBudget UNLIMITED = new LogBudget(Long.MAX_VALUE, Long.MAX_VALUE, null);
  /** The minimum share of segments, because time-based retention needs a few segments in every log. */
  static final int MIN_SEGMENTS_PER_LOG = 8;
  /** Every broker writes to a partition with two producer ids, so a lower limit would keep evicting active ones. */
  public static final int MIN_PRODUCERS_PER_LOG = 32;
  /** The estimated heap usage of a segment, its two indexes and their three file handles. */
  private static final int SEGMENT_HEAP_BYTES = 2 * 1024;
  /** The estimated heap usage of a producer's state with five batches, including the copies kept for truncation. */
  private static final int PRODUCER_HEAP_BYTES = 1280;

  private final long maxSegments;
  private final long maxProducers;
  private final GuardBudget guards;
  private final @Nullable LongSupplier clockMs;
  private final AtomicInteger logs = new AtomicInteger();
  private final AtomicLong segments = new AtomicLong();

  LogBudget(long maxSegments, long maxProducers, @Nullable LongSupplier clockMs) {
    this(maxSegments, maxProducers, GuardBudget.unlimited(), clockMs);
  }

  private LogBudget(long maxSegments, long maxProducers, GuardBudget guards, @Nullable LongSupplier clockMs) {
    this.guards = guards;
    this.maxSegments = maxSegments;
    this.maxProducers = maxProducers;
    this.clockMs = clockMs;
  }

  /**
   * Gives segments and producer state a sixteenth of the heap each. Idempotency keys have no limit.
   *
   * @param clockMs the broker's monotonic clock
   */
  public static LogBudget of(long heapBytes, LongSupplier clockMs) {
    return new LogBudget(heapBytes / 16 / SEGMENT_HEAP_BYTES, heapBytes / 16 / PRODUCER_HEAP_BYTES, clockMs);
  }

  /** Returns a budget with the same limits, and with this budget for idempotency keys and producer sessions. */
  public LogBudget withGuards(GuardBudget newGuards) {
    return new LogBudget(maxSegments, maxProducers, newGuards, clockMs);
  }

  /** Returns the budget for idempotency keys and producer sessions, which is not divided into equal shares. */
  public GuardBudget guards() {
    return guards;
  }

  void addLogs(int count) {
    logs.addAndGet(count);
  }

  void addSegments(int count) {
    segments.addAndGet(count);
  }

  /** Returns whether the broker is at its segment limit and a log with this many segments has used up its share. */
  boolean isOutOfSegments(int logSegments) {
    return segments.get() >= maxSegments && logSegments >= share(maxSegments, MIN_SEGMENTS_PER_LOG);
  }

  /** Returns the maximum number of producers for which one log may keep state. */
  public int producersPerLog() {
    return share(maxProducers, MIN_PRODUCERS_PER_LOG);
  }

  /** Returns the maximum number of producers for which all logs together may keep state. */
  public long maxProducers() {
    return maxProducers;
  }

  private int share(long total, int min) {
    return Math.clamp(total / Math.max(1, logs.get()), min, Integer.MAX_VALUE);
  }

  /** Returns the broker's monotonic time, or empty if this budget has no clock. */
  OptionalLong nowMs() {
    return clockMs == null ? OptionalLong.empty() : OptionalLong.of(clockMs.getAsLong());
  }
}
