package io.ottla.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.faults.CheckedRun.Clients;
import io.ottla.cluster.faults.CheckedRun;
import io.ottla.cluster.faults.Workload;
import io.ottla.cluster.history.Terms;
import io.ottla.cluster.history.Verdict;
import io.ottla.cluster.kit.BrokerApi;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.StoredRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Nodes die by SIGKILL under load, at last all at once; what was acknowledged is there, in order, on every replica
 * (I13, I33, I34, I35, I37, I38, I40, I41, I42). {@code -Dottla.cluster.seed=N} chooses another course.
 */
class KillTheClusterIT {
  private static final String TOPIC = "orders";
  private static final int PARTITIONS = 6;
  private static final int RECORDS = 3_000;
  private static final int QUARTER = RECORDS / 4;
  private static final Duration PROGRESS = Duration.ofMinutes(1);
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
  void everyAcknowledgedRecordSurvivesKillsOfALeaderTheActiveControllerAndTheWholeCluster() throws IOException {
    CheckedRun.say("seed " + seed);
    Verdict verdict = new CheckedRun(cluster, new Clients(6, 1, 1, 0, false, Duration.ofSeconds(15)), seed)
        .run(directory.resolve("history.jsonl"), Terms.USUAL, (workload, _) -> {
          killLeaderAndController(workload);
          before.putAll(last().readAll(TOPIC, PARTITIONS, RECOVERY));
          killEverything(workload);
        });
    System.out.print(verdict.text());
    assertThat(verdict.isClean()).as(verdict.text()).isTrue();
    Map<Integer, List<StoredRecord>> after = last().readAll(TOPIC, PARTITIONS, RECOVERY);
    before.forEach((partition, records) -> assertThat(after.getOrDefault(partition, List.of()))
        .as("records of partition %s", partition).startsWith(records.toArray(StoredRecord[]::new)));
  }

  private BrokerApi last() {
    return cluster.api(cluster.brokers().getLast());
  }

  private void killLeaderAndController(Workload workload) {
    workload.awaitMore(QUARTER, PROGRESS);
    Node leader = cluster.node(last().describe(TOPIC).leaderOf(0));
    leader.kill();
    CheckedRun.say("killed the leader of partition 0, " + leader);
    workload.awaitMore(QUARTER, PROGRESS);
    Node active = cluster.awaitActiveController(RECOVERY);
    active.kill();
    CheckedRun.say("killed the active controller, " + active);
    workload.awaitMore(QUARTER, PROGRESS);
    cluster.startAll(random.nextBoolean() ? List.of(leader, active) : List.of(active, leader));
    workload.awaitMore(QUARTER, PROGRESS);
    cluster.awaitReady();
  }

  private void killEverything(Workload workload) {
    cluster.killTogether(cluster.nodes());
    List<Node> order = cluster.inAnotherOrder(random);
    CheckedRun.say("killed everything, starting again as " + order);
    cluster.startAll(order);
    cluster.awaitReady();
    workload.awaitMore(QUARTER / 2, PROGRESS);
  }
}
