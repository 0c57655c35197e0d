package io.ottla.formats.text;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Searches that look at eight bytes at a time: every byte of every record passes them. Each returns an index,
 * {@code to} when it finds nothing.
 */
public final class ByteScan {
  private static final VarHandle WORDS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final long ONES = 0x0101010101010101L;
  private static final long HIGH_BITS = 0x8080808080808080L;

  private ByteScan() {
  }

  /** The first byte that is not ASCII. */
  public static int nonAscii(byte[] bytes, int from, int to) {
    int at = from;
    while (at <= to - Long.BYTES && ((long) WORDS.get(bytes, at) & HIGH_BITS) == 0) {
      at += Long.BYTES;
    }
    while (at < to && bytes[at] >= 0) {
      at++;
    }
    return at;
  }

  /** The first zero. */
  public static int zero(byte[] bytes, int from, int to) {
    int at = from;
    while (at <= to - Long.BYTES && below((long) WORDS.get(bytes, at), 1) == 0) {
      at += Long.BYTES;
    }
    while (at < to && bytes[at] != 0) {
      at++;
    }
    return at;
  }

  /** The first byte that a JSON string has to escape: a quote, a backslash or a control character. */
  public static int escaped(byte[] bytes, int from, int to) {
    int at = from;
    for (; at <= to - Long.BYTES; at += Long.BYTES) {
      long word = (long) WORDS.get(bytes, at);
      long found = below(word, ' ') | below(word ^ ('"' * ONES), 1) | below(word ^ ('\\' * ONES), 1);
      if (found != 0) {
        return at + Long.numberOfTrailingZeros(found) / Byte.SIZE;
      }
    }
    while (at < to && (bytes[at] & 0xff) >= ' ' && bytes[at] != '"' && bytes[at] != '\\') {
      at++;
    }
    return at;
  }

  /** Marks the lowest byte that is less than the bound; marks above that one mean nothing. */
  private static long below(long word, int bound) {
    return (word - bound * ONES) & ~word & HIGH_BITS;
  }
}
