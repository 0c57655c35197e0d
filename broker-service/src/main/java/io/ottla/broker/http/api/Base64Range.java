package io.ottla.broker.http.api;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** A base64 codec for ranges of arrays. The JDK's codec takes only whole arrays, which would copy each record twice. */
public final class Base64Range {
  private static final byte[] DIGITS = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/"
      .getBytes(StandardCharsets.US_ASCII);
  private static final VarHandle WORDS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
  /** A lookup table from each 12-bit value to its two base64 digits. */
  private static final char[] PAIRS = new char[1 << 12];

  /** A lookup table from each byte to its value as a base64 digit, or -1 if the byte is not a digit. */
  private static final byte[] VALUES = new byte[256];

  static {
    Arrays.fill(VALUES, (byte) -1);
    for (int value = 0; value < DIGITS.length; value++) {
      VALUES[DIGITS[value]] = (byte) value;
    }
    for (int bits = 0; bits < PAIRS.length; bits++) {
      PAIRS[bits] = (char) (DIGITS[bits >> 6] * 256 + DIGITS[bits & 63]);
    }
  }

  private Base64Range() {
  }

  /** Encodes a range of {@code source} into {@code target} with padding, and returns the index after the last digit. */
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

  /**
   * Decodes groups of four digits in place. The last group may be padded.
   *
   * @return the end of the decoded bytes, or -1 for invalid input, which is then partly overwritten
   */
  public static int decodeInPlace(byte[] bytes, int from, int to) {
    if ((to - from) % 4 != 0) {
      return -1;
    }
    int padding = to == from || bytes[to - 1] != '=' ? 0 : bytes[to - 2] == '=' ? 2 : 1;
    Arrays.fill(bytes, to - padding, to, DIGITS[0]);
    int out = from;
    for (int in = from; in < to; in += 4, out += 3) {
      int bits = value(bytes[in]) << 18 | value(bytes[in + 1]) << 12 | value(bytes[in + 2]) << 6 | value(bytes[in + 3]);
      if (bits < 0) {
        return -1;
      }
      bytes[out] = (byte) (bits >> 16);
      bytes[out + 1] = (byte) (bits >> 8);
      bytes[out + 2] = (byte) bits;
    }
    return out - padding;
  }

  private static int value(byte digit) {
    return VALUES[digit & 0xff];
  }

  private static long pair(long bits) {
    return PAIRS[(int) bits & 0xfff];
  }
}
