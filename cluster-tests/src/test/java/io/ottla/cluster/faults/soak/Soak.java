package io.ottla.cluster.faults.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.faults.CheckedRun;
import io.ottla.cluster.faults.Fault;
import io.ottla.cluster.faults.FaultInjector;
import io.ottla.cluster.history.History;
import io.ottla.cluster.kit.ClusterHarness;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The scenario of a soak run. The first half injects every kind of fault. A restart would hide a leak, so the second
 * half injects only the faults that leave the nodes running, and no resource may keep growing in it.
 */
public final class Soak {
  /** The number is small, because each sample pauses the nodes for a full collection. */
  private static final int HEAP_SAMPLES = 40;
  /** On a smaller machine, the optimizing JIT compilers of the restarted nodes would leave the others no CPU time. */
  private static final int MIN_CORES_FOR_C2 = 8;
  private static final long MINUTE_MS = 60_000;

  private final Path directory;
  private final History history;
  private final Timeline timeline = new Timeline();
  private @Nullable ResourceSampler sampler;
  private double steadyFrom = Double.MAX_VALUE;
  private double minutes;

  /** @param directory the cluster's directory, which receives the report */
  public Soak(Path directory, History history) {
    this.directory = directory;
    this.history = history;
  }

  /** Replaces the fault run's limits, whose constant snapshots and ISR changes are too costly for 1,000 partitions. */
  public static void configure(ClusterHarness cluster) {
    cluster.asOttlaUpDoes().with("metadata.log.segment.bytes", "1048576")
        .with("metadata.log.max.record.bytes.between.snapshots", "2097152")
        .with("metadata.log.retained.entries", "1000").with("replica.lag.time.max.ms", "10000");
    if (Runtime.getRuntime().availableProcessors() < MIN_CORES_FOR_C2) {
      cluster.withFlag("-XX:TieredStopAtLevel=1");
    }
  }

  public void run(CheckedRun run) {
    minutes = run.options().minutes;
    shortenInternalSegments(run);
    double half = minutes / 2;
    long heapIntervalMs = Math.round(MINUTE_MS * Math.max(1, minutes / HEAP_SAMPLES));
    try (ResourceSampler started = new ResourceSampler(run, timeline, heapIntervalMs)) {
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

  /** With their default segments, the coordinators' logs would grow for hours before their first compaction. */
  private static void shortenInternalSegments(CheckedRun run) {
    // A coordinator creates its topic on first use, and the selected workloads may not use every coordinator.
    ClusterHarness cluster = run.cluster();
    for (String topic : cluster.api(cluster.brokers().getFirst()).internalTopics()) {
      CheckedRun.log("the segments of " + topic + " roll every minute");
      run.configureTopic(topic, "segment.ms", Long.toString(MINUTE_MS));
    }
  }

  /** Fails if a resource has kept growing, or if a warning has no injected cause. The history must be complete. */
  public void check() throws IOException {
    assertThat(sampler).isNotNull();
    List<String> problems = new ArrayList<>(warnings(sampler).unexplained());
    CheckedRun.log("this duration allows a check of the growth of " + Growth.checkedIn(minutes));
    problems.addAll(Growth.of(sampler.samples(), steadyFrom, minutes));
    assertThat(problems).as("growing resources and unexplained warnings; see %s", directory.resolve("report"))
        .isEmpty();
  }

  private LogWarnings warnings(ResourceSampler finished) throws IOException {
    LogWarnings warnings =
        new LogWarnings(Stream.concat(timeline.faults(history).stream(), finished.pauses().stream()).toList());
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
    List<Sample> samples = new ArrayList<>(ProduceLatency.of(history, timeline, MINUTE_MS));
    samples.addAll(sampler.samples());
    Files.write(report.resolve("samples.csv"),
        Stream.concat(Stream.of(Sample.CSV_HEADER), samples.stream().map(Sample::csv)).toList());
    Files.writeString(report.resolve("soak.svg"), SoakPlot.svg(samples, steadyFrom));
    Files.write(report.resolve("classes.txt"), sampler.grownClasses());
    Files.write(report.resolve("threads.txt"), sampler.threadNames());
    Files.write(report.resolve("warnings.txt"), warnings(sampler).summary());
    CheckedRun.log("the report is in " + report);
  }
}
