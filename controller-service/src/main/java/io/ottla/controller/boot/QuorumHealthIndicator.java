package io.ottla.controller.boot;

import io.ottla.common.metadata.LostHistory;
import io.ottla.controller.raft.QuorumReport;
import io.ottla.controller.raft.ReplicaKey;
import io.ottla.controller.raft.Role;
import io.ottla.controller.raft.Voter;
import io.ottla.controller.runtime.ControllerStatus;
import io.ottla.controller.runtime.NodeState;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;

/**
 * The readiness check, which reports whether this controller is participating in the quorum. A leader is ready when it
 * has applied the first entry of its term. A follower or observer is ready if it has heard from the leader in the last
 * five seconds and has applied nearly all committed entries. The check does not cover the health of other controllers.
 *
 * <p>A controller that lost its disk is not ready until its old directory has been removed from the voters. Until then
 * the quorum counts a voter that can never respond, so a disruption budget or a rolling restart must not stop another
 * controller.
 */
public final class QuorumHealthIndicator implements HealthIndicator {
  private static final long MAX_SILENCE_MS = 5_000;
  private static final long MAX_LAG = 1_000;

  private final Supplier<NodeState> state;
  private final Supplier<@Nullable ControllerStatus> status;
  private final boolean faults;

  /**
   * @param faults whether fault injection is enabled, which is reported in the health details
   */
  public QuorumHealthIndicator(Supplier<NodeState> state, Supplier<@Nullable ControllerStatus> status,
      boolean faults) {
    this.faults = faults;
    this.state = state;
    this.status = status;
  }

  @Override
  public Health health() {
    NodeState node = state.get();
    ControllerStatus now = status.get();
    Health.Builder health = new Health.Builder().withDetail("state", node.stage().name());
    if (faults) {
      health.withDetail("faults", "ENABLED");
    }
    if (!node.detail().isEmpty()) {
      health.withDetail("detail", node.detail());
    }
    boolean failed = switch (node.stage()) {
      case FAILED, LEFT_OUT, QUARANTINED -> true;
      case STARTING, FORMING, RECOVERING, RUNNING, STOPPING -> false;
    };
    if (failed) {
      return health.down().build();
    }
    if (node.stage() != NodeState.Stage.RUNNING || now == null) {
      return health.outOfService().build();
    }
    QuorumReport quorum = now.quorum();
    health.withDetail("role", quorum.role().name()).withDetail("term", quorum.term())
        .withDetail("commitIndex", quorum.commitIndex()).withDetail("appliedIndex", now.appliedIndex());
    now.leaderAddress().ifPresent(leader -> health.withDetail("leader", leader.nodeId()));
    Optional<String> lostHistory = LostHistory.problem(now.image());
    if (lostHistory.isPresent()) {
      return health.withDetail("detail", lostHistory.get()).down().build();
    }
    Optional<ReplicaKey> lost = lostDirectory(quorum);
    if (lost.isPresent()) {
      return health.withDetail("detail", remedy(quorum, lost.get())).outOfService().build();
    }
    return attached(now) ? health.up().build() : health.outOfService().build();
  }

  /** Returns the voter with this controller's node id but another directory id, which indicates a replaced disk. */
  private static Optional<ReplicaKey> lostDirectory(QuorumReport quorum) {
    ReplicaKey self = quorum.self();
    return quorum.voters().voters().stream().map(Voter::key)
        .filter(voter -> voter.nodeId() == self.nodeId() && !voter.equals(self)).findFirst();
  }

  private static String remedy(QuorumReport quorum, ReplicaKey lost) {
    int id = lost.nodeId();
    String add = quorum.voters().contains(quorum.self()) ? "" : "`ottla quorum add-voter " + id + "`, then ";
    return "Controller " + id + " is a voter with directory " + lost.directoryId() + ", but this process has directory "
        + quorum.self().directoryId() + ". If the other directory is lost, run " + add + "`ottla quorum remove-voter "
        + id + " --directory " + lost.directoryId() + "`.";
  }

  private static boolean attached(ControllerStatus now) {
    QuorumReport quorum = now.quorum();
    if (quorum.role() == Role.LEADER) {
      return now.active();
    }
    boolean heard = quorum.sinceLeaderContactMs() >= 0 && quorum.sinceLeaderContactMs() < MAX_SILENCE_MS;
    boolean follows = quorum.role() == Role.FOLLOWER || quorum.role() == Role.OBSERVER;
    return follows && heard && quorum.commitIndex() - now.appliedIndex() <= MAX_LAG;
  }
}
