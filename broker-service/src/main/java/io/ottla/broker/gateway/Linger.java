package io.ottla.broker.gateway;

/**
 * How long batches that are ready wait for more requests, as with Kafka's {@code linger.ms}: not at all while this
 * broker has no batch in flight, otherwise a sixth of the time that batches have lately taken for each one in flight,
 * and half of it at most. So a client that is alone never waits, and a quick cluster hardly. Any thread.
 */
final class Linger {
  /** For each batch in flight. */
  private static final long MAX_NANOS = 1_000_000;
  private static final int MAX_COUNTED = 3;
  /** No timer is as exact. */
  private static final long MIN_NANOS = 200_000;
  private static final int PART = 6;
  /** The average is of about so many batches. */
  private static final int WINDOW = 16;

  private int inFlight;
  private long averageNanos;

  synchronized void batchBegun() {
    inFlight++;
  }

  /** One that waited for a sick partition counts little more than others. */
  synchronized void batchEnded(long tookMs) {
    inFlight--;
    averageNanos += (Math.min(tookMs * 1_000_000, 2 * PART * MAX_NANOS) - averageNanos) / WINDOW;
  }

  synchronized long nanos() {
    long nanos = Math.min(inFlight, MAX_COUNTED) * Math.min(MAX_NANOS, averageNanos / PART);
    return nanos < MIN_NANOS ? 0 : nanos;
  }
}
