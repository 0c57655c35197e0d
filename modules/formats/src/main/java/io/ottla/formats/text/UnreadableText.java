package io.ottla.formats.text;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when bytes are not valid text in the expected encoding. The message gives the line and the probable encoding
 * or file format.
 */
public final class UnreadableText extends IOException {
  private static final long serialVersionUID = 1L;
  private final long line;
  private final String finding;
  private final @Nullable String likelyEncoding;

  /**
   * @param line the line number, starting at 1, or 0 if the error concerns the whole input
   * @param finding the description of the problem, starting with "is"
   */
  UnreadableText(long line, String finding, @Nullable String likelyEncoding) {
    super((line == 0 ? "this " : "line " + line + " ") + finding);
    this.line = line;
    this.finding = finding;
    this.likelyEncoding = likelyEncoding;
  }

  /** Returns the encoding that the user could declare to read the text, or null if there is no suggestion. */
  public @Nullable String likelyEncoding() {
    return likelyEncoding;
  }

  /** Returns the number of the invalid line, starting at 1, or 0 if the whole input is in another format. */
  public long line() {
    return line;
  }

  /** Returns the problem without the line number, for callers whose message already names the line. */
  public String reason() {
    return "it " + finding;
  }

  /** Returns the message, which is never null. */
  public String text() {
    return "" + getMessage();
  }
}
