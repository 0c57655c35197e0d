package io.ottla.common.record;

/** Arithmetic on producer sequence numbers, which wrap around to 0 after 2^31 - 1. */
public final class Sequence {
  private static final int HALF = 1 << 30;

  private Sequence() {
  }

  /** Returns the sequence number that is {@code records} records later. */
  public static int plus(int sequence, int records) {
    return (sequence + records) & Integer.MAX_VALUE;
  }

  /** Returns whether {@code sequence} comes after {@code other}, by less than half of the sequence range. */
  public static boolean isAfter(int sequence, int other) {
    int distance = (sequence - other) & Integer.MAX_VALUE;
    return distance > 0 && distance < HALF;
  }
}
