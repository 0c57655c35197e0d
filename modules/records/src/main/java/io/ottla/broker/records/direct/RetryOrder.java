package io.ottla.broker.records.direct;

import java.nio.ByteBuffer;

/**
 * Decides which batch may be appended after a partition has temporarily rejected batches without sequence numbers from
 * one connection. The client will retry these batches, so a later batch that was already in flight must not overtake
 * them. Retries are recognized by their contents, if at all. Not thread-safe.
 */
sealed interface RetryOrder permits AdaptiveRetryOrder, ArrivalOrder, ExactRetryOrder, PrefixRetryOrder {
  /** The default of the Java client's {@code max.in.flight.requests.per.connection}. */
  int USUAL_IN_FLIGHT = 5;
  /** How long a recognizable retry may take. By default, clients back off for at most a second. */
  long MAX_RETRY_WAIT_MS = 3_000;
  /** After this idle time, the client has received the rejections and has nothing in flight. */
  long DRAINED_AFTER_IDLE_MS = 2_000;
  long NEVER = Long.MAX_VALUE;

  /** Returns whether the batch starts with the client's oldest unwritten record, and skips none. */
  boolean allows(ByteBuffer batch);

  /** Returns whether a batch that is not {@linkplain #allows allowed} could overtake a rejected batch. */
  boolean awaitsRetry();

  /** Forgets the batch if this order has stopped waiting for it, and returns whether that was the case. */
  boolean removeSkipped(ByteBuffer batch);

  /** Returns whether the client seems to put each rejected batch at the head of its queue. */
  boolean reversesBatches();

  /** Returns the number of remembered batches. */
  int size();

  /** Returns whether the client has had nothing in flight since the last rejection. */
  boolean isDrained(long idleMs);

  /** Returns whether the batch is recognized as the retry of a rejected batch. */
  boolean isRetry(ByteBuffer batch);

  /**
   * Records a temporary rejection.
   *
   * @param onlyForOrder whether the batch was rejected only because {@link #allows} returned false
   */
  void onRejected(ByteBuffer batch, boolean onlyForOrder, long nowMs, long idleMs);

  /**
   * Records that an {@linkplain #allows allowed} batch was appended or permanently rejected.
   *
   * @return whether the client's later batches arrive in order, so that this instance is no longer needed
   */
  boolean onSettled(ByteBuffer batch, long nowMs);

  /** Returns whether batches are rejected only for their order, and no batch is likely to be allowed. */
  boolean isStuck(long nowMs);
}
