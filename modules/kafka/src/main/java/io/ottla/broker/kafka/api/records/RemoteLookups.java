package io.ottla.broker.kafka.api.records;

import io.ottla.broker.partition.RemotePending;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Runs the lookups of one request, and repeats those that wait for the bucket. All of their downloads run concurrently,
 * so a request for many partitions takes about as long as a request for one. Not thread-safe.
 */
final class RemoteLookups {
  /** The limit is well below the request timeout of clients, because the connection's other requests wait too. */
  private static final long MAX_WAIT_MS = 10_000;

  private List<Waiting> waiting = new ArrayList<>();

  private record Waiting(Runnable lookup, Consumer<ErrorCode> onError, RemotePending download) {}

  void run(Runnable lookup, Consumer<ErrorCode> onError) {
    try {
      lookup.run();
    } catch (OttlaException e) {
      if (e instanceof RemotePending download && !download.isOverdue()) {
        waiting.add(new Waiting(lookup, onError, download));
      } else {
        onError.accept(e.code());
      }
    }
  }

  /**
   * Waits for the remaining lookups, and fails those that do not finish in time.
   *
   * @param timeoutMs the client's timeout, or 0 if the request has none
   */
  void finish(long timeoutMs) {
    long deadlineNanos = RemotePending.deadline(timeoutMs > 0 ? Math.min(timeoutMs, MAX_WAIT_MS) : MAX_WAIT_MS);
    while (!waiting.isEmpty()) {
      List<Waiting> round = waiting;
      waiting = new ArrayList<>();
      for (Waiting one : round) {
        if (one.download().await(deadlineNanos)) {
          run(one.lookup(), one.onError());
        } else {
          one.onError().accept(one.download().code());
        }
      }
    }
  }
}
