package io.ottla.controller.control;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.MetadataRecord.PartitionChange;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.wire.admin.ReassignPartitionsRequest;
import io.ottla.common.wire.admin.ReassignPartitionsRequest.Target;
import io.ottla.common.wire.admin.ReassignPartitionsResponse;
import io.ottla.common.wire.admin.ReassignPartitionsResponse.PartitionResult;
import io.ottla.controller.control.LeaderElection.ElectionResult;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Starts or cancels partition reassignments on request. Each partition is accepted or rejected independently. */
final class ReassignPartitions {
  private ReassignPartitions() {
  }

  static Decision<ReassignPartitionsResponse> decide(MetadataImage image, BoundedEntry entry,
      ReassignPartitionsRequest request, DiskBudget budget) {
    List<PartitionResult> results = new ArrayList<>();
    ReplicaCounts counts = new ReplicaCounts(image);
    Set<String> seen = new HashSet<>();
    Set<MetadataRecord> settings = new HashSet<>();
    for (Target target : request.targets()) {
      results.add(evaluate(target, () -> {
        if (!seen.add(target.partition() + "/" + target.topic())) {
          throw new OttlaException(ErrorCode.INVALID_REQUEST, "The partition occurs twice in the request.");
        }
        Optional<PartitionChange> change = change(image, target, counts, budget);
        List<MetadataRecord> records = new ArrayList<>();
        takeover(image, target).stream().filter(settings::add).forEach(records::add);
        change.ifPresent(records::add);
        return records;
      }, entry));
    }
    long index = image.index() + (entry.records().isEmpty() ? 0 : 1);
    return Decision.accept(entry.records(), new ReassignPartitionsResponse(List.copyOf(results), index), image.index());
  }

  /** Returns the records that keep the controller's own tasks from undoing a valid request. */
  private static List<MetadataRecord> takeover(MetadataImage image, Target target) {
    TopicImage topic = TopicControl.require(image, target.topic());
    List<MetadataRecord> records = new ArrayList<>(ReturningBrokers.recordsOfTakeover(image,
        new TopicIdPartition(topic.id(), target.partition()), topic.partitions().get(target.partition())));
    // An operator who places a topic's replicas also decides their number.
    MissingReplicas.recordOfEnd(image, target.topic()).ifPresent(records::add);
    if (target.replicas() == null) {
      BalanceRun.recordOf(image, false).ifPresent(records::add);
    } else {
      ManualAssignment.recordOfExclusion(image, target.topic()).ifPresent(records::add);
    }
    return records;
  }

  private static PartitionResult evaluate(Target target, Supplier<List<MetadataRecord>> validatedChanges,
      BoundedEntry entry) {
    try {
      validatedChanges.get().forEach(change -> {
        entry.offer(change);
        if (entry.isFull()) {
          throw new OttlaException(ErrorCode.BUSY, "The request has more partitions than fit into one metadata entry. "
              + "Retry this partition.");
        }
      });
      return new PartitionResult(target.topic(), target.partition(), null, null);
    } catch (OttlaException rejection) {
      return new PartitionResult(target.topic(), target.partition(), rejection.code(), rejection.getMessage());
    }
  }

  private static Optional<PartitionChange> change(MetadataImage image, Target target, ReplicaCounts counts,
      DiskBudget budget) {
    TopicImage topic = TopicControl.require(image, target.topic());
    PartitionState state = topic.partition(target.partition())
        .orElseThrow(() -> new OttlaException(ErrorCode.UNKNOWN_PARTITION, "Partition " + target.partition()
            + " of topic '" + target.topic() + "' does not exist; it has " + topic.partitions().size()
            + " partitions."));
    if (state.awaitsReports()) {
      RecoveryControl.requireFinished(image, "A partition without a leader cannot be reassigned");
    }
    Reassignment reassignment = new Reassignment(state, ElectionRules.of(image, topic));
    List<Integer> replicas = target.replicas();
    if (replicas == null) {
      return Optional.of(recorded(topic, target.partition(), state, cancelled(reassignment, target, state)));
    }
    check(image, replicas);
    if (state.target().equals(replicas)) {
      return Optional.empty();
    }
    List<Integer> added = replicas.stream().filter(id -> !state.replicas().contains(id)).toList();
    long bytes = budget.sizeOf(topic, target.partition());
    added.forEach(id -> budget.require(id, bytes, ErrorCode.INVALID_REPLICA_ASSIGNMENT));
    counts.add(List.of(added), ErrorCode.INVALID_REPLICA_ASSIGNMENT);
    added.forEach(id -> budget.add(id, bytes));
    return start(image, topic, target.partition(), state, replicas).map(Optional::of)
        .orElseThrow(() -> unsafe(target, state, "Wait until the remaining replicas are in sync."));
  }

  /**
   * Returns the change that starts a reassignment, or empty if it would remove the only replicas that hold all
   * committed records.
   */
  static Optional<PartitionChange> start(MetadataImage image, TopicImage topic, int number, PartitionState state,
      List<Integer> replicas) {
    return new Reassignment(state, ElectionRules.of(image, topic)).started(replicas,
        id -> image.broker(id).map(BrokerRegistration::directoryForNewReplica)
            .orElse(PartitionState.UNASSIGNED_DIRECTORY))
        .map(started -> recorded(topic, number, state, started));
  }

  private static ElectionResult cancelled(Reassignment reassignment, Target target, PartitionState state) {
    if (!state.reassigning()) {
      throw new OttlaException(ErrorCode.NO_REASSIGNMENT,
          "Partition " + target.partition() + " of topic '" + target.topic() + "' is not being reassigned.");
    }
    return reassignment.cancelled()
        .orElseThrow(() -> unsafe(target, state, "Wait until other replicas are in sync, or let the reassignment "
            + "complete."));
  }

  private static OttlaException unsafe(Target target, PartitionState state, String remedy) {
    return new OttlaException(ErrorCode.WOULD_LOSE_DATA,
        "The change would remove the only brokers known to hold all committed records of partition "
            + target.partition()
            + " of topic '" + target.topic() + "' (in sync: " + state.isr() + ", being added: " + state.adding() + "). "
            + remedy);
  }

  private static void check(MetadataImage image, List<Integer> replicas) {
    if (replicas.isEmpty() || new HashSet<>(replicas).size() != replicas.size()) {
      throw new OttlaException(ErrorCode.INVALID_REPLICA_ASSIGNMENT,
          "Replicas " + replicas + " must contain at least one broker and no duplicates.");
    }
    for (int id : replicas) {
      if (image.broker(id).isEmpty()) {
        throw new OttlaException(ErrorCode.INVALID_REPLICA_ASSIGNMENT, "Broker " + id
            + " is not registered; the registered brokers are " + image.brokers().keySet() + ".");
      }
      if (image.isDecommissioning(id)) {
        throw new OttlaException(ErrorCode.INVALID_REPLICA_ASSIGNMENT, "Broker " + id
            + " is being decommissioned; choose another broker, or cancel the decommissioning first.");
      }
    }
  }

  private static PartitionChange recorded(TopicImage topic, int number, PartitionState before, ElectionResult result) {
    return PartitionChange.between(topic.id(), number, before, result.state(), result.newLeadership());
  }
}
