package io.ottla.cli.produce;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

/** Streams the elements of one JSON array as record values, so the array does not have to fit into memory. */
final class JsonElements implements RecordSource {
  private final LineSource lines;
  private final List<String> keyPath;
  private final KeyBytes keys;
  private final Queue<Element> ready = new ArrayDeque<>();
  private final ByteArrayOutputStream element = new ByteArrayOutputStream();
  private long firstLine;
  private int depth;
  private boolean inString;
  private boolean escaped;
  private boolean ended;

  private record Element(long line, byte[] text) {}

  JsonElements(LineSource lines, String keyField, KeyBytes keys) {
    this.lines = lines;
    this.keyPath = keyField.isEmpty() ? List.of() : List.of(keyField.split("\\."));
    this.keys = keys;
  }

  @Override
  public @Nullable InputRecord next() throws IOException, BadLine {
    while (ready.isEmpty()) {
      byte[] line = lines.next();
      if (line == null && !ended)
        throw new BadLine(Math.max(1, lines.number()), "the input ends before the JSON array is closed");
      if (line == null)
        return null;
      for (byte b : line) {
        take(b);
      }
    }
    Element next = ready.remove();
    try {
      return JsonValues.value(next.line(), next.text(), keyPath, keys);
    } catch (JacksonException e) {
      throw JsonValues.notJson(next.line(), e);
    }
  }

  private void take(byte b) throws BadLine {
    if (inString) {
      element.write(b);
      inString = escaped || b != '"';
      escaped = !escaped && b == '\\';
      return;
    }
    if (b == ' ' || b == '\t' || b == '\r')
      return;
    if (depth == 0) {
      if (b != '[' || ended)
        throw new BadLine(lines.number(), ended ? "there is more text after the JSON array" : "it does not start a "
            + "JSON array");
      depth = 1;
      return;
    }
    if (b == ']' || b == '}')
      depth--;
    if (depth == 0 || (depth == 1 && b == ',')) {
      finish(depth == 0);
      return;
    }
    if (b == '[' || b == '{')
      depth++;
    if (element.size() == 0)
      firstLine = lines.number();
    element.write(b);
    inString = b == '"';
  }

  private void finish(boolean last) throws BadLine {
    boolean none = element.size() == 0;
    if (none && !(last && firstLine == 0))
      throw new BadLine(lines.number(), "an element is missing before or after the comma");
    if (!none)
      ready.add(new Element(firstLine, element.toByteArray()));
    element.reset();
    ended = last;
  }
}
