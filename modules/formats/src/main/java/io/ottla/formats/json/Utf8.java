package io.ottla.formats.json;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Encodes text as UTF-8 without silently replacing invalid characters. */
public final class Utf8 {
  private Utf8() {
  }

  /** Returns the UTF-8 bytes of the text, or null if it contains an unpaired surrogate, which cannot be encoded. */
  public static byte @Nullable [] encode(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (Character.isSurrogate(text.charAt(i))) {
        if (isHalf(text, i)) {
          return null;
        }
        i++;
      }
    }
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /** Returns whether the surrogate at {@code i} does not start a valid pair. */
  static boolean isHalf(String text, int i) {
    return i + 1 == text.length() || !Character.isSurrogatePair(text.charAt(i), text.charAt(i + 1));
  }
}
