package io.ottla.seeds;

import java.util.Properties;
import java.util.stream.LongStream;

/**
 * The seeds that a test tagged {@code simulation} runs: {@code ottla.sim.seeds} seeds from {@code ottla.sim.firstSeed},
 * or only {@code ottla.sim.seed}.
 *
 * @param end the first seed after the range
 * @param isReplay whether the range is the one seed to replay, which scaling does not change
 * @param checksCoverage whether the range is large enough for assertions on how often an event has occurred
 */
public record SeedRange(long first, long end, boolean isReplay, boolean checksCoverage) {
  private static final int MIN_SEEDS_FOR_COVERAGE = 100;

  /** Runs one seed. */
  public interface Simulation {
    void run(long seed) throws Exception;
  }

  public static SeedRange configured() {
    return from(System.getProperties());
  }

  static SeedRange from(Properties properties) {
    String replay = properties.getProperty("ottla.sim.seed");
    if (replay != null) {
      long seed = Long.parseLong(replay);
      return new SeedRange(seed, seed + 1, true, false);
    }
    long first = Long.parseLong(properties.getProperty("ottla.sim.firstSeed", "0"));
    long count = Long.parseLong(properties.getProperty("ottla.sim.seeds", "10"));
    return new SeedRange(first, first + count, false, count >= MIN_SEEDS_FOR_COVERAGE);
  }

  /** Scales the range up for a cheap test. Disjoint ranges remain disjoint. */
  public SeedRange times(int factor) {
    return scaledTo(first * factor, end * factor);
  }

  /** Scales the range down to at least one seed. Disjoint ranges of {@code divisor} or more seeds remain disjoint. */
  public SeedRange dividedBy(int divisor) {
    return scaledTo(first / divisor, Math.max(end / divisor, first / divisor + 1));
  }

  private SeedRange scaledTo(long newFirst, long newEnd) {
    return isReplay ? this : new SeedRange(newFirst, newEnd, false, checksCoverage);
  }

  public int count() {
    return Math.toIntExact(end - first);
  }

  public LongStream stream() {
    return LongStream.range(first, end);
  }

  /** Runs the seeds in order, up to the first failure. */
  public void forEach(Simulation simulation) {
    stream().forEach(seed -> run(seed, simulation));
  }

  /** Runs one seed, and adds the option that replays it to a failure. */
  public static void run(long seed, Simulation simulation) {
    try {
      simulation.run(seed);
    } catch (Exception | AssertionError e) {
      throw new AssertionError("seed " + seed + " failed; replay it with -Dottla.sim.seed=" + seed + "\n" + e, e);
    }
  }
}
