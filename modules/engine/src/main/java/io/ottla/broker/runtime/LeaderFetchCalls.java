package io.ottla.broker.runtime;

import io.ottla.common.metadata.Endpoint;
import io.ottla.common.wire.replica.FetchRequest;
import io.ottla.common.wire.replica.FetchResponse;
import io.ottla.common.wire.replica.Push;
import io.ottla.common.wire.replica.Report;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** The client for fetch requests to a leader. It never retries; the fetcher controls ordering and retries. */
@FunctionalInterface
public interface LeaderFetchCalls {
  /**
   * @param header the leader's result for each partition
   * @param batches the records of all partitions, in the header's order
   */
  record Reply(FetchResponse header, ByteBuffer batches) {}

  /**
   * Sends a fetch request. The future fails without a valid response; cancelling it abandons the request.
   *
   * @param timeout how long to wait for the first and for each further part of the response
   */
  CompletableFuture<Reply> fetch(Endpoint leader, FetchRequest request, Duration timeout);

  /** Sets the receiver of the pushes on the connections of all fetch requests. By default, there are no pushes. */
  default void receivePushes(Consumer<Push> receiver) {
  }

  /** Sends a report on the connection of a fetcher. The report may be lost. */
  default void report(Endpoint leader, int fetcher, Report report) {
  }
}
