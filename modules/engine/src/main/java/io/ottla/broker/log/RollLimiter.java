package io.ottla.broker.log;

import io.ottla.common.id.TopicIdPartition;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits how often one log rolls, regardless of its topic's settings and its records' timestamps. Also accounts for the
 * log and its segments in the {@link LogBudget}. This class is thread-safe.
 */
final class RollLimiter {
  /**
   * The size to which segments grow while the log exceeds its share of the broker's segment limit. The size of the disk
   * then bounds the number of segments.
   */
  static final int LIMITED_SEGMENT_BYTES = 1 << 30;
  private static final Logger LOG = LoggerFactory.getLogger(RollLimiter.class);

  private final TopicIdPartition id;
  private final LogBudget budget;
  private int counted;
  private boolean closed;
  private boolean warned;
  private OptionalLong lastAgeRollMs = OptionalLong.empty();

  RollLimiter(TopicIdPartition id, LogBudget budget, int segments) {
    this.id = id;
    this.budget = budget;
    this.counted = segments;
    budget.addLogs(1);
    budget.addSegments(segments);
  }

  /**
   * Records the log's number of segments, including those that await deletion, and returns whether the log exceeds its
   * share of the broker's segment limit.
   */
  synchronized boolean isOverShare(int segments) {
    if (!closed && segments != counted) {
      budget.addSegments(segments - counted);
      counted = segments;
    }
    boolean over = budget.isOutOfSegments(segments);
    if (over && !warned) {
      warned = true;
      LOG.warn("event=too_many_segments partition={} segments={} effect=\"new segments are rolled only at 1 GiB\""
          + " remedy=\"raise the topic's segment.bytes and segment.ms, or the broker's heap\"", id, segments);
    }
    return over;
  }

  /**
   * Returns whether {@code spanMs} has elapsed on the broker's clock since the last time-based roll. The first roll
   * after startup is always allowed.
   */
  synchronized boolean mayRollByAge(long spanMs) {
    return lastAgeRollMs.isEmpty() || budget.nowMs().orElseThrow() - lastAgeRollMs.getAsLong() >= spanMs;
  }

  synchronized void rolledByAge() {
    lastAgeRollMs = budget.nowMs();
  }

  /** Removes the log and its segments from the counts in the {@link LogBudget}. */
  synchronized void close() {
    if (!closed) {
      closed = true;
      budget.addLogs(-1);
      budget.addSegments(-counted);
    }
  }
}
