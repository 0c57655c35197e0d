package io.ottla.broker.http.api;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/** Base64 of a part of an array, written into a part of another. The JDK's encoder takes only whole ones, which would cost two copies of each record. */
final class Base64Range {
  private static final byte[] DIGITS = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/"
      .getBytes(StandardCharsets.US_ASCII);
  private static final VarHandle WORDS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
  /** The two digits for twelve bits. */
  private static final char[] PAIRS = new char[1 << 12];

  static {
    for (int bits = 0; bits < PAIRS.length; bits++) {
      PAIRS[bits] = (char) (DIGITS[bits >> 6] * 256 + DIGITS[bits & 63]);
    }
  }

  private Base64Range() {
  }

  /** Writes four digits for every three bytes or less, and returns where they end. */
  static int encode(byte[] source, int from, int to, byte[] target, int targetAt) {
    int in = from;
    int out = targetAt;
    for (; in <= to - Long.BYTES; in += 6, out += 8) {
      long bits = (long) WORDS.get(source, in);
      WORDS.set(target, out,
          pair(bits >> 52) << 48 | pair(bits >> 40) << 32 | pair(bits >> 28) << 16 | pair(bits >> 16));
    }
    for (; in < to; in += 3, out += 4) {
      int left = to - in;
      int bits = (source[in] & 0xff) << 16 | (left > 1 ? source[in + 1] & 0xff : 0) << 8
          | (left > 2 ? source[in + 2] & 0xff : 0);
      target[out] = DIGITS[bits >> 18];
      target[out + 1] = DIGITS[(bits >> 12) & 63];
      target[out + 2] = left > 1 ? DIGITS[(bits >> 6) & 63] : (byte) '=';
      target[out + 3] = left > 2 ? DIGITS[bits & 63] : (byte) '=';
    }
    return out;
  }

  private static long pair(long bits) {
    return PAIRS[(int) bits & 0xfff];
  }
}
