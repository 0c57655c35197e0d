package io.ottla.broker.records.direct;

import io.ottla.common.time.MonotonicClock;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The {@link RetryOrder} of each partition that has temporarily rejected a batch without sequence numbers from one
 * connection. If an order is stuck, this class closes the connection, so that no client stays blocked. The client then
 * has nothing in flight, and the order of its next batches is its own. Not thread-safe.
 */
final class RejectedBatches {
  /** Estimates of the heap usage. */
  private static final int PARTITION_BYTES = 320;
  private static final int BATCH_BYTES = 64;

  private final ProducerConnection connection;
  private final MonotonicClock clock;
  private final Map<Key, RetryOrder> partitions = new HashMap<>();
  /** Stands for all partitions without an entry, after a rejection did not fit into the table. */
  private @Nullable RetryOrder others;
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
    BLOCKED
  }

  RejectedBatches(ProducerConnection connection, MonotonicClock clock) {
    this.connection = connection;
    this.clock = clock;
  }

  Position position(PartitionBatch batch) {
    if (partitions.isEmpty() && others == null) {
      return Position.CLEAR;
    }
    long idleMs = connection.idleMs();
    others = others == null || others.isDrained(idleMs) ? null : others;
    RetryOrder order = partitions.get(Key.of(batch));
    if (order != null && order.isDrained(idleMs) && !order.isRetry(batch.batch())) {
      remove(Key.of(batch));
      order = null;
    }
    if (order == null) {
      return others == null ? Position.CLEAR : Position.BLOCKED;
    }
    return order.allows(batch.batch()) ? Position.NEXT_RETRY : Position.BLOCKED;
  }

  /** See {@link RetryOrder#reversesBatches}. */
  boolean reversesBatches(PartitionBatch batch) {
    RetryOrder order = partitions.get(Key.of(batch));
    return order == null ? connection.retriesUnchanged() : order.reversesBatches();
  }

  /** See {@link RetryOrder#onRejected}. */
  void onRejected(PartitionBatch batch, boolean onlyForOrder) {
    long nowMs = clock.millis();
    long idleMs = connection.idleMs();
    Key key = Key.of(batch);
    RetryOrder order = partitions.get(key);
    if (order == null && others != null) {
      order = others;
      order.onRejected(batch.batch(), onlyForOrder, nowMs, idleMs);
    } else {
      bytes -= order == null ? 0 : bytesOf(order);
      order = partitions.computeIfAbsent(key, _ -> newOrder());
      order.onRejected(batch.batch(), onlyForOrder, nowMs, idleMs);
      bytes += bytesOf(order);
      if (!connection.tryRetain(bytes)) {
        freeMemory(key, batch, nowMs, idleMs);
      }
    }
    if (order.isStuck(nowMs)) {
      connection.closeAfterResponses();
    }
  }

  /** Forgets the drained partitions. If that is not enough, {@link #others} replaces the batch's partition. */
  private void freeMemory(Key key, PartitionBatch batch, long nowMs, long idleMs) {
    connection.warnOrderAtRisk("the broker has no memory for the rejected batches of " + partitions.size()
        + " partitions");
    if (others == null && partitions.values().removeIf(order -> order.isDrained(idleMs))) {
      bytes = partitions.values().stream().mapToLong(RejectedBatches::bytesOf).sum();
    }
    if (!connection.tryRetain(bytes)) {
      remove(key);
      others = PrefixRetryOrder.unknown();
      others.onRejected(batch.batch(), false, nowMs, idleMs);
    }
  }

  private RetryOrder newOrder() {
    Runnable onEviction = () -> connection.warnOrderAtRisk("a partition has rejected more than "
        + ExactRetryOrder.MAX_BATCHES + " batches that the producer may still retry");
    return connection.retriesUnchanged() ? new ExactRetryOrder(onEviction) : new AdaptiveRetryOrder(onEviction);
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

  /** Forgets a partition whose rejected batches the client will send to another broker. */
  void onLeaderChanged(PartitionBatch batch) {
    remove(Key.of(batch));
  }
}
