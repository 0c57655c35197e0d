package io.ottla.cli.produce;

import java.util.List;

/**
 * The options of {@code --input csv}.
 *
 * @param valueColumn the column that becomes the value; empty for whole rows
 * @param columns the column names of a file without a header; empty if the first row is the header
 * @param header whether the first row is the header even if it looks like data
 * @param allRows whether rows that look like units, totals or a repeated header are data
 */
public record CsvOptions(String valueColumn, List<String> columns, boolean header, boolean allRows) {
  public static final CsvOptions NONE = new CsvOptions("", List.of(), false, false);
}
