package io.ottla.cli.bench;

import org.HdrHistogram.Histogram;

/**
 * What one run of one row gave.
 *
 * @param requests completed requests, all of them successful
 * @param records records in them
 * @param refused further requests that an overloaded server told to come back later
 * @param nanos wall time
 */
public record Measured(long requests, long records, long refused, long nanos, Histogram latencies) {
  private static final double NANOS = 1e9;

  /** A run in which nothing was refused. */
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
