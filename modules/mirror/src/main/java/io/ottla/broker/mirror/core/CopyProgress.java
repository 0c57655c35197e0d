package io.ottla.broker.mirror.core;

/**
 * How far a partition has followed its source. Times are in milliseconds since the epoch.
 *
 * @param sourceEnd the source's last known high watermark, or {@link #UNKNOWN}
 * @param sourceStableEnd the source's last stable offset in its last response since the last interruption, or
 *     {@link #UNKNOWN}
 * @param emptyFrom the offset below the last stable offset from which the source keeps returning nothing, or
 *     {@link #UNKNOWN}
 * @param checkedAtMs when the source has last responded, if the overlap check has passed since the last interruption,
 *     or else {@link #UNKNOWN}
 * @param caughtUpAtMs the time of the last reading of a high watermark that the partition has committed, or
 *     {@link #UNKNOWN}
 */
public record CopyProgress(long sourceEnd, long sourceStableEnd, long emptyFrom, long checkedAtMs, long caughtUpAtMs,
    boolean diverged) {
  public static final long UNKNOWN = -1;
  static final CopyProgress NONE = new CopyProgress(UNKNOWN, UNKNOWN, UNKNOWN, UNKNOWN, UNKNOWN, false);
}
