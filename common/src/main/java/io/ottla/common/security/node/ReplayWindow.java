package io.ottla.common.security.node;

import java.util.BitSet;

/**
 * A sliding anti-replay window that tracks which recent request numbers have been seen. Requests can arrive out of
 * order, because many are in flight on many connections. This class is thread-safe.
 */
final class ReplayWindow {
  /** The window size, which exceeds the number of requests that a client keeps pending. */
  static final int SIZE = 8_192;

  private final BitSet seen = new BitSet(SIZE);
  private long highest;

  /** Records a request number (starting at 1). Returns false if it was seen before or is older than the window. */
  synchronized boolean accept(long number) {
    if (number <= 0 || number <= highest - SIZE) {
      return false;
    }
    if (number - highest >= SIZE) {
      seen.clear();
    } else {
      for (long passed = highest + 1; passed <= number; passed++) {
        seen.clear((int) (passed % SIZE));
      }
    }
    highest = Math.max(highest, number);
    int slot = (int) (number % SIZE);
    boolean fresh = !seen.get(slot);
    seen.set(slot);
    return fresh;
  }
}
