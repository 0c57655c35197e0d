package io.ottla.broker.log;

import io.ottla.common.id.TopicIdPartition;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits how often one log rolls, whatever its topic's settings and its records' timestamps ask for, and counts the log
 * and its segments in the {@link LogBudget}. Thread-safe.
 */
final class RollLimiter {
  /**
   * The size up to which segments grow while the log is over its share. Their number is then bounded by the size of the
   * disk.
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

  /** Records how many segments the log holds, including retired ones, and returns whether that is more than it may. */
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
   * Whether {@code spanMs} has passed on the broker's clock since the last roll by age. The first roll after a start is
   * always allowed.
   */
  synchronized boolean mayRollByAge(long spanMs) {
    return lastAgeRollMs.isEmpty() || budget.nowMs().orElseThrow() - lastAgeRollMs.getAsLong() >= spanMs;
  }

  synchronized void rolledByAge() {
    lastAgeRollMs = budget.nowMs();
  }

  /** Returns the log's share to the budget. */
  synchronized void close() {
    if (!closed) {
      closed = true;
      budget.addLogs(-1);
      budget.addSegments(-counted);
    }
  }
}
