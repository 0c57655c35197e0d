package io.ottla.cluster.faults.kinds;

import io.ottla.cli.client.HttpTransport.Result;
import io.ottla.cli.client.Reply;
import io.ottla.cluster.faults.CheckedRun;
import io.ottla.cluster.kit.BrokerApi;
import io.ottla.cluster.kit.Http;
import io.ottla.cluster.kit.Waiting;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The requests with which faults reassign partitions. */
final class Reassignments {
  private final CheckedRun run;

  record Partition(String topic, int number) {}

  Reassignments(CheckedRun run) {
    this.run = run;
  }

  private BrokerApi api() {
    return run.cluster().api(run.cluster().brokers().getFirst());
  }

  /** Returns the internal topics that the workloads have created. */
  List<String> internalTopics() {
    return Waiting.until("the internal topics", CheckedRun.DEADLINE, api()::internalTopics, () -> "");
  }

  Map<Partition, List<Integer>> replicas(Collection<String> topics) {
    return Waiting.until("the replicas of " + topics, CheckedRun.DEADLINE, () -> {
      Map<Partition, List<Integer>> replicas = new LinkedHashMap<>();
      topics.forEach(topic -> api().describe(topic).partitions()
          .forEach(one -> replicas.put(new Partition(topic, one.number()), one.replicas())));
      return replicas;
    }, () -> "");
  }

  private static List<String> topicsOf(Map<Partition, List<Integer>> replicas) {
    return replicas.keySet().stream().map(Partition::topic).distinct().toList();
  }

  void awaitReplicas(Map<Partition, List<Integer>> expected) {
    run.await(() -> "the replicas are " + expected + " instead of " + replicas(topicsOf(expected)),
        () -> replicas(topicsOf(expected)).entrySet().containsAll(expected.entrySet()));
  }

  /** Waits for the original replicas, and lets the controller balance their topics again, as a later round checks. */
  void awaitReturn(Map<Partition, List<Integer>> original) {
    awaitReplicas(original);
    topicsOf(original).forEach(topic -> run.configureTopic(topic, "replica.balance.enable", "true"));
  }

  /** A reassignment is idempotent, so an unknown outcome is retried. */
  void reassign(Map<Partition, List<Integer>> targets) {
    Map<String, ?> body = Map.of("reassignments",
        targets.entrySet().stream().map(target -> Map.of("topic_name", target.getKey().topic(), "partition_id",
            target.getKey().number(), "replicas", target.getValue())).toList());
    String path = "/topics/-/partitions/-/reassignment";
    run.await(() -> "the reassignment is accepted: " + Http.text(post(path, body)),
        () -> post(path, body) instanceof Result.Responded(Reply reply) && reply.ok()
            && reply.json().path("failures").isEmpty());
  }

  /** The election is rejected if the preferred replica already leads or has just left the ISR. */
  void tryElection(Partition partition) {
    post("/topics/" + partition.topic() + "/partitions/" + partition.number() + "/leader:elect", Map.of());
  }

  private Result post(String path, Map<String, ?> body) {
    String url = Waiting.until("the cluster's URL", CheckedRun.DEADLINE, api()::clusterUrl, () -> "") + path;
    return run.cluster().clientHttp().send("POST", url, body, Map.of(), run.options().requestTimeout());
  }
}
