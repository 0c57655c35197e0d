package io.ottla.broker.records.direct;

import java.util.concurrent.atomic.AtomicLong;

/** Numbers the requests of a {@link ProduceQueue} from 1, in the order of their arrival. Thread-safe. */
final class RequestCounts {
  private final AtomicLong arrived = new AtomicLong();
  private final AtomicLong processed = new AtomicLong();

  void onArrived() {
    arrived.incrementAndGet();
  }

  /** Records that every batch of the current request was appended or rejected. */
  void onProcessed() {
    processed.incrementAndGet();
  }

  /** Returns the number of the request whose batches are being appended. */
  long current() {
    return processed.get() + 1;
  }

  /** Returns the number of the request that has arrived last. */
  long newest() {
    return arrived.get();
  }
}
