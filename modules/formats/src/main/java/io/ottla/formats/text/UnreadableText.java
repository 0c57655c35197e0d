package io.ottla.formats.text;

import java.io.IOException;

/** Thrown when bytes are not valid text in the expected charset. */
public final class UnreadableText extends IOException {
  private static final long serialVersionUID = 1L;
  private final long line;
  private final String finding;

  /** @param finding the description of the problem, starting with a verb */
  UnreadableText(long line, String finding) {
    super((line == 0 ? "it " : "line " + line + " ") + finding);
    this.line = line;
    this.finding = finding;
  }

  /** Returns the number of the invalid line, starting at 1, or 0 if the error concerns the whole input. */
  public long line() {
    return line;
  }

  /** Returns the problem without the line number, for callers whose message already names the line. */
  public String reason() {
    return "it " + finding;
  }
}
