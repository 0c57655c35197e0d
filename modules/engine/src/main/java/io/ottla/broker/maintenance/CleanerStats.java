package io.ottla.broker.maintenance;

/**
 * The state of a broker's log cleaners, for metrics.
 *
 * @param uncompactedBytes the size of the segments that can be compacted and have dirty records
 * @param maxDelayMs the longest time by which a dirty record has exceeded {@code max.compaction.lag.ms}
 * @param sinceCheckMs the longest time since a cleaner last checked all of its logs
 * @param uncleanable the logs whose last pass has failed, for example on a full disk
 * @param awaitingReplicas the leader logs that keep expired tombstones or markers for another replica
 * @param partialPasses the passes that ended early because their offset map was full
 * @param ioBytes the bytes that passes have read, plus an upper bound for those that they have written
 */
public record CleanerStats(long uncompactedBytes, long maxDelayMs, long sinceCheckMs, int uncleanable,
    int awaitingReplicas, long passes, long partialPasses, long ioBytes) {
  public static final CleanerStats NONE = new CleanerStats(0, 0, 0, 0, 0, 0, 0, 0);

  public CleanerStats plus(CleanerStats other) {
    return new CleanerStats(uncompactedBytes + other.uncompactedBytes, Math.max(maxDelayMs, other.maxDelayMs),
        Math.max(sinceCheckMs, other.sinceCheckMs), uncleanable + other.uncleanable,
        awaitingReplicas + other.awaitingReplicas, passes + other.passes, partialPasses + other.partialPasses,
        ioBytes + other.ioBytes);
  }
}
