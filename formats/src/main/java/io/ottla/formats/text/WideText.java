package io.ottla.formats.text;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_32BE;
import static java.nio.charset.StandardCharsets.UTF_32LE;

import java.nio.charset.Charset;
import org.jspecify.annotations.Nullable;

/**
 * Finds UTF-16 and UTF-32 without a mark. Blanks, digits, line ends and Latin letters have their zeros always at the
 * same side there; a UTF-8 text with some NUL characters has them anywhere.
 */
final class WideText {
  private WideText() {
  }

  /** The encoding, or null if the bytes are none of these. */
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
    // What can be UTF-8 is, unless zeros are as frequent as only UTF-16 has them.
    boolean maybeUtf8 = controls == 0 && Utf8.invalidAt(head, 0, Utf8.lastWhole(head, 0, length)) < 0;
    int fewest = maybeUtf8 ? Math.max(2, units * 2 / 5) : 1;
    if (odd >= fewest && even <= odd / 2 && isText(head, units, 1))
      return UTF_16LE;
    if (even >= fewest && odd <= even / 2 && isText(head, units, 0))
      return UTF_16BE;
    return null;
  }

  /** Whether the code units are characters that texts have. {@code high} is where the higher byte of each stands. */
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
