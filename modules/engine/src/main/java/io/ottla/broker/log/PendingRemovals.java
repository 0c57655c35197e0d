package io.ottla.broker.log;

import io.ottla.common.record.WriteGuard;
import org.jspecify.annotations.Nullable;

/**
 * The newest batches that a compaction pass had to retain only for a limited time. When they can be removed, so can the
 * older ones, and one more pass is due even if the log gets no more records.
 *
 * @param expiryMs the latest delete horizon of a tombstone or marker, or -1 if there is none
 * @param expiryOffset the highest offset of such a tombstone or marker, or -1
 * @param producerId the last producer for which a header or marker was retained, or -1
 * @param guard the last request marker that was retained without its records, or null
 * @param guardOffset the base offset of that request marker's batch
 * @param oldMarkers whether the log was last compacted by an earlier release, or at an earlier metadata level, that
 *     retained all transaction markers
 */
public record PendingRemovals(long expiryMs, long expiryOffset, long producerId, @Nullable WriteGuard guard,
    long guardOffset, boolean oldMarkers) {
  public static final PendingRemovals NONE = new PendingRemovals(-1, -1, -1, null, -1, false);

  public PendingRemovals withExpiry(long deleteHorizonMs, long offset) {
    return new PendingRemovals(Math.max(expiryMs, deleteHorizonMs), offset, producerId, guard, guardOffset,
        oldMarkers);
  }

  public PendingRemovals withProducer(long id) {
    return new PendingRemovals(expiryMs, expiryOffset, id, guard, guardOffset, oldMarkers);
  }

  public PendingRemovals withGuard(WriteGuard last, long offset) {
    return new PendingRemovals(expiryMs, expiryOffset, producerId, last, offset, oldMarkers);
  }
}
