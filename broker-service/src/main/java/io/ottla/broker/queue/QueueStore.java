package io.ottla.broker.queue;

import io.ottla.broker.coordinator.LeaderStateLog;
import io.ottla.broker.coordinator.StatePartition;
import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.coordinator.core.StateLog;
import io.ottla.broker.coordinator.core.StateRecord;
import io.ottla.broker.queue.core.QueueState;
import io.ottla.broker.runtime.Futures;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.queue.QueueDefinition;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a {@link QueueState} durable. Operations run one at a time, and their changes are appended to the queue state
 * topic. If an append fails, the state is ahead of the log, so the store closes and its partition is loaded again.
 * Thread-safe.
 */
final class QueueStore {
  private static final Logger LOG = LoggerFactory.getLogger(QueueStore.class);

  private final QueueState state;
  private final StatePartition partition;
  private final StateLog log;
  private final Supplier<Now> time;
  private final Listener listener;
  private final ReentrantLock lock = new ReentrantLock();
  private volatile QueueDefinition definition;
  private volatile boolean closed;
  private long endOffset;

  /** Is notified after an operation, outside the lock. */
  interface Listener {
    void onDeliverable();

    void onDying();

    void onFailure();
  }

  /**
   * The result of an operation, which must not be revealed before it is committed.
   *
   * @param <A> the type of the result
   */
  record Uncommitted<A>(A value, StatePartition partition, long endOffset, boolean appended) {
    CompletableFuture<A> committed() {
      return partition.whenCommitted(value, endOffset, appended);
    }

    /** Blocks until the result is committed. */
    A await() {
      CompletableFuture<A> result = committed();
      Futures.await(result, Long.MAX_VALUE); // the leadership limits the wait
      return Futures.result(result);
    }
  }

  QueueStore(QueueState state, StatePartition partition, Supplier<Now> time, Listener listener) {
    this.state = state;
    this.definition = state.definition();
    this.partition = partition;
    this.log = new LeaderStateLog(partition.leadership(), () -> time.get().epochMs());
    this.time = time;
    this.listener = listener;
    this.endOffset = partition.leadership().start();
  }

  QueueDefinition definition() {
    return definition;
  }

  boolean isClosed() {
    return closed;
  }

  /**
   * Runs an operation under the lock, and appends its changes.
   *
   * @throws OttlaException if the store is closed or the append fails
   */
  <A> Uncommitted<A> run(BiFunction<QueueState, Now, A> operation) {
    Uncommitted<A> result;
    boolean deliverable;
    boolean dying;
    lock.lock();
    try {
      result = execute(operation);
      deliverable = state.takeDeliverable();
      dying = state.hasDying();
    } finally {
      lock.unlock();
    }
    if (deliverable) {
      listener.onDeliverable();
    }
    if (dying) {
      listener.onDying();
    }
    return result;
  }

  /** Like {@link #run}, for an operation without a result. */
  Uncommitted<Boolean> change(BiConsumer<QueueState, Now> operation) {
    return run((queue, now) -> {
      operation.accept(queue, now);
      return true;
    });
  }

  private <A> Uncommitted<A> execute(BiFunction<QueueState, Now, A> operation) {
    if (closed) {
      throw StatePartition.notCoordinator();
    }
    try {
      A value = operation.apply(state, time.get());
      definition = state.definition();
      List<StateRecord> changes = state.takeChanges();
      if (!changes.isEmpty()) {
        endOffset = log.append(changes);
      }
      return new Uncommitted<>(value, partition, endOffset, !changes.isEmpty());
    } catch (RuntimeException e) {
      close();
      listener.onFailure();
      if (e instanceof OttlaException failure) {
        throw failure;
      }
      LOG.error("event=queue_failed queue={}", definition.name(), e);
      throw ErrorCode.INTERNAL
          .exception("The queue's coordinator failed to process the request. Its log has the cause.");
    }
  }

  /** Closes the store of a deleted queue, and deletes its records. */
  void delete() {
    lock.lock();
    try {
      if (!closed) {
        close();
        log.append(state.tombstones());
      }
    } finally {
      lock.unlock();
    }
  }

  void close() {
    lock.lock();
    try {
      closed = true;
      state.close();
    } finally {
      lock.unlock();
    }
  }
}
