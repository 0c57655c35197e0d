package io.ottla.broker.stats;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.ottla.common.wire.replica.TrafficReport;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The traffic of several brokers as rates per second and latency percentiles. A null value is unknown.
 *
 * @param end the end of the last step, in milliseconds since the epoch
 * @param missing the brokers whose traffic is not included
 */
public record TrafficSum(long stepMs, long end, Series series, Rates current, List<Integer> missing) {
  public record Series(List<@Nullable Double> recordsIn, List<@Nullable Double> bytesIn,
      List<@Nullable Double> bytesOut,
      @JsonProperty("produce_p50_ms") List<@Nullable Double> produceP50Ms,
      @JsonProperty("produce_p99_ms") List<@Nullable Double> produceP99Ms) {}

  public record Rates(@Nullable Double recordsIn, @Nullable Double bytesIn, @Nullable Double bytesOut) {}

  /** Adds up reports of the hour before {@code end}. Percentiles come from the sum of the brokers' histograms. */
  public static TrafficSum of(long end, List<TrafficReport> reports, List<Integer> missing) {
    Series series =
        new Series(new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    for (int index = 0; index < TrafficHistory.STEPS; index++) {
      List<TrafficReport.@Nullable Step> steps = new ArrayList<>();
      SortedMap<Integer, Long> latencies = new TreeMap<>();
      for (TrafficReport report : reports) {
        TrafficReport.Step step = report.steps().get(index);
        steps.add(step);
        if (step != null) {
          step.latencies().forEach((bucket, count) -> latencies.merge(bucket, count, Long::sum));
        }
      }
      Rates rates = rates(steps, TrafficHistory.STEP_MS / 1_000.0);
      series.recordsIn().add(rates.recordsIn());
      series.bytesIn().add(rates.bytesIn());
      series.bytesOut().add(rates.bytesOut());
      series.produceP50Ms().add(rounded(LatencyBuckets.quantileMs(latencies, 0.5)));
      series.produceP99Ms().add(rounded(LatencyBuckets.quantileMs(latencies, 0.99)));
    }
    List<TrafficReport.@Nullable Step> recent = new ArrayList<>();
    reports.forEach(report -> recent.add(report.recent()));
    return new TrafficSum(TrafficHistory.STEP_MS, end, series, rates(recent, TrafficHistory.RECENT_SECONDS), missing);
  }

  /**
   * If a broker has not recorded a step, the traffic of the others is still shown, so that one restart does not erase
   * the cluster's history. If the others had no traffic, the step is unknown rather than 0.
   */
  private static Rates rates(List<TrafficReport.@Nullable Step> steps, double seconds) {
    long recordsIn = 0;
    long bytesIn = 0;
    long bytesOut = 0;
    boolean complete = !steps.isEmpty();
    for (TrafficReport.Step step : steps) {
      if (step == null) {
        complete = false;
      } else {
        recordsIn += step.recordsIn();
        bytesIn += step.bytesIn();
        bytesOut += step.bytesOut();
      }
    }
    return complete || bytesIn + bytesOut > 0
        ? new Rates(recordsIn / seconds, bytesIn / seconds, bytesOut / seconds)
        : new Rates(null, null, null);
  }

  private static @Nullable Double rounded(@Nullable Double ms) {
    return ms == null ? null : Math.rint(ms * 1_000) / 1_000;
  }
}
