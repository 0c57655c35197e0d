package io.ottla.controller.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.LostHistory;
import io.ottla.common.metadata.PartitionCounter;
import io.ottla.common.metadata.PartitionCounter.Condition;
import io.ottla.controller.raft.QuorumReport;
import io.ottla.controller.raft.ReplicaKey;
import io.ottla.controller.raft.Role;
import io.ottla.controller.raft.Snapshot;
import io.ottla.controller.raft.Voter;
import io.ottla.controller.raft.VoterSet;
import io.ottla.controller.runtime.ControllerStatus;
import io.ottla.controller.runtime.RuntimeObserver;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * The controller's metrics: gauges for the quorum state and timers for slow operations. Values that only the active
 * controller knows are not exported by the other controllers.
 */
public final class QuorumMetrics implements RuntimeObserver {
  private static final Duration[] BUCKETS = {Duration.ofMillis(1), Duration.ofMillis(2), Duration.ofMillis(5),
      Duration.ofMillis(10), Duration.ofMillis(25), Duration.ofMillis(50), Duration.ofMillis(100),
      Duration.ofMillis(250), Duration.ofMillis(500), Duration.ofSeconds(1), Duration.ofMillis(2_500),
      Duration.ofSeconds(5), Duration.ofSeconds(10)};

  @FunctionalInterface
  public interface StatusSource {
    /** Returns the latest status, or null if the controller is not running. */
    @Nullable
    ControllerStatus get();
  }

  private final MeterRegistry registry;
  private final Timer flush;
  private final Timer commit;
  private final Timer snapshotTimer;
  private final Timer queue;
  private final Timer process;
  private final Set<ReplicaKey> seenPeers = ConcurrentHashMap.newKeySet();
  private volatile StatusSource source = () -> null;
  private final Counter won;
  private final Counter lost;
  private final Counter preVoteRefused;
  private final PartitionCounter partitions = new PartitionCounter(_ -> true);
  private final Counter uncleanElections;

  /** Registers the timers and counters, so that they are exported with a value of zero from the start. */
  public QuorumMetrics(MeterRegistry registry) {
    this.registry = registry;
    this.flush = timer("ottla.raft.force", "Time to flush (fsync) the metadata log");
    this.commit = timer("ottla.raft.commit", "Time from proposing an entry until the leader has applied it");
    this.snapshotTimer = timer("ottla.raft.snapshot", "Time to write a metadata snapshot");
    this.queue = timer("ottla.controller.queue", "Time that a request waits in the controller's queue");
    this.process = timer("ottla.controller.process",
        "Time to process a controller request, until its change is appended to the log");
    this.won = elections("won");
    this.lost = elections("lost");
    this.preVoteRefused = elections("prevote_refused");
    this.uncleanElections = Counter.builder("ottla.controller.unclean.elections")
        .description("Unclean leader elections, in which the new leader may lack committed records").register(registry);
  }

  /** Registers the gauges, which read the status at each scrape. */
  public void bind(StatusSource status) {
    for (Role role : Role.values()) {
      Gauge.builder("ottla.raft.role", () -> read(status, one -> one.quorum().role() == role ? 1 : 0))
          .tag("role", role.name().toLowerCase(Locale.ROOT)).description("1 for this controller's current Raft role, "
              + "0 for the other roles")
          .register(registry);
    }
    gauge("ottla.raft.term", "Current Raft term, which increases with each election", status,
        one -> one.quorum().term());
    gauge("ottla.raft.commit.index", "Index of the last metadata log entry known to be committed", status,
        one -> one.quorum().commitIndex());
    gauge("ottla.raft.applied.index", "Index of the last metadata log entry that this controller has applied", status,
        ControllerStatus::appliedIndex);
    gauge("ottla.raft.log.end.index", "Index of the last entry in this controller's metadata log", status,
        one -> one.quorum().lastIndex());
    gauge("ottla.raft.log.start.index", "Index of the first entry in this controller's metadata log", status,
        one -> one.quorum().firstIndex());
    gauge("ottla.raft.voters", "Number of voters in the quorum", status, one -> one.quorum().voters().size());
    gauge("ottla.raft.snapshot.index", "Index of the last entry in the latest metadata snapshot", status,
        one -> snapshot(one, s -> s.id().lastIndex()));
    gauge("ottla.raft.snapshot.bytes", "Size of the latest metadata snapshot", status,
        one -> snapshot(one, Snapshot::sizeInBytes));
    gauge("ottla.raft.leader", "Node id of the quorum leader known to this controller, or -1 if unknown", status,
        one -> leaderId(one.quorum()));
    gauge("ottla.controller.active", "1 on the active controller while it accepts changes, otherwise 0", status,
        one -> one.active() && !LostHistory.isMarked(one.image()) ? 1 : 0);
    gauge("ottla.controller.balance.paused", "1 while no replica is moved because more than 40% of the brokers are "
        + "fenced; reported by the active controller", status,
        one -> one.active() ? (one.balancePaused() ? 1 : 0) : Double.NaN);
    source = status;
    brokers("active", status, BrokerRegistration::active);
    brokers("fenced", status, BrokerRegistration::fenced);
    brokers("draining", status, broker -> broker.inControlledShutdown() && !broker.fenced());
    for (Condition condition : Condition.values()) {
      Gauge.builder("ottla.controller.partitions",
          () -> read(status, one -> one.active() ? partitions.count(one.image(), condition) : Double.NaN))
          .tag("state", condition.name().toLowerCase(Locale.ROOT))
          .description("Number of partitions by state; reported by the active controller").register(registry);
    }
  }

  private static double snapshot(ControllerStatus status, ToDoubleFunction<Snapshot> value) {
    Snapshot newest = status.quorum().snapshot();
    return newest == null ? 0 : value.applyAsDouble(newest);
  }

  private static double leaderId(QuorumReport quorum) {
    ReplicaKey leader = quorum.leader();
    return leader == null ? -1 : leader.nodeId();
  }

  @Override
  public void peers(VoterSet voters, List<Voter> observers) {
    voters.voters().forEach(voter -> peer(voter.key()));
    observers.forEach(observer -> peer(observer.key()));
  }

  /**
   * Registers a peer's gauges, once for each node id and directory id ever seen. The gauges have no value while this
   * controller is not the leader or no longer has that peer.
   */
  private void peer(ReplicaKey key) {
    if (!seenPeers.add(key)) {
      return;
    }
    peerGauge("ottla.raft.peer.ack.age.seconds", "Time since a controller last responded to the leader", key,
        peer -> peer.sinceContactMs() / 1_000.0);
    peerGauge("ottla.raft.peer.match.index", "Highest index up to which a controller's log matches the leader's", key,
        QuorumReport.Peer::matchIndex);
    peerGauge("ottla.raft.peer.voter", "1 for a voter, 0 for an observer", key,
        peer -> peer.voter() ? 1 : 0);
  }

  private void peerGauge(String name, String description, ReplicaKey key, ToDoubleFunction<QuorumReport.Peer> value) {
    Gauge.builder(name, () -> {
      ControllerStatus status = source.get();
      return status == null
          ? Double.NaN
          : status.quorum().peers().stream().filter(peer -> peer.key().equals(key)).mapToDouble(value).findFirst()
              .orElse(Double.NaN);
    }).tag("peer", Integer.toString(key.nodeId())).tag("directory", key.directoryId().toString())
        .description(description).register(registry);
  }

  @Override
  public void snapshotWritten(long millis) {
    snapshotTimer.record(Duration.ofMillis(millis));
  }

  private void brokers(String state, StatusSource status, Predicate<BrokerRegistration> test) {
    Gauge.builder("ottla.controller.brokers",
        () -> read(status, one -> one.active()
            ? one.image().brokers().values().stream().filter(test).count()
            : Double.NaN))
        .tag("state", state).description("Number of registered brokers by state; reported by the active "
            + "controller")
        .register(registry);
  }

  private void gauge(String name, String description, StatusSource status,
      ToDoubleFunction<ControllerStatus> value) {
    Gauge.builder(name, () -> read(status, value)).description(description).register(registry);
  }

  private static double read(StatusSource source, ToDoubleFunction<ControllerStatus> value) {
    ControllerStatus status = source.get();
    return status == null ? Double.NaN : value.applyAsDouble(status);
  }

  private Timer timer(String name, String description) {
    return Timer.builder(name).description(description).serviceLevelObjectives(BUCKETS).register(registry);
  }

  private Counter elections(String result) {
    return Counter.builder("ottla.raft.elections").tag("result", result)
        .description("Elections started by this controller, by result; prevote_refused means that the pre-vote failed")
        .register(registry);
  }

  @Override
  public void flushed(long nanos) {
    flush.record(Duration.ofNanos(nanos));
  }

  @Override
  public void roleChanged(Role from, Role to) {
    if (to == Role.LEADER) {
      won.increment();
    } else if (from == Role.CANDIDATE) {
      lost.increment();
    } else if (from == Role.PRE_CANDIDATE && to != Role.CANDIDATE) {
      preVoteRefused.increment();
    }
  }

  @Override
  public void uncleanElection() {
    uncleanElections.increment();
  }

  @Override
  public void executed(long waitedNanos, long tookNanos) {
    queue.record(Duration.ofNanos(waitedNanos));
    process.record(Duration.ofNanos(tookNanos));
  }

  @Override
  public void committed(long nanos) {
    commit.record(Duration.ofNanos(nanos));
  }
}
