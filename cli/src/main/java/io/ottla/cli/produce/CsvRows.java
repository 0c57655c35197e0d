package io.ottla.cli.produce;

import de.siegmar.fastcsv.reader.AbstractBaseCsvCallbackHandler;
import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.FieldMismatchStrategy;
import io.ottla.formats.text.Lines;
import io.ottla.formats.text.TextDecoder;
import io.ottla.formats.text.UnreadableText;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the rows of UTF-8 CSV with FastCSV. The parser receives one line at a time, with LF as its line ending, so a
 * row is returned as soon as it is complete, and reading can resume on the line after a bad row. Not thread-safe.
 */
final class CsvRows {
  private static final int MAX_ROW_BYTES = 64 << 20;

  private final Lines lines;
  private final TextDecoder decoder;
  private final char separator;
  private final boolean blankAfterSeparator;
  private @Nullable Iterator<Row> parser;
  /** The first invalid line of the current row. It is reported at the end of the row, so that no part is left. */
  private @Nullable UnreadableText invalid;

  /**
   * @param line the 1-based number of the line on which the row starts
   */
  record Row(long line, List<String> cells) {
    boolean isBlank() {
      return cells.stream().allMatch(String::isBlank);
    }
  }

  static final class BadRow extends IOException {
    private static final long serialVersionUID = 1L;
    private final long line;
    private final String remedy;

    BadRow(long line, String reason) {
      this(line, reason, "");
    }

    BadRow(long line, String reason, String remedy) {
      super(reason);
      this.line = line;
      this.remedy = remedy;
    }

    String remedy() {
      return remedy;
    }

    long line() {
      return line;
    }
  }

  /**
   * @param decoder the decoder that produced the stream
   * @param blankAfterSeparator whether one space after a separator is part of the separator
   */
  CsvRows(InputStream in, TextDecoder decoder, char separator, boolean blankAfterSeparator) {
    this.lines = new Lines(in, true);
    this.decoder = decoder;
    this.separator = separator;
    this.blankAfterSeparator = blankAfterSeparator;
  }

  /** Returns the next row, or null at the end of the input. */
  @Nullable
  Row next() throws IOException {
    if (parser == null) {
      if (separator == '"')
        throw new BadRow(1, "a quote cannot be the separator");
      RowBuilder row = new RowBuilder();
      parser = CsvReader.builder().fieldSeparator(separator).skipEmptyLines(false).trimWhitespacesAroundQuotes(true)
          .extraFieldStrategy(FieldMismatchStrategy.IGNORE).missingFieldStrategy(FieldMismatchStrategy.IGNORE)
          .maxBufferSize(MAX_ROW_BYTES).build(row, row.input).iterator();
    }
    try {
      Row row = parser.hasNext() ? parser.next() : null;
      if (invalid != null)
        throw new BadRow(invalid.line(), invalid.reason(), "name the input's charset with --encoding");
      return row;
    } catch (CsvParseException | UncheckedIOException e) {
      parser = null; // Dropping the parser discards the rest of the line.
      for (Throwable cause = e; cause != null; cause = cause.getCause()) {
        if (cause instanceof IOException failure)
          throw failure;
      }
      throw new BadRow(lines.lineNumber(),
          "a cell has text after its closing quote; a quote inside a cell must be doubled");
    }
  }

  /** Collects the cells of a row. It keeps the row's raw text, to reject ambiguous quotes that FastCSV accepts. */
  private final class RowBuilder extends AbstractBaseCsvCallbackHandler<Row> {
    private final StringBuilder text = new StringBuilder();
    private final List<String> cells = new ArrayList<>();
    private int delivered;
    private int bytes;
    private long rowLine;
    private long cellLine;
    private int cellStart;

    private final Reader input = new Reader() {
      @Override
      public int read(char[] buffer, int offset, int length) throws IOException {
        if (delivered == text.length() && !readLine())
          return -1;
        int count = Math.min(length, text.length() - delivered);
        text.getChars(delivered, delivered + count, buffer, offset);
        delivered += count;
        return count;
      }

      @Override
      public void close() {
      }
    };

    /**
     * Appends the next input line to the row's text, and returns false at the end of the input. The parser requests a
     * second line for a row only while a quoted cell is open.
     */
    private boolean readLine() throws IOException {
      boolean inQuotes = !text.isEmpty();
      if (inQuotes)
        requireLeadingQuote();
      byte[] line = lines.next();
      if (line == null && inQuotes)
        throw new BadRow(cellLine, "the opening quote of a cell in this line is never closed");
      if (line == null)
        return false;
      bytes += line.length + 1;
      if (bytes > MAX_ROW_BYTES)
        throw inQuotes ? new BadRow(cellLine, "the opening quote of a cell in this line is not closed within 64 MiB")
            : new IOException("the row that starts in line " + rowLine + " is longer than 64 MiB");
      try {
        decoder.requireValid(line, lines.lineNumber());
      } catch (UnreadableText e) {
        invalid = invalid == null ? e : invalid;
      }
      text.append(new String(line, StandardCharsets.UTF_8)).append('\n');
      return true;
    }

    private void requireLeadingQuote() {
      if (text.charAt(cellStart) != '"')
        throw new UncheckedIOException(new BadRow(cellLine, "there is whitespace before the opening quote of a cell"));
    }

    @Override
    protected void handleBegin(long parserLine) {
      text.setLength(0);
      cells.clear();
      invalid = null;
      delivered = bytes = cellStart = 0;
      rowLine = cellLine = lines.lineNumber() + 1;
    }

    @Override
    protected void handleField(int index, char[] buffer, int offset, int length, boolean quoted) {
      int padding = !quoted && index > 0 && blankAfterSeparator && length > 0 && buffer[offset] == ' ' ? 1 : 0;
      String cell = new String(buffer, offset + padding, length - padding);
      if (quoted || cell.stripLeading().startsWith("\""))
        requireLeadingQuote();
      cells.add(cell);
      cellLine = lines.lineNumber();
      int rawLength = quoted ? 2 + length + (int) cell.chars().filter(c -> c == '"').count() : cell.length();
      cellStart = text.indexOf(String.valueOf(separator), cellStart + rawLength) + 1;
      if (blankAfterSeparator && text.charAt(cellStart) == ' ')
        cellStart++;
    }

    @Override
    protected void handleEmpty() {
      cells.add("");
    }

    @Override
    protected Row buildRecord() {
      return new Row(rowLine, List.copyOf(cells));
    }

  }
}
