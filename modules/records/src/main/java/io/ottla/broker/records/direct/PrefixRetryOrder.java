package io.ottla.broker.records.direct;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The {@link RetryOrder} of a client that may rebuild its batches. It recognizes two ways of retrying:
 *
 * <ul>
 * <li>The client sends each batch again unchanged, but in any order. The oldest rejected batch is accepted, then
 * the second oldest, and so on.
 * <li>librdkafka returns the records to a sorted queue, and builds a longer batch that starts with the oldest ones.
 * That batch skips the records whose rejection the client has not received yet. It is therefore accepted only if the
 * previous batch also started with the oldest records: responses arrive in order, so the client has received all
 * rejections.
 * </ul>
 *
 * <p>If neither rule applies for some time, the order is {@linkplain #isStuck stuck}.
 */
final class PrefixRetryOrder implements RetryOrder {
  /** The oldest rejected batches, in the order of their first arrival. */
  private final List<BatchFingerprint> rejected = new ArrayList<>(1);
  /** Whether the client also has rejected records that are not in the list. */
  private boolean incomplete;
  private boolean previousWasOldest;
  private long oldestSeenMs;
  private long blockedSinceMs = NEVER;
  private int blockedBatches;
  private long idleMsAtRejection;

  @Override
  public boolean allows(ByteBuffer batch) {
    return startsWithOldest(batch) && (previousWasOldest || !rejected.getFirst().isShorterThan(batch));
  }

  @Override
  public boolean awaitsRetry() {
    return true;
  }

  @Override
  public boolean removeSkipped(ByteBuffer batch) {
    return false;
  }

  @Override
  public boolean reversesBatches() {
    return false;
  }

  @Override
  public int size() {
    return rejected.size();
  }

  @Override
  public boolean isDrained(long idleMs) {
    return idleMs - idleMsAtRejection >= DRAINED_AFTER_IDLE_MS;
  }

  @Override
  public boolean isRetry(ByteBuffer batch) {
    return indexOf(batch) >= 0;
  }

  @Override
  public void onRejected(ByteBuffer batch, boolean onlyForOrder, long nowMs, long idleMs) {
    int index = indexOf(batch);
    if (index >= 0) {
      incomplete |= rejected.get(index).isShorterThan(batch);
    } else if (incomplete || rejected.size() == USUAL_IN_FLIGHT) {
      incomplete = true;
    } else {
      index = rejected.size();
      rejected.add(BatchFingerprint.of(batch));
    }
    previousWasOldest = index == 0;
    oldestSeenMs = previousWasOldest ? nowMs : oldestSeenMs;
    blockedSinceMs = onlyForOrder ? Math.min(blockedSinceMs, nowMs) : NEVER;
    blockedBatches = onlyForOrder ? blockedBatches + 1 : 0;
    idleMsAtRejection = idleMs;
  }

  @Override
  public boolean onSettled(ByteBuffer batch, long nowMs) {
    boolean rebuilt = rejected.removeFirst().isShorterThan(batch);
    previousWasOldest = false;
    oldestSeenMs = nowMs;
    blockedSinceMs = NEVER;
    blockedBatches = 0;
    return rebuilt || (rejected.isEmpty() && !incomplete);
  }

  /** The client may have given up on the oldest batch, or may compress its records differently in each attempt. */
  @Override
  public boolean isStuck(long nowMs) {
    // A slow acknowledgement delays the rejections behind it, so time alone says nothing about a client that retries.
    boolean overdue = nowMs - Math.min(blockedSinceMs, oldestSeenMs) >= MAX_RETRY_WAIT_MS
        && (incomplete || blockedBatches > 2 * USUAL_IN_FLIGHT);
    return blockedBatches > 0 && (rejected.isEmpty() || overdue);
  }

  private boolean startsWithOldest(ByteBuffer batch) {
    return !rejected.isEmpty() && rejected.getFirst().starts(batch);
  }

  private int indexOf(ByteBuffer batch) {
    for (int i = 0; i < rejected.size(); i++) {
      if (rejected.get(i).starts(batch)) {
        return i;
      }
    }
    return -1;
  }
}
