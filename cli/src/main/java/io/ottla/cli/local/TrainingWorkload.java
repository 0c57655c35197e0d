package io.ottla.cli.local;

import io.ottla.cli.client.ActiveController;
import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.HttpTransport;
import io.ottla.cli.client.Topics;
import io.ottla.cli.client.Topics.NewTopic;
import io.ottla.cli.terminal.Json;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalInt;

/** The requests, elections and crashes that an AOT training run records. */
final class TrainingWorkload {
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);
  private static final int METADATA_CHANGES = 3;

  private TrainingWorkload() {
  }

  /** Runs the workload on a ready cluster. The first controller and the first broker, which record, keep running. */
  static void run(LocalCluster cluster) throws InterruptedException {
    ClusterSpec spec = cluster.spec();
    ClusterClient client = new ClusterClient(spec.clientUrls(), REQUEST_TIMEOUT);
    new TrainingCalls(client).run(spec.brokers().size());
    exerciseKafka(spec, client);
    exercise(cluster, client);
    // Send the failover requests to the first broker, because that broker records the cache.
    ClusterClient recorder = new ClusterClient(spec.clientUrls().subList(0, 1), REQUEST_TIMEOUT);
    if (spec.controllers().size() > 2)
      failOver(cluster, spec.controllers().get(1), recorder);
    if (spec.brokers().size() > 1)
      new TrainingCalls(recorder).produceAcross(() -> kill(cluster, spec.brokers().getLast()));
  }

  /**
   * Exercises the code that determines controller failover time, so that the AOT cache covers it. Each controller in
   * turn becomes the leader and processes its first metadata changes.
   */
  private static void exercise(LocalCluster cluster, ClusterClient client) throws InterruptedException {
    Topics topics = new Topics(client);
    ActiveController active = activeOf(cluster);
    for (int round = 0; round < cluster.spec().controllers().size(); round++) {
      changeMetadata(topics, "training-" + round + "-");
      active.post("/raft/v1/transfer", Json.object());
    }
  }

  private static void exerciseKafka(ClusterSpec spec, ClusterClient client) throws InterruptedException {
    Integer port = spec.kafkaPorts().get(spec.brokers().getFirst().id());
    if (port != null) {
      new Topics(client).create(new NewTopic(KafkaTrainingCalls.TOPIC, OptionalInt.of(KafkaTrainingCalls.PARTITIONS),
          OptionalInt.of(spec.brokers().size()), Map.of()));
      KafkaTrainingCalls.run(port);
    }
  }

  private static ActiveController activeOf(LocalCluster cluster) {
    return new ActiveController(
        new HttpTransport(cluster.directory()::secrets),
        cluster.spec().controllers().stream().map(node -> URI.create(node.internalUrl())).toList(),
        Duration.ofSeconds(15));
  }

  private static void changeMetadata(Topics topics, String prefix) throws InterruptedException {
    for (int i = 0; i < METADATA_CHANGES; i++) {
      topics.create(new NewTopic(prefix + i, OptionalInt.of(2), OptionalInt.of(1), Map.of()));
      topics.delete(prefix + i);
    }
  }

  /**
   * Exercises the failover after a crash of the active controller. The controller that records the AOT cache detects
   * the crash and becomes the next leader, because it is the first to stand for election.
   */
  private static void failOver(LocalCluster cluster, NodeSpec victim, ClusterClient client)
      throws InterruptedException {
    activeOf(cluster).post("/raft/v1/transfer", Json.object().put("nodeId", victim.id()));
    kill(cluster, victim);
    changeMetadata(new Topics(client), "training-failover-");
  }

  private static void kill(LocalCluster cluster, NodeSpec node) {
    cluster.process(node).running().ifPresent(ProcessHandle::destroyForcibly);
  }
}
