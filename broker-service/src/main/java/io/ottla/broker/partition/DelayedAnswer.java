package io.ottla.broker.partition;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;

import org.jspecify.annotations.Nullable;

/** The answer to a request that waits, which the purgatory has admitted. Given once. */
class DelayedAnswer<T> {
  private final CompletableFuture<T> answer = new CompletableFuture<>();
  private final AtomicBoolean answered = new AtomicBoolean();
  private final Purgatory purgatory;
  private volatile @Nullable Future<?> deadline;

  DelayedAnswer(Purgatory purgatory) {
    this.purgatory = purgatory;
  }

  final CompletableFuture<T> answer() {
    return answer;
  }

  final boolean isAnswered() {
    return answered.get();
  }

  /** Does something once the time is up, unless the answer comes before. */
  final void expireAfter(long delayMs, Runnable expire) {
    Future<?> timer = purgatory.after(delayMs, expire);
    deadline = timer;
    if (isAnswered()) {
      timer.cancel(false);
    }
  }

  /**
   * Answers, the first time it is called; its room is free before the caller knows. Not under a partition's lock:
   * dependents run here.
   */
  final void answer(T outcome) {
    if (answered.compareAndSet(false, true)) {
      purgatory.release();
      Future<?> timer = deadline;
      if (timer != null) {
        timer.cancel(false);
      }
      answer.complete(outcome);
    }
  }
}
