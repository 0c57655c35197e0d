package io.ottla.cluster.faults.kinds;

import io.ottla.cluster.faults.CheckedRun;
import io.ottla.cluster.faults.Fault;
import io.ottla.cluster.faults.FaultContext;
import io.ottla.cluster.faults.kinds.Reassignments.Partition;
import io.ottla.cluster.kit.Node;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Reassigns the partitions of the internal topics while their leaders change. Each partition first gets a new leader,
 * which loses its replica immediately, while its coordinator is loading. A broker is then killed while the removed
 * replicas are being copied back.
 */
final class ReassignInternal implements Fault {
  @Override
  public Optional<Active> inject(FaultContext context) {
    if (!context.active().isEmpty()) {
      return Optional.empty();
    }
    CheckedRun run = context.run();
    run.awaitHealthy();
    Reassignments requests = new Reassignments(run);
    Map<Partition, List<Integer>> original = requests.replicas(requests.internalTopics());
    Map<Partition, List<Integer>> reduced = new LinkedHashMap<>();
    original.forEach((partition, replicas) -> {
      int offset = 1 + context.random().nextInt(replicas.size() - 1);
      List<Integer> rotated = Stream.concat(replicas.stream().skip(offset), replicas.stream().limit(offset)).toList();
      reduced.put(partition, rotated.subList(1, rotated.size()));
      requests.reassign(Map.of(partition, rotated));
      requests.tryElection(partition);
      requests.reassign(Map.of(partition, rotated.subList(1, rotated.size())));
    });
    requests.awaitReplicas(reduced);
    run.threads().surge();
    requests.reassign(original);
    return ProcessFaults.kill(context, context.one(Node::isBroker))
        .map(kill -> new Active(kill.victims(), original.size() + " partitions, and killed " + kill.target(),
            kill.holdMs(), () -> {
              kill.heal().run();
              run.awaitHealthy();
              requests.awaitReturn(original);
            }));
  }

  @Override
  public boolean appliesTo(CheckedRun run) {
    return !new Reassignments(run).internalTopics().isEmpty();
  }
}
