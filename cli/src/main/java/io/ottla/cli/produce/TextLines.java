package io.ottla.cli.produce;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Converts each line of text to a record whose value is the line's bytes; an empty line yields an empty value. If a key
 * separator is set, the text before its first occurrence is the key, and empty lines at the end of the input are
 * ignored.
 */
final class TextLines implements RecordSource {
  private final LineSource lines;
  private final byte[] separator;
  private final KeyBytes keys;
  private final Consumer<String> notices;
  private boolean reportedEmptyLine;

  /**
   * @param separator the key separator, or an empty string if lines have no key
   */
  TextLines(LineSource lines, String separator, KeyBytes keys, Consumer<String> notices) {
    this.lines = lines;
    this.separator = separator.getBytes(StandardCharsets.UTF_8);
    this.keys = keys;
    this.notices = notices;
  }

  @Override
  public @Nullable InputRecord next() throws IOException, BadLine {
    byte[] text = lines.next();
    if (text == null)
      return null;
    long line = lines.number();
    if (separator.length == 0) {
      if (text.length == 0 && !reportedEmptyLine) {
        reportedEmptyLine = true;
        notices.accept("line " + line + " is empty; each empty line becomes a record with an empty value"
            + " (`grep .` removes such lines)");
      }
      return new InputRecord(line, null, text, null, null, List.of());
    }
    if (text.length == 0)
      return skipTrailingEmptyLines(line);
    int at = indexOf(text);
    if (at < 0)
      throw new BadLine(line, "it does not contain the key separator");
    return new InputRecord(line, keys.of(Arrays.copyOf(text, at)),
        Arrays.copyOfRange(text, at + separator.length, text.length), null, null, List.of());
  }

  private @Nullable InputRecord skipTrailingEmptyLines(long firstEmpty) throws IOException, BadLine {
    byte[] text = lines.next();
    while (text != null && text.length == 0) {
      text = lines.next();
    }
    if (text == null)
      return null;
    lines.pushBack(text);
    throw new BadLine(firstEmpty, "it is empty and has no key separator; empty lines are allowed only at the end of "
        + "the input");
  }

  private int indexOf(byte[] text) {
    for (int i = 0; i + separator.length <= text.length; i++) {
      if (Arrays.equals(text, i, i + separator.length, separator, 0, separator.length))
        return i;
    }
    return -1;
  }
}
