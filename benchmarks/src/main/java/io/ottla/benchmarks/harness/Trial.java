package io.ottla.benchmarks.harness;

/** One side of a comparison, which can run repeatedly. A run fails unless its results are verified. */
public interface Trial<T> {
  /** @param seconds the duration of the load, unless the trial has a fixed amount of work */
  T run(double seconds) throws Exception;
}
