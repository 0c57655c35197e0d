package io.ottla.benchmarks.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A Markdown table. */
public final class Table {
  /** The first columns of a comparison with Apache Kafka. The chart shows the rows of all such tables. */
  static final List<String> KAFKA_COLUMNS = List.of("Workload", "Ottla", "Kafka", "Ratio");

  private final List<String> header;
  private final List<List<String>> rows = new ArrayList<>();
  private @Nullable String plot;

  public Table(String... header) {
    this.header = List.of(header);
  }

  public static Table besideKafka(String... moreColumns) {
    return new Table(Stream.concat(KAFKA_COLUMNS.stream(), Stream.of(moreColumns)).toArray(String[]::new));
  }

  /** Returns a copy for a run in which another build of Ottla has taken Kafka's place. */
  public Table besideBaseline() {
    Table copy = new Table(header.stream().map(name -> name.replace("Kafka", "Baseline")).toArray(String[]::new));
    copy.rows.addAll(rows);
    return copy;
  }

  public Table row(String... cells) {
    if (cells.length != header.size()) {
      throw new IllegalArgumentException("The row " + List.of(cells) + " does not match the columns " + header);
    }
    rows.add(List.of(cells));
    return this;
  }

  /** Adds a row with both measurements and their ratio. */
  public Table compare(String label, Comparison comparison, String... moreCells) {
    double ratio = comparison.ratio();
    return row(Stream.concat(Stream.of(label, comparison.subject().summary(), comparison.baseline().summary(),
        Double.isFinite(ratio) ? Samples.format(ratio) : ""), Stream.of(moreCells)).toArray(String[]::new));
  }

  /** Attaches an SVG image, which the manual stores under the workload's name. */
  public Table withPlot(String svg) {
    plot = svg;
    return this;
  }

  public Optional<String> plot() {
    return Optional.ofNullable(plot);
  }

  public String markdown() {
    return line(header) + "|---".repeat(header.size()) + "|\n"
        + rows.stream().map(Table::line).collect(Collectors.joining());
  }

  private static String line(List<String> cells) {
    return "| " + String.join(" | ", cells) + " |\n";
  }

  /** Returns the cells of a line that {@link #markdown} has written. */
  static List<String> cells(String line) {
    return Stream.of(line.substring(1, line.length() - 1).split("\\|", -1)).map(String::strip).toList();
  }
}
