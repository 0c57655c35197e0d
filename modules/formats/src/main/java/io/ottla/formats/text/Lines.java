package io.ottla.formats.text;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Splits a byte stream into lines at LF or CRLF. A final line without a terminator is returned too. Unicode separators
 * such as U+2028 do not end a line. This class is not thread-safe.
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

  /** If {@code carriageReturnEnds} is true, a lone carriage return also ends a line, as in classic Mac OS. */
  public Lines(InputStream in, boolean carriageReturnEnds) {
    this.in = in;
    this.carriageReturnEnds = carriageReturnEnds;
  }

  /** Returns the number of the line that was returned last, starting at 1. */
  public long lineNumber() {
    return lines;
  }

  /** Returns the next line without its terminator, or null at the end of the stream. */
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

  /** Skips the LF of a CRLF. The line was already returned at the CR, to avoid waiting for the next byte. */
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
