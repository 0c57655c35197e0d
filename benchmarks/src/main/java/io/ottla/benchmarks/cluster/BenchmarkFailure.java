package io.ottla.benchmarks.cluster;

/** Thrown when a measurement is invalid because a request failed or the cluster did not respond as expected. */
public final class BenchmarkFailure extends RuntimeException {
  private static final long serialVersionUID = 1;

  public BenchmarkFailure(String message) {
    super(message);
  }

  public BenchmarkFailure(String message, Throwable cause) {
    super(message, cause);
  }
}
