package io.ottla.broker.partition;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.record.AbortedTransaction;
import java.nio.ByteBuffer;
import java.util.List;

/** The result of a consumer's fetch for one partition. */
public sealed interface FetchResult {
  /**
   * @param batches whole batches, owned by the caller, including aborted records and transaction markers
   * @param aborted for READ_COMMITTED, the aborted transactions that have records in the batches, by first offset
   */
  record Ok(ByteBuffer batches, long highWatermark, long lastStableOffset, long logStartOffset,
      List<AbortedTransaction> aborted) implements FetchResult {}

  /** The consumer has read records after the end of an epoch that the leader's log no longer has. */
  record Diverged(int epoch, long endOffset, long highWatermark, long lastStableOffset,
      long logStartOffset) implements FetchResult {}

  /** The consumer should fetch from this follower, which is in its rack. */
  record Redirected(int brokerId, long highWatermark, long lastStableOffset,
      long logStartOffset) implements FetchResult {}

  /** This broker is in the consumer's rack but cannot serve it, so the consumer must return to the leader. */
  record NotLeader(int leaderId) implements FetchResult {}

  record Failed(ErrorCode code) implements FetchResult {}
}
