package io.ottla.cluster.faults.kinds;

import io.ottla.cluster.faults.CheckedRun;
import io.ottla.cluster.faults.Fault;
import io.ottla.cluster.faults.FaultContext;
import io.ottla.cluster.faults.RecordedTopics;
import io.ottla.cluster.faults.kinds.Reassignments.Partition;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Removes a random replica, which may be the leader, from two partitions of each topic, and adds it again. The broker
 * must copy compacted, tiered and mirrored logs from the start, with their producers and idempotency keys.
 */
final class Reassign implements Fault {
  private static final int PARTITIONS = 2;

  @Override
  public Optional<Active> inject(FaultContext context) {
    if (!context.active().isEmpty()) {
      return Optional.empty();
    }
    CheckedRun run = context.run();
    run.awaitHealthy();
    Reassignments requests = new Reassignments(run);
    Map<Partition, List<Integer>> original = new LinkedHashMap<>();
    for (String topic : run.listTopics(run.cluster().brokers().getFirst())) {
      if (!topic.startsWith(RecordedTopics.TEMPORARY)) {
        context.shuffled(List.copyOf(requests.replicas(List.of(topic)).entrySet())).stream().limit(PARTITIONS)
            .forEach(partition -> original.put(partition.getKey(), partition.getValue()));
      }
    }
    Map<Partition, List<Integer>> reduced = new LinkedHashMap<>();
    original.forEach((partition, replicas) -> reduced.put(partition,
        context.shuffled(replicas).subList(0, CheckedRun.REPLICAS - 1)));
    run.threads().surge();
    requests.reassign(reduced);
    requests.awaitReplicas(reduced);
    requests.reassign(original);
    return Optional.of(new Active(List.of(), original.size() + " partitions", 0, () -> requests.awaitReturn(original)));
  }

  @Override
  public boolean appliesTo(CheckedRun run) {
    return run.options().soak;
  }

  @Override
  public boolean keepsProcesses() {
    return true;
  }
}
