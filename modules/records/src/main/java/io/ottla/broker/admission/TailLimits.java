package io.ottla.broker.admission;

/** Limits the live tails of a broker. Thread-safe. */
public final class TailLimits extends SharedLimit {
  public TailLimits(int max) {
    super(max, "live tails", "http.tail.max.connections");
  }
}
