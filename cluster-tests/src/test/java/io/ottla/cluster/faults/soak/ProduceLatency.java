package io.ottla.cluster.faults.soak;

import io.ottla.cluster.history.Event;
import io.ottla.cluster.history.History;
import io.ottla.cluster.history.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.DoubleStream;

/** Derives the latency of both protocols from a history. It includes the time in which a Kafka producer retries. */
final class ProduceLatency {
  private static final List<Integer> PERCENTILES = List.of(50, 99);

  private ProduceLatency() {
  }

  static List<Sample> of(History history, Timeline timeline, long intervalMs) {
    double minutes = intervalMs / 60e3;
    Map<String, Map<Integer, DoubleStream.Builder>> latencies = new TreeMap<>();
    history.forEach(event -> {
      if (event instanceof Event.Produce produce && produce.outcome() == Outcome.OK) {
        latencies.computeIfAbsent(produce.broker() == Event.NOWHERE ? "Kafka" : "HTTP", _ -> new TreeMap<>())
            .computeIfAbsent((int) (timeline.minute(produce.start()) / minutes), _ -> DoubleStream.builder())
            .add((produce.end() - produce.start()) / 1e6);
      }
    });
    List<Sample> samples = new ArrayList<>();
    latencies.forEach((protocol, intervals) -> intervals.forEach((interval, values) -> {
      double[] sorted = values.build().sorted().toArray();
      PERCENTILES.forEach(percentile -> samples.add(new Sample((interval + 0.5) * minutes, Sample.Measure.LATENCY,
          protocol + " p" + percentile, sorted[sorted.length * percentile / 100])));
    }));
    return samples;
  }
}
