package io.ottla.broker.log;

import io.ottla.broker.heap.HeapAccount;
import io.ottla.broker.log.guard.GuardBudget;
import io.ottla.broker.log.producer.ProducerBudget;
import io.ottla.common.record.RecordMemory;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The limits that all logs of one broker share, so that clients cannot fill the heap with segments, producer state or
 * idempotency keys. Each log is entitled to an equal share of the segments, whether it leads or follows. Thread-safe.
 */
public final class LogBudget {
  /** A budget without limits. It has no clock, so it does not limit time-based rolls either. */
  public static final LogBudget UNLIMITED = new LogBudget(HeapAccount.unlimited(), null);
  /** The minimum share of segments, because time-based retention needs a few segments in every log. */
  static final int MIN_SEGMENTS_PER_LOG = 8;
  /** The estimated heap usage of a segment, its two indexes and their three file handles. */
  static final int SEGMENT_HEAP_BYTES = 2 * 1024;

  private final HeapAccount segments;
  private final ProducerBudget producers;
  private final GuardBudget guards;
  private final RecordMemory searches;
  private final HeapAccount lastAppends;
  private final @Nullable LongSupplier clockMs;
  private final AtomicInteger logs = new AtomicInteger();

  /**
   * Creates a budget that limits only segments.
   *
   * @param clockMs the broker's monotonic clock
   */
  public LogBudget(HeapAccount segments, @Nullable LongSupplier clockMs) {
    this(segments, ProducerBudget.unlimited(), GuardBudget.unlimited(), RecordMemory.UNLIMITED,
        HeapAccount.unlimited(), clockMs);
  }

  private LogBudget(HeapAccount segments, ProducerBudget producers, GuardBudget guards, RecordMemory searches,
      HeapAccount lastAppends, @Nullable LongSupplier clockMs) {
    this.segments = segments;
    this.producers = producers;
    this.guards = guards;
    this.searches = searches;
    this.lastAppends = lastAppends;
    this.clockMs = clockMs;
  }

  /** Returns a budget with the same limits, and with this budget for idempotency keys and producer sessions. */
  public LogBudget withGuards(GuardBudget newGuards) {
    return new LogBudget(segments, producers, newGuards, searches, lastAppends, clockMs);
  }

  /** Returns a budget with the same limits, and with this budget for producer state. */
  public LogBudget withProducers(ProducerBudget newProducers) {
    return new LogBudget(segments, newProducers, guards, searches, lastAppends, clockMs);
  }

  /** Returns a budget with the same limits, and with this memory for the large batches that timestamp searches read. */
  public LogBudget withSearches(RecordMemory newSearches) {
    return new LogBudget(segments, producers, guards, newSearches, lastAppends, clockMs);
  }

  /** Returns a budget with the same limits, and with this memory for the {@link LastAppend} of all logs. */
  public LogBudget withLastAppends(HeapAccount newLastAppends) {
    return new LogBudget(segments, producers, guards, searches, newLastAppends, clockMs);
  }

  HeapAccount lastAppends() {
    return lastAppends;
  }

  public RecordMemory searches() {
    return searches;
  }

  public GuardBudget guards() {
    return guards;
  }

  public ProducerBudget producers() {
    return producers;
  }

  void addLogs(int count) {
    logs.addAndGet(count);
  }

  void addSegments(int count) {
    segments.add((long) count * SEGMENT_HEAP_BYTES);
  }

  /** Returns whether the broker is at its segment limit and a log with this many segments has used up its share. */
  boolean isOutOfSegments(int logSegments) {
    return logSegments >= MIN_SEGMENTS_PER_LOG && !segments.fits(SEGMENT_HEAP_BYTES)
        && logSegments >= segments.limit() / SEGMENT_HEAP_BYTES / Math.max(1, logs.get());
  }

  /** Returns the broker's monotonic time, or empty if this budget has no clock. */
  OptionalLong nowMs() {
    return clockMs == null ? OptionalLong.empty() : OptionalLong.of(clockMs.getAsLong());
  }
}
