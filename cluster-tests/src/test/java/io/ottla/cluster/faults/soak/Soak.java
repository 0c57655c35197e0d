package io.ottla.cluster.faults.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.faults.CheckedRun;
import io.ottla.cluster.faults.Fault;
import io.ottla.cluster.faults.FaultInjector;
import io.ottla.cluster.history.History;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The scenario of a soak run. The first half injects every kind of fault. A restart would hide a leak, so the second
 * half injects only the faults that leave the nodes running, and no resource may keep growing in it.
 */
public final class Soak {
  private static final int SAMPLES = 120;
  private static final Duration MIN_SAMPLE_INTERVAL = Duration.ofSeconds(30);

  private final Path directory;
  private final History history;
  private final Timeline timeline = new Timeline();
  private @Nullable ResourceSampler sampler;
  private double steadyFrom = Double.MAX_VALUE;

  /** @param directory the cluster's directory, which receives the report */
  public Soak(Path directory, History history) {
    this.directory = directory;
    this.history = history;
  }

  public void run(CheckedRun run) {
    double half = run.options().minutes / 2;
    long intervalMs = Math.max(MIN_SAMPLE_INTERVAL.toMillis(), Math.round(run.options().minutes * 60_000 / SAMPLES));
    try (ResourceSampler started = new ResourceSampler(run.cluster(), timeline, intervalMs)) {
      sampler = started;
      FaultInjector injector = new FaultInjector(run);
      injector.run(half, _ -> true);
      run.awaitHealthy();
      run.awaitProgress();
      steadyFrom = timeline.now();
      CheckedRun.log("from now on, the nodes keep running");
      injector.run(half, Fault::keepsProcesses);
    }
  }

  /** Fails if a resource has kept growing, or if a warning has no injected cause. The history must be complete. */
  public void check() throws IOException {
    assertThat(sampler).isNotNull();
    List<String> problems = new ArrayList<>(Growth.of(sampler.samples(), steadyFrom));
    problems.addAll(warnings().unexplained());
    assertThat(problems).as("growing resources and unexplained warnings; see %s", directory.resolve("report"))
        .isEmpty();
  }

  private LogWarnings warnings() throws IOException {
    LogWarnings warnings = new LogWarnings(timeline.faults(history));
    try (Stream<Path> files = Files.list(directory.resolve("logs"))) {
      for (Path file : files.filter(one -> one.toString().endsWith(".log")).sorted().toList()) {
        try (Stream<String> lines = Files.lines(file)) {
          lines.forEach(line -> warnings.add(file.getFileName().toString(), line));
        }
      }
    }
    return warnings;
  }

  /** Writes what was measured, also after a failure. Does nothing if the scenario has not started. */
  public void writeReport() throws IOException {
    if (sampler == null) {
      return;
    }
    Path report = Files.createDirectories(directory.resolve("report"));
    List<Sample> samples = new ArrayList<>(ProduceLatency.of(history, timeline, sampler.intervalMs()));
    samples.addAll(sampler.samples());
    Files.write(report.resolve("samples.csv"),
        Stream.concat(Stream.of(Sample.CSV_HEADER), samples.stream().map(Sample::csv)).toList());
    Files.writeString(report.resolve("soak.svg"), SoakPlot.svg(samples, steadyFrom));
    Files.write(report.resolve("classes.txt"), sampler.grownClasses());
    Files.write(report.resolve("warnings.txt"), warnings().summary());
    CheckedRun.log("the report is in " + report);
  }
}
