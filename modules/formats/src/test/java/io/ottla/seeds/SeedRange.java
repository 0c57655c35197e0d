package io.ottla.seeds;

import java.util.OptionalLong;
import java.util.Properties;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.LongStream;

/**
 * The seeds that a test tagged {@code simulation} runs: {@code ottla.sim.seeds} seeds from {@code ottla.sim.firstSeed},
 * or only {@code ottla.sim.seed}. If {@code ottla.sim.freshSeed} is set, fresh seeds that start at its value replace
 * the second half of these fixed seeds.
 *
 * @param end the first seed after the range, before any seeds are replaced
 */
public record SeedRange(long first, long end, Kind kind, OptionalLong freshSeed) {
  private static final int DEFAULT_SEEDS = 10;
  private static final int MIN_LARGE_SEEDS = 100;

  /** Classifies the configured range. Scaling does not change the kind. */
  public enum Kind {
    /** One seed, which is neither scaled nor replaced. */
    REPLAY,
    /** A few arbitrary seeds, which can miss any event. */
    SMALL,
    /** A small range that starts with the default seeds. Coverage is checked on the half that is never replaced. */
    DEFAULT,
    /** Enough seeds for rare events. Coverage is checked on all fixed seeds. */
    LARGE
  }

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
      return new SeedRange(seed, seed + 1, Kind.REPLAY, OptionalLong.empty());
    }
    long first = Long.parseLong(properties.getProperty("ottla.sim.firstSeed", "0"));
    long count = Long.parseLong(properties.getProperty("ottla.sim.seeds", Integer.toString(DEFAULT_SEEDS)));
    String fresh = properties.getProperty("ottla.sim.freshSeed");
    return new SeedRange(first, first + count, kindOf(first, count),
        fresh == null ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(fresh)));
  }

  private static Kind kindOf(long first, long count) {
    if (count >= MIN_LARGE_SEEDS) {
      return Kind.LARGE;
    }
    return first == 0 && count >= DEFAULT_SEEDS ? Kind.DEFAULT : Kind.SMALL;
  }

  public boolean isReplay() {
    return kind == Kind.REPLAY;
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
    return isReplay() ? this : new SeedRange(newFirst, newEnd, kind, freshSeed);
  }

  public int count() {
    return Math.toIntExact(stream().count());
  }

  /** Returns the fixed seeds, and then the fresh seeds. A range of one seed keeps that seed and adds a fresh seed. */
  public LongStream stream() {
    return LongStream.concat(LongStream.range(first, fixedEnd()), freshSeeds());
  }

  private long middle() {
    return first + Math.ceilDiv(end - first, 2);
  }

  private long fixedEnd() {
    return freshSeed.isPresent() ? middle() : end;
  }

  private LongStream freshSeeds() {
    if (freshSeed.isEmpty()) {
      return LongStream.empty();
    }
    long count = Math.max(1, end - middle());
    long requested = freshSeed.getAsLong();
    boolean overlapsFixedSeeds = requested < middle() && requested + count > first;
    long start = overlapsFixedSeeds ? middle() : requested;
    return LongStream.range(start, start + count);
  }

  /** Runs the seeds in order, up to the first failure. */
  public void forEach(Simulation simulation) {
    stream().forEach(seed -> run(seed, simulation));
  }

  /**
   * Also calls {@code coverage}, which asserts how often events have occurred, with the number of seeds run so far. The
   * call precedes the fresh seeds, so it cannot fail by chance.
   */
  public void forEach(Simulation simulation, IntConsumer coverage) {
    forEachPart(part -> part.forEach(seed -> run(seed, simulation)), coverage);
  }

  /** Like {@link #forEach(Simulation, IntConsumer)}, for a test that runs several seeds concurrently. */
  public void forEachPart(Consumer<LongStream> runner, IntConsumer coverage) {
    long coveredEnd = switch (kind) {
      case REPLAY, SMALL -> first;
      case DEFAULT -> middle();
      case LARGE -> fixedEnd();
    };
    if (coveredEnd > first) {
      runner.accept(LongStream.range(first, coveredEnd));
      try {
        coverage.accept(Math.toIntExact(coveredEnd - first));
      } catch (AssertionError e) {
        throw new AssertionError("the coverage of seeds " + first + " to " + (coveredEnd - 1) + " is too low\n" + e, e);
      }
    }
    runner.accept(LongStream.concat(LongStream.range(coveredEnd, fixedEnd()), freshSeeds()));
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
