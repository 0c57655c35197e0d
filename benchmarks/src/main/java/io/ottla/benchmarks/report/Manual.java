package io.ottla.benchmarks.report;

import static io.ottla.benchmarks.report.Origins.COMMAND;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Writes results into the manual of a checkout. The chart is drawn from the tables of the page, so it also shows the
 * workloads of earlier runs.
 */
public record Manual(Path root) {
  private static final String PAGE = "docs/reference/performance.md";
  private static final String CHART = "docs/reference/performance.svg";
  private static final String README = "README.md";
  /** The files that a run changes, relative to the checkout. */
  public static final List<String> FILES = List.of(PAGE, CHART, README, plotFile("degraded"));

  /** Returns a table with its origin, which names the build and the machine. */
  public static String section(Table table, String command, String origin) {
    return table.markdown() + "\n" + COMMAND + "`" + command + "`, " + origin + ".\n";
  }

  /** Returns the workloads that have a section in the page. */
  public List<String> workloads() throws IOException {
    return Origins.workloads(page());
  }

  /** Returns the page with each table's origin in its own section. */
  Page page() throws IOException {
    return Origins.expand(read(PAGE));
  }

  /** Replaces the section of one workload, and draws the chart again. */
  public void write(String workload, String section) throws IOException {
    Page page = page().with(workload, section);
    replace(PAGE, Origins.collapse(page).text());
    List<Chart.Bar> bars = Origins.workloads(page).stream().map(page::section).flatMap(Manual::bars).toList();
    if (!bars.isEmpty()) {
      replace(CHART, Chart.svg(bars));
      replace(README, read(README).with("chart", "![Ottla compared with Apache Kafka](" + CHART + ")").text());
    }
  }

  /**
   * Returns the section of a partial run, completed with the page's other rows. While any of those remain, the commands
   * of the earlier runs remain too.
   */
  public String merged(String workload, String partial) throws IOException {
    Map<String, String> rows = new LinkedHashMap<>();
    Map<String, String> commands = new LinkedHashMap<>();
    for (String line : (page().section(workload) + partial).lines().toList()) {
      if (line.startsWith("|")) {
        rows.put(Table.cells(line).getFirst(), line);
      } else if (line.startsWith(COMMAND)) {
        String command = line.substring(0, line.lastIndexOf('`'));
        commands.remove(command);
        commands.put(command, line);
      }
    }
    String table = String.join("\n", rows.values());
    return partial.startsWith(table) ? partial : table + "\n\n" + String.join("\n\n", commands.values()) + "\n";
  }

  /** Returns the ratios of a section that this program has written, if it is a comparison with Kafka. */
  private static Stream<Chart.Bar> bars(String section) {
    List<List<String>> rows = section.lines().filter(line -> line.startsWith("| ")).map(Table::cells).toList();
    if (!section.contains("\n" + COMMAND) || rows.isEmpty()
        || Collections.indexOfSubList(rows.getFirst(), Table.KAFKA_COLUMNS) != 0) {
      return Stream.empty();
    }
    int ratio = Table.KAFKA_COLUMNS.size() - 1;
    return rows.stream().skip(1).filter(row -> !row.get(ratio).isEmpty()).map(row -> new Chart.Bar(
        row.getFirst().replaceFirst(" \\([^(]*\\)$", ""), Double.parseDouble(row.get(ratio).replace(",", ""))));
  }

  public void writePlot(String workload, String svg) throws IOException {
    replace(plotFile(workload), svg);
  }

  private static String plotFile(String workload) {
    return "docs/reference/" + workload + ".svg";
  }

  private Page read(String file) throws IOException {
    return new Page(Files.readString(root.resolve(file)));
  }

  /** The rename is atomic, so an interrupted run leaves no partial page. */
  private void replace(String file, String text) throws IOException {
    Files.move(Files.writeString(root.resolve(file + ".new"), text), root.resolve(file),
        StandardCopyOption.ATOMIC_MOVE);
  }
}
