package io.ottla.cli.produce;

import io.ottla.cli.produce.CsvRows.Row;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.function.Consumer;

/**
 * How a table separates its cells, told by its first line: {@code sep=;} as Excel writes it, else the most frequent of
 * comma, semicolon, tab and bar.
 *
 * @param blankAfter whether a blank follows each separator and belongs to it
 */
record CsvStart(char separator, boolean blankAfter) {
  private static final List<Character> SEPARATORS = List.of(',', ';', '\t', '|');
  private static final int ENOUGH_ROWS = 20;

  static CsvStart of(byte[] head) {
    List<String> lines = new String(head, 0, Math.min(head.length, 1 << 16), StandardCharsets.UTF_8).lines()
        .filter(line -> !line.isBlank()).limit(ENOUGH_ROWS).toList();
    if (lines.isEmpty())
      return new CsvStart(',', false);
    String first = lines.getFirst();
    if (first.matches("(?i)\"?sep=.\"?"))
      return new CsvStart(first.replace("\"", "").charAt(4), false);
    // A first line without any is a title, which the rows below show, or a table of one column.
    for (String line : lines) {
      String outside = line.replaceAll("\"[^\"]*\"", "\"\"");
      char best = ',';
      for (char candidate : SEPARATORS) {
        if (count(outside, candidate) > count(outside, best))
          best = candidate;
      }
      long found = count(outside, best);
      if (found > 0)
        return new CsvStart(best, outside.split(best + " ", -1).length > found);
    }
    return new CsvStart(',', false);
  }

  private static long count(String line, char wanted) {
    return line.chars().filter(c -> c == wanted).count();
  }

  CsvRows rows(InputStream text) {
    return new CsvRows(text, separator, blankAfter);
  }

  /**
   * Says so when text that is about to be written line by line looks like a table, and refuses it when lines would cut
   * its rows.
   *
   * @param whole whether nothing comes after this head
   */
  static void warn(byte[] head, boolean whole, Consumer<String> notes) throws IOException, BadLine {
    CsvStart start = of(head);
    if (start.blankAfter)
      return;
    CsvRows rows = start.rows(new ByteArrayInputStream(head));
    try {
      Row header = rows.next();
      if (header == null || !isHeader(header.cells()))
        return;
      long cut = 0;
      int count = 0;
      for (Row row = rows.next(); row != null; row = rows.next()) {
        if (row.isBlank())
          continue;
        if (row.cells().size() != header.cells().size())
          return;
        count++;
        cut = cut == 0 && row.cells().stream().anyMatch(cell -> cell.indexOf('\n') >= 0) ? row.line() : cut;
      }
      if (cut > 0)
        throw new BadLine(cut, "this looks like a table in CSV, with a cell that goes over several lines",
            "--input csv makes a JSON object of each row, --input text a record of each line");
      if (count > 0)
        notes.accept(
            "the input looks like a table in CSV; each line is written as text, --input csv makes a JSON object of "
                + "each row");
    } catch (CsvRows.BadRow e) {
      // no table, or one that is cut off
    }
  }

  private static boolean isHeader(List<String> names) {
    return names.size() > 1 && new HashSet<>(names).size() == names.size()
        && names.stream().allMatch(name -> name.length() < 60 && name.matches("[\\p{L}_#].*[^.!?:]|\\p{L}"));
  }
}
