package io.ottla.controller.control;

import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.wire.admin.BalanceRequest;
import io.ottla.common.wire.admin.BalanceResponse.State;
import io.ottla.common.wire.broker.DiskReport;
import io.ottla.controller.control.balance.BalanceInput;
import io.ottla.controller.control.balance.BalanceInput.Conditions;
import io.ottla.controller.control.balance.BalanceInput.Scope;
import io.ottla.controller.control.balance.BalancePlan;
import io.ottla.controller.control.balance.BalanceSettings;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The active controller's control loop for repair and balancing. It hands out the input for a plan, receives the plan
 * from the planner's thread, and executes it until the plan's conditions change or a new plan is due. It never reads
 * all partitions after it was created. This class is not thread-safe.
 */
final class Balancer {
  /** The most steps, or marks of {@link ReturningBrokers}, that one call examines. */
  static final int MAX_STEPS = 400;

  private static final Logger LOG = LoggerFactory.getLogger(Balancer.class);
  /** The time between two entries, in which the thread can send Raft heartbeats. */
  private static final long PAUSE_MS = 5;
  private static final long TIMER_RESOLUTION_MS = 100;

  private final ReplicaLoad load;
  private final RunningCopies copies;
  private final BalanceGuard guard;
  private final ReturningBrokers returning;
  private final int maxSteps;
  private final long planIntervalMs;
  private final long minPlanIntervalMs;

  private BalanceInput current;
  private long evaluatedAtMs;
  private boolean paused;
  private boolean cancelledByOperator;
  /** The input whose plan is being computed. */
  private @Nullable BalanceInput awaited;
  private boolean awaitedIsIdle;
  private long plannedAtMs;
  private boolean planDue = true;
  private boolean moveEndedSincePlan;
  private @Nullable PlanExecution execution;
  private boolean executionDue;
  /** The records of the steps that were last returned, until they have been appended. */
  private List<MetadataRecord> offered = List.of();
  private long notBeforeMs;

  Balancer(MetadataImage image, long stableMs, int maxEntryRecords, long nowMs) {
    this.load = new ReplicaLoad(image);
    this.copies = new RunningCopies(image, nowMs);
    this.guard = new BalanceGuard(image, load, stableMs, nowMs);
    this.returning = new ReturningBrokers(image);
    this.maxSteps = Math.clamp(maxEntryRecords / 2, 1, MAX_STEPS);
    this.planIntervalMs = stableMs / 2;
    this.minPlanIntervalMs = stableMs / 60;
    this.current = automaticInput(image, guard, nowMs);
    this.evaluatedAtMs = nowMs;
    this.plannedAtMs = nowMs;
    this.notBeforeMs = nowMs;
  }

  void appended(MetadataDelta delta, List<MetadataRecord> records, long nowMs) {
    load.appended(delta);
    copies.appended(delta, nowMs);
    guard.update(delta.image(), nowMs);
    returning.appended(delta);
    if (records.equals(offered)) {
      offered = List.of();
    }
    executionDue = true;
    moveEndedSincePlan = moveEndedSincePlan || !delta.deletedTopics().isEmpty()
        || delta.changedPartitions().entrySet().stream().anyMatch(changed -> !changed.getValue().reassigning()
            && delta.before().partition(changed.getKey().topicId(), changed.getKey().partition())
                .map(PartitionState::reassigning).orElse(false));
  }

  void report(int brokerId, DiskReport disk) {
    guard.report(brokerId, disk);
    copies.report(brokerId, disk, evaluatedAtMs);
  }

  /** Returns the latest disk report of each active broker that has sent one. */
  Map<Integer, DiskReport> reports() {
    return guard.reports();
  }

  /** Delays automatic balancing, so that an operator who cancels a move has time to change the settings. */
  void operatorCancelled() {
    cancelledByOperator = true;
  }

  /** Returns whether moves are wanted, but too many brokers are fenced. */
  boolean isPaused() {
    return paused;
  }

  /** Returns the input for the plan that an operator asks for, with the record that starts a run if it is wanted. */
  Decision<BalanceQuery> request(MetadataImage image, BalanceRequest request, long nowMs) {
    BalanceInput input = guard.input(image, BalanceSettings.of(image), Scope.LOAD, false, nowMs);
    if (!request.execute() || input.conditions().scope() == Scope.NOTHING) {
      return Decision.accept(List.of(), new BalanceQuery(input, BalanceRun.isRequested(image), 0), image.index());
    }
    discardPlan();
    List<? extends MetadataRecord> records = BalanceRun.recordOf(image, true).stream().toList();
    return Decision.accept(records, new BalanceQuery(input, true, image.index() + records.size()), image.index());
  }

  /** Returns the input for a new plan if one is due. No step starts until {@link #planned} has been called. */
  Optional<BalanceInput> nextInput(MetadataImage image, long nowMs) {
    evaluate(image, nowMs);
    boolean due = nowMs - plannedAtMs >= (planDue ? minPlanIntervalMs : planIntervalMs);
    if (!due || awaited != null || current.conditions().scope() == Scope.NOTHING) {
      return Optional.empty();
    }
    execution = null;
    planDue = false;
    moveEndedSincePlan = false;
    awaited = current;
    awaitedIsIdle = copies.advancing(image).isEmpty();
    return Optional.of(current);
  }

  /** @param plan null if the planner has failed, in which case it runs again after the usual interval */
  @SuppressWarnings("ReferenceEquality") // an equal input may have been handed out before a plan was discarded
  void planned(BalanceInput input, @Nullable BalancePlan plan, long nowMs) {
    if (input == awaited) {
      awaited = null;
      plannedAtMs = nowMs;
      execution = plan == null ? null : new PlanExecution(plan, load, copies, maxSteps);
      executionDue = true;
    }
  }

  /** Returns the next entry, if one is due. */
  Optional<PeriodicChange> next(MetadataImage image, long nowMs) {
    evaluate(image, nowMs);
    if (nowMs < notBeforeMs || !guard.pauses(image).isEmpty()) {
      return Optional.empty();
    }
    Optional<PeriodicChange> change = returning.next(image, maxSteps).or(() -> execute(image));
    change.ifPresent(_ -> notBeforeMs = nowMs + PAUSE_MS);
    return change;
  }

  private Optional<PeriodicChange> execute(MetadataImage image) {
    if (!offered.isEmpty()) {
      discardPlan();
    }
    PlanExecution running = execution;
    if (running == null || !executionDue) {
      return Optional.empty();
    }
    Optional<PeriodicChange> change = running.next(image).or(() -> endOfRun(image, running.plan()));
    offered = change.map(PeriodicChange::records).orElse(List.of());
    executionDue = false;
    boolean idle = change.isEmpty() && copies.advancing(image).isEmpty();
    boolean needsConfirmation = moveEndedSincePlan || (BalanceRun.isRequested(image) && !awaitedIsIdle)
        || (running.isFinished() && !running.plan().steps().isEmpty());
    planDue |= running.isOutdated() || (idle && needsConfirmation);
    return change;
  }

  /** A requested run ends with a complete plan that is empty, although no copy kept a partition from moving. */
  private Optional<PeriodicChange> endOfRun(MetadataImage image, BalancePlan plan) {
    return plan.steps().isEmpty() && awaitedIsIdle && plan.input().conditions().scope() == Scope.LOAD
        ? BalanceRun.recordOf(image, false)
            .flatMap(end -> PeriodicChange.unlessEmpty(List.of(end), Cause.balance(Map.of())))
        : Optional.empty();
  }

  private void discardPlan() {
    execution = null;
    awaited = null;
    offered = List.of();
    planDue = true;
  }

  /** Applies the timers and the latest image. A plan is discarded as soon as its conditions no longer hold. */
  private void evaluate(MetadataImage image, long nowMs) {
    if (image.index() == current.image().index() && nowMs - evaluatedAtMs < TIMER_RESOLUTION_MS) {
      return;
    }
    if (cancelledByOperator) {
      cancelledByOperator = false;
      guard.restartStablePeriod(nowMs);
    }
    Conditions before = current.conditions();
    current = automaticInput(image, guard, nowMs);
    evaluatedAtMs = nowMs;
    if (!current.conditions().equals(before)) {
      discardPlan();
      logLostBrokers(before, current.conditions());
    }
    copies.expire(nowMs).forEach((broker, count) -> LOG.warn("event=copies_stalled broker={} copies={} stalledMs={}",
        broker, count, RunningCopies.STALL_MS));
    updateAlarm(image);
  }

  private static BalanceInput automaticInput(MetadataImage image, BalanceGuard guard, long nowMs) {
    BalanceSettings settings = BalanceSettings.of(image);
    boolean requested = BalanceRun.isRequested(image);
    return guard.input(image, settings, requested ? Scope.LOAD : settings.automaticScope(), !requested, nowMs);
  }

  private void logLostBrokers(Conditions before, Conditions after) {
    after.brokers().forEach((id, state) -> {
      if (state == State.LOST && before.brokers().get(id) != State.LOST && load.replicas(id) > 0
          && after.scope() != Scope.NOTHING) {
        LOG.warn("event=broker_lost broker={} replicas={} lostMs={}", id, load.replicas(id),
            after.settings().brokerLostMs());
      }
    });
  }

  private void updateAlarm(MetadataImage image) {
    boolean wanted = current.conditions().settings().automaticScope() != Scope.NOTHING || BalanceRun.isRequested(image);
    boolean before = paused;
    paused = wanted && guard.tooManyFenced();
    if (paused && !before) {
      LOG.warn("event=balance_paused reason=\"{}\"", guard.pauses(image).getLast().message());
    } else if (before && !paused) {
      LOG.info("event=balance_resumed");
    }
  }
}
