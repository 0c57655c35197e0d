package io.ottla.broker.group;

import io.ottla.common.id.TopicIdPartition;
import java.util.HashMap;
import java.util.Map;

/**
 * The offsets that a group's tail has written from pages that it dropped. A page is confirmed only as a whole, so a
 * later poll returns these records again, and the tail must skip them. Not thread-safe.
 */
final class WrittenOffsets {
  private final Map<TopicIdPartition, Range> ranges = new HashMap<>();

  /** The written offsets of one partition, excluding {@code to}. */
  static final class Range {
    private long from;
    private long to;

    private Range(long offset) {
      from = offset;
      to = offset;
    }

    /** Adds the next offset of a page, and returns false if its record has already been written. */
    boolean add(long offset) {
      boolean isNew = offset >= to;
      to = Math.max(to, offset + 1);
      return isNew;
    }
  }

  /**
   * Returns the range for a page's records of one partition. If the page starts outside the written offsets, a seek or
   * a rebalance has moved the member, and the range is empty.
   */
  Range begin(TopicIdPartition partition, long firstOffset) {
    return ranges.compute(partition,
        (_, known) -> known != null && known.from <= firstOffset && firstOffset < known.to ? known
            : new Range(firstOffset));
  }

  /** Forgets the offsets up to and including the last one of a confirmed page. */
  void confirm(TopicIdPartition partition, long lastOffset) {
    ranges.computeIfPresent(partition, (_, known) -> {
      known.from = lastOffset + 1;
      return known.from < known.to ? known : null;
    });
  }
}
