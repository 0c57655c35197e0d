package io.ottla.controller.control;

import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.Degradation;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.QuorumRecovery;
import io.ottla.common.wire.admin.BalanceResponse.Kind;
import io.ottla.common.wire.admin.BalanceResponse.Obstacle;
import io.ottla.common.wire.admin.BalanceResponse.State;
import io.ottla.common.wire.broker.DiskReport;
import io.ottla.controller.control.balance.BalanceInput;
import io.ottla.controller.control.balance.BalanceInput.Conditions;
import io.ottla.controller.control.balance.BalanceInput.Scope;
import io.ottla.controller.control.balance.BalanceSettings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Decides which brokers are lost, and which goals the planner may pursue now. Its timers and disk reports are soft
 * state, so they start again on a new active controller. This class is not thread-safe.
 */
final class BalanceGuard {
  private static final int MAX_FENCED_PERCENT = 40;

  private final long stableMs;
  private final ReplicaLoad load;
  private final Map<Integer, Long> fencedSinceMs = new HashMap<>();
  private final Map<Integer, DiskReport> disks = new HashMap<>();
  private List<Integer> inService = List.of();
  private long stableSinceMs;
  private boolean tooManyFenced;
  private long lastOutageMs;

  BalanceGuard(MetadataImage image, ReplicaLoad load, long stableMs, long nowMs) {
    this.stableMs = stableMs;
    this.load = load;
    this.stableSinceMs = nowMs;
    this.lastOutageMs = nowMs;
    update(image, nowMs);
  }

  /** Must be called for each new image. */
  void update(MetadataImage image, long nowMs) {
    List<Integer> fenced = brokers(image, BrokerRegistration::fenced);
    fencedSinceMs.keySet().retainAll(fenced);
    fenced.forEach(id -> fencedSinceMs.putIfAbsent(id, nowMs));
    disks.keySet().removeIf(id -> !image.isActive(id));
    List<Integer> serving = brokers(image, broker -> broker.active() && !image.isDecommissioning(broker.brokerId()));
    if (!serving.equals(inService)) {
      inService = serving;
      restartStablePeriod(nowMs);
    }
    lastOutageMs = tooManyFenced ? nowMs : lastOutageMs;
    // A lost broker stays registered after its replicas were replaced. It must not count against later repairs.
    long hosting = fenced.stream().filter(id -> load.replicas(id) > 0).count();
    tooManyFenced = hosting * 100 > MAX_FENCED_PERCENT * (image.brokers().size() - fenced.size() + hosting);
  }

  void restartStablePeriod(long nowMs) {
    stableSinceMs = nowMs;
  }

  void report(int brokerId, DiskReport disk) {
    disks.put(brokerId, disk);
  }

  Map<Integer, DiskReport> reports() {
    return Map.copyOf(disks);
  }

  boolean tooManyFenced() {
    return tooManyFenced;
  }

  /**
   * Returns the planner's input.
   *
   * @param wanted the scope if there is no obstacle
   * @param automatic whether the brokers must have been stable, which an operator's request does not wait for
   */
  BalanceInput input(MetadataImage image, BalanceSettings settings, Scope wanted, boolean automatic, long nowMs) {
    Map<Integer, State> states = new HashMap<>();
    image.brokers().values().forEach(broker -> states.put(broker.brokerId(), state(image, broker, settings, nowMs)));
    List<Obstacle> obstacles = pauses(image);
    Scope allowed = Scope.NOTHING;
    if (obstacles.isEmpty()) {
      obstacles = transitions(image, states, settings, nowMs);
      long unstableMs = stableMs - (nowMs - stableSinceMs);
      allowed = obstacles.isEmpty() && (!automatic || unstableMs <= 0) ? Scope.LOAD : Scope.REPLICATION_FACTOR;
      if (unstableMs > 0 && settings.automaticScope().includes(Scope.RACKS) && !BalanceRun.isRequested(image)) {
        obstacles.add(new Obstacle(Kind.BROKERS_CHANGED, "Automatic balancing starts in "
            + Math.ceilDiv(unstableMs, 1_000) + " s at the earliest, because the brokers in service or the active "
            + "controller have changed, or a reassignment was cancelled."));
      }
    }
    return new BalanceInput(image, disks, new Conditions(settings, states, wanted.includes(allowed) ? allowed : wanted),
        obstacles);
  }

  private State state(MetadataImage image, BrokerRegistration broker, BalanceSettings settings, long nowMs) {
    if (image.isDecommissioning(broker.brokerId())) {
      return State.DECOMMISSIONING;
    }
    if (broker.active()) {
      return image.isAvoided(broker.brokerId()) ? State.DEGRADED : State.IN_SERVICE;
    }
    return isLost(broker.brokerId(), settings, nowMs) ? State.LOST : State.RESTARTING;
  }

  /** After an outage of many brokers, the last ones get time to start before they count as lost. */
  private boolean isLost(int brokerId, BalanceSettings settings, long nowMs) {
    return nowMs - fencedSinceMs.getOrDefault(brokerId, nowMs) >= settings.brokerLostMs()
        && nowMs - lastOutageMs >= Math.min(stableMs, settings.brokerLostMs());
  }

  /** Returns the obstacles to any move. */
  List<Obstacle> pauses(MetadataImage image) {
    List<Obstacle> pauses = new ArrayList<>();
    if (QuorumRecovery.inProgress(image)) {
      pauses.add(new Obstacle(Kind.QUORUM_RECOVERY, "No replica moves during a recovery of the controller quorum. To "
          + "end the recovery, run: ottla quorum recover --finish."));
    }
    if (tooManyFenced) {
      pauses.add(new Obstacle(Kind.TOO_MANY_FENCED, "No replica moves, because more than " + MAX_FENCED_PERCENT
          + "% of the brokers are fenced: " + brokers(image, BrokerRegistration::fenced)
          + ". Start these brokers, or add brokers and decommission them."));
    }
    return pauses;
  }

  /** Returns the obstacles to all moves except those that restore the replication factor. */
  private List<Obstacle> transitions(MetadataImage image, Map<Integer, State> states, BalanceSettings settings,
      long nowMs) {
    List<Obstacle> obstacles = new ArrayList<>();
    List<Integer> restarting = brokers(image,
        broker -> states.get(broker.brokerId()) == State.RESTARTING && load.replicas(broker.brokerId()) > 0);
    if (!restarting.isEmpty()) {
      obstacles.add(new Obstacle(Kind.BROKER_RESTARTING, "Load is not balanced while brokers " + restarting
          + " are shutting down or fenced. A broker's replicas are replaced when it has been fenced for "
          + "replica.balance.broker.lost.ms=" + settings.brokerLostMs() + "."));
    }
    Degradation.of(image).filter(verdict -> states.get(verdict.brokerId()) == State.DEGRADED)
        .ifPresent(verdict -> obstacles
            .add(new Obstacle(Kind.BROKER_DEGRADED, "Load is not balanced while " + verdict.message() + ".")));
    List<Integer> draining = brokers(image, broker -> states.get(broker.brokerId()) == State.DECOMMISSIONING
        && load.replicas(broker.brokerId()) > 0 && !isLost(broker.brokerId(), settings, nowMs));
    if (!draining.isEmpty()) {
      obstacles.add(new Obstacle(Kind.DECOMMISSIONING,
          "Load is not balanced until the decommissioning has moved all replicas of brokers " + draining + "."));
    }
    List<Integer> silent = inService.stream().filter(id -> !disks.containsKey(id)).toList();
    if (!silent.isEmpty()) {
      obstacles.add(new Obstacle(Kind.SIZES_UNKNOWN,
          "Load is not balanced until brokers " + silent + " have reported their disk usage."));
    }
    return obstacles;
  }

  private static List<Integer> brokers(MetadataImage image, Predicate<BrokerRegistration> test) {
    return image.brokers().values().stream().filter(test).map(BrokerRegistration::brokerId).toList();
  }
}
