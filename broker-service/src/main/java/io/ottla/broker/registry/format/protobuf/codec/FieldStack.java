package io.ottla.broker.registry.format.protobuf.codec;

import io.ottla.broker.registry.format.PayloadBudget;
import java.util.Arrays;

/**
 * The occurrences of fields in all open messages, as pairs of a field's index and a position in the binary data. One
 * array serves all levels of nesting.
 */
final class FieldStack {
  private final PayloadBudget budget;
  private long[] entries = new long[32];
  private int size;

  FieldStack(PayloadBudget budget) {
    this.budget = budget;
  }

  int size() {
    return size;
  }

  void push(int fieldIndex, int position) {
    if (size == entries.length) {
      budget.allocate(2L * size * Long.BYTES);
      entries = Arrays.copyOf(entries, 2 * size);
    }
    entries[size++] = (long) fieldIndex << 32 | position;
  }

  int fieldIndex(int entry) {
    return (int) (entries[entry] >>> 32);
  }

  int position(int entry) {
    return (int) entries[entry];
  }

  void copy(int from, int to) {
    entries[to] = entries[from];
  }

  /** Removes the entries from {@code start} up to {@code end}. */
  void remove(int start, int end) {
    System.arraycopy(entries, end, entries, start, size - end);
    size -= end - start;
  }

  void truncate(int newSize) {
    size = newSize;
  }

  boolean isSorted(int start) {
    for (int i = start + 1; i < size; i++) {
      if (entries[i - 1] > entries[i]) {
        return false;
      }
    }
    return true;
  }

  /** Sorts the entries from {@code start} by field, and then by position. */
  void sort(int start) {
    if (!isSorted(start)) {
      budget.spend(size - start);
      Arrays.sort(entries, start, size);
    }
  }

  /** Returns the first sorted entry from {@code start} whose field has this index or a higher one. */
  int find(int start, int end, int fieldIndex) {
    int entry = start;
    while (entry < end && fieldIndex(entry) < fieldIndex) {
      entry++;
    }
    return entry;
  }
}
