package io.ottla.broker.records.filter;

import io.ottla.formats.text.ByteScan;
import java.util.Arrays;

/**
 * Simple case folding of UTF-8 text, as in {@link String#equalsIgnoreCase}: each code point is mapped to upper case and
 * then to lower case. The mapping does not depend on the locale. Bytes that are not valid UTF-8 stay unchanged.
 */
final class CaseFolding {
  private static final int MAX_SEQUENCE = 4;
  /** The lowest code point that needs a sequence of each length. */
  private static final int[] LOWEST = {0, 0, 0x80, 0x800, 0x10000};
  /** Maps each byte to itself, except for the capital letters of ASCII. */
  private static final byte[] ASCII_LOWER_CASE = new byte[256];

  static {
    for (int b = 0; b < ASCII_LOWER_CASE.length; b++) {
      ASCII_LOWER_CASE[b] = (byte) (b >= 'A' && b <= 'Z' ? b - 'A' + 'a' : b);
    }
  }

  private CaseFolding() {
  }

  static Bytes fold(Bytes text) {
    byte[] out = new byte[text.length() + MAX_SEQUENCE];
    int size = 0;
    int at = 0;
    while (at < text.length()) {
      if (size + text.length() - at + MAX_SEQUENCE > out.length) { // a few letters have a longer encoding in lower case
        out = Arrays.copyOf(out, out.length + out.length / 2 + MAX_SEQUENCE);
      }
      int ascii = ByteScan.nonAscii(text.array(), text.from() + at, text.to()) - text.from() - at;
      int codePoint = ascii == 0 ? codePointAt(text, at) : -1;
      if (codePoint < 0) {
        int length = Math.max(1, ascii);
        foldAscii(text.array(), text.from() + at, out, size, length);
        size += length;
        at += length;
      } else {
        size = encode(Character.toLowerCase(Character.toUpperCase(codePoint)), out, size);
        at += encodedLength(codePoint);
      }
    }
    return new Bytes(out, 0, size);
  }

  private static void foldAscii(byte[] source, int from, byte[] target, int to, int length) {
    for (int i = 0; i < length; i++) {
      target[to + i] = ASCII_LOWER_CASE[source[from + i] & 0xFF];
    }
  }

  /** Decodes a sequence of two to four bytes, or returns -1 if there is no valid one. */
  private static int codePointAt(Bytes text, int at) {
    int length = Integer.numberOfLeadingZeros(~(text.at(at) << 24));
    if (length < 2 || length > MAX_SEQUENCE || at + length > text.length()) {
      return -1;
    }
    int codePoint = text.at(at) & (0x7F >> length);
    for (int i = 1; i < length; i++) {
      if ((text.at(at + i) & 0xC0) != 0x80) {
        return -1;
      }
      codePoint = (codePoint << 6) | (text.at(at + i) & 0x3F);
    }
    return codePoint >= LOWEST[length] && codePoint <= Character.MAX_CODE_POINT ? codePoint : -1;
  }

  private static int encodedLength(int codePoint) {
    int length = MAX_SEQUENCE;
    while (codePoint < LOWEST[length]) {
      length--;
    }
    return length;
  }

  /** Writes a code point, and returns the position after it. */
  private static int encode(int codePoint, byte[] out, int at) {
    int length = encodedLength(codePoint);
    out[at] = (byte) (length == 1 ? codePoint : (0xFF00 >> length) | (codePoint >> (6 * (length - 1))));
    for (int i = 1; i < length; i++) {
      out[at + i] = (byte) (0x80 | ((codePoint >> (6 * (length - 1 - i))) & 0x3F));
    }
    return at + length;
  }
}
