package io.ottla.sim.cluster;

import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.replica.FollowerReplica;
import io.ottla.broker.replica.LeaderReplica;
import io.ottla.broker.runtime.SteppedBroker.Hosted;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.PartitionState;
import java.util.IdentityHashMap;
import org.jspecify.annotations.Nullable;

/** The invariants that remain for a partition in which a broker with a restored disk can be elected (P48, P49). */
final class ForkChecker {
  private final SimCluster cluster;
  /** A restart creates new logs, whose high watermarks come from the checkpoint. */
  private final IdentityHashMap<PartitionLog, Prefix> committed = new IdentityHashMap<>();

  /** The records below an offset, which the leader epoch of the last one identifies. */
  private record Prefix(long end, int lastEpoch) {
    static Prefix of(PartitionLog log, long end) {
      return new Prefix(end, log.epochs().stream().filter(entry -> entry.startOffset() < end)
          .mapToInt(entry -> entry.epoch()).max().orElse(-1));
    }

    /** Returns the committed records of a replica, or null if it has none. */
    static @Nullable Prefix committedIn(Hosted hosted) {
      long highWatermark = hosted.replica().highWatermark();
      return highWatermark > hosted.log().logStartOffset() ? of(hosted.log(), highWatermark) : null;
    }

    /** Records below the log start offset count as present, because retention has removed them. */
    boolean isIn(PartitionLog log) {
      return end <= log.logStartOffset() || (end <= log.logEndOffset() && equals(of(log, end)));
    }
  }

  ForkChecker(SimCluster cluster) {
    this.cluster = cluster;
  }

  /** Checks a replica after an action of its broker. */
  void check(SimBroker broker, Hosted hosted) {
    Prefix now = Prefix.committedIn(hosted);
    Prefix before = now == null ? committed.remove(hosted.log()) : committed.put(hosted.log(), now);
    if (before != null && !before.isIn(hosted.log())) {
      throw violation("P48", hosted.id(), "broker " + broker.id() + " has discarded committed records of " + before);
    }
    LeaderReplica leader = hosted.replica().leader();
    Integer successor = leader == null ? null : leader.successor();
    if (now != null && leader != null && successor != null && isCurrent(hosted.id(), leader)) {
      Hosted next = cluster.broker(successor).hosted(hosted.id());
      if (next != null && !now.isIn(next.log())) {
        throw violation("P49", hosted.id(), "broker " + broker.id() + " resigns, and broker " + successor
            + " lacks its committed records of " + now);
      }
    }
  }

  private boolean isCurrent(TopicIdPartition id, LeaderReplica leader) {
    return cluster.truth().partition(id).filter(state -> state.leaderEpoch() == leader.leaderEpoch()).isPresent();
  }

  /** Returns whether the partition has a leader that stays, and each other replica is in sync or has diverged. */
  boolean hasSettled(TopicIdPartition id, PartitionState state) {
    Hosted hosted = state.hasLeader() ? cluster.broker(state.leader()).hosted(id) : null;
    LeaderReplica leader = hosted == null ? null : hosted.replica().leader();
    return leader != null && leader.successor() == null && state.replicas().stream()
        .allMatch(replica -> state.isr().contains(replica) != hasDiverged(cluster.broker(replica).hosted(id)));
  }

  private static boolean hasDiverged(@Nullable Hosted hosted) {
    FollowerReplica follower = hosted == null ? null : hosted.replica().follower();
    return follower != null && follower.matchingEnd() != null;
  }

  private RuntimeException violation(String invariant, TopicIdPartition id, String what) {
    return cluster.checker().history(id).violation(invariant, what + "; " + cluster.checker().describe(id));
  }
}
