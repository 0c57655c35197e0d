package io.ottla.benchmarks.tails;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ottla.benchmarks.Api;
import io.ottla.benchmarks.BenchmarkFailure;
import io.ottla.benchmarks.Cluster;
import io.ottla.cli.local.ClusterSpec;
import io.ottla.cli.local.NodeSpec;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The {@code tails} benchmark. It measures one node before, with and after many idle tails, and the latency of a live
 * tail while the idle ones are open.
 */
@Command(name = "tails", mixinStandardHelpOptions = true,
    description = "Measure the cost of idle live tails, and the time from an acknowledgement to a tail's event.")
public final class TailsCommand implements Callable<Integer> {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final int PRODUCERS = 16;
  private static final int IDLE_PARTITIONS = 3;
  private static final double MIB = 1024 * 1024;
  private static final String RECORD = "{\"records\":[{\"value\":\"" + "x".repeat(100) + "\"}]}";

  @Option(names = "--root", required = true, paramLabel = "DIR",
      description = "The checkout whose packaged services are run.")
  private Path root = Path.of("");
  @Option(names = "--data-dir", required = true, paramLabel = "DIR",
      description = "Directory for the node's data and logs.")
  private Path dataDir = Path.of("");
  @Option(names = "--base-port", defaultValue = "28000",
      description = "First of the ports used (default: ${DEFAULT-VALUE}).")
  private int basePort;
  @Option(names = "--tails", defaultValue = "5000", description = "Idle tails (default: ${DEFAULT-VALUE}).")
  private int tails;
  @Option(names = "--seconds", defaultValue = "15",
      description = "Duration of each produce measurement in seconds (default: ${DEFAULT-VALUE}).")
  private int seconds;
  @Option(names = "--events", defaultValue = "2000",
      description = "Records whose latency is measured (default: ${DEFAULT-VALUE}).")
  private int events;
  @Option(names = "--heap", defaultValue = "1g",
      description = "The node's heap, which limits its tails (default: ${DEFAULT-VALUE}).")
  private String heap = "";

  private final Api api = new Api();

  @Override
  public Integer call() throws IOException {
    try (Cluster cluster = new Cluster(root, dataDir, ClusterSpec.combined(basePort, Map.of()),
        _ -> List.of("-Xmx" + heap))) {
      Runtime.getRuntime().addShutdownHook(new Thread(cluster::close));
      cluster.start(cluster.nodes(), LIMIT);
      NodeSpec node = cluster.brokers().getFirst();
      ProcessHandle process = cluster.process(node);
      api.createAndAwait(node.clientUrl(), "idle", IDLE_PARTITIONS, 1);
      api.createAndAwait(node.clientUrl(), "busy", 1, 1);
      var _ = produceRate(node, 2 * seconds); // JIT compilation

      System.out.println("| idle tails | platform threads | live heap, MiB | resident, MiB | idle CPU, percent "
          + "| produce requests/s |");
      System.out.println("|---|---|---|---|---|---|");
      measure(node, process, 0);
      List<Socket> idle = new ArrayList<>();
      for (int i = 0; i < tails; i++) {
        idle.add(open(node, "idle"));
        skipTo("\"caught_up\":true", idle.getLast());
      }
      measure(node, process, tails);
      String latencies = latencies(node);
      for (Socket socket : idle) {
        socket.close();
      }
      measure(node, process, 0);
      System.out.println();
      System.out.print(latencies);
    }
    return 0;
  }

  private void measure(NodeSpec node, ProcessHandle process, int expectedTails) throws IOException {
    awaitTails(node, expectedTails);
    double rate = produceRate(node, seconds);
    long cpuNanos = cpuNanos(process);
    long startNanos = System.nanoTime();
    Api.pause(seconds * 1_000L / 3);
    double cpu = 100.0 * (cpuNanos(process) - cpuNanos) / (System.nanoTime() - startNanos);
    String status = Files.readString(Path.of("/proc/" + process.pid() + "/status"));
    System.out.printf(Locale.ROOT, "| %d | %d | %.1f | %d | %.1f | %.0f |%n", expectedTails,
        number("Threads:\\s+(\\d+)", status), Cluster.liveHeapBytes(process) / MIB,
        number("VmRSS:\\s+(\\d+)", status) / 1024,
        cpu, rate);
    awaitTails(node, expectedTails);
  }

  private static long cpuNanos(ProcessHandle process) {
    return process.info().totalCpuDuration().orElseThrow().toNanos();
  }

  private void awaitTails(NodeSpec node, int expected) throws IOException {
    long deadline = System.nanoTime() + LIMIT.toNanos();
    while (number("ottla_tails\\{.*kind=\"topic\".*} (\\d+)",
        api.get(node.managementUrl() + "/actuator/prometheus", LIMIT).body()) != expected) {
      if (System.nanoTime() > deadline) {
        throw new BenchmarkFailure("the broker does not report " + expected + " open tails");
      }
      Api.pause(200);
    }
  }

  private static long number(String pattern, String text) {
    Matcher found = Pattern.compile(pattern).matcher(text);
    if (!found.find()) {
      throw new BenchmarkFailure("no match for " + pattern + " in " + text.substring(0, Math.min(200, text.length())));
    }
    return Long.parseLong(found.group(1));
  }

  private double produceRate(NodeSpec node, int forSeconds) {
    LongAdder requests = new LongAdder();
    long endNanos = System.nanoTime() + Duration.ofSeconds(forSeconds).toNanos();
    Stream.generate(() -> CompletableFuture.runAsync(() -> {
      while (System.nanoTime() < endNanos) {
        produce(node);
        requests.increment();
      }
    }, task -> new Thread(task).start())).limit(PRODUCERS).toList().forEach(CompletableFuture::join);
    return requests.doubleValue() / forSeconds;
  }

  private void produce(NodeSpec node) {
    try {
      Api.Response response = api.post(node.clientUrl() + "/topics/busy", "application/json", RECORD, LIMIT);
      if (response.status() != 200) {
        throw new BenchmarkFailure("producing: " + response);
      }
    } catch (IOException e) {
      throw new BenchmarkFailure("producing", e);
    }
  }

  /** Opens a tail with HTTP/1.0, whose response has no chunk framing. */
  private static Socket open(NodeSpec node, String topic) throws IOException {
    Socket socket = new Socket(InetAddress.ofLiteral(NodeSpec.HOST), node.clientPort());
    socket.setSoTimeout((int) LIMIT.toMillis());
    socket.getOutputStream()
        .write(("GET /topics/" + topic + "/records HTTP/1.0\r\nAccept: text/event-stream\r\n\r\n").getBytes(UTF_8));
    return socket;
  }

  private static BufferedReader skipTo(String text, Socket tail) throws IOException {
    BufferedReader lines = new BufferedReader(new InputStreamReader(tail.getInputStream(), UTF_8));
    skipTo(text, lines);
    return lines;
  }

  private static void skipTo(String text, BufferedReader lines) throws IOException {
    String line;
    do {
      line = lines.readLine();
      if (line == null || line.contains("error_code")) {
        throw new BenchmarkFailure("a tail has ended: " + line);
      }
    } while (!line.contains(text));
  }

  /** Produces one record at a time. The event can arrive before the acknowledgement, which gives a negative time. */
  private String latencies(NodeSpec node) throws IOException {
    long[] sent = new long[events];
    long[] acknowledged = new long[events];
    long[] received = new long[events];
    try (Socket tail = open(node, "busy")) {
      BufferedReader lines = skipTo("\"caught_up\":true", tail);
      CompletableFuture<Void> reader = CompletableFuture.runAsync(() -> {
        try {
          for (int i = 0; i < events; i++) {
            skipTo("\"offset\":", lines);
            received[i] = System.nanoTime();
          }
        } catch (IOException e) {
          throw new BenchmarkFailure("reading the tail", e);
        }
      }, task -> new Thread(task).start());
      for (int i = 0; i < events; i++) {
        sent[i] = System.nanoTime();
        produce(node);
        acknowledged[i] = System.nanoTime();
        Api.pause(2);
      }
      reader.join();
    }
    return "| time to the tail's event, ms | p50 | p99 |\n|---|---|---|\n"
        + row("from the acknowledgement", acknowledged, received) + row("from the produce request", sent, received);
  }

  private static String row(String name, long[] from, long[] to) {
    double[] ms = new double[from.length];
    Arrays.setAll(ms, i -> (to[i] - from[i]) / 1e6);
    Arrays.sort(ms);
    return String.format(Locale.ROOT, "| %s | %.2f | %.2f |%n", name, ms[ms.length / 2], ms[ms.length * 99 / 100]);
  }
}
