package io.ottla.cli.bench;

import org.HdrHistogram.Histogram;

/**
 * The result of one run of one workload.
 *
 * @param requests the number of requests that completed successfully
 * @param records the number of records in those requests
 * @param refused the number of additional requests that an overloaded server rejected as retriable
 * @param nanos the elapsed wall-clock time
 */
public record Measured(long requests, long records, long refused, long nanos, Histogram latencies) {
  private static final double NANOS = 1e9;

  public Measured(long requests, long records, long nanos, Histogram latencies) {
    this(requests, records, 0, nanos, latencies);
  }

  double refusedPerSecond() {
    return refused / seconds();
  }

  public double seconds() {
    return nanos / NANOS;
  }

  public double requestsPerSecond() {
    return requests / seconds();
  }

  public double recordsPerSecond() {
    return records / seconds();
  }
}
