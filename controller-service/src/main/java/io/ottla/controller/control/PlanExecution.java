package io.ottla.controller.control;

import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.LeaderRecoveryState;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.MetadataRecord.PartitionChange;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.ReplicaLimit;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.wire.admin.BalanceResponse.Reason;
import io.ottla.controller.control.balance.BalancePlan;
import io.ottla.controller.control.balance.BalancePlan.Step;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Starts the steps of one plan as reassignments, through a sliding window that bounds the work of each call. The plan
 * was computed from an older image, so each step is validated again. A step that evens out counts helps only after the
 * previous steps, so it never overtakes one. This class is not thread-safe.
 */
final class PlanExecution {
  private final BalancePlan plan;
  private final ReplicaLoad load;
  private final RunningCopies running;
  private final int maxSteps;
  private final Map<Integer, Long> freeBytes;
  private List<Step> window = new ArrayList<>();
  private int nextStep;
  private boolean outdated;

  PlanExecution(BalancePlan plan, ReplicaLoad load, RunningCopies running, int maxSteps) {
    this.plan = plan;
    this.load = load;
    this.running = running;
    this.maxSteps = maxSteps;
    this.freeBytes = new HashMap<>(plan.freeBytes());
  }

  BalancePlan plan() {
    return plan;
  }

  /** Returns whether a partition has changed in a way that the plan did not expect. */
  boolean isOutdated() {
    return outdated;
  }

  /** Returns whether every step has been started. */
  boolean isFinished() {
    return window.isEmpty() && nextStep == plan.steps().size();
  }

  /** Returns the steps that can start now. If their records are not appended, this instance must be discarded. */
  Optional<PeriodicChange> next(MetadataImage image) {
    while (window.size() < maxSteps && nextStep < plan.steps().size()) {
      window.add(plan.steps().get(nextStep++));
    }
    Batch batch = new Batch(image);
    List<Step> waiting = new ArrayList<>();
    Set<TopicIdPartition> seen = new HashSet<>();
    for (Step step : window) {
      boolean inOrder = seen.add(step.id()) && (!evensOut(step) || (waiting.isEmpty() && !outdated));
      if (inOrder && !applies(image, step)) {
        outdated = true;
      } else if (!inOrder || !batch.start(step)) {
        waiting.add(step);
      }
    }
    window = waiting;
    return PeriodicChange.unlessEmpty(batch.records, Cause.balance(batch.reasons));
  }

  private static boolean evensOut(Step step) {
    return !step.repairs() && step.reason() != Reason.RACK && step.reason() != Reason.FULL_DISK;
  }

  private static boolean applies(MetadataImage image, Step step) {
    TopicImage topic = image.topic(step.id().topicId()).orElse(null);
    return topic != null && topic.partitions().get(step.id().partition()).target().equals(step.from())
        && (step.reason() == Reason.LOST_BROKER || image.settings(topic).replicaBalanceEnabled());
  }

  /** The steps that start in one entry. */
  private final class Batch {
    private final MetadataImage image;
    private final Map<Integer, Integer> copies;
    private final Map<Integer, Integer> stalled = running.stalled();
    private final Map<Integer, Integer> newReplicas = new HashMap<>();
    private final List<MetadataRecord> records = new ArrayList<>();
    private final Map<TopicIdPartition, String> reasons = new HashMap<>();

    private Batch(MetadataImage image) {
      this.image = image;
      this.copies = running.advancing(image);
    }

    boolean start(Step step) {
      TopicImage topic = image.topic(step.id().topicId()).orElseThrow();
      PartitionState state = topic.partitions().get(step.id().partition());
      boolean copy = !state.isReplica(step.target());
      if (!isReady(state, step) || (copy && !hasCapacity(state, step))) {
        return false;
      }
      Optional<PartitionChange> change =
          ReassignPartitions.start(image, topic, step.id().partition(), state, step.to());
      if (change.isEmpty()) {
        return false;
      }
      if (step.reason() == Reason.LOST_BROKER && state.original().contains(step.from().get(step.position()))) {
        records.add(ReturningBrokers.recordOfStart(step.from().get(step.position()), step.id(), step.position()));
      }
      records.add(change.get());
      reasons.put(step.id(), step.reason().name().toLowerCase(Locale.ROOT));
      if (copy) {
        copies.merge(state.leader(), 1, Integer::sum);
        copies.merge(step.target(), 1, Integer::sum);
        newReplicas.merge(step.target(), 1, Integer::sum);
        freeBytes.computeIfPresent(step.target(), (_, free) -> free - step.bytes());
      }
      return true;
    }

    /**
     * Only a repair may change a partition that is under-replicated or already being reassigned. A replica on a full
     * disk does not count, because it may rejoin the ISR only after moves have freed space.
     */
    private boolean isReady(PartitionState state, Step step) {
      return state.hasLeader() && state.leaderRecoveryState() == LeaderRecoveryState.RECOVERED
          && (step.repairs() || (!state.reassigning()
              && state.isr().containsAll(image.fullDirectories().withSpace(state.replicas(), state))));
    }

    /**
     * Replicas that are being removed still count, because they occupy their broker until the move completes. Stalled
     * copies count only against evening out, so that a broker that completes no copies does not get ever more of them.
     */
    private boolean hasCapacity(PartitionState state, Step step) {
      int target = step.target();
      int maxMoves = plan.input().conditions().settings().maxMovesPerBroker();
      int replicaLimit = ReplicaLimit.of(image.broker(target).orElseThrow().features());
      int atTarget = copies.getOrDefault(target, 0) + (evensOut(step) ? stalled.getOrDefault(target, 0) : 0);
      return copies.getOrDefault(state.leader(), 0) < maxMoves && atTarget < maxMoves
          && load.replicas(target) + newReplicas.getOrDefault(target, 0) < replicaLimit
          && step.bytes() <= freeBytes.getOrDefault(target, Long.MAX_VALUE);
    }
  }
}
