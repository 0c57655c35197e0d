package io.ottla.formats.text;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Byte searches that examine eight bytes at a time (SWAR), because they run over every byte of every record. Each
 * search returns an index, or {@code to} if it finds nothing.
 */
public final class ByteScan {
  private static final VarHandle WORDS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final long ONES = 0x0101010101010101L;
  private static final long HIGH_BITS = 0x8080808080808080L;

  private ByteScan() {
  }

  /** Returns the index of the first non-ASCII byte. */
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

  /** Returns the index of the first U+0085, U+2028 or U+2029 in UTF-8. These are the line breaks outside ASCII. */
  public static int unicodeLineBreak(byte[] utf8, int from, int to) {
    for (int at = nonAscii(utf8, from, to); at < to - 1; at = nonAscii(utf8, at + 1, to)) {
      boolean isNextLine = utf8[at] == (byte) 0xc2 && utf8[at + 1] == (byte) 0x85;
      if (isNextLine || (utf8[at] == (byte) 0xe2 && at < to - 2 && utf8[at + 1] == (byte) 0x80
          && (utf8[at + 2] == (byte) 0xa8 || utf8[at + 2] == (byte) 0xa9))) {
        return at;
      }
    }
    return to;
  }

  /** Returns the index of the first byte with this value. */
  public static int indexOf(byte[] bytes, int from, int to, byte value) {
    long pattern = (value & 0xff) * ONES;
    int at = from;
    for (; at <= to - Long.BYTES; at += Long.BYTES) {
      long found = below((long) WORDS.get(bytes, at) ^ pattern, 1);
      if (found != 0) {
        return at + Long.numberOfTrailingZeros(found) / Byte.SIZE;
      }
    }
    while (at < to && bytes[at] != value) {
      at++;
    }
    return at;
  }

  /** Returns the index of the first zero byte. */
  public static int zero(byte[] bytes, int from, int to) {
    return firstBelow(bytes, from, to, 1);
  }

  /** Returns the index of the first control character below the space, such as a tab or a line feed. */
  public static int control(byte[] bytes, int from, int to) {
    return firstBelow(bytes, from, to, ' ');
  }

  private static int firstBelow(byte[] bytes, int from, int to, int bound) {
    int at = from;
    while (at <= to - Long.BYTES && below((long) WORDS.get(bytes, at), bound) == 0) {
      at += Long.BYTES;
    }
    while (at < to && (bytes[at] & 0xff) >= bound) {
      at++;
    }
    return at;
  }

  /** Returns the index of the first byte that a JSON string must escape: a quote, backslash or control character. */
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

  /** Sets the high bit of the lowest byte that is less than {@code bound}. Bits set in higher bytes are meaningless. */
  private static long below(long word, int bound) {
    return (word - bound * ONES) & ~word & HIGH_BITS;
  }
}
