package io.ottla.formats.json;

import java.util.Arrays;

/**
 * Observes one {@link JsonSyntax} check, and determines whether the parsers of {@link JsonLimits} certainly accept the
 * value. They do if the value is within their limits and no object repeats a name. Names are compared by hash, and
 * unusual input is left to a parser, so a negative result proves nothing. Not thread-safe.
 */
final class StrictCheck {
  /** Bounds the linear search for a repeated name. */
  private static final int MAX_NAMES = 128;

  /** A stack with the names of the open objects: the depth in the high 32 bits, and the hash in the low 32 bits. */
  private long[] names = new long[16];
  private int count;
  private boolean passed = true;

  boolean hasPassed() {
    return passed;
  }

  /** Checks the length of a number or a literal. */
  void unquoted(int length) {
    passed &= length <= JsonLimits.MAX_NUMBER_LENGTH;
  }

  /**
   * Checks a member name, without its quotes.
   *
   * @param first whether the name is the first one of its object
   */
  void name(byte[] json, int from, int to, int depth, boolean first) {
    int deepestOpen = first ? depth - 1 : depth;
    while (count > 0 && depth(count - 1) > deepestOpen) {
      count--;
    }
    passed &= count < MAX_NAMES && to - from <= JsonLimits.MAX_NAME_LENGTH;
    if (!passed) {
      return;
    }
    int hash = 0;
    for (int i = from; i < to; i++) {
      passed &= json[i] != '\\'; // With escapes, equal names can have different bytes.
      hash = 257 * hash + json[i];
    }
    long name = (long) depth << Integer.SIZE | Integer.toUnsignedLong(hash);
    for (int i = count - 1; i >= 0 && depth(i) == depth; i--) {
      passed &= names[i] != name;
    }
    if (count == names.length) {
      names = Arrays.copyOf(names, 2 * count);
    }
    names[count++] = name;
  }

  private int depth(int index) {
    return (int) (names[index] >>> Integer.SIZE);
  }
}
