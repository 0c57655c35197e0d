package io.ottla.formats;

/** Exponential back-off: a pause that starts at {@code firstMs}, and doubles up to {@code maxMs}. */
public record Backoff(long firstMs, long maxMs) {
  public Backoff {
    if (firstMs < 1 || maxMs < firstMs) {
      throw new IllegalArgumentException("invalid back-off from " + firstMs + " ms to " + maxMs + " ms");
    }
  }

  /** Returns the pause that follows a pause of {@code previousMs}. A previous pause of 0 gives the first pause. */
  public long nextMs(long previousMs) {
    return Math.clamp(2 * previousMs, firstMs, maxMs);
  }

  /** Returns the pause before a retry. The first retry has the number 0. */
  public long pauseMs(int retry) {
    return (long) Math.min(Math.scalb((double) firstMs, retry), maxMs);
  }
}
