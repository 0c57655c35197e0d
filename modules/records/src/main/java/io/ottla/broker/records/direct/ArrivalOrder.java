package io.ottla.broker.records.direct;

import java.nio.ByteBuffer;

/**
 * The {@link RetryOrder} of a client whose retries the broker cannot recognize, for example because each attempt has a
 * new timestamp. It blocks only the batches that had already arrived at the rejection. Any later batch may be the
 * retry, and is allowed.
 */
final class ArrivalOrder implements RetryOrder {
  private final RequestCounts requests;
  private long lastBlockedRequest;
  private long idleMsAtRejection;

  ArrivalOrder(RequestCounts requests) {
    this.requests = requests;
  }

  @Override
  public boolean allows(ByteBuffer batch) {
    return requests.current() > lastBlockedRequest;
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
    return 0;
  }

  @Override
  public boolean isDrained(long idleMs) {
    return idleMs - idleMsAtRejection >= DRAINED_AFTER_IDLE_MS;
  }

  @Override
  public boolean isRetry(ByteBuffer batch) {
    return false;
  }

  @Override
  public void onRejected(ByteBuffer batch, boolean onlyForOrder, long nowMs, long idleMs) {
    // If a blocked batch blocked its successors too, a client that always has a request queued would never recover.
    if (!onlyForOrder) {
      lastBlockedRequest = requests.newest();
    }
    idleMsAtRejection = idleMs;
  }

  @Override
  public boolean onSettled(ByteBuffer batch, long nowMs) {
    return true;
  }

  @Override
  public boolean isStuck(long nowMs) {
    return false;
  }
}
