package io.ottla.broker.partition;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Blocks a consumer's fetch between two {@linkplain FetchAttempt attempts}. Any thread may cancel the wait. */
public final class FetchWait {
  private volatile @Nullable DelayedPoll current;
  private volatile boolean cancelled;

  /** Ends the current wait and all later ones. */
  public void cancel() {
    cancelled = true;
    DelayedPoll poll = current;
    if (poll != null) {
      poll.wake();
    }
  }

  public boolean isCancelled() {
    return cancelled;
  }

  /**
   * Waits until one of the attempt's partitions has new committed records, this broker no longer serves it, or a
   * download for it ends. If the purgatory is full, waits for one polling interval instead.
   */
  public void await(FetchAttempt attempt, long maxWaitMs) {
    Purgatory purgatory = attempt.sources().getFirst().partition().purgatory();
    if (!purgatory.admit()) {
      block(new CompletableFuture<>(), Math.min(maxWaitMs, PartitionService.POLL_INTERVAL_MS));
      return;
    }
    DelayedPoll poll = new DelayedPoll(purgatory, attempt.sources().getFirst().position().isolation());
    current = poll;
    Set<ConsumerReads> watched = new HashSet<>();
    try {
      for (FetchAttempt.Source source : attempt.sources()) {
        ConsumerReads partition = source.reads();
        if (watched.add(partition) && !partition.await(poll, source.limit())) {
          return;
        }
      }
      attempt.downloads().forEach(download -> download.ended().thenRun(poll::wake));
      if (!cancelled) {
        block(poll.result(), maxWaitMs);
      }
    } finally {
      poll.wake();
      watched.forEach(partition -> partition.remove(poll));
    }
  }

  private void block(CompletableFuture<Boolean> woken, long maxWaitMs) {
    try {
      woken.get(maxWaitMs, TimeUnit.MILLISECONDS);
    } catch (TimeoutException | ExecutionException e) {
      // The next attempt finds out whether anything has changed.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      cancelled = true;
    }
  }
}
