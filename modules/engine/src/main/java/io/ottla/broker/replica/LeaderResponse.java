package io.ottla.broker.replica;

import io.ottla.broker.log.epoch.EpochEnd;
import io.ottla.broker.log.producer.ProducerCursor;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The leader's fetch response for one partition, together with the position that the follower had requested.
 *
 * @param leaderEpoch the leader epoch in which the fetch was sent
 * @param lastFetchedEpoch the epoch of the follower's last record when the fetch was sent; together with the requested
 *     {@code fetchOffset}, it identifies the state of the follower's log
 * @param highWatermark the leader's high watermark
 * @param logStartOffset the leader's log start offset
 * @param diverged non-null if the follower must truncate, in which case there are no records
 * @param trimmed whether the requested offset is below the leader's log start offset
 * @param batches the record batches; may be empty
 * @param removalHorizon the removal horizon of the leader's log
 * @param producers the page of producer state that the follower had requested, or null. If it is set, {@code batches}
 *     has that page instead of records, or is empty if the response had no space for the page.
 */
public record LeaderResponse(int leaderEpoch, long fetchOffset, int lastFetchedEpoch, long highWatermark,
    long logStartOffset, @Nullable EpochEnd diverged, boolean trimmed, ByteBuffer batches, long removalHorizon,
    @Nullable ProducerCursor producers) {
  /** Creates the response to a request for records. */
  public LeaderResponse(int leaderEpoch, long fetchOffset, int lastFetchedEpoch, long highWatermark,
      long logStartOffset, @Nullable EpochEnd diverged, boolean trimmed, ByteBuffer batches, long removalHorizon) {
    this(leaderEpoch, fetchOffset, lastFetchedEpoch, highWatermark, logStartOffset, diverged, trimmed, batches,
        removalHorizon, null);
  }

  /** Creates the response of a leader that has removed no tombstones or markers. */
  public LeaderResponse(int leaderEpoch, long fetchOffset, int lastFetchedEpoch, long highWatermark,
      long logStartOffset, @Nullable EpochEnd diverged, boolean trimmed, ByteBuffer batches) {
    this(leaderEpoch, fetchOffset, lastFetchedEpoch, highWatermark, logStartOffset, diverged, trimmed, batches, 0);
  }
}
