package io.ottla.common.random;

import java.util.UUID;

/**
 * The source of random numbers for deterministic state machines. Simulations supply a seeded implementation. It is used
 * only on the caller's thread.
 */
public interface RandomSource {
  /** Returns a random number in {@code [0, bound)}. */
  int nextInt(int bound);

  long nextLong();

  /** Returns a random (version 4) UUID. */
  default UUID nextUuid() {
    long high = (nextLong() & 0xFFFF_FFFF_FFFF_0FFFL) | 0x4000L;
    long low = (nextLong() & 0x3FFF_FFFF_FFFF_FFFFL) | 0x8000_0000_0000_0000L;
    return new UUID(high, low);
  }
}
