package io.ottla.common.security.node;

import java.util.BitSet;

/**
 * Which of the latest numbers have been there. Requests overtake each other, since many are under way on many
 * connections. Any thread.
 */
final class ReplayWindow {
  /** More than a client lets wait. */
  static final int SIZE = 8_192;

  private final BitSet seen = new BitSet(SIZE);
  private long highest;

  /** Whether the number, 1 or more, is new; one that is too far behind the highest is not. */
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
    int place = (int) (number % SIZE);
    boolean fresh = !seen.get(place);
    seen.set(place);
    return fresh;
  }
}
