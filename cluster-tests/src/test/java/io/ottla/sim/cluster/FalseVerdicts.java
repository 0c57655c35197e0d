package io.ottla.sim.cluster;

import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.Degradation;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord.PartitionChange;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.random.RandomSource;
import io.ottla.controller.control.Cause;
import io.ottla.controller.control.ClusterControl;
import io.ottla.controller.control.ControlSettings;
import io.ottla.controller.control.PeriodicChange;
import io.ottla.sim.InvariantViolation;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** A controller that also degrades arbitrary brokers, and checks the effect of every verdict (M42). */
final class FalseVerdicts extends ClusterControl {
  static final String REASON = "of no cause";

  enum Bug {
    NONE,
    LEAVES_AN_ISR_THAT_NEEDS_IT,
    NEVER_RECOVERS
  }

  private final RandomSource random;
  private final BooleanSupplier healed;
  private final Bug bug;
  private long dueMs;

  FalseVerdicts(ControlSettings settings, RandomSource random, BooleanSupplier healed, Bug bug) {
    super(settings, random);
    this.random = random;
    this.healed = healed;
    this.bug = bug;
  }

  @Override
  public Optional<PeriodicChange> nextPeriodicTask(long nowMs) {
    Optional<PeriodicChange> next = super.nextPeriodicTask(nowMs)
        .filter(change -> bug != Bug.NEVER_RECOVERS || change.cause().kind() != Cause.Kind.BROKER_RECOVERED);
    return next.map(change -> change.cause().kind() == Cause.Kind.BROKER_DEGRADED ? checked(withBug(change)) : change)
        .or(() -> falseVerdict(nowMs));
  }

  private Optional<PeriodicChange> falseVerdict(long nowMs) {
    if (!active() || nowMs < dueMs || healed.getAsBoolean() || speculative().brokers().isEmpty()) {
      return Optional.empty();
    }
    dueMs = nowMs + 1 + random.nextInt(random.nextInt(2) == 0 ? 100 : 3_000);
    List<BrokerRegistration> brokers = List.copyOf(speculative().brokers().values());
    BrokerRegistration victim = brokers.get(random.nextInt(brokers.size()));
    Degradation verdict = new Degradation(victim.brokerId(), victim.brokerEpoch(), random.nextInt(800), REASON);
    return Optional.of(new PeriodicChange(List.of(verdict.toRecord()), Cause.of(Cause.Kind.BROKER_DEGRADED)));
  }

  private PeriodicChange withBug(PeriodicChange change) {
    if (bug != Bug.LEAVES_AN_ISR_THAT_NEEDS_IT || !(change.records().getFirst() instanceof PartitionChange first)) {
      return change;
    }
    PartitionState old = speculative().partition(first.topicId(), first.partition()).orElseThrow();
    List<Integer> isr = old.isr().stream().filter(id -> !speculative().isAvoided(id)).toList();
    return isr.isEmpty() ? change : new PeriodicChange(
        List.of(PartitionChange.between(first.topicId(), first.partition(),
            old, new PartitionState(old.replicas(), isr, old.elr(), old.lastKnownLeader(), old.adding(), old.removing(),
                isr.getFirst(), old.leaderRecoveryState(), old.leaderEpoch(), old.partitionEpoch(),
                old.directories()))),
        change.cause());
  }

  private PeriodicChange checked(PeriodicChange change) {
    MetadataImage image = speculative();
    image.withPending(change.records()).forEachPartition((topic, number, after) -> {
      PartitionState before = image.partition(topic.id(), number).orElseThrow();
      int needed = Math.min(before.isr().size(), Math.max(2, image.effectiveMinIsr(topic, before)));
      if ((before.hasLeader() && !after.hasLeader()) || after.isr().size() < needed
          || after.leaderRecoveryState() != before.leaderRecoveryState()) {
        throw new InvariantViolation("M42", "a verdict changes " + before + " to " + after);
      }
    });
    return change;
  }
}
