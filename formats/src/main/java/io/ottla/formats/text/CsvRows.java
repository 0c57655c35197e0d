package io.ottla.formats.text;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a CSV text in UTF-8, as spreadsheets write them: cells in quotes may hold separators, doubled quotes and
 * line breaks (which are given as line feeds). Rows end with LF, CRLF or CR. Strict where other readers go on in
 * silence: a quote that is never closed would make one cell of all that follows. One thread reads.
 */
public final class CsvRows {
  private static final int MAX_ROW_BYTES = 64 << 20;
  private static final int END = -1;
  private final InputStream in;
  private final byte separator;
  private final boolean blankAfterSeparator;
  private final byte[] buffer = new byte[1 << 16];
  private int position;
  private int limit;
  /** The byte read last, given back; less than END when there is none. */
  private int next = END - 1;
  private long line = 1;
  private boolean afterCarriageReturn;

  /**
   * One row.
   *
   * @param line where it begins, from 1
   */
  public record Row(long line, List<String> cells) {
    /** Whether nothing but blanks is in it: an empty line, or bare separators. */
    public boolean isBlank() {
      return cells.stream().allMatch(String::isBlank);
    }
  }

  /** Text that breaks the rules of CSV; reading can go on at the next line. */
  public static final class BadRow extends IOException {
    private static final long serialVersionUID = 1L;
    private final long line;

    BadRow(long line, String reason) {
      super(reason);
      this.line = line;
    }

    public long line() {
      return line;
    }
  }

  /** @param blankAfterSeparator whether one blank after each separator belongs to it */
  public CsvRows(InputStream in, char separator, boolean blankAfterSeparator) {
    this.in = in;
    this.separator = (byte) separator;
    this.blankAfterSeparator = blankAfterSeparator;
  }

  /** The next row, or null at the end. */
  public @Nullable Row next() throws IOException {
    long first = line;
    int b = read();
    if (b == END)
      return null;
    next = b;
    List<String> cells = new ArrayList<>();
    int bytes = 0;
    do {
      ByteArrayOutputStream cell = new ByteArrayOutputStream(32);
      b = cell(cell, cells.isEmpty());
      bytes += cell.size() + 1;
      if (bytes > MAX_ROW_BYTES)
        throw new IOException("the row that begins in line " + first + " is longer than 64 MiB");
      cells.add(cell.toString(StandardCharsets.UTF_8));
    } while (b == separator);
    return new Row(first, cells);
  }

  /** Reads a cell and returns what ended it: a separator, a line feed for every kind of line end, or the end. */
  private int cell(ByteArrayOutputStream cell, boolean isFirst) throws IOException {
    int b = read();
    if (b == ' ' && !isFirst && blankAfterSeparator)
      b = read();
    if (b == '"')
      return quotedCell(cell);
    for (; !isEnd(b); b = read()) {
      if (b == '"' && cell.toString(StandardCharsets.UTF_8).isBlank())
        throw bad(line, "a blank stands before the quote that begins a cell");
      cell.write(b);
    }
    return b;
  }

  private int quotedCell(ByteArrayOutputStream cell) throws IOException {
    long opened = line;
    while (true) {
      int b = read();
      if (b == END)
        throw new BadRow(opened, "the quote that begins a cell in this line is never closed");
      if (b == '"') {
        b = read();
        if (b != '"') {
          while (b == ' ') {
            b = read();
          }
          if (!isEnd(b))
            throw bad(line, "after the closing quote of a cell comes more text; a quote inside a cell is doubled");
          return b;
        }
      }
      cell.write(b);
      if (cell.size() > MAX_ROW_BYTES)
        throw new BadRow(opened, "the quote that begins a cell in this line is not closed within 64 MiB");
    }
  }

  private boolean isEnd(int b) {
    return b == separator || b == '\n' || b == END;
  }

  /** Goes to the end of the line, so that the next row can be read. */
  private BadRow bad(long where, String reason) throws IOException {
    for (int b = read(); b != '\n' && b != END;) {
      b = read();
    }
    return new BadRow(where, reason);
  }

  /**
   * The next byte; every kind of line end is a line feed, and a carriage return is one without waiting for what
   * follows.
   */
  private int read() throws IOException {
    int b = next;
    if (b >= END) {
      next = END - 1;
      return b;
    }
    b = raw();
    if (b == '\n' && afterCarriageReturn)
      b = raw();
    afterCarriageReturn = b == '\r';
    if (b != '\r' && b != '\n')
      return b;
    line++;
    return '\n';
  }

  private int raw() throws IOException {
    if (position == limit) {
      position = 0;
      limit = Math.max(0, in.read(buffer));
      if (limit == 0)
        return END;
    }
    return buffer[position++] & 0xff;
  }
}
