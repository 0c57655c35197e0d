package io.ottla.cli.bench;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** What is run, whatever it is run on. */
public final class BenchOptions {
  private static final List<Integer> USUAL_CALLERS = List.of(1, 16, 64);
  private static final List<Integer> USUAL_RECORDS = List.of(1, 100);

  @Option(names = "--records", split = ",", paramLabel = "N",
      description = "Records in a produce request. With this or --connections every number of the one is combined "
          + "with every one of the other; without both: 1 at 1, 16 and 64, 100 at 4 and 16 connections.")
  List<Integer> records = List.of();
  @Option(names = "--connections", split = ",", paramLabel = "N",
      description = "Callers that wait for answers at the same time.")
  List<Integer> connections = List.of();
  @Option(names = "--rate", paramLabel = "N", defaultValue = "0",
      description = "Requests a second of all callers together; latencies count from when each should have begun. "
          + "Default: each caller sends the next request when it has the answer.")
  double rate;
  @Option(names = "--overload",
      description = "Count the produces that are refused with 429 or 503 and Retry-After, or in part with 50302, and "
          + "send the next. Default: they end the run, like any failure.")
  boolean overload;
  @Option(names = "--drain", paramLabel = "N", defaultValue = "500000",
      description = "Records that are read back at the end, 0 for none (default: ${DEFAULT-VALUE}).")
  public long drain;
  @Option(names = "--warmup", paramLabel = "SECONDS", defaultValue = "60",
      description = "Load before anything is measured (default: ${DEFAULT-VALUE}).")
  int warmupSeconds;
  @Option(names = "--seconds", paramLabel = "SECONDS", defaultValue = "10",
      description = "How long each row takes (default: ${DEFAULT-VALUE}).")
  double seconds;
  @Option(names = "--repeat", paramLabel = "N", defaultValue = "3",
      description = "How often all rows are run (default: ${DEFAULT-VALUE}).")
  int repetitions;
  @Option(names = "--value-bytes", paramLabel = "N", defaultValue = "100",
      description = "Size of a value (default: ${DEFAULT-VALUE}).")
  public int valueBytes;
  @Option(names = "--format", defaultValue = "json",
      description = "How records are embedded in requests: ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}).")
  RecordFormat format = RecordFormat.JSON;
  @Option(names = "--partitions", paramLabel = "N", defaultValue = "6",
      description = "Partitions of the topic (default: ${DEFAULT-VALUE}).")
  public int partitions;
  @Option(names = "--replicas", paramLabel = "N", defaultValue = "3",
      description = "Replicas of each partition (default: ${DEFAULT-VALUE}).")
  public int replicas;
  @Option(names = "--topic", paramLabel = "TOPIC", defaultValue = "",
      description = "Write to this topic, which exists, and drain nothing. Default: topics of its own, which it "
          + "deletes.")
  String topic = "";
  @Option(names = "--seed", paramLabel = "N", defaultValue = "1",
      description = "Seed of keys and values (default: ${DEFAULT-VALUE}).")
  public long seed;
  @Option(names = "--note", split = ",", paramLabel = "NAME=VALUE", description = "Further lines for the report.")
  Map<String, String> notes = new LinkedHashMap<>();
  @Option(names = "--json", paramLabel = "FILE", description = "Also write the report there as JSON.")
  @Nullable
  Path jsonFile;
  @Option(names = "--beside", paramLabel = "FILE",
      description = "Show the figures of that earlier report (--json) as well, and how many times as fast this run is.")
  @Nullable
  Path beside;

  /** A produce row. */
  record Shape(int records, int callers) {}

  List<Shape> shapes() {
    if (records.isEmpty() && connections.isEmpty())
      return List.of(new Shape(1, 1), new Shape(1, 16), new Shape(1, 64), new Shape(100, 4), new Shape(100, 16));
    List<Shape> shapes = new ArrayList<>();
    for (int size : records.isEmpty() ? USUAL_RECORDS : records) {
      for (int callers : connections.isEmpty() ? USUAL_CALLERS : connections) {
        shapes.add(new Shape(size, callers));
      }
    }
    return shapes;
  }

  /** Refuses numbers that make no sense, before anything is started. */
  public void check() {
    for (Shape shape : shapes()) {
      atLeast("--records", shape.records(), 1);
      atLeast("--connections", shape.callers(), 1);
    }
    atLeast("--repeat", repetitions, 1);
    atLeast("--warmup", warmupSeconds, 0);
    atLeast("--value-bytes", valueBytes, 1);
    atLeast("--partitions", partitions, 1);
    atLeast("--replicas", replicas, 1);
    atLeast("--drain", drain, 0);
    if (!(seconds > 0 && seconds < 1e6))
      throw new IllegalArgumentException("--seconds must be more than 0, not " + seconds);
    if (!(rate >= 0 && rate < 1e9))
      throw new IllegalArgumentException("--rate must be a number of requests a second, not " + rate);
  }

  private static void atLeast(String option, long value, int least) {
    if (value < least)
      throw new IllegalArgumentException(option + " must be at least " + least + ", not " + value);
  }

  /** The lines of the report that tell what was run. */
  Map<String, String> described() {
    Map<String, String> lines = new LinkedHashMap<>();
    lines.put("topic", topic.isEmpty() ? partitions + " partitions, " + replicas + " replicas" : topic);
    lines.put("values", valueBytes + " bytes, keyed");
    lines.put("requests",
        (rate == 0 ? "each caller waits for its answer" : String.format(Locale.ROOT, "%.0f a second", rate))
            + ", acks=all");
    lines.put("run", warmupSeconds + " s of warm-up, then " + repetitions + " × "
        + Double.toString(seconds).replaceFirst("\\.0$", "") + " s for each row");
    lines.putAll(notes);
    return lines;
  }
}
