package io.ottla.cluster.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.faults.CheckedRun.Clients;
import io.ottla.cluster.faults.KafkaWorkload.Departure;
import io.ottla.cluster.history.Event;
import io.ottla.cluster.history.HistoryWriter;
import io.ottla.cluster.history.Terms;
import io.ottla.cluster.history.Verdict;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.Waiting;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A short run of the Kafka workload with two faults. {@link FaultInjectionIT} runs it with all kinds of faults. */
class KafkaFailoverIT {
  private static final Duration RECOVERY = Duration.ofMinutes(2);

  /** With one partition of the offsets topic, all groups have the same coordinator. */
  @RegisterExtension
  final ClusterHarness cluster = KafkaWorkload.configure(ClusterHarness.combined(3))
      .with("offsets.topic.num.partitions", "1");

  private final long seed = Long.getLong("ottla.cluster.seed", 1);
  private final KafkaWorkload kafka = new KafkaWorkload(cluster, List.of(Departure.LEAVE), seed);

  @Test
  void producersAndGroupsKeepTheirGuaranteesWhenALeaderAndACoordinatorAreKilled(
      @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws IOException {
    CheckedRun.say("seed " + seed + ", history in " + directory);
    Verdict verdict = new CheckedRun(cluster, new Clients(1, 0, 0, 100, false, Duration.ofSeconds(15)), seed)
        .with(kafka).run(directory.resolve("history.jsonl"), Terms.USUAL, (workload, history) -> {
          kafka.awaitProgress(workload);
          Node coordinator = leader(KafkaWorkload.OFFSETS_TOPIC, 0);
          killAndRestart("KILL_LEADER", IntStream.range(0, KafkaWorkload.PARTITIONS)
              .mapToObj(partition -> leader(KafkaWorkload.TOPIC, partition))
              .filter(leader -> !leader.equals(coordinator)).findFirst().orElse(coordinator), workload, history);
          killAndRestart("KILL_COORDINATOR", leader(KafkaWorkload.OFFSETS_TOPIC, 0), workload, history);
        });
    System.out.print(verdict.text());
    assertThat(verdict.isClean()).as(verdict.text()).isTrue();
  }

  private Node leader(String topic, int partition) {
    return Waiting.until("a leader of " + topic, RECOVERY, () -> cluster.leader(topic, partition), () -> "");
  }

  private void killAndRestart(String fault, Node victim, Workload workload, HistoryWriter history) {
    Waiting.until("all replicas are in sync", RECOVERY,
        () -> cluster.isInSync(KafkaWorkload.TOPIC) && cluster.isInSync(KafkaWorkload.OFFSETS_TOPIC));
    long start = System.nanoTime();
    victim.kill();
    CheckedRun.say(fault + " " + victim);
    victim.start();
    kafka.awaitProgress(workload);
    cluster.awaitReady(victim);
    history.add(new Event.Fault(fault, victim.toString(), start, System.nanoTime()));
  }
}
