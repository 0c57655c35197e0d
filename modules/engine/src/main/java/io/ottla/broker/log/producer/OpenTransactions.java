package io.ottla.broker.log.producer;

import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import org.pcollections.TreePMap;

/**
 * The transactions that hold back a log's last stable offset: the open ones, and those whose marker may not be
 * committed yet. Immutable.
 */
public final class OpenTransactions {
  static final OpenTransactions NONE = new OpenTransactions(TreePMap.empty(), TreePMap.empty());
  /** Beyond this number, the newest uncommitted markers are merged, which can only delay the last stable offset. */
  private static final int MAX_UNCOMMITTED = 128;

  /** The start time of each open transaction, by its first offset. */
  private final TreePMap<Long, Long> open;
  /**
   * The first offset of ended transactions, by the offset of the marker. Only a transaction that was the earliest open
   * one is listed, so the values ascend with the keys.
   */
  private final TreePMap<Long, Long> uncommitted;

  private OpenTransactions(TreePMap<Long, Long> open, TreePMap<Long, Long> uncommitted) {
    this.open = open;
    this.uncommitted = uncommitted;
  }

  static OpenTransactions of(Map<Long, Long> open, Map<Long, Long> uncommitted) {
    return new OpenTransactions(TreePMap.from(open), TreePMap.from(uncommitted));
  }

  /** Returns the number of open transactions. */
  public int count() {
    return open.size();
  }

  boolean isEmpty() {
    return open.isEmpty() && uncommitted.isEmpty();
  }

  /** Returns the first offset of the earliest open transaction, or {@code Long.MAX_VALUE} if there is none. */
  long firstOpenOffset() {
    return open.isEmpty() ? Long.MAX_VALUE : open.firstKey();
  }

  /** Like {@link #firstOpenOffset}, but a transaction counts as open until its marker is below the high watermark. */
  public long firstUnstableOffset(long highWatermark) {
    Map.Entry<Long, Long> ended = uncommitted.isEmpty() ? null : uncommitted.ceilingEntry(highWatermark);
    return ended == null ? firstOpenOffset() : ended.getValue();
  }

  /** Returns the start time of the open transaction with the lowest offset. */
  public OptionalLong oldestStartMs() {
    return open.isEmpty() ? OptionalLong.empty() : OptionalLong.of(startMs(open.firstKey()));
  }

  long startMs(long firstOffset) {
    return Objects.requireNonNull(open.get(firstOffset));
  }

  Map<Long, Long> uncommitted() {
    return uncommitted;
  }

  OpenTransactions opened(long firstOffset, long startMs) {
    return new OpenTransactions(open.plus(firstOffset, startMs), uncommitted);
  }

  OpenTransactions ended(long firstOffset, long markerOffset) {
    if (firstOffset != firstOpenOffset()) {
      return new OpenTransactions(open.minus(firstOffset), uncommitted);
    }
    return new OpenTransactions(open.minus(firstOffset), uncommitted.size() < MAX_UNCOMMITTED
        ? uncommitted.plus(markerOffset, firstOffset)
        : uncommitted.minusLastEntry().plus(markerOffset, uncommitted.lastEntry().getValue()));
  }

  boolean hasMarkerBelow(long highWatermark) {
    return !uncommitted.isEmpty() && uncommitted.firstKey() < highWatermark;
  }

  OpenTransactions committed(long highWatermark) {
    return new OpenTransactions(open, uncommitted.tailMap(highWatermark, true));
  }
}
