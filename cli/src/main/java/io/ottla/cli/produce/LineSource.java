package io.ottla.cli.produce;

import io.ottla.formats.text.Lines;
import io.ottla.formats.text.TextDecoder;
import io.ottla.formats.text.UnreadableText;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A line reader that validates UTF-8 and supports pushing back one line. */
final class LineSource {
  private final Lines lines;
  private final @Nullable TextDecoder decoder;
  private byte @Nullable [] pushedBack;

  /**
   * @param decoder the decoder that produced the lines, or null to accept any bytes
   */
  LineSource(Lines lines, @Nullable TextDecoder decoder) {
    this.lines = lines;
    this.decoder = decoder;
  }

  /** Returns the next line without its line ending, or null at the end of the input. */
  byte @Nullable [] next() throws IOException, BadLine {
    byte[] line = pushedBack;
    pushedBack = null;
    if (line != null)
      return line;
    line = lines.next();
    if (line != null && decoder != null)
      check(decoder, line);
    return line;
  }

  /** Returns the number of the line that was returned last. */
  long number() {
    return lines.lineNumber();
  }

  /** Pushes the last line back, so that {@link #next} returns it again. */
  void pushBack(byte[] line) {
    pushedBack = line;
  }

  private void check(TextDecoder decoder, byte[] line) throws BadLine {
    try {
      decoder.requireValid(line, number());
    } catch (UnreadableText e) {
      throw new BadLine(number(), e.reason(), ProduceInput.NAME_THE_CHARSET);
    }
  }

  static boolean isBlank(byte[] line) {
    for (byte b : line) {
      if (b != ' ' && b != '\t' && b != '\r')
        return false;
    }
    return true;
  }
}
