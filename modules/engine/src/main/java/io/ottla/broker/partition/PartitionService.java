package io.ottla.broker.partition;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.record.WriteGuard;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The operations on the partitions that a broker leads, addressed by partition id. They serve the client gateway and
 * requests forwarded by other brokers.
 *
 * <p>Implementations are thread-safe. The asynchronous methods block no longer than a write to the page cache. Their
 * futures never complete exceptionally. The broker's own threads complete them, so callbacks must be short or run on
 * another executor.
 */
public interface PartitionService extends PartitionReader {
  /** Shorter than the time for which a broker waits for the response to a deletion that it has forwarded. */
  long DELETION_TIMEOUT_MS = 8_000;

  /**
   * Appends one batch. The future completes once the batch is acknowledged or has failed.
   *
   * @param batch one complete record batch as built by a producer; this method takes ownership and writes the offsets
   *     and the leader epoch into the buffer
   * @param acks 0, 1 or -1 (all)
   * @param timeoutMs how long to wait for the acknowledgement before failing with REQUEST_TIMED_OUT
   */
  CompletableFuture<AppendOutcome> append(TopicIdPartition partition, ByteBuffer batch, int acks, long timeoutMs);

  /**
   * Appends one batch of an atomic write, with acks=all. If the batch opens the transaction in the partition, the
   * leader first verifies the transaction with its coordinator. It rejects the batch with INVALID_TXN_STATE if the
   * transaction has ended, and with LEADER_NOT_AVAILABLE if the coordinator does not respond.
   *
   * @param batch as for {@link #append}
   */
  default CompletableFuture<AppendOutcome> appendTransactional(TopicIdPartition partition, String transactionalId,
      ByteBuffer batch, long timeoutMs) {
    return CompletableFuture
        .completedFuture(new AppendOutcome.Failed(ErrorCode.INVALID_REQUEST, "transactions are not supported"));
  }

  /**
   * Appends one batch that stores a {@link WriteGuard}, with acks=all, unless the leader finds an earlier attempt or a
   * check fails.
   *
   * <p>A batch with a key is a duplicate if a known run overlaps its ordinals or has another partition count. Errors
   * are reported as {@link GuardedOutcome.Plain}. They include IDEMPOTENCY_KEY_REUSED, STALE_PARTITION_COUNT, and
   * IDEMPOTENCY_KEY_IN_USE if the original of a duplicate is not committed within the timeout.
   *
   * @param batch as for {@link #append}, without a producer id
   */
  default CompletableFuture<GuardedOutcome> appendGuarded(TopicIdPartition partition, ByteBuffer batch,
      GuardOptions options, long timeoutMs) {
    return CompletableFuture.completedFuture(GuardedOutcome.failed(ErrorCode.INVALID_REQUEST, "guarded appends are "
        + "not supported"));
  }

  /**
   * Returns the committed runs of a request, without appending anything. If no run exists, the result is an empty
   * {@link GuardedOutcome.Known}, and no leader accepts a new request that was routed with fewer partitions
   * or an older key encoding than in {@code options} afterwards. A leader that cannot guarantee that yet fails the
   * lookup with LEADER_NOT_AVAILABLE. The result for a session can also be {@link GuardedOutcome.Superseded}. The other
   * errors are those of {@link #appendGuarded}.
   */
  default CompletableFuture<GuardedOutcome> lookUp(TopicIdPartition partition, WriteGuard guard, GuardOptions options,
      long timeoutMs) {
    return CompletableFuture.completedFuture(GuardedOutcome.failed(ErrorCode.INVALID_REQUEST, "lookups are not "
        + "supported"));
  }

  /**
   * Deletes the records of a partition below an offset. Blocks until the deletion is durable on every replica that can
   * be elected cleanly, or fails with REQUEST_TIMED_OUT after {@link #DELETION_TIMEOUT_MS}. The operation is
   * idempotent.
   *
   * @param offset the first offset to keep, or
   *     {@link io.ottla.common.wire.replica.ForwardedMessages.ForwardReadRequest#LATEST} for the high watermark
   * @return the new log start offset
   * @throws io.ottla.common.error.OttlaException with OFFSET_OUT_OF_RANGE if the offset is beyond the high watermark,
   *     or with another code such as NOT_LEADER
   */
  long deleteRecords(TopicIdPartition partition, long offset);

  /**
   * Returns a reader that also uses this broker's in-sync followers, if this broker leads the partition or its follower
   * can serve a read from the position. Otherwise returns null.
   */
  default @Nullable PartitionReader nearest(TopicIdPartition partition, OffsetSpec from) {
    return null;
  }
}
