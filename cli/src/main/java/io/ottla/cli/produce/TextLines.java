package io.ottla.cli.produce;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A line's bytes are the value, an empty line is an empty value. With a separator, what stands before its first
 * occurrence is the key, and empty lines at the end are none.
 */
final class TextLines implements RecordSource {
  private final LineSource lines;
  private final byte[] separator;
  private final KeyBytes keys;
  private final Consumer<String> notes;
  private boolean reportedEmptyLine;

  /** @param separator empty when lines have no key */
  TextLines(LineSource lines, String separator, KeyBytes keys, Consumer<String> notes) {
    this.lines = lines;
    this.separator = separator.getBytes(StandardCharsets.UTF_8);
    this.keys = keys;
    this.notes = notes;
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
        notes.accept("line " + line + " is empty; each empty line becomes a record with an empty value"
            + " (`grep .` removes such lines)");
      }
      return new InputRecord(line, null, text, null, null, List.of());
    }
    if (text.length == 0)
      return behindEmptyLines(line);
    int at = indexOf(text);
    if (at < 0)
      throw new BadLine(line, "the key separator is not in it");
    return new InputRecord(line, keys.of(Arrays.copyOf(text, at)),
        Arrays.copyOfRange(text, at + separator.length, text.length), null, null, List.of());
  }

  private @Nullable InputRecord behindEmptyLines(long firstEmpty) throws IOException, BadLine {
    byte[] text = lines.next();
    while (text != null && text.length == 0) {
      text = lines.next();
    }
    if (text == null)
      return null;
    lines.giveBack(text);
    throw new BadLine(firstEmpty, "it is empty, and the lines after it are not: the key separator is not in it");
  }

  private int indexOf(byte[] text) {
    for (int i = 0; i + separator.length <= text.length; i++) {
      if (Arrays.equals(text, i, i + separator.length, separator, 0, separator.length))
        return i;
    }
    return -1;
  }
}
