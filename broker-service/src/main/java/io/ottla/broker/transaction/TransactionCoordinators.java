package io.ottla.broker.transaction;

import io.ottla.broker.coordinator.StatePartition;
import io.ottla.broker.coordinator.StateTopicCoordinators;
import io.ottla.broker.partition.Leadership;
import io.ottla.broker.transaction.core.TransactionCoordinator;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.InternalTopic;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The transaction coordinators of this broker. Thread-safe; a request blocks until its result is committed. */
public final class TransactionCoordinators implements TransactionCalls, AutoCloseable {
  private final TransactionServices services;
  private final TransactionTotals totals = new TransactionTotals();
  private final StateTopicCoordinators<TransactionShard> shards;

  /**
   * @param ids the transactional ids that this broker coordinates, including idempotency keys
   * @param committed like the next four values, a total since this broker started
   * @param oldestKeyAgeMs the age of the oldest idempotency key, or 0 if there is none
   */
  public record Stats(int ids, int open, long committed, long aborted, long timedOut, long evicted, long rejectedKeys,
      long memoryBytes, long oldestKeyAgeMs) {}

  /** @param leaderships returns this broker's leadership of a partition, or null if the broker is not the leader */
  public TransactionCoordinators(TransactionServices services,
      Function<TopicIdPartition, @Nullable Leadership> leaderships) {
    this.services = services;
    this.shards = new StateTopicCoordinators<>(InternalTopic.TRANSACTIONS, services.view(), leaderships,
        () -> services.time().get().monotonicMs(), partition -> new TransactionShard(partition, services, totals));
  }

  public void start() {
    shards.start();
  }

  @Override
  @SuppressWarnings("unchecked") // a listing is the type that its request declares
  public <A> CompletableFuture<A> call(TransactionCall<A> call, long timeoutMs) {
    try {
      return CompletableFuture.completedFuture(
          call instanceof TransactionCall.ListAll list ? (A) list(list) : shards.shardOf(call.id()).call(call));
    } catch (OttlaException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private TransactionCall.Listing list(TransactionCall.ListAll call) {
    List<TransactionShard> listed =
        shards.shards().stream().filter(shard -> call.partitions().contains(shard.number())).toList();
    if (listed.size() < call.partitions().size()) {
      throw StatePartition.notCoordinator();
    }
    return new TransactionCall.Listing(
        listed.stream().flatMap(shard -> shard.call(call).transactions().stream()).toList());
  }

  public Stats stats() {
    List<TransactionCoordinator.Counts> counts = shards.shards().stream().map(TransactionShard::counts).toList();
    long nowMs = services.time().get().epochMs();
    long oldestKeyMs = counts.stream().mapToLong(TransactionCoordinator.Counts::oldestKeyMs).reduce(nowMs, Math::min);
    return new Stats(counts.stream().mapToInt(TransactionCoordinator.Counts::ids).sum(),
        counts.stream().mapToInt(TransactionCoordinator.Counts::open).sum(),
        totals.committed().sum(), totals.aborted().sum(), totals.timedOut().sum(), totals.evicted().sum(),
        services.memory().rejectedKeys(), services.memory().used(), nowMs - oldestKeyMs);
  }

  @Override
  public void close() {
    shards.close();
  }
}
