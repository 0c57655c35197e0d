package io.ottla.cli.bench;

/**
 * One row of the report.
 *
 * @param callers how many requests are under way at once
 */
public record Work(String name, int callers) {
  /** Produce requests of so many records. */
  public static Work produce(int records, int callers) {
    return new Work("produce, " + records + (records == 1 ? " record" : " records"), callers);
  }

  /** One reader of a whole topic. */
  public static Work drain(ReadFormat format) {
    return new Work("drain, " + format.word(), 1);
  }
}
