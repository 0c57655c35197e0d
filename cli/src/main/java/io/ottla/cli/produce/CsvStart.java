package io.ottla.cli.produce;

import io.ottla.cli.produce.CsvRows.Row;
import io.ottla.formats.text.TextDecoder;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.function.Consumer;

/**
 * The CSV dialect, detected from the start of the input. The separator is given by a first line such as {@code sep=;},
 * which Excel uses. Otherwise it is the most frequent of comma, semicolon, tab and vertical bar in the first line that
 * contains any of them.
 *
 * @param blankAfter whether each separator is followed by a space that is part of the separator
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
    // Skip lines without a separator. Such a first line is either a title above the table or the header of a
    // single-column table.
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

  CsvRows rows(InputStream text, TextDecoder decoder) {
    return new CsvRows(text, decoder, separator, blankAfter);
  }

  /**
   * Warns if input that will be produced line by line looks like CSV. Rejects the input if a cell spans several lines,
   * because its row would be split across records.
   *
   * @param whole whether {@code head}, the first bytes of the input, is the entire input
   */
  static void warn(byte[] head, boolean whole, Consumer<String> notices) throws IOException, BadLine {
    CsvStart start = of(head);
    if (start.blankAfter)
      return;
    CsvRows rows = start.rows(new ByteArrayInputStream(head), TextDecoder.PLAIN);
    try {
      Row header = rows.next();
      if (header == null || !isHeader(header.cells()))
        return;
      long multilineRow = 0;
      int count = 0;
      for (Row row = rows.next(); row != null; row = rows.next()) {
        if (row.isBlank())
          continue;
        if (row.cells().size() != header.cells().size())
          return;
        count++;
        multilineRow = multilineRow == 0 && row.cells().stream().anyMatch(cell -> cell.indexOf('\n') >= 0) ? row.line()
            : multilineRow;
      }
      if (multilineRow > 0)
        throw new BadLine(multilineRow, "the input looks like CSV with a cell that spans several lines",
            "use --input csv for one JSON object per row, or --input text for one record per line");
      if (count > 0)
        notices.accept(
            "the input looks like CSV, but each line is written as text; use --input csv for one JSON object per row");
    } catch (CsvRows.BadRow e) {
      // The input is not CSV, or the inspected prefix ends in the middle of a row.
    }
  }

  private static boolean isHeader(List<String> names) {
    return names.size() > 1 && new HashSet<>(names).size() == names.size()
        && names.stream().allMatch(name -> name.length() < 60 && name.matches("[\\p{L}_#].*[^.!?:]|\\p{L}"));
  }
}
