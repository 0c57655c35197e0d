package io.ottla.benchmarks;

import io.ottla.benchmarks.cluster.Processes;
import io.ottla.benchmarks.cluster.Wait;
import io.ottla.benchmarks.harness.Lab;
import io.ottla.benchmarks.harness.Options;
import io.ottla.benchmarks.report.Manual;
import io.ottla.benchmarks.report.Table;
import io.ottla.benchmarks.tiered.TieredStorage;
import io.ottla.cli.bench.Machine;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.springframework.util.FileSystemUtils;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The entry point: runs workloads one after the other, and writes the table of each when it is complete. */
@Command(name = "benchmarks/run", sortOptions = false, usageHelpWidth = 100,
    description = "Measure Ottla, beside Apache Kafka where Kafka has the feature, and write the results into "
        + "docs/reference/performance.md and the README's chart. The program needs Linux and an idle machine.")
public final class Benchmarks implements Callable<Integer> {
  @Spec
  private @Nullable CommandSpec spec;
  @Parameters(paramLabel = "WORKLOAD", description = "The workloads to run (default: all).")
  private List<String> names = List.of();
  @Mixin
  private Options options = new Options();
  @Option(names = "--print-only", description = "Print the tables, but write no documents.")
  private boolean printOnly;
  @Option(names = "--data-dir", paramLabel = "DIR",
      description = "The directory for the clusters, which should be on a real disk (default: .ottla).")
  private @Nullable Path parent;
  @Option(names = "--list", description = "List the workloads.")
  private boolean list;
  @Option(names = {"-h", "--help"}, usageHelp = true, description = "Show this help.")
  @SuppressWarnings("UnusedVariable") // Picocli reads it.
  private boolean help;

  private final Path root = Path.of(System.getProperty("ottla.root", "")).toAbsolutePath().normalize();
  private final List<String> failed = new CopyOnWriteArrayList<>();
  private volatile boolean exiting;

  public static void main(String[] arguments) {
    System.exit(new CommandLine(new Benchmarks()).execute(arguments));
  }

  @Override
  public Integer call() throws Exception {
    List<Workload> workloads = selected();
    if (list) {
      workloads.forEach(workload -> System.out.printf("%-17s %s%n", workload.name(), workload.description()));
      return 0;
    }
    Path data = Files.createTempDirectory(
        Files.createDirectories(parent == null ? root.resolve(".ottla") : parent.toAbsolutePath()), "bench-");
    Runtime.getRuntime().addShutdownHook(new Thread(() -> cleanUp(data)));
    boolean aot = System.getenv("OTTLA_NO_AOT") == null;
    if (aot && !options.usesOtherBuild()) {
      System.err.println("Creating the missing AOT caches");
      Processes.run(root.resolve("ottla").toString(), "train");
    }
    String origin = origin();
    Lab lab = new Lab(options, root, data);
    for (Workload workload : workloads) {
      run(workload, lab, (aot ? "" : "OTTLA_NO_AOT=1 ") + "benchmarks/run " + workload.name() + options.arguments(),
          origin);
    }
    lab.stopClusters();
    lab.printVerdicts();
    return failed.isEmpty() ? 0 : 1;
  }

  private List<Workload> selected() {
    CommandLine line = Objects.requireNonNull(spec).commandLine();
    options.problem().ifPresent(problem -> {
      throw new ParameterException(line, problem);
    });
    List<Workload> supported = Workload.ALL.stream().filter(workload -> workload.supports(options)).toList();
    for (String name : names) {
      if (Workload.ALL.stream().noneMatch(workload -> workload.name().equals(name))) {
        throw new ParameterException(line, "There is no workload " + name + ". --list shows the workloads.");
      }
      if (supported.stream().noneMatch(workload -> workload.name().equals(name))) {
        throw new ParameterException(line, "The workload " + name + " does not support these options. --only and "
            + "--flush-delays need a disk workload, and --baseline needs a comparison with Kafka.");
      }
    }
    return supported.stream().filter(workload -> names.isEmpty() || names.contains(workload.name())).toList();
  }

  private void run(Workload workload, Lab lab, String command, String origin) {
    if (exiting) {
      return;
    }
    if (names.isEmpty() && workload.name().startsWith("tiered") && !TieredStorage.isAvailable()) {
      System.err.println("Skipping " + workload.name() + ", because SeaweedFS (weed) is not on the PATH");
      return;
    }
    long start = System.nanoTime();
    try {
      Table table = workload.measurement().run(lab);
      String section = Manual.section(options.baseline().isPresent() ? table.besideBaseline() : table, command, origin);
      System.out.println("\n" + section);
      if (!printOnly && options.isPublishable()) {
        Manual manual = new Manual(root);
        manual.write(workload.name(),
            options.flushDelays().isEmpty() ? section : manual.merged(workload.name(), section));
        if (table.plot().isPresent()) {
          manual.writePlot(workload.name(), table.plot().get());
        }
      }
      System.err.printf(Locale.ROOT, "Finished %s in %.0f s%n", workload.name(), Wait.secondsSince(start));
    } catch (Exception e) {
      if (!exiting) {
        failed.add(workload.name());
        LoggerFactory.getLogger(Benchmarks.class).error("The workload {} failed", workload.name(), e);
        lab.stopClusters(); // Their state is unknown, so the next workload gets new clusters.
      }
    }
  }

  /** Describes the build and the machine. The documents that a run writes do not count as changes. */
  private String origin() throws Exception {
    String commit = "an unknown commit";
    if (Files.exists(root.resolve(".git"))) {
      List<String> status = new ArrayList<>(List.of("git", "-C", root.toString(), "status", "--porcelain", "--"));
      Manual.FILES.forEach(file -> status.add(":!" + file));
      commit = "commit " + Processes.run("git", "-C", root.toString(), "rev-parse", "--short=8", "HEAD")
          + (Processes.run(status.toArray(String[]::new)).isEmpty() ? "" : " with changes");
    }
    return commit + ", " + LocalDate.now(ZoneOffset.UTC) + ", " + Runtime.getRuntime().availableProcessors() + " × "
        + Machine.cpuModel();
  }

  /** Runs at every exit, including one by SIGINT or SIGTERM. */
  private void cleanUp(Path data) {
    exiting = true;
    Processes.killAll();
    if (failed.isEmpty()) {
      FileSystemUtils.deleteRecursively(data.toFile());
    } else {
      System.err.println("Failed: " + String.join(", ", failed) + ". The logs of the nodes are in " + data);
    }
  }
}
