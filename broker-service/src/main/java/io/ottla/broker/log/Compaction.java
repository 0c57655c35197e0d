package io.ottla.broker.log;

/**
 * How a log that keeps the newest record of each key is cleaned.
 *
 * @param minDirtyRatio cleaning is due when this part of what can be cleaned was not cleaned before
 * @param tombstoneRetentionMs how long a tombstone stays after it was cleaned the first time
 * @param minLagMs segments with a record younger than this are left alone
 * @param maxLagMs cleaning is due whatever the ratio when a record that was never cleaned is older than this
 */
public record Compaction(double minDirtyRatio, long tombstoneRetentionMs, long minLagMs, long maxLagMs) {
  /** Cleaning is due by the ratio only. */
  public Compaction(double minDirtyRatio, long tombstoneRetentionMs, long minLagMs) {
    this(minDirtyRatio, tombstoneRetentionMs, minLagMs, Long.MAX_VALUE);
  }

  public Compaction {
    if (!(minDirtyRatio >= 0 && minDirtyRatio <= 1) || tombstoneRetentionMs < 0 || minLagMs < 0 || maxLagMs < 0) {
      throw new IllegalArgumentException("compaction with dirty ratio " + minDirtyRatio + ", tombstones for "
          + tombstoneRetentionMs + " ms, lag " + minLagMs + " to " + maxLagMs + " ms");
    }
  }

  /** When tombstones go that are cleaned the first time now; kept for ever, they go at the end of time. */
  public long tombstonesMayGoAt(long nowMs) {
    return nowMs + Math.min(tombstoneRetentionMs, Long.MAX_VALUE - nowMs);
  }
}
