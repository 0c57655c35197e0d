package io.ottla.formats.text;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Splits a stream at line feeds; a carriage return before one belongs to the line's end. A last line without end
 * counts, U+2028 and the like are characters. One thread reads.
 */
public final class Lines {
  private static final int MAX_LINE_BYTES = 64 << 20;
  private final InputStream in;
  private final boolean carriageReturnEnds;
  private final byte[] buffer = new byte[1 << 16];
  private int position;
  private int limit;
  private long lines;
  private boolean afterCarriageReturn;

  /** @param carriageReturnEnds whether a carriage return without line feed ends a line too, as on old Macs */
  public Lines(InputStream in, boolean carriageReturnEnds) {
    this.in = in;
    this.carriageReturnEnds = carriageReturnEnds;
  }

  /** How many lines were returned: the number of the last one. */
  public long lineNumber() {
    return lines;
  }

  /** The next line without its end, or null at the end of the stream. */
  public byte @Nullable [] next() throws IOException {
    ByteArrayOutputStream line = null;
    while (true) {
      skipLineFeedOfLastEnd();
      int end = indexOfEnd();
      if (end >= 0) {
        byte[] rest = Arrays.copyOfRange(buffer, position, end);
        position = end + 1;
        afterCarriageReturn = carriageReturnEnds && buffer[end] == '\r';
        return counted(line, rest);
      }
      if (position < limit) {
        line = line == null ? new ByteArrayOutputStream() : line;
        line.write(buffer, position, limit - position);
        if (line.size() > MAX_LINE_BYTES)
          throw new IOException("line " + (lines + 1) + " is longer than 64 MiB");
      }
      position = 0;
      limit = in.read(buffer);
      if (limit <= 0) {
        limit = 0;
        return line == null ? null : counted(line, new byte[0]);
      }
    }
  }

  /** The line was returned at its carriage return, without waiting for what comes behind it. */
  private void skipLineFeedOfLastEnd() {
    if (afterCarriageReturn && position < limit) {
      afterCarriageReturn = false;
      if (buffer[position] == '\n')
        position++;
    }
  }

  private int indexOfEnd() {
    for (int i = position; i < limit; i++) {
      if (buffer[i] == '\n' || (carriageReturnEnds && buffer[i] == '\r'))
        return i;
    }
    return -1;
  }

  private byte[] counted(@Nullable ByteArrayOutputStream start, byte[] rest) {
    lines++;
    byte[] line = rest;
    if (start != null) {
      start.writeBytes(rest);
      line = start.toByteArray();
    }
    boolean carriageReturn = line.length > 0 && line[line.length - 1] == '\r';
    return carriageReturn ? Arrays.copyOf(line, line.length - 1) : line;
  }
}
