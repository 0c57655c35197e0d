package io.ottla.broker.coordinator;

import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.coordinator.core.StateLog;
import io.ottla.broker.coordinator.core.StateMachine;
import io.ottla.broker.coordinator.core.StateRecord;
import io.ottla.broker.coordinator.core.Step;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.error.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Runs one state machine on a partition of an internal topic. Operations run one at a time under a lock, and a response
 * is sent once the records that it depends on are committed. A request that waits for a change occupies no thread. The
 * store closes when its state may differ from the log, for example after an append with an unknown outcome.
 * Thread-safe.
 *
 * @param <M> the state machine
 */
public final class StateStore<M extends StateMachine> {
  private static final long COMMIT_RETRY_MS = 50;

  private final StatePartition partition;
  private final Supplier<Now> time;
  private final Listener<M> listener;
  private final M machine;
  private final ReentrantLock lock = new ReentrantLock();
  private final WaitingRequests<Pending<M, ?>> waiting = new WaitingRequests<>();
  private List<Runnable> effects = new ArrayList<>();
  private volatile boolean closed;

  /**
   * A request that may wait.
   *
   * @param <M> the state machine
   * @param <A> the type of the response
   */
  @FunctionalInterface
  public interface Request<M, A> {
    /** @param abandoned whether the caller has cancelled the request, in which case this attempt is the last */
    Step<A> attempt(M machine, Now now, boolean abandoned);
  }

  /**
   * The feature's reactions. They run under the lock.
   *
   * @param <M> the state machine
   */
  public interface Listener<M> {
    /** Passes on what an operation has changed, with {@link #wake} and {@link #afterUnlock}. */
    void afterOperation(M machine);

    /** Logs an unexpected exception. The client gets {@link #internalError}. */
    void onFailure(RuntimeException failure);
  }

  private record Pending<M, A>(Request<M, A> request, CompletableFuture<A> response) {}

  /** @param machine creates the state machine, which must append its records to the given log */
  public StateStore(StatePartition partition, Supplier<Now> time, Function<StateLog, M> machine, Listener<M> listener) {
    this.partition = partition;
    this.time = time;
    this.listener = listener;
    this.machine =
        machine.apply(new ClosingLog(new LeaderStateLog(partition.leadership(), () -> time.get().epochMs())));
  }

  /** Closes the store unless an append has succeeded, or has written nothing while this broker still leads. */
  private final class ClosingLog implements StateLog {
    private final StateLog log;

    ClosingLog(StateLog log) {
      this.log = log;
    }

    @Override
    public long append(List<StateRecord> records) {
      try {
        return log.append(records);
      } catch (RuntimeException e) {
        if (!(e instanceof OttlaException failure) || failure.code().outcome() != Outcome.REFUSED
            || failure.code() == ErrorCode.NOT_LEADER) {
          closed = true;
        }
        throw e;
      }
    }

    @Override
    public long highWatermark() {
      return log.highWatermark();
    }
  }

  public StatePartition partition() {
    return partition;
  }

  public static OttlaException internalError() {
    return ErrorCode.INTERNAL.exception("The coordinator failed to process the request. Its log has the cause.");
  }

  /**
   * Executes a request. The future fails only with an {@link OttlaException}, and its callbacks must be short.
   * Cancelling the future ends the request's wait at the next tick.
   */
  public <A> CompletableFuture<A> submit(Request<M, A> request) {
    Pending<M, A> pending = new Pending<>(request, new CompletableFuture<>());
    lock.lock();
    try {
      attempt(pending);
    } finally {
      unlock();
    }
    return pending.response();
  }

  /**
   * Runs an operation for the coordinator itself. The result may be uncommitted, so it must not reach a client except
   * through {@link StatePartition#whenCommitted}.
   *
   * @throws OttlaException if the store is closed or the operation fails
   */
  public <A> A run(BiFunction<M, Now, A> operation) {
    lock.lock();
    try {
      return execute(operation);
    } finally {
      unlock();
    }
  }

  /** Like {@link #run}, for an operation without a result. */
  public void change(BiConsumer<M, Now> operation) {
    run((state, now) -> {
      operation.accept(state, now);
      return true;
    });
  }

  /** Applies stored state during the load. An exception reaches the caller unchanged, so that the load fails. */
  public void replay(Consumer<M> step) {
    lock.lock();
    try {
      step.accept(machine);
    } finally {
      lock.unlock();
    }
  }

  /** Attempts the waiting requests that are due or cancelled. */
  public void resumeDue() {
    lock.lock();
    try {
      waiting.wakeDue(time.get().monotonicMs(), pending -> pending.response().isDone());
    } finally {
      unlock();
    }
  }

  /** Attempts the requests that wait for a key, after the current operation. The caller must be an operation. */
  public void wake(Object key) {
    requireLock();
    waiting.wake(key);
  }

  /** Runs an action after the lock is released. The caller must be an operation. */
  public void afterUnlock(Runnable action) {
    requireLock();
    effects.add(action);
  }

  private void requireLock() {
    if (!lock.isHeldByCurrentThread()) {
      throw new IllegalStateException("the caller is not an operation of this store");
    }
  }

  /** Schedules an action once the records below an offset are committed. Drops it if the store closes first. */
  public void onceCommitted(long offset, Scheduler scheduler, Runnable action) {
    if (!closed) {
      partition.leadership().committed(offset).thenAccept(committed -> scheduler
          .schedule(committed ? 0 : COMMIT_RETRY_MS,
              committed ? action : () -> onceCommitted(offset, scheduler, action)));
    }
  }

  private <A> void attempt(Pending<M, A> pending) {
    CompletableFuture<A> response = pending.response();
    boolean abandoned = response.isDone();
    try {
      switch (execute((state, now) -> pending.request().attempt(state, now, abandoned))) {
        case Step.Done<A>(CoordinatorResult<A> result) ->
            effects.add(() -> partition.completeWhenCommitted(result, response));
        case Step.Wait<A> wait -> {
          if (!abandoned) {
            waiting.add(pending, wait.keys(), wait.untilMs());
          }
        }
      }
    } catch (OttlaException e) {
      effects.add(() -> response.completeExceptionally(e));
    }
  }

  private <A> A execute(BiFunction<M, Now, A> operation) {
    if (closed) {
      throw StatePartition.notCoordinator();
    }
    try {
      return operation.apply(machine, time.get());
    } catch (OttlaException e) {
      throw e;
    } catch (RuntimeException e) {
      closed |= !machine.survivesFailures();
      listener.onFailure(e);
      throw internalError();
    } finally {
      if (closed || machine.isClosed()) {
        closeLocked();
      } else {
        listener.afterOperation(machine);
      }
    }
  }

  /** Attempts the requests that were woken, releases the lock, and then runs what was prepared under it. */
  private void unlock() {
    List<Runnable> prepared = List.of();
    try {
      if (lock.getHoldCount() == 1) {
        for (Pending<M, ?> next = waiting.takeWoken(); next != null; next = waiting.takeWoken()) {
          attempt(next);
        }
        prepared = effects;
        effects = new ArrayList<>();
      }
    } finally {
      lock.unlock();
    }
    runAll(prepared);
  }

  /** Throws the first failure only at the end, because the remaining effects are the responses of other requests. */
  private static void runAll(List<Runnable> effects) {
    RuntimeException first = null;
    for (Runnable effect : effects) {
      try {
        effect.run();
      } catch (RuntimeException e) {
        first = first == null ? e : first;
      }
    }
    if (first != null) {
      throw first;
    }
  }

  public boolean isClosed() {
    return closed;
  }

  /** Rejects the waiting requests and all later ones. When this method returns, the store no longer appends records. */
  public void close() {
    lock.lock();
    try {
      closeLocked();
    } finally {
      unlock();
    }
  }

  private void closeLocked() {
    closed = true;
    machine.close();
    waiting.wakeDue(Long.MAX_VALUE, _ -> true);
  }
}
