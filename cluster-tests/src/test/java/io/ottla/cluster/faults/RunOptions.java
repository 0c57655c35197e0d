package io.ottla.cluster.faults;

import io.ottla.cluster.history.Terms;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.SeaweedFs;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The options of a fault run, as {@code cluster-tests/fault-run.sh} and {@code -Dottla.faults} take them. */
@Command(name = "fault-run.sh")
public final class RunOptions {
  /** The defaults of a soak run. The user's options follow them, and therefore replace them. */
  private static final String SOAK_DEFAULTS =
      "--tls --flush-delay 3 --wide-topics 10 --wide-partitions 100 --wide-producers 10 --producers 4 --readers 1 "
          + "--consumers 1 --workers 3 --minutes 120 ";

  enum Mode {
    FAULTS,
    /** A rolling restart, in which no request in the history may fail, unless {@code --faults} follow it. */
    ROLLING
  }

  @Option(names = "--data-dir", description = "The directory for data, logs and the history.")
  public Path dataDir = ClusterHarness.place("FaultInjectionIT");
  @Option(names = "--mode", description = "${COMPLETION-CANDIDATES}.")
  Mode mode = Mode.FAULTS;
  @Option(names = "--seed", description = "Determines the faults and the clients' choices, but not their timing.")
  public long seed = Long.getLong("ottla.cluster.seed", 1);
  @Option(names = "--rounds", description = "How often each fault, rolling restart or downgrade is run.")
  int rounds = 1;
  @Option(names = "--minutes", description = "Inject faults for this long, instead of for a number of rounds.")
  public double minutes;
  @Option(names = "--faults", split = ",", description = "The faults, such as KILL,CUT. The default is all.")
  private List<String> faults = new ArrayList<>();
  @Option(names = "--overlap", description = "The percentage of faults during which a second fault is injected.")
  int overlapPercent = 30;
  @Option(names = "--workloads", split = ",", description = "The workloads in addition to HTTP. The default is all.")
  private List<String> workloads = new ArrayList<>();
  @Option(names = "--kafka", description = "Add KAFKA to the workloads.")
  private boolean kafka;
  @Option(names = "--soak", description = "Add TLS, 1,000 partitions, slow flushes and more workloads, and check the "
      + "nodes' resources and logs.")
  public boolean soak;

  @Option(names = "--tls", description = "Enable TLS for clients and between the nodes.")
  boolean tls;

  @Option(names = "--combined", description = "Start three combined nodes, instead of three nodes of each role.")
  boolean combined;
  @Option(names = "--open", description = "Disable authentication and ACLs.")
  boolean open;
  @Option(names = "--upgrade-from", description = "With ROLLING: the built checkout of the last release.")
  @Nullable
  public Path upgradeFrom;
  @Option(names = "--small-disks", description = "Each node has a file system of its own, which DISK_FULL fills.")
  public boolean smallDisks;
  @Option(names = "--flush-delay", description = "Delays the flushes of all nodes throughout, in milliseconds.")
  long flushDelayMs;
  @Option(names = "--producers", description = "The HTTP producers.")
  public int producers = 6;
  @Option(names = "--readers", description = "The HTTP clients that read at random offsets.")
  public int readers = 2;
  @Option(names = "--consumers", description = "The HTTP clients that read every record.")
  public int consumers = 2;
  @Option(names = "--workers", description = "The clients of each of SAFE_RETRIES, ATOMIC_WRITES and QUEUE.")
  public int workers = 8;
  @Option(names = "--wide-topics", description = "The topics of WIDE.")
  public int wideTopics = 1;
  @Option(names = "--wide-partitions", description = "The partitions of each topic of WIDE.")
  public int widePartitions = 6;
  @Option(names = "--wide-producers", description = "The producers of WIDE. Each uses all partitions of one topic.")
  public int wideProducers = 3;
  @Option(names = "--load", description = "Divides the clients' pauses. Without it, they grow while the CPUs are busy.")
  @Nullable
  Double load;
  @Option(names = "--timeout", description = "The brokers' produce timeout, in milliseconds.")
  long produceTimeoutMs = 10_000;
  @Option(names = "--set", paramLabel = "NAME=VALUE", description = "A setting of all nodes.")
  Map<String, String> settings = new LinkedHashMap<>();

  private RunOptions() {
  }

  public static RunOptions parse(String line) {
    RunOptions options = new RunOptions();
    String all = ((" " + line + " ").contains(" --soak ") ? SOAK_DEFAULTS : "") + line.strip();
    new CommandLine(options).setOverwrittenOptionsAllowed(true)
        .parseArgs(all.isEmpty() ? new String[0] : all.split("\\s+"));
    if (options.soak && (options.mode != Mode.FAULTS || options.minutes <= 0)) {
      throw new IllegalArgumentException("--soak requires --mode FAULTS and a positive --minutes");
    }
    if (options.upgradeFrom != null && options.mode != Mode.ROLLING) {
      throw new IllegalArgumentException("--upgrade-from requires --mode ROLLING");
    }
    if (options.flushDelayMs < 0) {
      throw new IllegalArgumentException("--flush-delay must not be negative");
    }
    if (!options.workloads.isEmpty()) {
      options.workloads.addAll(options.kafka ? List.of("HTTP", "KAFKA") : List.of("HTTP"));
    }
    return options;
  }

  List<Class<? extends Workload>> workloads() {
    return Implementations.select(Workload.class, workloads).stream()
        .filter(type -> !open || type != UnauthorizedWorkload.class)
        .filter(type -> !workloads.isEmpty() || soak || isDefault(type)).toList();
  }

  private static boolean isDefault(Class<? extends Workload> type) {
    return Stream.of(type.getAnnotationsByType(Workload.Requires.class))
        .noneMatch(required -> required.soak() || (required.bucket() && !SeaweedFs.isAvailable()));
  }

  List<Class<? extends Fault>> faults() {
    return Implementations.select(Fault.class, faults);
  }

  /** After a rolling restart, only faults that are named explicitly are injected. */
  boolean injectsFaults() {
    return mode == Mode.FAULTS || !faults.isEmpty();
  }

  /** Returns the directory for the files that describe the sources of mirrors. */
  public Path sourcesDir() {
    return dataDir.resolve("sources");
  }

  public Terms terms() {
    return injectsFaults() ? Terms.USUAL : Terms.USUAL.withoutFailures();
  }

  public Duration requestTimeout() {
    return Duration.ofMillis(produceTimeoutMs + 5_000);
  }
}
