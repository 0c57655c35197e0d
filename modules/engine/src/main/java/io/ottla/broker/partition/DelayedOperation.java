package io.ottla.broker.partition;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;

import org.jspecify.annotations.Nullable;

/**
 * The base class of operations that wait in the {@link Purgatory}, like Kafka's {@code DelayedOperation}. The purgatory
 * must already have admitted the operation, which completes at most once.
 */
class DelayedOperation<T> {
  private final CompletableFuture<T> result = new CompletableFuture<>();
  private final AtomicBoolean completed = new AtomicBoolean();
  private final Purgatory purgatory;
  private volatile @Nullable Future<?> deadline;

  DelayedOperation(Purgatory purgatory) {
    this.purgatory = purgatory;
  }

  final CompletableFuture<T> result() {
    return result;
  }

  final boolean isCompleted() {
    return completed.get();
  }

  /** Schedules {@code expire} to run after the delay, unless the operation completes first. */
  final void expireAfter(long delayMs, Runnable expire) {
    Future<?> timer = purgatory.after(delayMs, expire);
    deadline = timer;
    if (isCompleted()) {
      timer.cancel(false);
    }
  }

  /**
   * Completes the operation; later calls have no effect. The purgatory slot is released before the result becomes
   * visible. Must not be called under a partition's lock, because the future's callbacks run on the calling thread.
   */
  final void complete(T outcome) {
    if (completed.compareAndSet(false, true)) {
      purgatory.release();
      Future<?> timer = deadline;
      if (timer != null) {
        timer.cancel(false);
      }
      result.complete(outcome);
    }
  }
}
