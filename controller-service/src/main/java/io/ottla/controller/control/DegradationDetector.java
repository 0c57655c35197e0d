package io.ottla.controller.control;

import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.Degradation;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.wire.broker.LatencyReport;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a {@link Degradation} starts and ends, from how long the rule of {@link Outliers} has held. The timers
 * are soft state, so they start again on a new active controller. This class is not thread-safe.
 */
final class DegradationDetector {
  // Each period is a multiple of ControlSettings.degradedAfterMs, which only simulations change from 3 s.
  private static final int WARM_UP = 5;
  private static final int FIRST_RECOVERY = 5;
  private static final int LONGEST_RECOVERY = 200;
  private static final int RELAPSE_WINDOW = 1_200;
  private static final int FENCING_WINDOW = 20;
  private static final int CHECKS_PER_PERIOD = 15;
  private static final int REPEATED_FENCINGS = 3;
  private static final long NEVER = Long.MAX_VALUE;

  private final ControlSettings settings;
  private final long periodMs;
  private final Map<Integer, History> brokers = new TreeMap<>();
  private long calledMs;
  private long checkedMs;

  /** The evidence about one process. */
  private static final class History {
    private final long brokerEpoch;
    private final Deque<Long> fencingsMs = new ArrayDeque<>();
    private @Nullable LatencyReport report;
    private long reportedMs;
    private long warmAtMs = Long.MIN_VALUE;
    private long slowSinceMs = NEVER;
    private long healthySinceMs;
    /** The recovery period of the latest verdict, or 0. */
    private long recoveryMs;
    private long lastDegradedMs;

    History(long brokerEpoch, long nowMs) {
      this.brokerEpoch = brokerEpoch;
      this.healthySinceMs = nowMs;
    }

    /** Returns for how long the reports have shown the broker as slow. A silent broker is left to its session. */
    long observe(boolean slow, long nowMs) {
      slowSinceMs = slow ? Math.min(slowSinceMs, nowMs) : NEVER;
      return slow ? reportedMs - slowSinceMs : 0;
    }
  }

  DegradationDetector(ControlSettings settings, long nowMs) {
    this.settings = settings;
    this.periodMs = settings.degradedAfterMs();
    this.calledMs = nowMs;
    this.checkedMs = nowMs;
  }

  void report(BrokerRegistration broker, LatencyReport report, long nowMs) {
    History history = history(broker, nowMs);
    history.report = report;
    history.reportedMs = nowMs;
  }

  void appended(MetadataDelta delta, long nowMs) {
    for (int id : delta.changedBrokers()) {
      BrokerRegistration before = delta.before().brokers().get(id);
      BrokerRegistration after = delta.image().brokers().get(id);
      if (after == null) {
        brokers.remove(id);
      } else if (before != null && before.lastActiveEpoch() != after.lastActiveEpoch()) {
        history(after, nowMs).warmAtMs = nowMs + WARM_UP * periodMs;
      } else if (before != null && before.brokerEpoch() == after.brokerEpoch() && before.active() && after.fenced()) {
        history(after, nowMs).fencingsMs.add(nowMs);
      }
    }
  }

  private History history(BrokerRegistration broker, long nowMs) {
    return brokers.compute(broker.brokerId(), (_, known) -> known != null && known.brokerEpoch == broker.brokerEpoch()
        ? known : new History(broker.brokerEpoch(), nowMs));
  }

  /** Returns the record that starts, replaces or ends the verdict, if one is due. Must be called at every tick. */
  Optional<PeriodicChange> next(MetadataImage image, long nowMs) {
    if (nowMs - calledMs > settings.stallThresholdMs()) {
      discardEvidence(nowMs - calledMs);
    }
    calledMs = nowMs;
    if (nowMs - checkedMs < periodMs / CHECKS_PER_PERIOD) {
      return Optional.empty();
    }
    checkedMs = nowMs;
    brokers.values().forEach(one -> one.fencingsMs.removeIf(atMs -> nowMs - atMs > FENCING_WINDOW * periodMs));
    return decide(image, nowMs);
  }

  /** This controller has seen nothing during its own pause, so that time counts as neither slow nor healthy. */
  private void discardEvidence(long pauseMs) {
    for (History history : brokers.values()) {
      history.slowSinceMs += history.slowSinceMs == NEVER ? 0 : pauseMs;
      history.healthySinceMs += pauseMs;
    }
  }

  private Optional<PeriodicChange> decide(MetadataImage image, long nowMs) {
    Map<Integer, LatencyReport> reports = currentReports(image, nowMs);
    long thresholdMs = Degradation.thresholdMs(image);
    Degradation verdict = Degradation.of(image).orElse(null);
    Outliers hung = Outliers.forRecovery(reports, Math.max(thresholdMs, LatencyReport.TIMEOUT_MS));
    Optional<Degradation> next = findOutliers(Outliers.forVerdict(reports, thresholdMs), verdict, nowMs).stream()
        .max(Comparator.comparing(one -> hung.reason(one.brokerId()).isPresent()));
    if (verdict == null) {
      return next.flatMap(DegradationDetector::start);
    }
    int id = verdict.brokerId();
    History history = history(image.broker(id).orElseThrow(), nowMs);
    history.recoveryMs = verdict.recoveryMs();
    history.lastDegradedMs = nowMs;
    history.fencingsMs.clear();
    boolean slow = Outliers.forRecovery(reports, thresholdMs).reason(id).isPresent();
    // A single slow sample does not restart the period, or a busy broker might never complete it.
    if (history.observe(slow, nowMs) >= periodMs / 3 || !reports.containsKey(id)) {
      history.healthySinceMs = nowMs;
    }
    long healthyMs = slow ? 0 : nowMs - history.healthySinceMs;
    if (healthyMs >= verdict.recoveryMs()) {
      return change(Degradation.recordOfRecovery(), Cause.Kind.BROKER_RECOVERED, id);
    }
    // The verdict moves to a broker that does more harm.
    return next.filter(other -> healthyMs >= periodMs || !image.isActive(id)
        || (hung.reason(other.brokerId()).isPresent() && hung.reason(id).isEmpty()))
        .flatMap(DegradationDetector::start);
  }

  private static Optional<PeriodicChange> start(Degradation verdict) {
    return change(verdict.toRecord(), Cause.Kind.BROKER_DEGRADED, verdict.brokerId());
  }

  private Map<Integer, LatencyReport> currentReports(MetadataImage image, long nowMs) {
    Map<Integer, LatencyReport> reports = new HashMap<>();
    brokers.forEach((id, history) -> {
      if (history.report != null && image.isActive(id) && nowMs - history.reportedMs < settings.sessionTimeoutMs()) {
        reports.put(id, history.report);
      }
    });
    return reports;
  }

  private List<Degradation> findOutliers(Outliers rule, @Nullable Degradation verdict, long nowMs) {
    List<Degradation> found = new ArrayList<>();
    brokers.forEach((id, history) -> {
      if (verdict == null || verdict.brokerId() != id) {
        Optional<String> reason = nowMs < history.warmAtMs ? Optional.empty() : rule.reason(id);
        boolean lasts = history.observe(reason.isPresent(), nowMs) >= periodMs;
        history.healthySinceMs = nowMs;
        reason.filter(_ -> lasts).or(() -> repeatedFencing(id, history, rule.reports().keySet()))
            .ifPresent(why -> found.add(new Degradation(id, history.brokerEpoch, recoveryMs(history, nowMs), why)));
      }
    });
    return found;
  }

  /** If other brokers are also fenced, the cause is more likely the controller or its network. */
  private Optional<String> repeatedFencing(int id, History history, Set<Integer> reporting) {
    boolean alone = history.fencingsMs.size() >= REPEATED_FENCINGS && reporting.contains(id) && reporting.size() > 1
        && brokers.values().stream().filter(one -> one.fencingsMs.size() > 1).count() == 1;
    return alone ? Optional.of("it was fenced " + history.fencingsMs.size() + " times within a minute")
        : Optional.empty();
  }

  private long recoveryMs(History history, long nowMs) {
    long doubled = nowMs - history.lastDegradedMs < RELAPSE_WINDOW * periodMs ? 2 * history.recoveryMs : 0;
    return Math.clamp(doubled, FIRST_RECOVERY * periodMs, LONGEST_RECOVERY * periodMs);
  }

  private static Optional<PeriodicChange> change(MetadataRecord change, Cause.Kind kind, int brokerId) {
    return Optional.of(new PeriodicChange(List.of(change), Cause.of(kind, brokerId)));
  }
}
