package io.ottla.cli.bench;

/** What is measured: something that takes records and gives them back. The first failure ends the run. */
public interface BenchTarget {
  /**
   * So many callers send requests of so many records and wait for the answers of all in-sync replicas, until the
   * schedule ends.
   */
  Measured produce(int records, int callers, Schedule schedule);

  /**
   * Writes about so many records to the topic that is drained and returns how many there are now; 0 where nothing can
   * be drained.
   */
  long fill(long records);

  /** Reads that topic from its start to its end. */
  Measured drain(ReadFormat format);

  /** Whether records can be read so. */
  default boolean gives(ReadFormat format) {
    return true;
  }
}
