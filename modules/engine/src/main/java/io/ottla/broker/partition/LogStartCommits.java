package io.ottla.broker.partition;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.remote.RemoteLog;
import java.util.concurrent.CompletableFuture;

/** The port through which a leader raises the start of a tiered log in the metadata. Thread-safe. */
@FunctionalInterface
public interface LogStartCommits {
  LogStartCommits NONE = (_, _, _) -> CompletableFuture
      .failedFuture(ErrorCode.CONTROLLER_NOT_AVAILABLE.exception("This broker has no connection to the controllers."));

  /**
   * Starts to commit the start offset of {@code log}, and does not block. The future completes on a thread that may
   * block, and fails with an {@link io.ottla.common.error.OttlaException}.
   */
  CompletableFuture<Void> commit(TopicIdPartition id, int leaderEpoch, RemoteLog log);
}
