package io.ottla.benchmarks.features;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ottla.benchmarks.cluster.BenchmarkFailure;
import io.ottla.benchmarks.cluster.HttpConnection;
import io.ottla.benchmarks.cluster.OttlaCluster;
import io.ottla.benchmarks.cluster.Processes;
import io.ottla.benchmarks.cluster.Rate;
import io.ottla.benchmarks.cluster.Topic;
import io.ottla.benchmarks.harness.Lab;
import io.ottla.benchmarks.harness.Rounds;
import io.ottla.benchmarks.load.HttpLoad;
import io.ottla.benchmarks.load.Percentiles;
import io.ottla.benchmarks.report.Samples;
import io.ottla.benchmarks.report.Table;
import io.ottla.cli.bench.BenchOptions.Shape;
import io.ottla.cli.bench.HttpTarget;
import io.ottla.cli.local.ClusterSpec;
import io.ottla.cli.local.NodeSpec;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.HdrHistogram.Histogram;

/** The cost of many idle live tails on one node, and the latency of an active tail beside them. */
public final class Tails {
  /** A broker with 20,000 file descriptors accepts this number. */
  private static final int TAILS = 3_500;
  /** The waits of all tails end together every 30 s, so the sample covers three whole periods. */
  private static final int CPU_SAMPLE_SECONDS = 90;
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final Shape SHAPE = new Shape(1, 100, 16);
  static final String CAUGHT_UP = "\"caught_up\":true";

  private final Lab lab;
  private final OttlaCluster cluster;
  private final NodeSpec node;
  private final Table table = new Table("Idle tails", "Live heap (MiB)", "Idle CPU (% of one core)",
      "Produce requests/s", "From produce request to event, p50 / p99 (ms)");

  private Tails(Lab lab, OttlaCluster cluster) {
    this.lab = lab;
    this.cluster = cluster;
    this.node = cluster.spec().brokers().getFirst();
  }

  public static Table measure(Lab lab) throws Exception {
    lab.stopClusters();
    OttlaCluster cluster = lab.newOttla(ClusterSpec.combined(lab.options().basePort(), Map.of()), List.of("-Xmx1g"));
    cluster.start();
    Table table = new Tails(lab, cluster).measure(lab.options().size(TAILS));
    lab.stopClusters();
    return table;
  }

  private Table measure(int count) throws Exception {
    Topic idle = cluster.createTopic(3, Map.of());
    Topic busy = cluster.createTopic(1, Map.of());
    List<Socket> tails = new ArrayList<>();
    try (HttpTarget http = HttpLoad.target(cluster.urls(), "--topic", busy.name())) {
      addRow(0, 0.5, http, busy);
      while (tails.size() < count) {
        tails.add(open(node, idle.name(), ""));
        skipTo(CAUGHT_UP, tails.getLast());
      }
      addRow(count, 0, http, busy);
    } finally {
      for (Socket tail : tails) {
        tail.close();
      }
    }
    return table;
  }

  private void addRow(int tails, double warmupShare, HttpTarget http, Topic busy) throws Exception {
    Rounds<Rate> rounds = lab.alternate(tails + " idle tails", warmupShare,
        List.of(seconds -> HttpLoad.produce(http, busy, SHAPE, seconds)));
    lab.settle(5);
    double cpuPercent = cluster.cpuPercent(lab.options().size(CPU_SAMPLE_SECONDS));
    double heapMib = Processes.liveHeapMib(cluster.process(node.id()));
    String metrics = HttpConnection.once("GET", node.managementUrl() + "/actuator/prometheus", "", LIMIT).ok().text();
    if (!Pattern.compile("ottla_tails\\{.*kind=\"topic\".*} " + tails + "\\b").matcher(metrics).find()) {
      throw new BenchmarkFailure("The broker does not report " + tails + " open tails.");
    }
    if (tails == 0) {
      var _ = latency(); // Otherwise, only this row would measure cold code.
    }
    Percentiles latency = latency();
    table.row(String.format(Locale.ROOT, "%,d", tails), Samples.format(heapMib), Samples.format(cpuPercent),
        Samples.of(rounds.sides().getFirst(), Rate::perSecond).summary(),
        Samples.format(latency.p50()) + " / " + Samples.format(latency.p99()));
  }

  /** Opens a tail with HTTP/1.0, whose response has no chunk framing. */
  static Socket open(NodeSpec node, String topic, String query) throws IOException {
    Socket socket = new Socket(InetAddress.ofLiteral(NodeSpec.HOST), node.clientPort());
    socket.setSoTimeout((int) LIMIT.toMillis());
    socket.getOutputStream().write(("GET /topics/" + topic + "/records" + query
        + " HTTP/1.0\r\nAccept: text/event-stream\r\n\r\n").getBytes(UTF_8));
    return socket;
  }

  static BufferedReader skipTo(String text, Socket tail) throws IOException {
    BufferedReader lines = new BufferedReader(new InputStreamReader(tail.getInputStream(), UTF_8));
    skipTo(text, lines);
    return lines;
  }

  static void skipTo(String text, BufferedReader lines) throws IOException {
    String line;
    do {
      line = lines.readLine();
      if (line == null || line.contains("error_code")) {
        throw new BenchmarkFailure("a tail has ended: " + line);
      }
    } while (!line.contains(text));
  }

  /** Produces one record at a time, and waits for both its acknowledgement and its event. */
  private Percentiles latency() throws IOException {
    Histogram nanos = new Histogram(3);
    String topic = cluster.createTopic(1, Map.of()).name();
    try (Socket tail = open(node, topic, "");
        HttpConnection producer = new HttpConnection(cluster.urls().getFirst())) {
      BufferedReader lines = skipTo(CAUGHT_UP, tail);
      for (int i = 0; i < lab.options().size(2_000); i++) {
        long start = System.nanoTime();
        producer.request("POST", "/topics/" + topic + "/records", "[" + i + "]");
        skipTo("\"offset\":", lines);
        nanos.recordValue(System.nanoTime() - start);
      }
    }
    return Percentiles.of(nanos);
  }
}
