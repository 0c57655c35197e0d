package io.ottla.broker.partition;

import io.ottla.broker.log.epoch.EpochEnd;
import io.ottla.broker.log.producer.ProducerCursor;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.wire.replica.FetchRequest;
import io.ottla.common.wire.replica.FetchResponse;
import java.nio.ByteBuffer;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The part of a fetch response for one partition.
 *
 * @param error the error, or null if the fetch succeeded
 * @param diverged the epoch and offset to which the follower must truncate, or null if the logs do not diverge
 * @param records the batches to send, or null if there are none
 * @param removalHorizon the log's removal horizon, or null if the follower does not need it
 * @param producers the page of producer state that takes the place of the records, or null
 * @param copyEnd the end offset of the follower's throttled copy, which takes the place of the records, or null
 */
public record FetchedPartition(UUID topicId, int partition, @Nullable ErrorCode error, int leaderEpoch,
    long highWatermark, long logStartOffset, @Nullable EpochEnd diverged, @Nullable ByteBuffer records,
    @Nullable Long removalHorizon, @Nullable ProducerCursor producers, @Nullable Long copyEnd) {

  public static FetchedPartition failed(FetchRequest.Partition requested, ErrorCode code) {
    return new FetchedPartition(requested.topicId(), requested.partition(), code, requested.currentLeaderEpoch(), -1,
        -1, null, null, null, null, null);
  }

  /** Returns a result without offsets, to which only records are added. */
  static FetchedPartition empty(FetchRequest.Partition requested) {
    return new FetchedPartition(requested.topicId(), requested.partition(), null, requested.currentLeaderEpoch(), -1,
        -1, null, null, null, null, null);
  }

  FetchedPartition failed(ErrorCode code) {
    return new FetchedPartition(topicId, partition, code, leaderEpoch, -1, -1, null, null, null, null, null);
  }

  FetchedPartition with(ByteBuffer batches) {
    return new FetchedPartition(topicId, partition, null, leaderEpoch, highWatermark, logStartOffset, null, batches,
        removalHorizon, producers, null);
  }

  FetchedPartition withCopyEnd(long offset) {
    return new FetchedPartition(topicId, partition, null, leaderEpoch, highWatermark, logStartOffset, null, null,
        removalHorizon, null, offset);
  }

  public int sizeInBytes() {
    return records == null ? 0 : records.remaining();
  }

  /** Returns this partition's entry in the response header. */
  public FetchResponse.Partition wire() {
    FetchResponse.Diverging diverging = diverged == null
        ? null
        : new FetchResponse.Diverging(diverged.epoch(), diverged.endOffset());
    return new FetchResponse.Partition(topicId, partition, error, leaderEpoch, highWatermark, logStartOffset, diverging,
        sizeInBytes(), removalHorizon, copyEnd);
  }
}
