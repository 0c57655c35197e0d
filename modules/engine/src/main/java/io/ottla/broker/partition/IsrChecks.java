package io.ottla.broker.partition;

import io.ottla.broker.replica.IsrProposal;
import io.ottla.broker.replica.IsrProposalResult;
import io.ottla.broker.replica.LeaderReplica;
import io.ottla.common.wire.broker.LostReplica;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Maintains the ISR of a {@link LocalReplica} while it leads: checks the followers' progress, sends the proposed
 * changes, and applies the controller's responses. A stalled disk does not block the callers, which serve all replicas.
 */
public final class IsrChecks {
  private final LocalReplica replica;
  private final PartitionContext context;
  private volatile long followerLag;
  /**
   * Whether checks can be skipped: the last check found all followers fully caught up, and nothing has changed since.
   * Written under the lock.
   */
  private volatile boolean idle;
  private volatile @Nullable LostReplica resignation;

  IsrChecks(LocalReplica replica, PartitionContext context) {
    this.replica = replica;
    this.context = context;
  }

  /** Proposes an ISR change if one is due, and measures the {@link #followerLag}. */
  public void check() {
    followerLag = 0;
    if (!(replica.state() instanceof ReplicaState.Leading) || idle) {
      return;
    }
    replica.lock().tryRun(() -> asLeader(leader -> {
      propose(leader);
      followerLag = leader.followerLag();
      idle = leader.isIdle();
      resignation = leader.mustResign(context.brokers())
          ? new LostReplica(replica.id().topicId(), replica.id().partition(), leader.leaderEpoch(),
              leader.view().state().partitionEpoch())
          : null;
      if (resignation != null) {
        context.resignations().add(replica);
      }
    }));
  }

  /** Returns the report to send if the last check found that this leader must resign, and otherwise null. */
  @Nullable
  LostReplica resignation() {
    return resignation;
  }

  /** Returns the slowest follower's lag in records, up to 500 ms old, or 0 if this replica is not the leader. */
  public long followerLag() {
    return followerLag;
  }

  /** Records a change to the log, the high watermark or the role. The caller must hold the lock. */
  void onChange() {
    idle = false;
  }

  /** Proposes a follower that may have caught up. The caller must hold the lock. */
  void onProgress(LeaderReplica leader) {
    if (leader.maximalIsr().size() < leader.view().state().replicas().size()) {
      propose(leader);
    }
  }

  private void propose(LeaderReplica leader) {
    leader.propose(context.brokers(), context.clock().millis())
        .ifPresent(proposal -> context.isr().accept(replica, proposal));
  }

  public void onProposalResult(IsrProposal proposal, IsrProposalResult result) {
    replica.lock().runOrDefer(() -> asLeader(leader -> {
      leader.onProposalResult(proposal, result);
      replica.settle();
    }));
  }

  /** Resets the followers' lag timers after this process was paused, because they could not fetch meanwhile. */
  public void onOwnStall() {
    replica.lock().tryRun(() -> asLeader(leader -> leader.onOwnStall(context.clock().millis())));
  }

  void onSentOutsideIsr(int follower, int bytes) {
    replica.lock().runOrDefer(() -> asLeader(leader -> leader.copies().onSent(follower, bytes)));
  }

  private void asLeader(Consumer<LeaderReplica> action) {
    LeaderReplica leader = replica.leader();
    if (leader != null) {
      action.accept(leader);
    }
  }
}
