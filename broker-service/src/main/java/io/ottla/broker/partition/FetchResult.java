package io.ottla.broker.partition;

import io.ottla.common.error.ErrorCode;
import java.nio.ByteBuffer;

/** The result of a consumer's fetch for one partition. */
public sealed interface FetchResult {
  /** @param batches whole batches below the high watermark, owned by the caller */
  record Ok(ByteBuffer batches, long highWatermark, long logStartOffset) implements FetchResult {}

  /** The consumer has read records after the end of an epoch that the leader's log no longer has. */
  record Diverged(int epoch, long endOffset, long highWatermark, long logStartOffset) implements FetchResult {}

  record Failed(ErrorCode code) implements FetchResult {}
}
