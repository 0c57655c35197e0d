package io.ottla.formats.text;

/** Validates UTF-8. */
public final class Utf8 {
  private Utf8() {
  }

  /** Returns the index of the first byte that does not start a complete, valid UTF-8 sequence, or -1 if none. */
  public static int invalidAt(byte[] bytes, int from, int to) {
    int i = from;
    while (i < to) {
      if (bytes[i] >= 0) {
        i = ByteScan.nonAscii(bytes, i, to);
        continue;
      }
      int length = length(bytes[i] & 0xFF);
      if (length == 0 || i + length > to || !follows(bytes, i, length))
        return i;
      i += length;
    }
    return -1;
  }

  public static boolean isValid(byte[] bytes) {
    return invalidAt(bytes, 0, bytes.length) < 0;
  }

  private static int length(int first) {
    if (first >= 0xC2 && first <= 0xDF)
      return 2;
    if (first >= 0xE0 && first <= 0xEF)
      return 3;
    return first >= 0xF0 && first <= 0xF4 ? 4 : 0;
  }

  /** Validates the continuation bytes, rejecting overlong forms, surrogates and code points above U+10FFFF. */
  private static boolean follows(byte[] bytes, int at, int length) {
    int second = bytes[at + 1] & 0xFF;
    int lowest = switch (bytes[at] & 0xFF) {
      case 0xE0 -> 0xA0;
      case 0xF0 -> 0x90;
      default -> 0x80;
    };
    int highest = switch (bytes[at] & 0xFF) {
      case 0xED -> 0x9F;
      case 0xF4 -> 0x8F;
      default -> 0xBF;
    };
    if (second < lowest || second > highest)
      return false;
    for (int i = at + 2; i < at + length; i++) {
      if ((bytes[i] & 0xC0) != 0x80)
        return false;
    }
    return true;
  }
}
