package io.ottla.common.metadata.registry;

import java.util.Comparator;

/** A SHA-256 hash that identifies a {@link SchemaContent}, as four big-endian words. */
public record Fingerprint(long first, long second, long third, long fourth) implements Comparable<Fingerprint> {
  private static final Comparator<Fingerprint> ORDER = Comparator.comparingLong(Fingerprint::first)
      .thenComparingLong(Fingerprint::second).thenComparingLong(Fingerprint::third)
      .thenComparingLong(Fingerprint::fourth);

  @Override
  public int compareTo(Fingerprint other) {
    return ORDER.compare(this, other);
  }
}
