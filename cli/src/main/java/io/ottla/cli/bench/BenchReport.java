package io.ottla.cli.bench;

import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The results of a benchmark run, which can be printed as Markdown tables or written as JSON.
 *
 * @param subject the name of the measured system
 * @param setting the lines that describe the machine, the cluster and the options
 * @param rows the measurements of each workload, one per repetition
 */
public record BenchReport(String subject, Map<String, String> setting, SequencedMap<Work, List<Measured>> rows) {
  private static final double NANOS_PER_MS = 1e6;

  /** The minimum, median and maximum of a metric over all repetitions of a workload. */
  private record Spread(double min, double median, double max) {
    static Spread of(List<Measured> repetitions, ToDoubleFunction<Measured> metric) {
      double[] sorted = repetitions.stream().mapToDouble(metric).sorted().toArray();
      int middle = sorted.length / 2;
      return new Spread(sorted[0],
          sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2,
          sorted[sorted.length - 1]);
    }

    ObjectNode json() {
      return Json.object().put("min", min).put("median", median).put("max", max);
    }
  }

  /** Returns a copy of this report with additional lines that describe the setup. */
  public BenchReport with(Map<String, String> lines) {
    Map<String, String> all = new LinkedHashMap<>(setting);
    all.putAll(lines);
    return new BenchReport(subject, all, rows);
  }

  /** Prints the tables, and writes the report as JSON if the options specify a file. */
  public void publish(BenchOptions options, Consumer<String> print) {
    Path file = options.jsonFile;
    try {
      if (file != null)
        Files.writeString(file, Json.pretty(json()) + "\n");
      Path baselineFile = options.baselineFile;
      markdown(baselineFile == null ? null : Json.parse(Files.readAllBytes(baselineFile))).forEach(print);
    } catch (IOException e) {
      throw new CommandFailure(ExitCode.FAILED, "cannot read or write a report file: " + e);
    }
  }

  /**
   * Returns the lines of two Markdown tables: the setup and the results. If the JSON of another report is given, the
   * results include the throughput ratios relative to that report.
   */
  List<String> markdown(@Nullable JsonNode other) {
    List<String> lines = new ArrayList<>(List.of("| " + subject + " | |", "|---|---|"));
    setting.forEach((name, value) -> lines.add("| " + name + " | " + value + " |"));
    lines.add("");
    boolean hasRejections = rows.values().stream().flatMap(List::stream).anyMatch(measured -> measured.refused() > 0);
    lines.add(
        "| work | at once | records/s | min | max | requests/s | p50 ms | p99 ms |"
            + (hasRejections ? " refused/s |" : "")
            + (other == null ? "" : " " + other.path("subject").asString("") + ", records/s | times as fast |"));
    lines.add("|---|---|---|---|---|---|---|---|" + (hasRejections ? "---|" : "") + (other == null ? "" : "---|---|"));
    rows.forEach((work, repetitions) -> {
      Spread records = Spread.of(repetitions, Measured::recordsPerSecond);
      Histogram latencies = together(repetitions);
      String line = String.format(Locale.ROOT, "| %s | %d | %,.0f | %,.0f | %,.0f | %,.0f | %.2f | %.2f |", work.name(),
          work.clients(), records.median, records.min, records.max,
          Spread.of(repetitions, Measured::requestsPerSecond).median, latencies.getValueAtPercentile(50) / NANOS_PER_MS,
          latencies.getValueAtPercentile(99) / NANOS_PER_MS);
      if (hasRejections)
        line += String.format(Locale.ROOT, " %,.0f |", Spread.of(repetitions, Measured::refusedPerSecond).median);
      lines.add(other == null ? line : line + compared(records.median, median(other, work)));
    });
    return lines;
  }

  private static String compared(double here, double there) {
    return there == 0 ? " – | – |" : String.format(Locale.ROOT, " %,.0f | %.2f |", there, here / there);
  }

  private static double median(JsonNode report, Work work) {
    for (JsonNode row : report.path("rows")) {
      if (row.path("work").asString("").equals(work.name()) && row.path("connections").asInt(0) == work.clients())
        return row.path("records_per_s").path("median").asDouble(0);
    }
    return 0;
  }

  private static Histogram together(List<Measured> repetitions) {
    Histogram all = new Histogram(3);
    repetitions.forEach(measured -> all.add(measured.latencies()));
    return all;
  }

  ObjectNode json() {
    ObjectNode root = Json.object().put("subject", subject);
    ObjectNode lines = root.putObject("setting");
    setting.forEach(lines::put);
    ArrayNode list = root.putArray("rows");
    rows.forEach((work, repetitions) -> {
      Histogram latencies = together(repetitions);
      ObjectNode row = list.addObject().put("work", work.name()).put("connections", work.clients());
      row.put("requests", repetitions.stream().mapToLong(Measured::requests).sum())
          .put("records", repetitions.stream().mapToLong(Measured::records).sum())
          .put("refused", repetitions.stream().mapToLong(Measured::refused).sum())
          .put("seconds", repetitions.stream().mapToDouble(Measured::seconds).sum());
      row.set("requests_per_s", Spread.of(repetitions, Measured::requestsPerSecond).json());
      row.set("records_per_s", Spread.of(repetitions, Measured::recordsPerSecond).json());
      row.put("p50_ms", latencies.getValueAtPercentile(50) / NANOS_PER_MS)
          .put("p99_ms", latencies.getValueAtPercentile(99) / NANOS_PER_MS)
          .put("max_ms", latencies.getMaxValue() / NANOS_PER_MS);
    });
    return root;
  }

  /** A workload, which is one row of the report, with {@code clients} concurrent requests. */
  public record Work(String name, int clients) {
    public static Work produce(int records, int clients) {
      return new Work("produce, " + records + (records == 1 ? " record" : " records"), clients);
    }

    /** Returns the workload of one consumer that reads a whole topic. */
    public static Work drain(ReadFormat format) {
      return new Work("drain, " + format.word(), 1);
    }
  }
}
