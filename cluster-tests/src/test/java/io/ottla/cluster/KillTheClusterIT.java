package io.ottla.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.faults.CheckedRun;
import io.ottla.cluster.faults.RunOptions;
import io.ottla.cluster.faults.Workload;
import io.ottla.cluster.history.Verdict;
import io.ottla.cluster.kit.BrokerApi;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.StoredRecord;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Nodes die by SIGKILL under load, at last all at once; what was acknowledged is there, in order, on every replica
 * (I13, I33, I34, I35, I37, I38, I40, I41, I42). {@code -Dottla.cluster.seed=N} chooses another course.
 */
@Tag("replication")
class KillTheClusterIT {
  private static final String TOPIC = "orders";
  private static final int PARTITIONS = 6;
  private static final int RECORDS = 3_000;
  private static final int QUARTER = RECORDS / 4;
  private static final Duration RECOVERY = Duration.ofSeconds(90);

  @RegisterExtension
  final ClusterHarness cluster = ClusterHarness.of(3, 3).with("http.produce.timeout.ms", "10000")
      .with("replica.lag.time.max.ms", "4000");
  @TempDir
  private Path directory = Path.of(".");
  private final long seed = Long.getLong("ottla.cluster.seed", 1);
  private final Random random = new Random(seed);
  private final Map<Integer, List<StoredRecord>> before = new TreeMap<>();

  @Test
  void everyAcknowledgedRecordSurvivesKillsOfALeaderTheActiveControllerAndTheWholeCluster() throws Exception {
    CheckedRun.log("seed " + seed);
    RunOptions options = RunOptions.parse("--workloads HTTP --readers 1 --consumers 1 --load 20");
    Verdict verdict = CheckedRun.execute(cluster, options, directory.resolve("history.jsonl"), run -> {
      killLeaderAndController(run);
      before.putAll(last().readAll(TOPIC, PARTITIONS, RECOVERY));
      killEverything(run);
    });
    System.out.print(verdict.text());
    assertThat(verdict.isClean()).as(verdict.text()).isTrue();
    Map<Integer, List<StoredRecord>> after = last().readAll(TOPIC, PARTITIONS, RECOVERY);
    before.forEach((partition, records) -> assertThat(after.getOrDefault(partition, List.of()))
        .as("records of partition %s", partition).startsWith(records.toArray(StoredRecord[]::new)));
  }

  private static void awaitMore(CheckedRun run, int records) {
    run.await(records + " more records are acknowledged", Workload.growth(run.topics()::acknowledged, records));
  }

  private BrokerApi last() {
    return cluster.api(cluster.brokers().getLast());
  }

  private void killLeaderAndController(CheckedRun run) {
    awaitMore(run, QUARTER);
    Node leader = cluster.node(last().describe(TOPIC).leaderOf(0));
    leader.kill();
    CheckedRun.log("killed the leader of partition 0, " + leader);
    awaitMore(run, QUARTER);
    Node active = cluster.awaitActiveController(RECOVERY);
    active.kill();
    CheckedRun.log("killed the active controller, " + active);
    awaitMore(run, QUARTER);
    cluster.startAll(random.nextBoolean() ? List.of(leader, active) : List.of(active, leader));
    awaitMore(run, QUARTER);
    cluster.awaitReady();
  }

  private void killEverything(CheckedRun run) {
    cluster.killTogether(cluster.nodes());
    List<Node> order = cluster.inAnotherOrder(random);
    CheckedRun.log("killed everything, starting again as " + order);
    cluster.startAll(order);
    cluster.awaitReady();
    awaitMore(run, QUARTER / 2);
  }
}
