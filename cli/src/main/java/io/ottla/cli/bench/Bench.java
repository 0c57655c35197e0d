package io.ottla.cli.bench;

import io.ottla.cli.bench.BenchOptions.Shape;
import io.ottla.cli.bench.BenchReport.Work;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Runs a benchmark: warms up the target, then repeatedly measures each workload (one row of the report) in turn. */
public final class Bench {
  private static final double NANOS = 1e9;
  private static final int WARMUP_ROUND_SECONDS = 5;

  private final BenchOptions options;
  private final BenchTarget target;
  private final Consumer<String> progress;
  private final SequencedMap<Work, List<Measured>> rows = new LinkedHashMap<>();
  private long drained;
  private long nanos;
  private long cpuNanos;

  /**
   * @param progress receives a line for each measurement as soon as it completes
   */
  public Bench(BenchOptions options, BenchTarget target, Consumer<String> progress) {
    this.options = options;
    this.target = target;
    this.progress = progress;
  }

  /**
   * Runs the warm-up and all measurements, and returns the report.
   *
   * @param subject the name of the measured system in the report
   * @param setting additional report lines that describe the setup
   */
  public BenchReport run(String subject, Map<String, String> setting) {
    runInterleaved(List.of(this));
    return report(subject, setting);
  }

  /**
   * Warms up all benchmarks, then runs each workload on one benchmark after another. The order is reversed in every
   * second repetition, so that a drift in the machine's speed favours no benchmark. All benchmarks must have the same
   * options.
   */
  public static void runInterleaved(List<Bench> all) {
    all.forEach(Bench::warmUp);
    BenchOptions options = all.getFirst().options;
    for (int repetition = 0; repetition < options.repetitions; repetition++) {
      List<Bench> order = repetition % 2 == 0 ? all : all.reversed();
      for (Shape shape : options.shapes()) {
        order.forEach(bench -> bench.measure(bench.work(shape), () -> bench.produce(shape, options.seconds)));
      }
      for (ReadFormat format : ReadFormat.values()) {
        order.stream().filter(bench -> bench.drains(format))
            .forEach(bench -> bench.measure(Work.drain(format), () -> bench.drain(format)));
      }
    }
  }

  /** Names a workload. The name includes the value size if it differs from the size in the report's setup lines. */
  private Work work(Shape shape) {
    Work work = Work.produce(shape.records(), shape.clients());
    return shape.valueBytes() == options.valueBytes ? work
        : new Work(work.name() + " of " + shape.valueBytes() + " bytes", work.clients());
  }

  private void measure(Work work, Supplier<Measured> row) {
    long startedAt = System.nanoTime();
    Duration cpuBefore = cpuTime();
    Measured measured = row.get();
    cpuNanos += cpuTime().minus(cpuBefore).toNanos();
    nanos += System.nanoTime() - startedAt;
    keep(work, measured);
  }

  /** Returns the report of the measurements so far. The parameters are the same as for {@link #run}. */
  public BenchReport report(String subject, Map<String, String> setting) {
    Map<String, String> lines = new LinkedHashMap<>(setting);
    lines.putAll(options.described());
    lines.put("load generator", String.format(Locale.ROOT, "%.0f %% of one processor", 100.0 * cpuNanos / nanos));
    return new BenchReport(subject, lines, rows);
  }

  /** Cycles through the workloads for the warm-up period, so that the servers JIT-compile the measured code. */
  private void warmUp() {
    if (options.warmupSeconds > 0)
      progress.accept("warming up for " + options.warmupSeconds + " s");
    long deadline = System.nanoTime() + Duration.ofSeconds(options.warmupSeconds).toNanos();
    drained = options.drain == 0 ? 0 : target.fill(options.drain);
    List<Shape> shapes = options.shapes();
    for (int round = 0; System.nanoTime() < deadline; round++) {
      produce(shapes.get(round % shapes.size()), Math.min(WARMUP_ROUND_SECONDS, options.warmupSeconds));
      for (ReadFormat format : ReadFormat.values()) {
        if (drains(format))
          drain(format);
      }
    }
  }

  private boolean drains(ReadFormat format) {
    return drained > 0 && target.supports(format);
  }

  private Measured produce(Shape shape, double seconds) {
    Measured measured = target.produce(shape, Schedule.lasting((long) (seconds * NANOS), options.rate));
    if (measured.requests() == 0)
      throw new CommandFailure(ExitCode.FAILED, "nothing was produced");
    return measured;
  }

  private Measured drain(ReadFormat format) {
    Measured measured = target.drain(format);
    if (measured.records() != drained) {
      throw new CommandFailure(ExitCode.FAILED,
          drained + " records were acknowledged, but " + measured.records() + " were consumed");
    }
    return measured;
  }

  private void keep(Work work, Measured measured) {
    rows.computeIfAbsent(work, key -> new ArrayList<>()).add(measured);
    progress.accept(String.format(Locale.ROOT, "%s, %d at once: %,.0f records/s, p50 %.2f ms, p99 %.2f ms", work.name(),
        work.clients(), measured.recordsPerSecond(), measured.latencies().getValueAtPercentile(50) / 1e6,
        measured.latencies().getValueAtPercentile(99) / 1e6));
  }

  private static Duration cpuTime() {
    return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
  }
}
