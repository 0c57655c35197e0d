package io.ottla.benchmarks.degraded;

import io.ottla.benchmarks.degraded.ImpairedCluster.Fault;
import io.ottla.benchmarks.degraded.ImpairedCluster.Result;
import io.ottla.benchmarks.harness.Lab;
import io.ottla.benchmarks.report.Samples;
import io.ottla.benchmarks.report.Table;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;

/** The produce latency while one broker has a fault and no operator acts. Both systems run at the same time. */
public final class DegradedBrokers {
  private DegradedBrokers() {
  }

  public static Table measure(Lab lab) throws Exception {
    int before = lab.options().smoke() ? 1 : 10;
    int during = 4 * before;
    Table table = new Table("Fault of one broker", "Verdict (s)", "Ottla, Java producer", "Ottla, HTTP",
        "Kafka, Java producer");
    LatencyPlot plot = new LatencyPlot(before, during, List.of("Kafka", "Ottla, HTTP", "Ottla, Java producer"));
    lab.stopClusters();
    try (ImpairedCluster ottla = new ImpairedCluster(lab.newOttla(Map.of()), lab.newDirectory("conditions"));
        ImpairedCluster kafka =
            new ImpairedCluster(lab.newRival(Lab.LARGE_HEAP, List.of()), lab.newDirectory("conditions"))) {
      for (Fault fault : List.of(Fault.SLOW_FLUSHES, Fault.SLOW_LINK, Fault.PAUSES)) { // warms up each HTTP gateway
        runBoth(ottla, kafka, fault, (int) Math.max(1, lab.options().warmup() / 3), 0);
      }
      for (Fault fault : Fault.values()) {
        System.err.println(fault.title);
        List<Result> results = runBoth(ottla, kafka, fault, before, during);
        Result own = results.getFirst();
        LatencySeries other = results.getLast().java();
        Function<LatencySeries, String> cell = series -> format(series.p95(0, before)) + " → "
            + format(series.p95(before + during / 2, before + during));
        table.row(fault.title, format(own.verdictSeconds()), cell.apply(own.java()), cell.apply(own.http()),
            cell.apply(other));
        plot.add(fault.title, List.of(other, own.http(), own.java()));
      }
    }
    lab.stopClusters();
    return table.withPlot(plot.svg());
  }

  private static List<Result> runBoth(ImpairedCluster ottla, ImpairedCluster kafka, Fault fault, int before, int during)
      throws Exception {
    try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
      Future<Result> other = thread.submit(() -> kafka.run(fault, before, during));
      List<Result> results = List.of(ottla.run(fault, before, during), other.get());
      ottla.recover();
      kafka.recover();
      return results;
    }
  }

  private static String format(double value) {
    return Double.isFinite(value) ? Samples.format(value) : "never";
  }
}
