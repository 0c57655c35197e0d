package io.ottla.broker.records.direct;

import io.ottla.common.time.MonotonicClock;
import java.util.HashMap;
import java.util.Map;

/**
 * The {@link RetryOrder} of each partition that has temporarily rejected a batch without sequence numbers from one
 * connection. If an order is stuck, this class closes the connection, so that no client stays blocked. The client then
 * has nothing in flight, and the order of its next batches is its own. Not thread-safe.
 */
final class RejectedBatches {
  /** Estimates of the heap usage. */
  private static final int PARTITION_BYTES = 320;
  private static final int BATCH_BYTES = 100;

  private final ProducerConnection connection;
  private final MonotonicClock clock;
  private final RequestCounts requests;
  private final Map<Key, RetryOrder> partitions = new HashMap<>();
  private long bytes;

  /** Does not retain the name, which the client chooses. Partitions with equal keys only share one order. */
  private record Key(int topicHash, int partition) {
    static Key of(PartitionBatch batch) {
      return new Key(batch.topic().hashCode(), batch.partition());
    }
  }

  /** How a batch relates to the earlier rejections of its partition. */
  enum Position {
    /** No earlier batch awaits its retry. */
    CLEAR,
    /** The batch is the retry of the oldest rejected batch. */
    NEXT_RETRY,
    /** The batch could overtake a rejected batch, and must not be appended. */
    BLOCKED,
    /** Later batches may have overtaken this batch, so it must never be appended. */
    SKIPPED
  }

  RejectedBatches(ProducerConnection connection, MonotonicClock clock, RequestCounts requests) {
    this.connection = connection;
    this.clock = clock;
    this.requests = requests;
  }

  Position position(PartitionBatch batch) {
    RetryOrder order = partitions.isEmpty() ? null : partitions.get(Key.of(batch));
    if (order == null) {
      return Position.CLEAR;
    }
    if (order.isDrained(connection.idleMs()) && !order.isRetry(batch.batch())) {
      remove(Key.of(batch));
      return Position.CLEAR;
    }
    if (order.removeSkipped(batch.batch())) {
      release(BATCH_BYTES);
      return Position.SKIPPED;
    }
    if (!order.awaitsRetry()) {
      return Position.CLEAR;
    }
    return order.allows(batch.batch()) ? Position.NEXT_RETRY : Position.BLOCKED;
  }

  /** See {@link RetryOrder#reversesBatches}. */
  boolean reversesBatches(PartitionBatch batch) {
    RetryOrder order = partitions.get(Key.of(batch));
    return order == null ? connection.retriesUnchanged() : order.reversesBatches();
  }

  /**
   * See {@link RetryOrder#onRejected}.
   *
   * @param recognizable see {@link ProducerConnection#hasRecognizableRetries}
   * @return false if there is no memory to remember the batch, in which case the client must not retry it
   */
  boolean tryRemember(PartitionBatch batch, boolean recognizable, boolean onlyForOrder) {
    RetryOrder order = partitions.get(Key.of(batch));
    long before = order == null ? 0 : bytesOf(order);
    // An adaptive order can store a new batch twice.
    long most = (order == null ? PARTITION_BYTES : 0) + 2L * BATCH_BYTES;
    if ((order == null || !order.isRetry(batch.batch())) && !connection.tryRetain(bytes + most)) {
      return false;
    }
    order = partitions.computeIfAbsent(Key.of(batch),
        _ -> recognizable ? orderByContents() : new ArrivalOrder(requests));
    long nowMs = clock.millis();
    order.onRejected(batch.batch(), onlyForOrder, nowMs, connection.idleMs());
    release(before - bytesOf(order));
    if (order.isStuck(nowMs)) {
      connection.closeAfterResponses();
    }
    return true;
  }

  private RetryOrder orderByContents() {
    return connection.retriesUnchanged() ? new ExactRetryOrder() : new AdaptiveRetryOrder();
  }

  private static long bytesOf(RetryOrder order) {
    return PARTITION_BYTES + (long) BATCH_BYTES * order.size();
  }

  private void remove(Key key) {
    RetryOrder order = partitions.remove(key);
    if (order != null) {
      release(bytesOf(order));
    }
  }

  private void release(long freed) {
    bytes -= freed;
    var _ = connection.tryRetain(bytes);
  }

  /** Records that the {@link Position#NEXT_RETRY} was appended or permanently rejected. */
  void onSettled(PartitionBatch batch) {
    RetryOrder order = partitions.get(Key.of(batch));
    if (order != null) {
      long before = bytesOf(order);
      boolean done = order.onSettled(batch.batch(), clock.millis());
      release(before - bytesOf(order));
      if (done) {
        remove(Key.of(batch));
      }
    }
  }

  /** Forgets a partition whose retries go to another broker, or cannot be recognized. */
  void forget(PartitionBatch batch) {
    remove(Key.of(batch));
  }
}
