package io.ottla.cli.bench;

/** The system that a benchmark measures by producing and consuming records. The first failure ends the run. */
public interface BenchTarget {
  /**
   * Sends produce requests from concurrent clients until the schedule ends. Each request waits for the
   * acknowledgment of all in-sync replicas.
   */
  Measured produce(BenchOptions.Shape shape, Schedule schedule);

  /**
   * Produces approximately the given number of records to the topic that {@link #drain} consumes.
   *
   * @return the number of records in that topic, or 0 if the target has no topic to consume
   */
  long fill(long records);

  /** Consumes all records of the topic that {@link #fill} has filled. */
  Measured drain(ReadFormat format);

  default boolean supports(ReadFormat format) {
    return true;
  }
}
