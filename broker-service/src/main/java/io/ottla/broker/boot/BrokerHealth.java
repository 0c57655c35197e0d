package io.ottla.broker.boot;

import io.ottla.broker.lifecycle.BrokerState;
import io.ottla.broker.lifecycle.BrokerStatus;
import io.ottla.broker.lifecycle.HealthSource;
import io.ottla.common.time.MonotonicClock;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.Status;

/** The broker's health checks. Each method backs one Actuator health indicator. Thread-safe. */
final class BrokerHealth {
  static final Status DRAINING = new Status("DRAINING");
  static final Status FENCED = new Status("FENCED");
  static final Status REGISTERING = new Status("REGISTERING");
  static final Status CATCHING_UP = new Status("CATCHING_UP");
  static final Status DEGRADED = new Status("DEGRADED");
  static final long MAX_CATCH_UP_MS = 600_000;
  private static final long MAX_HEARTBEAT_AGE_MS = 60_000;

  private final HealthSource source;
  private final MonotonicClock clock;
  private final boolean faults;
  private final long startedMs;
  private boolean caughtUp;

  /** @param faults whether fault injection is enabled, which readiness reports */
  BrokerHealth(HealthSource source, MonotonicClock clock, boolean faults) {
    this.source = source;
    this.clock = clock;
    this.faults = faults;
    this.startedMs = clock.millis();
  }

  /**
   * Reports whether a load balancer should send requests to this broker. The state of the quorum and of other brokers
   * is ignored, because alerts cover it.
   */
  Health readiness() {
    BrokerStatus now = source.status();
    Health.Builder health = Health.status(switch (now.state()) {
      case RECOVERING, REGISTERING -> REGISTERING;
      case FENCED -> FENCED;
      case RUNNING -> !now.anyLogDirOnline() ? Status.DOWN : isCaughtUp() ? Status.UP : CATCHING_UP;
      case STOPPING -> DRAINING;
      case FAILED -> Status.DOWN;
    }).withDetail("state", now.state().name());
    source.degradedReason().ifPresent(reason -> health.withDetail("degraded", reason));
    List<String> full = source.fullLogDirs();
    if (!full.isEmpty()) {
      health.withDetail("fullLogDirs", full);
    }
    source.addressProblem().ifPresent(problem -> health.withDetail("addressProblem", problem));
    source.levelProblem().ifPresent(problem -> health.withDetail("levelProblem", problem));
    List<String> diverged = source.divergedReplicas();
    if (!diverged.isEmpty()) {
      health.withDetail("divergedReplicas", diverged);
    }
    return faults ? health.withDetail("faults", "ENABLED").build() : health.build();
  }

  Health registration() {
    BrokerStatus now = source.status();
    Status status = switch (now.state()) {
      case RECOVERING, REGISTERING -> REGISTERING;
      case FENCED, RUNNING, STOPPING -> now.fenced() ? FENCED : Status.UP;
      case FAILED -> Status.DOWN;
    };
    return Health.status(status).withDetail("state", now.state().name())
        .withDetail("brokerEpoch", now.brokerEpoch()).withDetail("leaseValid", now.leaseValid())
        .withDetail("appliedMetadataIndex", now.appliedMetadataIndex())
        .withDetail("metadataCommitIndex", now.metadataCommitIndex()).build();
  }

  /** Reports replica health. Topics whose metadata cannot be applied are listed but do not affect the status. */
  Health replicas() {
    BrokerStatus now = source.status();
    Status status = !isCaughtUp() ? CATCHING_UP
        : now.replicasNeverInSync() + now.replicasOffline() + source.divergedReplicas().size() > 0 ? DEGRADED
            : Status.UP;
    Health.Builder health = Health.status(status).withDetail("replicas", now.replicas())
        .withDetail("leaders", now.leaders())
        .withDetail("neverInSync", now.replicasNeverInSync()).withDetail("offline", now.replicasOffline());
    SortedMap<String, Long> kept = source.keptLogs();
    if (!kept.isEmpty()) {
      health.withDetail("keptLogs", kept);
    }
    SortedMap<String, String> problems = source.topicProblems();
    return problems.isEmpty() ? health.build() : health.withDetail("topicProblems", problems).build();
  }

  Health logDirs() {
    BrokerStatus now = source.status();
    List<String> hung = source.hungLogDirs();
    List<String> full = source.fullLogDirs();
    boolean healthy = now.allLogDirsOnline() && hung.isEmpty() && full.isEmpty();
    Health.Builder health = Health.status(!now.anyLogDirOnline() ? Status.DOWN : healthy ? Status.UP : DEGRADED);
    now.logDirs().forEach((path, online) -> health.withDetail(path, online ? "online" : "offline"));
    full.forEach(path -> health.withDetail(path, "full"));
    hung.forEach(path -> health.withDetail(path, "hung"));
    return health.withDetail("logsRecovered", now.logsRecovered()).withDetail("logsFound", now.logsFound()).build();
  }

  /** Reports the controller's verdict and this broker's measurements. Neither affects readiness or liveness. */
  Health latency() {
    Health.Builder health = source.degradedReason()
        .map(reason -> Health.status(DEGRADED).withDetail("reason", reason)).orElseGet(Health::up);
    source.latency().ifPresent(now -> health.withDetail("flushMs", now.flushMs())
        .withDetail("slowestLogDir", now.directory()).withDetail("pauseMs", now.pauseMs())
        .withDetail("peerMs", new TreeMap<>(now.peerMs())));
    return health.build();
  }

  /**
   * Reports liveness, which is DOWN if threads are deadlocked or the heartbeat loop has not run for a minute.
   * Unreachable controllers do not count, because restarting this broker would not help.
   */
  Health loops() {
    OptionalLong age = source.heartbeatAgeMs();
    boolean deadlocked = ManagementFactory.getThreadMXBean().findDeadlockedThreads() != null;
    Health.Builder health = deadlocked || age.orElse(0) > MAX_HEARTBEAT_AGE_MS ? Health.down() : Health.up();
    age.ifPresent(ms -> health.withDetail("heartbeatAgeMs", ms));
    return health.withDetail("deadlock", deadlocked).build();
  }

  /**
   * Returns whether every replica has been in its ISR once since start-up, or ten minutes have passed. The result then
   * stays true, so that slow disks cannot later take all brokers out of service together. A replica whose partition has
   * no leader cannot catch up, so it is ignored until a leader is elected. So is a replica on a full disk.
   */
  synchronized boolean isCaughtUp() {
    if (caughtUp) {
      return true; // probes are frequent, and status() counts all replicas
    }
    BrokerStatus now = source.status();
    boolean runs = now.state() == BrokerState.RUNNING;
    caughtUp = (runs && now.replicasNeverInSync() == 0) || clock.millis() - startedMs >= MAX_CATCH_UP_MS;
    return caughtUp || (runs && now.replicasCatchingUp() == 0);
  }
}
