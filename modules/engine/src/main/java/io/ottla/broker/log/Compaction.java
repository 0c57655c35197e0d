package io.ottla.broker.log;

/**
 * The settings for log compaction, which keeps the newest record of each key.
 *
 * @param minDirtyRatio compaction is due when this fraction of the cleanable log has not been compacted yet
 * @param tombstoneRetentionMs how long a tombstone is retained after its first compaction, and a transaction marker
 *     after the removal of its last record
 * @param minLagMs segments that contain a record younger than this are not compacted
 * @param maxLagMs compaction is due, regardless of the dirty ratio, when an uncompacted record is older than this
 */
public record Compaction(double minDirtyRatio, long tombstoneRetentionMs, long minLagMs, long maxLagMs) {
  /** Creates settings without a maximum lag, so that only the dirty ratio triggers compaction. */
  public Compaction(double minDirtyRatio, long tombstoneRetentionMs, long minLagMs) {
    this(minDirtyRatio, tombstoneRetentionMs, minLagMs, Long.MAX_VALUE);
  }

  public Compaction {
    if (!(minDirtyRatio >= 0 && minDirtyRatio <= 1) || tombstoneRetentionMs < 0 || minLagMs < 0 || maxLagMs < 0) {
      throw new IllegalArgumentException(
          "invalid compaction settings: dirty ratio " + minDirtyRatio + ", tombstone retention "
              + tombstoneRetentionMs + " ms, lag " + minLagMs + " to " + maxLagMs + " ms");
    }
  }

  public boolean hasMaxLag() {
    return maxLagMs != Long.MAX_VALUE;
  }

  /** Returns when tombstones that are first compacted at {@code nowMs} may be removed, capped to avoid overflow. */
  public long deleteHorizonMs(long nowMs) {
    return nowMs + Math.min(tombstoneRetentionMs, Long.MAX_VALUE - nowMs);
  }
}
