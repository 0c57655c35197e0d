package io.ottla.formats.text;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_32BE;
import static java.nio.charset.StandardCharsets.UTF_32LE;

import java.nio.charset.Charset;
import org.jspecify.annotations.Nullable;

/**
 * Detects UTF-16 and UTF-32 without a byte order mark. In these encodings, spaces, digits, line breaks and Latin
 * letters have their zero bytes at fixed positions, whereas NUL characters in UTF-8 text can be anywhere.
 */
final class WideText {
  private WideText() {
  }

  /** Returns the encoding, or null if the bytes are neither UTF-16 nor UTF-32. */
  static @Nullable Charset of(byte[] head, int length) {
    if (ByteScan.zero(head, 0, length) == length)
      return null;
    int[] zeros = new int[4];
    int controls = 0;
    for (int i = 0; i < length; i++) {
      if (head[i] == 0) {
        zeros[i & 3]++;
      } else if (head[i] > 0 && head[i] < 7) {
        controls++;
      }
    }
    int even = zeros[0] + zeros[2];
    int odd = zeros[1] + zeros[3];
    int units = length / 2;
    if (units == 0)
      return null;
    int groups = length / 4;
    if (groups > 0 && zeros[3] >= groups && zeros[2] > groups / 2 && zeros[0] < groups)
      return UTF_32LE;
    if (groups > 0 && zeros[0] >= groups && zeros[1] > groups / 2 && zeros[3] < groups)
      return UTF_32BE;
    // Treat valid UTF-8 as UTF-8, unless zero bytes are as frequent as only UTF-16 would make them.
    boolean maybeUtf8 = controls == 0 && Utf8.invalidAt(head, 0, Utf8.lastWhole(head, 0, length)) < 0;
    int fewest = maybeUtf8 ? Math.max(2, units * 2 / 5) : 1;
    if (odd >= fewest && even <= odd / 2 && isText(head, units, 1))
      return UTF_16LE;
    if (even >= fewest && odd <= even / 2 && isText(head, units, 0))
      return UTF_16BE;
    return null;
  }

  /** Returns whether the UTF-16 code units are plausible text. {@code high} is the index (0 or 1) of the high byte. */
  private static boolean isText(byte[] head, int units, int high) {
    boolean lowSurrogateNext = false;
    for (int i = 0; i < units; i++) {
      char unit = (char) ((head[2 * i + high] & 0xFF) << 8 | (head[2 * i + 1 - high] & 0xFF));
      if (lowSurrogateNext != Character.isLowSurrogate(unit))
        return false;
      lowSurrogateNext = Character.isHighSurrogate(unit);
      int type = Character.getType(unit);
      if (type == Character.UNASSIGNED || (type == Character.CONTROL && unit != 0 && !Character.isWhitespace(unit)))
        return false;
    }
    return true;
  }
}
