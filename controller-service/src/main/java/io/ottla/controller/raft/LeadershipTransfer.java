package io.ottla.controller.raft;

import org.jspecify.annotations.Nullable;

/**
 * Transfers leadership (dissertation §3.10): stop accepting proposals, wait until the target has the whole log, tell it
 * to campaign at once. If it has not won within an election timeout, this leader goes on as if nothing had happened.
 */
final class LeadershipTransfer {
  private final QuorumState quorum;

  LeadershipTransfer(QuorumState quorum) {
    this.quorum = quorum;
  }

  /** Starts a transfer; without a voter that answers nothing happens. */
  void start(LeaderState leader, @Nullable ReplicaKey wanted) {
    if (!leader.isActive() || leader.pendingTransfer() != null) {
      return;
    }
    ReplicaKey target = wanted != null ? wanted : furthest(leader);
    if (target == null || target.equals(quorum.self()) || !quorum.voters().contains(target)) {
      return;
    }
    leader.pendingTransfer(
        new LeaderState.PendingTransfer(target, quorum.nowMs(), quorum.nowMs() + quorum.config().electionMinMs()));
    advance(leader);
  }

  /** The voter that answers and has the most of the log; of equals, the one that has been there longest. */
  private @Nullable ReplicaKey furthest(LeaderState leader) {
    long heardSinceMs = quorum.nowMs() - quorum.config().checkQuorumMs();
    PeerProgress best = null;
    for (PeerProgress peer : leader.peers()) {
      if (quorum.voters().contains(peer.key()) && peer.lastAckedSendTimeMs() >= heardSinceMs
          && (best == null || isBetter(peer, best))) {
        best = peer;
      }
    }
    return best == null ? null : best.key();
  }

  /** More of the log, or as much and connected for longer: a process that has just started is slow. */
  private static boolean isBetter(PeerProgress one, PeerProgress other) {
    return one.matchIndex() != other.matchIndex()
        ? one.matchIndex() > other.matchIndex()
        : one.connectedSinceMs() < other.connectedSinceMs();
  }

  /**
   * Asks the target to campaign once it has the whole log; asks again while it does not win, since the request may get
   * lost.
   */
  void advance(LeaderState leader) {
    LeaderState.PendingTransfer running = leader.pendingTransfer();
    if (running == null || !running.requestIsDue(quorum.nowMs())) {
      return;
    }
    PeerProgress peer = leader.peer(running.target());
    if (peer != null && peer.matchIndex() == quorum.log().lastIndex()) {
      running.requested(quorum.nowMs() + quorum.config().heartbeatMs());
      request(running.target());
    }
  }

  private void request(ReplicaKey target) {
    quorum.send(new RaftMessage.TimeoutNowRequest(quorum.request(target)));
  }

  void tick(LeaderState leader) {
    LeaderState.PendingTransfer running = leader.pendingTransfer();
    if (running == null) {
      return;
    }
    if (running.isOver(quorum.nowMs()) || !quorum.voters().contains(running.target())) {
      leader.pendingTransfer(null);
    } else {
      advance(leader);
    }
  }

  /** This leader's own removal is committed: it steps down, and the voter that has the whole log campaigns at once. */
  void leaveAfterRemoval(LeaderState leader) {
    ReplicaKey successor = furthest(leader);
    if (successor != null) {
      request(successor);
    }
    quorum.stepDown(quorum.nowMs() + quorum.electionTimeout());
  }
}
