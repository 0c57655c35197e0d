package io.ottla.cli.produce;

import io.ottla.cli.produce.CsvRows.Row;
import io.ottla.cli.terminal.Json;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/**
 * Converts the CSV rows below a header to records. A record's value is either one selected cell, or a JSON object that
 * has every cell as an unchanged string ({@code 007}, {@code 1,5}). Empty rows are skipped, and so are columns that
 * have neither a name nor content.
 */
final class CsvRecords implements RecordSource {
  private static final String TITLE =
      "the first non-empty line must be the header; remove the lines above the header, e.g. with `tail -n +3`";
  private static final String NOT_DATA = "remove the row or add --skip-rejected; if the row is data, add --all-rows";
  private final CsvRows rows;
  private final String keyColumn;
  private final CsvOptions options;
  private final KeyBytes keys;
  private final Consumer<String> notices;
  private @Nullable Row header;
  private boolean firstRow = true;
  private boolean reportedEmptyKey;
  private @Nullable Row lookahead;
  private CsvRows.@Nullable BadRow lookaheadFailure;

  /**
   * @param keyColumn the column that contains the key, or an empty string for records without a key
   */
  CsvRecords(CsvRows rows, String keyColumn, CsvOptions options, KeyBytes keys, Consumer<String> notices) {
    this.rows = rows;
    this.keyColumn = keyColumn;
    this.options = options;
    this.keys = keys;
    this.notices = notices;
  }

  @Override
  public @Nullable InputRecord next() throws IOException, BadLine {
    try {
      Row names = header;
      if (names == null) {
        names = readHeader();
        if (names == null)
          return null;
        header = names;
      }
      Row row = nextRow();
      if (row == null)
        return null;
      if (!options.allRows())
        requireData(names, row);
      return toRecord(names, row);
    } catch (CsvRows.BadRow e) {
      throw header == null ? BadLine.fatal(e.line(), "" + e.getMessage(), e.remedy())
          : new BadLine(e.line(), "" + e.getMessage(), e.remedy());
    }
  }

  private @Nullable Row readHeader() throws IOException, BadLine {
    Row first = nextRow();
    if (first != null && first.cells().getFirst().matches("(?i)sep=.?"))
      first = nextRow();
    if (first == null)
      return null;
    if (!options.columns().isEmpty()) {
      lookahead = first;
      return checked(new Row(0, options.columns()));
    }
    Optional<String> data = options.header() ? Optional.empty() : CsvHeuristics.dataCell(stripped(first));
    if (data.isPresent())
      throw BadLine.fatal(first.line(),
          "it must be the header, but " + data.get() + " looks like data, not like a column name",
          "if the file has no header, name the columns with --columns a,b,c; if this row is the header, add --header");
    Row names = checked(first);
    if (!options.header())
      notices.accept("line " + names.line() + " is the header, with the columns " + String.join(", ", names.cells()));
    return names;
  }

  private @Nullable Row nextRow() throws IOException {
    CsvRows.BadRow failure = lookaheadFailure;
    lookaheadFailure = null;
    if (failure != null)
      throw failure;
    Row row = lookahead == null ? rows.next() : lookahead;
    lookahead = null;
    while (row != null && row.isBlank()) {
      row = rows.next();
    }
    return row;
  }

  private boolean isAtEnd() throws IOException {
    try {
      lookahead = nextRow();
      return lookahead == null;
    } catch (CsvRows.BadRow e) {
      lookaheadFailure = e;
      return false;
    }
  }

  private static List<String> stripped(Row row) {
    return row.cells().stream().map(String::strip).toList();
  }

  private Row checked(Row row) throws BadLine {
    List<String> names = stripped(row);
    Set<String> seen = new LinkedHashSet<>();
    for (String name : names) {
      if (!name.isEmpty() && !seen.add(name))
        throw BadLine.fatal(row.line(), describe(row) + " has two columns named " + name, "");
    }
    for (String wanted : List.of(keyColumn, options.valueColumn())) {
      if (!wanted.isEmpty() && !seen.contains(wanted))
        throw BadLine.fatal(row.line(),
            describe(row) + " has no column " + wanted + "; its columns are " + String.join(", ", seen),
            seen.stream().filter(wanted::equalsIgnoreCase).findFirst()
                .map(name -> "column names are case-sensitive: specify " + name).orElse(remedy(row)));
    }
    return new Row(row.line(), names);
  }

  private static String describe(Row names) {
    return names.line() == 0 ? "--columns" : "the header in line " + names.line();
  }

  private static String remedy(Row names) {
    return names.line() == 0 ? "--columns must name every column of the file" : TITLE;
  }

  /** Rejects non-data rows that spreadsheets often contain: a repeated header, units, or a final row of totals. */
  private void requireData(Row names, Row row) throws IOException, BadLine {
    boolean first = firstRow;
    firstRow = false;
    int key = keyColumn.isEmpty() ? -1 : names.cells().indexOf(keyColumn);
    boolean emptyKey = key >= 0 && key < row.cells().size() && row.cells().get(key).isBlank();
    if (names.cells().size() > 1 && stripped(row).equals(names.cells()))
      throw new BadLine(row.line(), "it repeats the column names", NOT_DATA);
    if (first && names.line() > 0 && (emptyKey || CsvHeuristics.isUnits(row.cells())))
      throw new BadLine(row.line(),
          "it looks like a row of units" + (emptyKey ? ": its key column " + keyColumn + " is empty" : ""), NOT_DATA);
    if (names.cells().size() > 1 && CsvHeuristics.isTotals(row.cells()) && isAtEnd())
      throw new BadLine(row.line(), "it is the last row and looks like a row of totals", NOT_DATA);
    if (emptyKey && !reportedEmptyKey) {
      reportedEmptyKey = true;
      notices.accept("the key column " + keyColumn + " is empty in line " + row.line()
          + "; all such rows share the same empty key");
    }
  }

  private InputRecord toRecord(Row names, Row row) throws BadLine {
    int columns = names.cells().size();
    if (row.cells().size() < columns
        && !names.cells().subList(row.cells().size(), columns).stream().allMatch(String::isEmpty))
      throw new BadLine(row.line(),
          "it has " + count(row) + ", but " + describe(names) + " has " + count(names), remedy(names));
    byte[] key = null;
    byte[] value = null;
    ByteArrayOutputStream object = new ByteArrayOutputStream(256);
    try (JsonGenerator json = Json.mapper().createGenerator(object)) {
      json.writeStartObject();
      for (int i = 0; i < row.cells().size(); i++) {
        String cell = row.cells().get(i);
        String name = i < columns ? names.cells().get(i) : "";
        if (name.isEmpty()) {
          if (!cell.isBlank())
            throw new BadLine(row.line(),
                "its column " + (i + 1) + " has no name in " + describe(names), remedy(names));
          continue;
        }
        if (name.equals(keyColumn))
          key = keys.of(cell.getBytes(StandardCharsets.UTF_8));
        if (name.equals(options.valueColumn()))
          value = cell.getBytes(StandardCharsets.UTF_8);
        json.writeStringProperty(name, cell);
      }
      json.writeEndObject();
    }
    return new InputRecord(row.line(), key, value == null ? object.toByteArray() : value, null, null, List.of());
  }

  private static String count(Row row) {
    return row.cells().size() == 1 ? "1 column" : row.cells().size() + " columns";
  }
}
