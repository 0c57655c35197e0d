package io.ottla.broker.log.cleaner;

/**
 * A universal hash function: the key is a polynomial modulo the prime 2^61 - 1, which is evaluated at a secret point.
 * A client that does not know the seed cannot choose keys that collide more often than random keys.
 */
record KeyHash(long seed) {
  private static final long PRIME = (1L << 61) - 1;
  private static final int COEFFICIENT_BYTES = 7;
  private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

  int of(byte[] key) {
    long point = (seed >>> 3) % PRIME;
    long value = multiply(key.length + 1L, point);
    for (int from = 0; from < key.length; from += COEFFICIENT_BYTES) {
      long coefficient = 0;
      for (int i = Math.min(key.length, from + COEFFICIENT_BYTES) - 1; i >= from; i--) {
        coefficient = (coefficient << Byte.SIZE) | (key[i] & 0xff);
      }
      value = multiply(reduce(value + coefficient), point);
    }
    // Keys with consecutive numbers have evenly spaced values, which the shifts scatter.
    value = (value ^ (value >>> 31)) * GOLDEN_RATIO;
    return (int) (((value ^ (value >>> 29)) * GOLDEN_RATIO) >>> Integer.SIZE);
  }

  private static long multiply(long a, long b) {
    long low = a * b;
    return reduce(((Math.multiplyHigh(a, b) << 3) | (low >>> 61)) + (low & PRIME));
  }

  private static long reduce(long value) {
    return value >= PRIME ? value - PRIME : value;
  }
}
