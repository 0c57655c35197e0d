package io.ottla.cli.produce;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Heuristics that detect misplaced CSV rows, such as data in place of the header, or units or totals among the data. A
 * match only causes the row to be rejected, and a command-line option can override it.
 */
final class CsvHeuristics {
  /** Matches a number, an amount, a date, a time, a Boolean, an email address, a URL or a UUID. */
  private static final Pattern DATA = Pattern.compile(
      "[-+\\u2212(]?\\p{Sc}?\\h?[.,]?\\d[\\d.,"
          + ":/'\\h+TZ-]*(e[-+]?\\d+)?[%)\\p{Sc}]?|true|false|[^@\\s]+@[^@\\s]+\\.\\p{L}+"
          + "|https?://\\S+|\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}",
      Pattern.CASE_INSENSITIVE);
  private static final Pattern UNIT = Pattern.compile("\\([^\\d()][^()]{0,15}\\)|\\[[^\\d\"\\[\\]{][^\\[\\]]{0,15}]");
  private static final Pattern TOTAL = Pattern.compile("((grand |sub-?)?totals?|sum|summe|gesamt|totale|totaal):?",
      Pattern.CASE_INSENSITIVE);
  private static final int LONGEST_CHECKED = 200;

  private CsvHeuristics() {
  }

  /** Returns the first cell that looks like a value rather than a column name. */
  static Optional<String> dataCell(List<String> cells) {
    return cells.stream().filter(cell -> cell.length() <= LONGEST_CHECKED && DATA.matcher(cell).matches()).findFirst();
  }

  /** Returns whether every non-empty cell is a unit in brackets, such as {@code [kg]} or {@code (EUR)}. */
  static boolean isUnits(List<String> cells) {
    return cells.stream().map(String::strip).allMatch(cell -> cell.isEmpty() || UNIT.matcher(cell).matches());
  }

  /** Returns whether the first non-empty cell is a label such as "Total". */
  static boolean isTotals(List<String> cells) {
    return cells.stream().filter(cell -> !cell.isBlank()).findFirst()
        .filter(cell -> TOTAL.matcher(cell.strip()).matches()).isPresent();
  }
}
