package io.ottla.broker.transaction;

import io.ottla.broker.coordinator.CoordinatorRuntime;
import io.ottla.broker.coordinator.Feature;
import io.ottla.broker.coordinator.StatePartition;
import io.ottla.broker.coordinator.StateTopic;
import io.ottla.broker.runtime.Futures;
import io.ottla.broker.transaction.core.TransactionCoordinator;
import io.ottla.common.error.OttlaException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * The transaction coordinators of this broker. Thread-safe. A request does not wait for its response, but it takes a
 * lock and appends to a log, so it must not be sent from an event loop.
 */
public final class TransactionCoordinators implements Feature<TransactionShard>, TransactionCalls, AutoCloseable {
  private final TransactionServices services;
  private final TransactionTotals totals = new TransactionTotals();
  private final CoordinatorRuntime<TransactionShard> runtime;

  /**
   * @param ids the transactional ids that this broker coordinates, including idempotency keys
   * @param committed like the next four values, a total since this broker started
   * @param oldestKeyAgeMs the age of the oldest idempotency key, or 0 if there is none
   */
  public record Stats(int ids, int open, long committed, long aborted, long timedOut, long evicted, long rejectedKeys,
      long memoryBytes, long oldestKeyAgeMs) {}

  public TransactionCoordinators(StateTopic topic, TransactionServices services) {
    this.services = services;
    this.runtime =
        new CoordinatorRuntime<>(topic, this, services.scheduler(), () -> services.time().get().monotonicMs());
  }

  /** Returns the runtime, whose rounds the caller must run. */
  public CoordinatorRuntime<?> runtime() {
    return runtime;
  }

  @Override
  public TransactionShard create(StatePartition partition) {
    return new TransactionShard(partition, services, totals);
  }

  @Override
  public boolean canKeepLoaded(long moreBytes) {
    return services.memory().canKeepLoaded(moreBytes);
  }

  @Override
  @SuppressWarnings("unchecked") // a merged response is the type that its request declares
  public <A> CompletableFuture<A> call(TransactionCall<A> call, long timeoutMs) {
    try {
      return (CompletableFuture<A>) switch (call) {
        case TransactionCall.ListAll list -> Futures.merge(callEach(list.partitions(), list),
            parts -> new TransactionCall.Listing(parts.flatMap(part -> part.transactions().stream()).toList()));
        case TransactionCall.FindCommits find -> Futures.merge(callEach(find.partitions(), find),
            parts -> new TransactionCall.Commits(parts.flatMap(part -> part.producers().stream()).toList()));
        case TransactionCall.PauseCommits pause -> stamps(callEach(pause.partitions(), pause));
        case TransactionCall.ResumeCommits resume -> stamps(callEach(resume.partitions(), resume));
        default -> runtime.coordinatorOf(call.id()).call(call);
      };
    } catch (OttlaException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private <A> List<CompletableFuture<A>> callEach(List<Integer> partitions, TransactionCall<A> call) {
    List<TransactionShard> listed = partitions.stream().map(runtime::coordinator).toList();
    return listed.stream().map(shard -> shard.call(call)).toList();
  }

  private static CompletableFuture<TransactionCall.Stamps> stamps(
      List<CompletableFuture<TransactionCall.Stamps>> responses) {
    return Futures.merge(responses,
        parts -> new TransactionCall.Stamps(parts.flatMap(part -> part.byPartition().entrySet().stream())
            .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue))));
  }

  public Stats stats() {
    List<TransactionCoordinator.Counts> counts = runtime.coordinators().stream().map(TransactionShard::counts).toList();
    long nowMs = services.time().get().epochMs();
    long oldestKeyMs = counts.stream().mapToLong(TransactionCoordinator.Counts::oldestKeyMs).reduce(nowMs, Math::min);
    return new Stats(counts.stream().mapToInt(TransactionCoordinator.Counts::ids).sum(),
        counts.stream().mapToInt(TransactionCoordinator.Counts::open).sum(),
        totals.committed().sum(), totals.aborted().sum(), totals.timedOut().sum(), totals.evicted().sum(),
        services.memory().rejectedKeys(), services.memory().used(), nowMs - oldestKeyMs);
  }

  @Override
  public void close() {
    runtime.close();
  }
}
