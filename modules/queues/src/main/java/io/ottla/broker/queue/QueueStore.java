package io.ottla.broker.queue;

import io.ottla.broker.coordinator.StatePartition;
import io.ottla.broker.coordinator.StateStore;
import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.queue.core.QueueMachine;
import io.ottla.broker.queue.core.QueueState;
import io.ottla.broker.runtime.Futures;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.queue.QueueDefinition;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adapts the {@link StateStore} of one queue to operations on its {@link QueueState}. If an operation or its append
 * fails, the store closes and its partition is loaded again. Thread-safe.
 */
final class QueueStore {
  private static final Logger LOG = LoggerFactory.getLogger(QueueStore.class);

  private final StateStore<QueueMachine> store;
  private final Runnable onFailure;
  private volatile QueueDefinition definition;
  private volatile long bytes;

  /**
   * @param onDeliverable runs outside the lock, after an operation that may have made a record deliverable
   * @param onDying runs outside the lock, after an operation that leaves dead records to copy
   * @param onFailure runs if the state no longer matches the log; it must not block
   */
  QueueStore(QueueState state, StatePartition partition, QueueServices services, Runnable onDeliverable,
      Runnable onDying,
      Runnable onFailure) {
    this.definition = state.definition();
    this.bytes = state.heapBytes();
    this.onFailure = onFailure;
    this.store = new StateStore<>(partition, services.time(),
        log -> new QueueMachine(state, log, partition.leadership().start()),
        new StateStore.Listener<>() {
          @Override
          public void afterOperation(QueueMachine machine) {
            definition = state.definition();
            bytes = state.heapBytes();
            services.lostRecords().add(state.takeNewLosses());
            if (state.takeDeliverable()) {
              store.afterUnlock(onDeliverable);
            }
            if (state.hasDying()) {
              store.afterUnlock(onDying);
            }
          }

          @Override
          public void onFailure(RuntimeException failure) {
            LOG.error("event=queue_failed queue={}", QueueNames.logged(definition), failure);
          }
        });
  }

  QueueDefinition definition() {
    return definition;
  }

  /** Returns the estimated heap size of the state after the last operation. */
  long bytes() {
    return bytes;
  }

  boolean isClosed() {
    return store.isClosed();
  }

  /**
   * Runs an operation under the lock, and appends its changes.
   *
   * @throws OttlaException if the store is closed or the append fails
   */
  <A> CoordinatorResult<A> run(BiFunction<QueueState, Now, A> operation) {
    return store.run((machine, now) -> {
      try {
        return machine.execute(state -> operation.apply(state, now));
      } finally {
        if (machine.isClosed()) {
          onFailure.run();
        }
      }
    });
  }

  /** Like {@link #run}, for an operation without a result. */
  CoordinatorResult<Boolean> change(BiConsumer<QueueState, Now> operation) {
    return run((state, now) -> {
      operation.accept(state, now);
      return true;
    });
  }

  /** Returns the value of a result for the coordinator's own use. It must not reach a client or another topic. */
  static <A> A uncommitted(CoordinatorResult<A> result) {
    return ((CoordinatorResult.Accepted<A>) result.result()).value(); // a queue's operations reject nothing
  }

  <A> CompletableFuture<A> whenCommitted(CoordinatorResult<A> result) {
    return store.partition().whenCommitted(result);
  }

  /** Blocks until a result is committed. */
  <A> A await(CoordinatorResult<A> result) {
    CompletableFuture<A> committed = whenCommitted(result);
    Futures.await(committed, Long.MAX_VALUE); // the leadership limits the wait
    return Futures.result(committed);
  }

  /** Closes the store of a deleted queue, and deletes its records. */
  void delete() {
    store.change((machine, _) -> machine.delete());
  }

  void close() {
    store.close();
  }
}
