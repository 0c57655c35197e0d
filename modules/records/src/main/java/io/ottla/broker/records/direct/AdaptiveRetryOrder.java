package io.ottla.broker.records.direct;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The {@link RetryOrder} of librdkafka, and of the old Java and kafka-python clients that send no library name. It
 * starts as a {@link PrefixRetryOrder}, and becomes an {@link ExactRetryOrder} if the client sends a later batch twice
 * in a row and then the oldest batch unchanged.
 *
 * <p>An unchanged retry alone proves nothing, because a client with a sorted queue also sends some. A repeated later
 * batch alone proves nothing either, because it may be a compressed batch that was rebuilt from the oldest records.
 */
final class AdaptiveRetryOrder implements RetryOrder {
  private RetryOrder current = new PrefixRetryOrder();
  /** Records the batches until it becomes the current order, or is ruled out. */
  private @Nullable ExactRetryOrder candidate = new ExactRetryOrder();
  private @Nullable BatchFingerprint previous;
  private boolean repeatedLaterBatch;
  private long blockedSinceMs = NEVER;

  @Override
  public boolean allows(ByteBuffer batch) {
    return current.allows(batch);
  }

  @Override
  public boolean awaitsRetry() {
    return current.awaitsRetry();
  }

  @Override
  public boolean removeSkipped(ByteBuffer batch) {
    return current.removeSkipped(batch);
  }

  @Override
  public boolean reversesBatches() {
    return current.reversesBatches() || (candidate != null && repeatedLaterBatch);
  }

  @Override
  public int size() {
    return current.size() + (candidate == null ? 0 : candidate.size());
  }

  @Override
  public boolean isDrained(long idleMs) {
    return current.isDrained(idleMs);
  }

  @Override
  public boolean isRetry(ByteBuffer batch) {
    return current.isRetry(batch) || (candidate != null && candidate.isRetry(batch));
  }

  @Override
  public void onRejected(ByteBuffer batch, boolean onlyForOrder, long nowMs, long idleMs) {
    observe(batch);
    current.onRejected(batch, onlyForOrder, nowMs, idleMs);
    if (candidate != null) {
      // Without blocked periods, the candidate takes no batch for abandoned.
      candidate.onRejected(batch, false, nowMs, idleMs);
      if (candidate.size() > ExactRetryOrder.MAX_BATCHES) {
        // This many batches are usual for librdkafka, whose retries must not fail.
        candidate = null;
      }
    }
    blockedSinceMs = onlyForOrder ? Math.min(blockedSinceMs, nowMs) : NEVER;
  }

  @Override
  public boolean onSettled(ByteBuffer batch, long nowMs) {
    observe(batch);
    if (candidate != null && candidate.onSettled(batch, nowMs)) {
      candidate = null;
    }
    previous = null;
    blockedSinceMs = NEVER;
    return current.onSettled(batch, nowMs);
  }

  /** A client that seems to reverse its batches gets time to send the oldest one. */
  @Override
  public boolean isStuck(long nowMs) {
    boolean awaitsOldest = candidate != null && repeatedLaterBatch && nowMs - blockedSinceMs < MAX_RETRY_WAIT_MS;
    return !awaitsOldest && current.isStuck(nowMs);
  }

  private void observe(ByteBuffer batch) {
    if (candidate == null) {
      return;
    }
    BatchFingerprint fingerprint = BatchFingerprint.of(batch);
    if (!candidate.isOldest(fingerprint)) {
      repeatedLaterBatch |= fingerprint.equals(previous);
      if (current.isRetry(batch) && !candidate.isRetry(batch)) {
        // The client has rebuilt a batch.
        candidate = null;
      }
    } else if (repeatedLaterBatch) {
      current = candidate;
      candidate = null;
    }
    previous = fingerprint;
  }
}
