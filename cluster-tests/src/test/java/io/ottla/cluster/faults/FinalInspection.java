package io.ottla.cluster.faults;

import io.ottla.cluster.history.Event;
import io.ottla.cluster.history.HistoryWriter;
import io.ottla.cluster.history.Outcome;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.QuorumView;
import io.ottla.cluster.kit.Waiting;
import io.ottla.common.wire.replica.ReplicaStatusResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Compares the replicas and writes the final contents of the topics to the history, after all clients have stopped. */
final class FinalInspection {
  private static final int READ_BYTES = 1 << 20;

  private final CheckedRun run;
  private final ClusterHarness cluster;
  private final HistoryWriter history;
  private final RecordingClient client;
  private final Map<String, Boolean> compacted = new HashMap<>();
  private Map<String, Event.Replicas> replicas = Map.of();

  FinalInspection(CheckedRun run, RecordingClient client) {
    this.run = run;
    this.cluster = run.cluster();
    this.history = run.history();
    this.client = client;
  }

  void inspect() {
    run.await("all controllers have the same metadata", this::metadataAgrees);
    List<String> topics = listTopics();
    for (String topic : topics) {
      run.await("all replicas of " + topic + " are in sync", () -> cluster.isInSync(topic));
    }
    history.add(new Event.Observation("all replicas become equal",
        Waiting.holdsWithin(CheckedRun.DEADLINE, this::replicasAgree), ""));
    replicas.values().forEach(history::add);
    topics.stream().filter(RecordedTopics::contains).forEach(this::readThroughEveryBroker);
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
      last = run.listTopics(broker);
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
    return !found.isEmpty() && found.values().stream().allMatch(one -> one.replicas().size() == CheckedRun.REPLICAS
        && one.replicas().stream().map(replica -> replica.logEndOffset() + " " + replica.highWatermark() + " "
            + replica.digest()).distinct().count() == 1);
  }

  /** Each replica compacts its log at a different time, so only the offsets of compacted topics are comparable. */
  private boolean isCompacted(String topic) {
    return compacted.computeIfAbsent(topic, run::isCompacted);
  }

  private void readThroughEveryBroker(String topic) {
    for (Node broker : cluster.brokers()) {
      int partitions =
          Waiting.until(topic + " at " + broker, CheckedRun.DEADLINE, () -> cluster.api(broker).describe(topic),
              () -> "").partitions().size();
      for (int partition = 0; partition < partitions; partition++) {
        readToTheEnd(broker, topic, partition);
      }
    }
  }

  private void readToTheEnd(Node broker, String topic, int partition) {
    long deadline = System.nanoTime() + CheckedRun.DEADLINE.toNanos();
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
