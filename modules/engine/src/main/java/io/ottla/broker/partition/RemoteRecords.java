package io.ottla.broker.partition;

import io.ottla.broker.log.OffsetAtTimestamp;
import io.ottla.broker.log.epoch.EpochEntry;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.record.AbortedTransaction;
import io.ottla.common.record.RecordMemory;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * The port through which consumers read the records that are only in the bucket. No method waits for the bucket: a
 * method that lacks data starts a download and throws {@link RemotePending}, and the caller repeats the call later.
 * Other failures are an {@link OttlaException} with REMOTE_STORAGE_UNAVAILABLE, REMOTE_OBJECT_CORRUPT or BUSY.
 * Implementations are thread-safe.
 */
@FunctionalInterface
public interface RemoteRecords {
  /** The implementation for a broker without a bucket. */
  RemoteRecords NONE = _ -> {
    throw ErrorCode.REMOTE_STORAGE_UNAVAILABLE
        .exception("The records are in tiered storage, but remote.storage.url is not set on this broker.");
  };

  /** Returns the records of the manifest with this key. */
  Log open(String manifest);

  /**
   * Verified batches of one object, which the caller owns.
   *
   * @param aborted the aborted transactions that overlap the batches
   */
  record Batches(ByteBuffer bytes, long nextOffset, List<AbortedTransaction> aborted) {}

  /** The records of one manifest. */
  interface Log {
    /**
     * Reads whole batches that end below {@code upTo}, starting with the batch that contains the offset. The result
     * can be shorter than {@code maxBytes} although more records follow.
     *
     * @param atLeastOne whether the first batch may exceed {@code maxBytes}
     * @param memory is charged with the capacity of the returned buffer
     */
    Batches read(long offset, long upTo, int maxBytes, boolean atLeastOne, HeldMemory memory);

    /** Returns the first record in {@code [from, upTo)} whose timestamp is at least the given one. */
    Optional<OffsetAtTimestamp> offsetForTimestamp(long timestamp, long from, long upTo, RecordMemory memory);

    /** Returns an upper bound of the timestamps from an offset on. */
    long maxTimestamp(long from);

    List<EpochEntry> epochs();
  }
}
