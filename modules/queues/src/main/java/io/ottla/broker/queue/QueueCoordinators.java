package io.ottla.broker.queue;

import io.ottla.broker.coordinator.CoordinatorRuntime;
import io.ottla.broker.coordinator.Feature;
import io.ottla.broker.coordinator.Scheduler;
import io.ottla.broker.coordinator.StatePartition;
import io.ottla.broker.coordinator.StateTopic;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/** The queue coordinators of this broker. The owner must run the rounds of their {@link #runtime}. Thread-safe. */
public final class QueueCoordinators implements Feature<QueueShard>, QueueCalls, AutoCloseable {
  private final QueueServices services;
  private final CoordinatorRuntime<QueueShard> runtime;

  /**
   * @param scheduler runs the tasks that load, tick and close the coordinators
   * @param clock monotonic milliseconds
   */
  public QueueCoordinators(QueueServices services, StateTopic topic, Scheduler scheduler, LongSupplier clock) {
    this.services = services;
    this.runtime = new CoordinatorRuntime<>(topic, this, scheduler, clock);
  }

  public CoordinatorRuntime<?> runtime() {
    return runtime;
  }

  @Override
  public QueueShard create(StatePartition partition) {
    return new QueueShard(partition, services);
  }

  @Override
  public boolean canKeepLoaded(long moreBytes) {
    return services.memory().account().canKeepLoaded(moreBytes);
  }

  /** Subscriptions and dead letters make progress only while their partition is loaded. */
  @Override
  public boolean rotatesUnloaded() {
    return true;
  }

  @Override
  public <A> CompletableFuture<A> call(QueueCall<A> call, long timeoutMs, HeldMemory memory) {
    try {
      String name = call.queue().name();
      // Retention sends its queries periodically, so they must not make the runtime load a partition or keep it loaded.
      return (call instanceof QueueCall.Positions ? runtime.coordinator(runtime.partitionOf(name))
          : runtime.coordinatorOf(name)).call(call);
    } catch (OttlaException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** Returns the queues and subscriptions that this broker coordinates, sorted by name. */
  List<RunningQueue> queues() {
    return runtime.coordinators().stream().flatMap(shard -> shard.queues().stream())
        .sorted(Comparator.comparing(queue -> queue.definition().name())).toList();
  }

  QueueServices services() {
    return services;
  }

  @Override
  public void close() {
    runtime.close();
  }
}
