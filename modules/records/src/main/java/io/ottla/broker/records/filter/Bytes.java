package io.ottla.broker.records.filter;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** A view of a range of a byte array. */
@SuppressWarnings("ArrayRecordComponent") // never modified, and never compared with equals
record Bytes(byte[] array, int from, int to) {
  static Bytes of(byte[] array) {
    return new Bytes(array, 0, array.length);
  }

  int length() {
    return to - from;
  }

  byte at(int index) {
    return array[from + index];
  }

  /** Compares unsigned bytes, which orders UTF-8 text by code point. */
  int compare(Bytes other) {
    return Arrays.compareUnsigned(array, from, to, other.array, other.from, other.to);
  }

  @Override
  public String toString() {
    return new String(array, from, length(), StandardCharsets.UTF_8);
  }
}
