package io.ottla.broker.gateway.direct;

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
  static final int MAX_PARTITIONS = 256;

  private final ProducerConnection connection;
  private final MonotonicClock clock;
  private final Map<Key, RetryOrder> partitions = new HashMap<>();
  /** Stands for all partitions without an entry, after a rejection did not fit into the table. */
  private @Nullable RetryOrder others;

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
    RetryOrder order = partitions.computeIfPresent(Key.of(batch),
        (_, known) -> known.isDrained(idleMs) && !known.isRetry(batch.batch()) ? null : known);
    if (order == null) {
      return others == null ? Position.CLEAR : Position.BLOCKED;
    }
    return order.allows(batch.batch()) ? Position.NEXT_RETRY : Position.BLOCKED;
  }

  /** See {@link RetryOrder#onRejected}. */
  void onRejected(PartitionBatch batch, boolean onlyForOrder) {
    long nowMs = clock.millis();
    RetryOrder order = orderOf(Key.of(batch));
    order.onRejected(batch.batch(), onlyForOrder, nowMs, connection.idleMs());
    if (order.isStuck(nowMs)) {
      connection.closeAfterResponses();
    }
  }

  private RetryOrder orderOf(Key key) {
    RetryOrder known = partitions.get(key);
    if (known != null) {
      return known;
    }
    if (others == null && partitions.size() == MAX_PARTITIONS) {
      long idleMs = connection.idleMs();
      others = partitions.values().removeIf(order -> order.isDrained(idleMs)) ? null : PrefixRetryOrder.unknown();
    }
    return others == null ? partitions.computeIfAbsent(key, _ -> newOrder()) : others;
  }

  private RetryOrder newOrder() {
    return connection.retriesUnchanged() ? new ExactRetryOrder() : new PrefixRetryOrder();
  }

  /** Records that the {@link Position#NEXT_RETRY} was appended or permanently rejected. */
  void onSettled(PartitionBatch batch) {
    partitions.computeIfPresent(Key.of(batch),
        (_, order) -> order.onSettled(batch.batch(), clock.millis()) ? null : order);
  }

  /** Forgets a partition whose rejected batches the client will send to another broker. */
  void onLeaderChanged(PartitionBatch batch) {
    partitions.remove(Key.of(batch));
  }
}
