package io.ottla.cluster.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.faults.soak.Soak;
import io.ottla.cluster.history.Damage;
import io.ottla.cluster.history.HistoryChecker;
import io.ottla.cluster.history.HistoryFile;
import io.ottla.cluster.history.Terms;
import io.ottla.cluster.history.Verdict;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.common.fault.NodeFaults;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The fault run: every {@link Workload} runs on one cluster with ACLs while every {@link Fault} is injected. The
 * property {@code ottla.faults} takes the {@link RunOptions}.
 */
@Tag("faults")
class FaultInjectionIT {
  private final RunOptions options = RunOptions.parse(System.getProperty("ottla.faults", ""));

  @Test
  void everyWorkloadKeepsItsGuaranteesUnderEveryFault(@TempDir Path directory) throws Exception {
    ClusterHarness.deleteTree(ClusterHarness.place("FaultInjectionIT"));
    ClusterHarness cluster = configure(directory);
    Path history = options.dataDir.resolve("history.jsonl");
    Soak soak = new Soak(options.dataDir, new HistoryFile(history));
    boolean failed = true;
    try {
      cluster.start(options.dataDir);
      CheckedRun.log("seed " + options.seed + ", " + options.mode + ", nodes " + cluster.nodes());
      Verdict verdict = CheckedRun.execute(cluster, options, history, run -> {
        if (options.mode == RunOptions.Mode.ROLLING) {
          new RollingRestart(run).run();
        }
        if (options.soak) {
          soak.run(run);
        } else if (options.injectsFaults()) {
          new FaultInjector(run).run(options.minutes, _ -> true);
        }
      });
      Files.writeString(options.dataDir.resolve("verdict.json"), verdict.json() + "\n");
      System.out.print(verdict.text());
      assertThat(verdict.isClean()).withFailMessage(verdict::violationsText).isTrue();
      if (options.soak) {
        soak.check();
      } else {
        assertThatTheCheckerDetectsCorruptionsOf(history);
      }
      failed = false;
    } finally {
      cluster.stop(failed);
      soak.writeReport();
    }
  }

  private ClusterHarness configure(Path directory) throws Exception {
    ClusterHarness cluster = options.combined ? ClusterHarness.combined(3) : ClusterHarness.of(3, 3);
    // Small files and a short lag limit make segment rolls, snapshots and ISR changes frequent.
    Map.of("faults.enabled", "true", "spring.profiles.active", "test", "log.segment.bytes", "262144",
        "metadata.log.segment.bytes", "65536", "metadata.log.max.record.bytes.between.snapshots", "131072",
        "metadata.log.retained.entries", "200", "replica.lag.time.max.ms", "4000",
        "controlled.shutdown.max.wait.ms", "15000", "http.produce.timeout.ms", Long.toString(options.produceTimeoutMs))
        .forEach(cluster::with);
    cluster.with("replica.balance.stable.ms", "3000");
    cluster.withFlag("-D" + NodeFaults.FLUSH_DELAY_PROPERTY + "=" + options.flushDelayMs);
    options.workloads().stream().flatMap(type -> Stream.of(type.getAnnotationsByType(Workload.Requires.class)))
        .forEach(required -> {
          Stream.of(required.settings()).map(one -> one.split("=", 2)).forEach(one -> cluster.with(one[0], one[1]));
          if (required.mirror()) {
            cluster.with("mirror.sources.dir", options.sourcesDir().toString());
          }
          if (required.kafka()) {
            cluster.withKafka();
          }
          if (required.bucket()) {
            cluster.withBucketLink("faults");
          }
        });
    if (options.soak) {
      Soak.configure(cluster);
    }
    if (options.tls) {
      cluster.withTls(directory);
    }
    if (!options.open) {
      Administrator.secure(cluster, directory);
    }
    if (options.upgradeFrom != null) {
      cluster.useBuildOf(options.upgradeFrom);
    }
    options.settings.forEach(cluster::with);
    return cluster;
  }

  private void assertThatTheCheckerDetectsCorruptionsOf(Path history) {
    for (Damage damage : Damage.values()) {
      Verdict verdict = HistoryChecker.check(damage.to(new HistoryFile(history), options.seed), Terms.USUAL);
      assertThat(verdict.counts()).as("%s", damage).containsKey(damage.expected());
    }
  }
}
