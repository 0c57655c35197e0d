package io.ottla.controller.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.ottla.common.metadata.BrokerRegistration;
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
 * Gauges of the quorum's state and timers of what is slow. Figures only the active controller knows are absent
 * elsewhere.
 */
public final class QuorumMetrics implements RuntimeObserver {
  private static final Duration[] BUCKETS = {Duration.ofMillis(1), Duration.ofMillis(2), Duration.ofMillis(5),
      Duration.ofMillis(10), Duration.ofMillis(25), Duration.ofMillis(50), Duration.ofMillis(100),
      Duration.ofMillis(250), Duration.ofMillis(500), Duration.ofSeconds(1), Duration.ofMillis(2_500),
      Duration.ofSeconds(5), Duration.ofSeconds(10)};

  /** Where the gauges look. */
  @FunctionalInterface
  public interface StatusSource {
    /** The latest status, null while the controller does not run. */
    @Nullable
    ControllerStatus get();
  }

  private final MeterRegistry registry;
  private final Timer force;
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

  /** Registers the counters at zero. */
  public QuorumMetrics(MeterRegistry registry) {
    this.registry = registry;
    this.force = timer("ottla.raft.force", "Time of one force of the metadata log");
    this.commit = timer("ottla.raft.commit", "Time from a proposal to its application on the leader");
    this.snapshotTimer = timer("ottla.raft.snapshot", "Time to write one snapshot of the metadata");
    this.queue = timer("ottla.controller.queue", "Time that a request to a controller waits for its turn");
    this.process = timer("ottla.controller.process",
        "Time to decide a request to a controller, until the change is in its log");
    this.won = elections("won");
    this.lost = elections("lost");
    this.preVoteRefused = elections("prevote_refused");
    this.uncleanElections = Counter.builder("ottla.controller.unclean.elections")
        .description("Partition leaders elected that may lack committed records").register(registry);
  }

  /** Registers the gauges, which read the status at each scrape. */
  public void bind(StatusSource status) {
    for (Role role : Role.values()) {
      Gauge.builder("ottla.raft.role", () -> read(status, one -> one.quorum().role() == role ? 1 : 0))
          .tag("role", role.name().toLowerCase(Locale.ROOT)).description("1 for the role this controller has")
          .register(registry);
    }
    gauge("ottla.raft.term", "Raft term; it grows with elections", status, one -> one.quorum().term());
    gauge("ottla.raft.commit.index", "Last entry of the metadata log known to be committed", status,
        one -> one.quorum().commitIndex());
    gauge("ottla.raft.applied.index", "Last entry of the metadata log applied here", status,
        ControllerStatus::appliedIndex);
    gauge("ottla.raft.log.end.index", "Last entry of the metadata log that is here", status,
        one -> one.quorum().lastIndex());
    gauge("ottla.raft.log.start.index", "First entry of the metadata log that is here", status,
        one -> one.quorum().firstIndex());
    gauge("ottla.raft.voters", "Voters of the quorum", status, one -> one.quorum().voters().size());
    gauge("ottla.raft.snapshot.index", "Last entry in the newest snapshot of the metadata", status,
        one -> snapshot(one, s -> s.id().lastIndex()));
    gauge("ottla.raft.snapshot.bytes", "Size of the newest snapshot of the metadata", status,
        one -> snapshot(one, Snapshot::sizeInBytes));
    gauge("ottla.raft.leader", "Node id of the leader that this controller follows, -1 when it knows none", status,
        one -> leaderId(one.quorum()));
    gauge("ottla.controller.active", "1 on the active controller, 0 on the others", status,
        one -> one.active() ? 1 : 0);
    source = status;
    brokers("active", status, BrokerRegistration::active);
    brokers("fenced", status, BrokerRegistration::fenced);
    brokers("draining", status, broker -> broker.inControlledShutdown() && !broker.fenced());
    for (Condition condition : Condition.values()) {
      Gauge.builder("ottla.controller.partitions",
          () -> read(status, one -> one.active() ? partitions.count(one.image(), condition) : Double.NaN))
          .tag("state", condition.name().toLowerCase(Locale.ROOT))
          .description("Partitions of the cluster, on the active controller").register(registry);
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
   * Registered once for each disk ever seen; while this controller does not lead, or has no such peer, there is no
   * value.
   */
  private void peer(ReplicaKey key) {
    if (!seenPeers.add(key)) {
      return;
    }
    peerGauge("ottla.raft.peer.ack.age.seconds", "Time since a controller last answered the leader", key,
        peer -> peer.sinceContactMs() / 1_000.0);
    peerGauge("ottla.raft.peer.match.index", "Last entry that a controller has in common with the leader", key,
        QuorumReport.Peer::matchIndex);
    peerGauge("ottla.raft.peer.voter", "1 for a controller that votes, 0 for one that only follows", key,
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
        .tag("state", state).description("Registered brokers, on the active controller").register(registry);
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
        .description("Elections this controller stood in; prevote_refused: it found that it could not win")
        .register(registry);
  }

  @Override
  public void forced(long nanos) {
    force.record(Duration.ofNanos(nanos));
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
