package io.ottla.broker.schema;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntPredicate;

/** A character class of a regular expression: sorted ranges and Unicode properties, with a table for ASCII. */
final class CodePointSet {
  private static final int ASCII = 128;
  static final CodePointSet DIGITS = new Builder().add('0', '9').build();
  static final CodePointSet WORD = new Builder().add('0', '9').add('A', 'Z').add('_').add('a', 'z').build();
  static final CodePointSet SPACES = new Builder().add('\t', '\r').add(' ').add(0xa0).add(0x1680).add(0x2000, 0x200a)
      .add(0x2028, 0x2029).add(0x202f).add(0x205f).add(0x3000).add(0xfeff).build();
  static final CodePointSet DOT = new Builder().add('\n').add('\r').add(0x2028, 0x2029).negate().build();

  /** The start and the exclusive end of each range, in strictly ascending order. */
  private final int[] bounds;
  private final List<IntPredicate> properties;
  private final boolean negated;
  private final BitSet ascii = new BitSet(ASCII);

  private CodePointSet(int[] bounds, List<IntPredicate> properties, boolean negated) {
    this.bounds = bounds;
    this.properties = properties;
    this.negated = negated;
    for (int codePoint = 0; codePoint < ASCII; codePoint++) {
      ascii.set(codePoint, search(codePoint));
    }
  }

  boolean contains(int codePoint) {
    return codePoint < ASCII ? ascii.get(codePoint) : search(codePoint);
  }

  /** Returns the most Unicode properties that {@link #contains} looks up, which is much slower than a range. */
  int lookups(int codePoint) {
    return codePoint < ASCII ? 0 : properties.size();
  }

  private boolean search(int codePoint) {
    int index = Arrays.binarySearch(bounds, codePoint);
    boolean found = (index >= 0 ? index : -index - 2) % 2 == 0;
    for (int i = 0; !found && i < properties.size(); i++) {
      found = properties.get(i).test(codePoint);
    }
    return found != negated;
  }

  static final class Builder {
    private record Range(int start, int end) {}

    private final List<Range> ranges = new ArrayList<>();
    private final List<IntPredicate> properties = new ArrayList<>();
    private boolean negated;

    Builder add(int codePoint) {
      return add(codePoint, codePoint);
    }

    Builder add(int first, int last) {
      if (first <= last) {
        ranges.add(new Range(first, last + 1));
      }
      return this;
    }

    /** Adds a set that consists only of ranges. */
    void addAll(CodePointSet set) {
      for (int i = 0; i < set.bounds.length; i += 2) {
        add(set.bounds[i], set.bounds[i + 1] - 1);
      }
    }

    /** Adds the complement of a set that consists only of ranges. */
    void addAllExcept(CodePointSet set) {
      int first = 0;
      for (int i = 0; i < set.bounds.length; i += 2) {
        add(first, set.bounds[i] - 1);
        first = set.bounds[i + 1];
      }
      add(first, Character.MAX_CODE_POINT);
    }

    void addProperty(IntPredicate property) {
      properties.add(property);
    }

    Builder negate() {
      negated = true;
      return this;
    }

    CodePointSet build() {
      ranges.sort(Comparator.comparingInt(Range::start));
      int[] bounds = new int[2 * ranges.size()];
      int size = 0;
      for (Range range : ranges) {
        if (size > 0 && range.start() <= bounds[size - 1]) {
          bounds[size - 1] = Math.max(bounds[size - 1], range.end());
        } else {
          bounds[size++] = range.start();
          bounds[size++] = range.end();
        }
      }
      return new CodePointSet(Arrays.copyOf(bounds, size), List.copyOf(properties), negated);
    }
  }
}
