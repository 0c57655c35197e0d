package io.ottla.broker.queue;

import io.ottla.broker.coordinator.StateTopicCoordinators;
import io.ottla.broker.partition.Leadership;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.InternalTopic;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The queue coordinators of this broker. Thread-safe. */
public final class QueueCoordinators implements QueueCalls, AutoCloseable {
  private final QueueServices services;
  private final StateTopicCoordinators<QueueShard> shards;

  /** @param leaderships returns this broker's leadership of a partition, or null if the broker is not the leader */
  public QueueCoordinators(QueueServices services, Function<TopicIdPartition, @Nullable Leadership> leaderships) {
    this.services = services;
    this.shards = new StateTopicCoordinators<>(InternalTopic.QUEUES, services.view(), leaderships,
        () -> services.time().get().monotonicMs(), partition -> QueueShard.load(partition, services));
  }

  public void start() {
    shards.start();
  }

  /** Follows the metadata and runs the timers once. After {@link #start}, a background thread does this. */
  public void tick() {
    shards.reconcile(services.view().image());
  }

  @Override
  public <A> CompletableFuture<A> call(QueueCall<A> call, long timeoutMs, HeldMemory memory) {
    try {
      return shards.shardOf(call.queue().name()).call(call);
    } catch (OttlaException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** Returns the queues and subscriptions that this broker coordinates, sorted by name. */
  public List<RunningQueue> queues() {
    return shards.shards().stream().flatMap(shard -> shard.queues().stream())
        .sorted(Comparator.comparing(queue -> queue.definition().name())).toList();
  }

  public QueueServices services() {
    return services;
  }

  @Override
  public void close() {
    shards.close();
  }
}
