package io.ottla.cluster.faults.tiered;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.faults.CheckedRun;
import io.ottla.cluster.faults.RecordedTopics;
import io.ottla.cluster.faults.Workload;
import io.ottla.cluster.faults.WorkloadContext;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.Waiting;
import io.ottla.common.wire.replica.ReplicaStatusResponse.Replica;
import java.io.File;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Has no clients of its own. It tiers the topics of the other workloads with a short local retention, so that their
 * checkers also cover uploads, remote reads and replicas that start at the remote end. Compacted topics get copies.
 */
@Workload.Requires(bucket = true)
final class TieredWorkload implements Workload {
  private static final String AGE_MS = "6000";
  /** The flush interval of the other topics. Each upload costs CPU time in all nodes. */
  private static final String FLUSH_MS = "20000";
  /** The flush intervals of a soak run, whose 1,000 partitions then upload about three segments per second. */
  private static final String SOAK_FLUSH_MS = "60000";
  private static final String WIDE_FLUSH_MS = "600000";
  private static final String TOPIC = "orders";

  private final CheckedRun run;
  /** By partition, the offset up to which the records must leave the disks. */
  private final Map<Integer, Long> goals = new HashMap<>();

  TieredWorkload(WorkloadContext context) {
    run = context.run();
  }

  @Override
  public void start() {
    String flushMs = run.options().soak ? SOAK_FLUSH_MS : FLUSH_MS;
    // The defaults also reach the topics that clients create later, such as the repartition topics of Streams.
    Map.of("log.remote.storage.enable", "true", "log.remote.backup.enable", "true", "log.remote.flush.ms", flushMs,
        "log.local.retention.ms", AGE_MS).forEach(run::configure);
    for (String topic : run.listTopics(run.cluster().brokers().getFirst())) {
      if (topic.equals(RecordedTopics.MIRRORED)) {
        run.configureTopic(topic, Map.of("remote.storage.enable", "true", "file.delete.delay.ms", AGE_MS));
      } else if (run.options().soak && topic.startsWith(RecordedTopics.WIDE)) {
        run.configureTopic(topic,
            Map.of("remote.storage.enable", "true", "segment.ms", WIDE_FLUSH_MS, "remote.flush.ms", WIDE_FLUSH_MS));
      } else if (!topic.startsWith(RecordedTopics.TEMPORARY) && !run.isCompacted(topic)) {
        run.configureTopic(topic, Map.of("remote.storage.enable", "true", "segment.ms",
            topic.equals(TOPIC) ? AGE_MS : flushMs, "file.delete.delay.ms", AGE_MS));
      }
    }
    run.configureTopic(TOPIC, "remote.flush.ms", AGE_MS);
  }

  /** Requires that the records so far leave the disks, which shows that uploads continue after a fault. */
  void expectUploads() {
    for (int partition = 0; partition < RecordedTopics.PARTITIONS.getOrDefault(TOPIC, 0); partition++) {
      goals.put(partition, run.topics().knownEnd(TOPIC, partition));
    }
  }

  @Override
  public BooleanSupplier progress() {
    return () -> true;
  }

  /** Needs new records, because they roll the segments, and confirm a follower's log after a change of its leader. */
  @Override
  public void awaitRecovery() {
    // A restarted broker's retention by time lags by its total downtime, which can exceed the deadline.
    run.configureTopic(TOPIC, "local.retention.bytes", "0");
    if (goals.isEmpty()) {
      expectUploads();
    }
    for (Node broker : run.cluster().brokers()) {
      for (Replica replica : replicas(broker)) {
        long goal = goals.getOrDefault(replica.partition(), 0L);
        run.await(() -> TOPIC + "-" + replica.partition() + " starts at " + goal + " or later on " + broker
            + ", not at " + localStart(broker, replica), () -> localStart(broker, replica) >= goal);
      }
    }
  }

  private List<Replica> replicas(Node broker) {
    return Waiting.until("the replicas of " + broker, CheckedRun.DEADLINE,
        () -> run.cluster().internal().replicas(broker), () -> "").replicas().stream()
        .filter(replica -> replica.topic().equals(TOPIC)).toList();
  }

  /** Returns the base offset of the first segment file, or -1. */
  private static long localStart(Node broker, Replica replica) {
    File directory = broker.data().resolve("partitions/" + replica.topicId() + "-" + replica.partition()).toFile();
    return Stream.ofNullable(directory.list()).flatMap(Stream::of).filter(name -> name.matches("\\d{20}\\.log"))
        .mapToLong(name -> Long.parseLong(name.replace(".log", ""))).min().orElse(-1);
  }

  @Override
  public String check() {
    Node broker = run.cluster().brokers().getFirst();
    List<Long> starts = replicas(broker).stream().map(replica -> localStart(broker, replica)).toList();
    assertThat(starts).as("the local start offsets of %s", TOPIC).anyMatch(start -> start > 0);
    return "the local logs of " + TOPIC + " start at " + starts;
  }
}
