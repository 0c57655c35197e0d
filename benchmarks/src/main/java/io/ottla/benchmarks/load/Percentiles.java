package io.ottla.benchmarks.load;

import org.HdrHistogram.Histogram;

/** The median and the 99th percentile of latencies, in milliseconds. */
public record Percentiles(double p50, double p99) {
  public static Percentiles of(Histogram nanos) {
    return new Percentiles(nanos.getValueAtPercentile(50) / 1e6, nanos.getValueAtPercentile(99) / 1e6);
  }
}
