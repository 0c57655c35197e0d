package io.ottla.cli.bench;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that define a benchmark's workloads, independent of the system that is measured. */
public final class BenchOptions {
  private static final List<Integer> DEFAULT_CLIENTS = List.of(1, 16, 64);
  private static final List<Integer> DEFAULT_RECORDS = List.of(1, 100);

  @Option(names = "--records", split = ",", paramLabel = "N",
      description = "Records per produce request. Each value is combined with each value of --connections. If neither "
          + "option is set: 1 record on 1, 16 and 64 connections, and 100 records on 4 and 16.")
  List<Integer> records = List.of();
  @Option(names = "--connections", split = ",", paramLabel = "N", description = "Number of concurrent clients.")
  List<Integer> connections = List.of();
  @Option(names = "--rate", paramLabel = "N", defaultValue = "0",
      description = "Total requests per second. Latency is measured from each request's scheduled start. Default: "
          + "each client sends its next request as soon as it has a response.")
  double rate;
  @Option(names = "--overload",
      description = "Count produce requests that are rejected with 429 or 503 and Retry-After, or partly with error "
          + "50302, and continue. By default, they end the run.")
  boolean overload;
  @Option(names = "--idempotent", description = "Send a unique Idempotency-Key with every produce request.")
  public boolean idempotent;
  @Option(names = "--drain", paramLabel = "N", defaultValue = "500000",
      description = "Records to consume at the end, or 0 for none (default: ${DEFAULT-VALUE}).")
  public long drain;
  @Option(names = "--warmup", paramLabel = "SECONDS", defaultValue = "60",
      description = "Duration of the warm-up (default: ${DEFAULT-VALUE}).")
  int warmupSeconds;
  @Option(names = "--seconds", paramLabel = "SECONDS", defaultValue = "10",
      description = "Duration of each workload (default: ${DEFAULT-VALUE}).")
  double seconds;
  @Option(names = "--repeat", paramLabel = "N", defaultValue = "3",
      description = "Number of runs of each workload (default: ${DEFAULT-VALUE}).")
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
      description = "Produce to this existing topic and do not consume. Default: temporary topics.")
  String topic = "";
  @Option(names = "--seed", paramLabel = "N", defaultValue = "1",
      description = "Random seed for keys and values (default: ${DEFAULT-VALUE}).")
  public long seed;
  @Option(names = "--note", split = ",", paramLabel = "NAME=VALUE", description = "Additional lines for the report.")
  Map<String, String> notes = new LinkedHashMap<>();
  @Option(names = "--json", paramLabel = "FILE", description = "Also write the report to this file as JSON.")
  @Nullable
  Path jsonFile;
  @Option(names = "--beside", paramLabel = "FILE",
      description = "Compare with an earlier report (see --json): show its results and the speedup.")
  @Nullable
  Path baselineFile;

  /** A produce workload: the records per request, the size of their values, and the number of concurrent clients. */
  public record Shape(int records, int valueBytes, int clients) {}

  List<Shape> shapes() {
    List<Shape> shapes = new ArrayList<>();
    if (records.isEmpty() && connections.isEmpty()) {
      DEFAULT_CLIENTS.forEach(clients -> shapes.add(new Shape(1, valueBytes, clients)));
      shapes.addAll(List.of(new Shape(100, valueBytes, 4), new Shape(100, valueBytes, 16)));
      return shapes;
    }
    for (int size : records.isEmpty() ? DEFAULT_RECORDS : records) {
      for (int clients : connections.isEmpty() ? DEFAULT_CLIENTS : connections) {
        shapes.add(new Shape(size, valueBytes, clients));
      }
    }
    return shapes;
  }

  /** Validates the numeric options. Call this method before any server is started. */
  public void check() {
    for (Shape shape : shapes()) {
      atLeast("--records", shape.records(), 1);
      atLeast("--connections", shape.clients(), 1);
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
      throw new IllegalArgumentException("--rate must be a number of requests per second, not " + rate);
  }

  private static void atLeast(String option, long value, int least) {
    if (value < least)
      throw new IllegalArgumentException(option + " must be at least " + least + ", not " + value);
  }

  Map<String, String> described() {
    Map<String, String> lines = new LinkedHashMap<>();
    lines.put("topic", topic.isEmpty() ? partitions + " partitions, " + replicas + " replicas" : topic);
    lines.put("values", valueBytes + " bytes, keyed");
    lines.put("requests",
        (rate == 0 ? "each caller waits for its answer" : String.format(Locale.ROOT, "%.0f a second", rate))
            + ", acks=all" + (idempotent ? ", each with an idempotency key" : ""));
    lines.put("run", warmupSeconds + " s of warm-up, then " + repetitions + " × "
        + Double.toString(seconds).replaceFirst("\\.0$", "") + " s for each row");
    lines.putAll(notes);
    return lines;
  }
}
