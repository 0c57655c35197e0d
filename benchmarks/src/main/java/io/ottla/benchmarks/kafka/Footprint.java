package io.ottla.benchmarks.kafka;

import io.ottla.benchmarks.cluster.Cluster;
import io.ottla.benchmarks.cluster.Wait;
import io.ottla.benchmarks.harness.Lab;
import io.ottla.benchmarks.harness.Rounds;
import io.ottla.benchmarks.harness.Trial;
import io.ottla.benchmarks.report.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The start-up time and the idle cost of new clusters. Kafka's heap starts small here, as Ottla's does. */
public final class Footprint {
  private static final List<String> KAFKA_HEAP = List.of("-Xmx512m", "-Xms32m");

  private record Usage(double cpuPercent, double residentMib) {}

  private Footprint() {
  }

  public static Table start(Lab lab) throws Exception {
    lab.stopClusters();
    Rounds<Double> seconds = lab.alternate("Start", 0,
        List.of(_ -> startAndStop(lab, lab.newOttla(Map.of())),
            _ -> startAndStop(lab, lab.newRival(KAFKA_HEAP, List.of()))));
    return Table.besideKafka().compare("Start of six nodes (s)", seconds.lowerIsBetter(Double::doubleValue));
  }

  private static double startAndStop(Lab lab, Cluster cluster) throws Exception {
    double seconds = cluster.start();
    lab.stopClusters();
    return seconds;
  }

  public static Table idle(Lab lab) throws Exception {
    lab.stopClusters();
    List<Trial<Usage>> sides = new ArrayList<>();
    for (Cluster cluster : List.of(lab.newOttla(Map.of()), lab.newRival(KAFKA_HEAP, List.of()))) {
      cluster.start();
      // A sample lasts twice the usual time, because the kernel counts CPU time in ticks of 10 ms.
      sides.add(seconds -> new Usage(cluster.cpuPercent(2 * seconds), cluster.residentMib()));
    }
    Wait.seconds(lab.options().warmup() * 0.75); // JIT compilation continues for a while after the start.
    Rounds<Usage> usage = lab.alternate("Idle", 0, sides);
    lab.stopClusters();
    return Table.besideKafka().compare("Idle CPU usage (% of one core)", usage.lowerIsBetter(Usage::cpuPercent))
        .compare("Idle resident memory (MiB)", usage.lowerIsBetter(Usage::residentMib));
  }
}
