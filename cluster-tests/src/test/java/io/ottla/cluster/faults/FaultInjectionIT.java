package io.ottla.cluster.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.faults.CheckedRun.Clients;
import io.ottla.cluster.history.Damage;
import io.ottla.cluster.history.HistoryChecker;
import io.ottla.cluster.history.HistoryFile;
import io.ottla.cluster.history.HistoryWriter;
import io.ottla.cluster.history.Terms;
import io.ottla.cluster.history.Verdict;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine;

/**
 * Every fault there is, under load; then the history of what the clients saw is judged. {@code benchmarks/campaign.sh}
 * runs this for longer: the options below come from {@code -Dottla.faults}.
 */
@Tag("slow")
class FaultInjectionIT {
  /** What happens to the cluster. */
  enum Mode {
    FAULTS,
    ROLLING
  }

  @Command(name = "campaign.sh",
      description = "Inject faults into a cluster of its own while clients are at work, and judge what they were told.")
  private static final class Options {
    @Option(names = "--data-dir", paramLabel = "DIR", description = "Where data, logs and history go.")
    private Path dataDir = ClusterHarness.place("FaultInjectionIT");
    @Option(names = "--mode", defaultValue = "FAULTS",
        description = "${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}).")
    private Mode mode = Mode.FAULTS;
    @Option(names = "--seed", defaultValue = "1",
        description = "Decides which faults there are and what clients do, not when (default: ${DEFAULT-VALUE}).")
    private long seed;
    @Option(names = "--minutes", defaultValue = "1", description = "How long faults go on (default: ${DEFAULT-VALUE}).")
    private double minutes;
    @Option(names = "--rounds", defaultValue = "1",
        description = "With ROLLING: how often each node is restarted (default: ${DEFAULT-VALUE}).")
    private int rounds;
    @Option(names = "--faults", split = ",", paramLabel = "KIND",
        description = "Which kinds: ${COMPLETION-CANDIDATES} (default: all).")
    private List<FaultKind> faults = new ArrayList<>(Arrays.asList(FaultKind.values()));
    @Option(names = "--combined", description = "Three nodes that are controller and broker, instead of three of each.")
    private boolean combined;
    @Option(names = "--kafka",
        description = "Add Kafka's idempotent producers and consumer groups to the HTTP clients.")
    private boolean kafka;
    @Option(names = "--small-disks",
        description = "Each node's data directory is a file system of its own: fill it, instead of pretending.")
    private boolean smallDisks;
    @Option(names = "--producers", defaultValue = "6", description = "Producers (default: ${DEFAULT-VALUE}).")
    private int producers;
    @Option(names = "--readers", defaultValue = "2", description = "Readers at any offset (default: ${DEFAULT-VALUE}).")
    private int readers;
    @Option(names = "--consumers", defaultValue = "2",
        description = "Consumers that read everything (default: ${DEFAULT-VALUE}).")
    private int consumers;
    @Option(names = "--timeout", defaultValue = "10000",
        description = "How long a broker may try to write a record, milliseconds (default: ${DEFAULT-VALUE}).")
    private long produceTimeoutMs;
    @Option(names = "--set", paramLabel = "NAME=VALUE", description = "A setting of all nodes.")
    private Map<String, String> settings = new LinkedHashMap<>();
  }

  private static Options options(String... defaults) {
    Options options = new Options();
    String given = System.getProperty("ottla.faults", "").strip();
    new CommandLine(options).setOverwrittenOptionsAllowed(true)
        .parseArgs(given.isEmpty() ? defaults : given.split("\\s+"));
    return options;
  }

  /** Without {@code -Dottla.faults}, the test runs with the clients of both protocols. */
  private final Options options = options("--kafka");

  @Test
  void everyPromiseIsKeptWhateverHappensToTheNodes() throws IOException {
    ClusterHarness.deleteTree(ClusterHarness.place("FaultInjectionIT"));
    ClusterHarness cluster = options.combined ? ClusterHarness.combined(3) : ClusterHarness.of(3, 3);
    // Small files, so that what happens at their ends happens often; a short patience with followers, for the same
    // reason.
    Map.of("faults.enabled", "true", "spring.profiles.active", "test", "log.segment.bytes", "262144",
        "metadata.log.segment.bytes", "65536", "metadata.log.max.record.bytes.between.snapshots", "131072",
        "metadata.log.retained.entries", "200", "replica.lag.time.max.ms", "4000",
        "controlled.shutdown.max.wait.ms", "15000", "http.produce.timeout.ms", Long.toString(options.produceTimeoutMs))
        .forEach(cluster::with);
    if (options.kafka) {
      KafkaWorkload.configure(cluster);
    }
    options.settings.forEach(cluster::with);
    Verdict verdict = null;
    try {
      cluster.start(options.dataDir);
      verdict = run(cluster);
      Files.writeString(options.dataDir.resolve("verdict.json"), verdict.json() + "\n");
      System.out.print(verdict.text());
      assertThat(verdict.isClean()).as(verdict.text()).isTrue();
      theCheckerWouldHaveNoticed(options.dataDir.resolve("history.jsonl"));
    } finally {
      cluster.stop(verdict == null || !verdict.isClean());
    }
  }

  private Verdict run(ClusterHarness cluster) throws IOException {
    boolean faults = options.mode == Mode.FAULTS;
    CheckedRun.say("seed " + options.seed + ", " + options.mode + ", nodes " + cluster.nodes());
    Clients clients = new Clients(options.producers, options.readers, options.consumers, 20, faults,
        Duration.ofMillis(options.produceTimeoutMs + 5_000));
    CheckedRun run = new CheckedRun(cluster, clients, options.seed);
    if (options.kafka) {
      run.with(new KafkaWorkload(cluster, EnumSet.allOf(KafkaWorkload.Departure.class), options.seed));
    }
    return run.run(options.dataDir.resolve("history.jsonl"),
        faults ? Terms.USUAL : Terms.USUAL.withoutFailures(), (workload, history) -> {
          if (faults) {
            inject(cluster, workload, history);
          } else {
            new RollingRestart(cluster, history).run(options.rounds, workload);
          }
        });
  }

  private void inject(ClusterHarness cluster, Workload workload, HistoryWriter history) {
    FaultInjector injector = new FaultInjector(cluster, history, options.faults, options.smallDisks,
        new Random(options.seed));
    long until = System.nanoTime() + Duration.ofMillis(Math.round(options.minutes * 60_000)).toNanos();
    Waiting.pause(2_000); // something to lose
    while (System.nanoTime() < until) {
      workload.check();
      injector.round();
    }
    CheckedRun.say("all faults are over");
    injector.healAll();
  }

  /** Damages the history on purpose, in memory and in every way: a checker that misses it has proven nothing. */
  private void theCheckerWouldHaveNoticed(Path history) {
    for (Damage damage : Damage.values()) {
      Verdict verdict = HistoryChecker.check(damage.to(new HistoryFile(history), options.seed), Terms.USUAL);
      assertThat(verdict.counts()).as("%s", damage).containsKey(damage.expected());
    }
  }
}
