package io.ottla.broker.http.api;

/**
 * How slowly a body or an answer may travel: after a minute, {@value #BYTES_PER_SECOND} bytes per second on average. A
 * client that is slower holds memory that others need. One body.
 */
final class Pace {
  private static final int BYTES_PER_SECOND = 64 * 1024;
  private static final long GRACE_SECONDS = 60;

  private final long startNanos;

  private Pace(long startNanos) {
    this.startNanos = startNanos;
  }

  static Pace begin() {
    return new Pace(System.nanoTime());
  }

  /** Whether this took too long for so many bytes. */
  boolean isTooSlow(long bytes) {
    return isTooSlow(bytes, seconds());
  }

  static boolean isTooSlow(long bytes, long seconds) {
    return seconds > GRACE_SECONDS + bytes / BYTES_PER_SECOND;
  }

  long seconds() {
    return (System.nanoTime() - startNanos) / 1_000_000_000L;
  }
}
