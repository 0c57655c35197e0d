package io.ottla.cluster.faults;

import io.ottla.cluster.history.Event;
import io.ottla.cluster.history.HistoryWriter;
import io.ottla.cluster.history.Outcome;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.QuorumView;
import io.ottla.cluster.kit.Waiting;
import io.ottla.common.wire.replica.ReplicaStatusResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/** When all faults are over: whether the cluster comes back, and what is in it. One thread. */
final class FinalInspection {
  private static final Duration RECOVERY = Duration.ofMinutes(3);
  private static final int READ_BYTES = 1 << 20;

  private final ClusterHarness cluster;
  private final HistoryWriter history;
  private final RecordingClient client;
  private Map<String, Event.Replicas> replicas = Map.of();

  FinalInspection(ClusterHarness cluster, HistoryWriter history, RecordingClient client) {
    this.cluster = cluster;
    this.history = history;
    this.client = client;
  }

  /** Waits for the cluster to come back while clients are still at work, and notes whether it did. */
  void awaitRecovery() {
    observe("all nodes are ready", () -> cluster.nodes().stream().allMatch(cluster.internal()::isReady));
    for (String topic : Workload.TOPICS.keySet()) {
      observe("all replicas of " + topic + " are in sync", () -> cluster.isInSync(topic));
    }
  }

  /** Looks at everything, now that no client is at work. */
  void inspect() {
    observe("all controllers have the same metadata", this::metadataAgrees);
    List<String> topics = listTopics();
    for (String topic : topics) {
      observe("all replicas of " + topic + " are in sync", () -> cluster.isInSync(topic));
    }
    if (!Waiting.holdsWithin(RECOVERY, this::replicasAgree)) {
      CheckedRun.say("replicas do not become equal");
    }
    replicas.values().forEach(history::add);
    topics.stream().filter(topic -> !isCompacted(topic)).forEach(this::readThroughEveryBroker);
  }

  private void observe(String what, BooleanSupplier condition) {
    long start = System.nanoTime();
    boolean holds = Waiting.holdsWithin(RECOVERY, condition);
    long tookMs = Duration.ofNanos(System.nanoTime() - start).toMillis();
    if (!holds || tookMs > 1_000) {
      CheckedRun.say(what + ": " + holds + " after " + tookMs + " ms");
    }
    if (!holds) {
      cluster.nodes().forEach(Node::dumpThreads);
    }
    history.add(new Event.Observation(what, holds, "after " + tookMs + " ms"));
  }

  private boolean metadataAgrees() {
    List<String> states = new ArrayList<>();
    for (Node controller : cluster.controllers()) {
      QuorumView view = cluster.internal().quorum(controller);
      states.add(view.appliedIndex() + " " + view.imageDigest());
    }
    return states.stream().distinct().count() == 1 && !states.getFirst().endsWith("null");
  }

  private List<String> listTopics() {
    List<String> last = List.of();
    for (Node broker : cluster.brokers()) {
      last = Waiting.until("topics at " + broker, RECOVERY, () -> cluster.api(broker).topics(), () -> "");
      history.add(new Event.TopicList(broker.id(), last));
    }
    return last;
  }

  private boolean replicasAgree() {
    Map<String, Event.Replicas> found = new TreeMap<>();
    for (Node broker : cluster.brokers()) {
      for (ReplicaStatusResponse.Replica one : cluster.internal().replicas(broker).replicas()) {
        found.computeIfAbsent(one.topic() + "-" + one.partition(),
            _ -> new Event.Replicas(one.topic(), one.partition(), new ArrayList<>())).replicas()
            .add(new Event.Replica(broker.id(), one.logStartOffset(), one.highWatermark(), one.logEndOffset(),
                isCompacted(one.topic()) ? "compacted" : one.digest()));
      }
    }
    replicas = found;
    return !found.isEmpty() && found.values().stream().allMatch(one -> one.replicas().size() == cluster.brokers().size()
        && one.replicas().stream().map(replica -> replica.logEndOffset() + " " + replica.highWatermark() + " "
            + replica.digest()).distinct().count() == 1);
  }

  /** Each replica of the offsets topic compacts its log at a different time, so only their offsets are comparable. */
  private static boolean isCompacted(String topic) {
    return topic.equals(KafkaWorkload.OFFSETS_TOPIC);
  }

  private void readThroughEveryBroker(String topic) {
    for (Node broker : cluster.brokers()) {
      int partitions = Waiting.until(topic + " at " + broker, RECOVERY, () -> cluster.api(broker).describe(topic),
          () -> "").partitions().size();
      for (int partition = 0; partition < partitions; partition++) {
        readToTheEnd(broker, topic, partition);
      }
    }
  }

  private void readToTheEnd(Node broker, String topic, int partition) {
    long deadline = System.nanoTime() + RECOVERY.toNanos();
    long from = 0;
    boolean more = true;
    while (more && System.nanoTime() < deadline) {
      RecordingClient.ReadEnd read = client.read("inspection", Event.Reader.FINAL, broker, topic, partition, from, 0,
          READ_BYTES);
      more = read.outcome() != Outcome.OK || read.next() > from;
      from = read.next();
      if (read.outcome() != Outcome.OK) {
        Waiting.pause(200);
      }
    }
  }
}
