package io.ottla.controller.raft;

import io.ottla.controller.raft.RaftNotice.RejectionReason;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Changes the Raft voter set one member at a time (Raft dissertation §4.1 to §4.2), and registers observers. */
public final class Membership {
  private final QuorumState quorum;
  private final Replication replication;
  private long lastLedMs;
  private long nextObserveMs;

  Membership(QuorumState quorum, Replication replication) {
    this.quorum = quorum;
    this.replication = replication;
    this.lastLedMs = quorum.nowMs();
  }

  /** Appends the new voter set, or rejects the change without appending anything. */
  void change(RaftInput.ChangeVoters request) {
    RejectionReason rejection = quorum.role() instanceof LeaderState leader
        ? rejection(leader, request.change())
        : RejectionReason.NOT_LEADER;
    if (rejection != null) {
      quorum.notices().add(new RaftNotice.ProposalRejected(request.changeId(), rejection, quorum.leader()));
    } else if (quorum.role() instanceof LeaderState leader) {
      VoterSet changed = switch (request.change()) {
        case VoterChange.Add(Voter voter) -> quorum.voters().with(voter);
        case VoterChange.Remove(ReplicaKey key) -> removed(leader, key);
      };
      replication.changeVoters(leader, request.changeId(), changed);
    }
  }

  /** Returns the reason to reject the change, or null if the change is allowed. */
  private @Nullable RejectionReason rejection(LeaderState leader, VoterChange change) {
    boolean pending = quorum.votersIndex() > quorum.commitIndex();
    if (!quorum.rules().mayChangeVoters(leader.isActive(), pending)) {
      return leader.isActive() ? RejectionReason.CHANGE_PENDING : RejectionReason.NOT_LEADER;
    }
    if (leader.pendingTransfer() != null) {
      return RejectionReason.TRANSFERRING;
    }
    VoterSet voters = quorum.voters();
    return switch (change) {
      case VoterChange.Add(Voter voter) -> {
        if (voters.contains(voter.key())) {
          yield RejectionReason.ALREADY_VOTER;
        }
        PeerProgress peer = leader.peer(voter.key());
        long lag = peer == null ? Long.MAX_VALUE : quorum.log().lastIndex() - peer.matchIndex();
        boolean caughtUp = peer != null
            && leader.hasRespondedSince(peer, quorum.nowMs() - quorum.config().electionMinMs())
            && quorum.rules().isCaughtUp(peer.isReplicating(), lag, quorum.config().maxAppendEntries());
        yield !caughtUp ? RejectionReason.NOT_CAUGHT_UP : checkMajorityResponsive(leader, voters.with(voter));
      }
      case VoterChange.Remove(ReplicaKey key) ->
          !voters.contains(key) || voters.size() == 1
              ? RejectionReason.NOT_REMOVABLE
              : checkMajorityResponsive(leader, voters.without(key));
    };
  }

  /** Rejects a new voter set without a responsive majority, which would make the cluster unavailable. */
  private @Nullable RejectionReason checkMajorityResponsive(LeaderState leader, VoterSet changed) {
    int responsive = leader.responsesSince(quorum.nowMs() - quorum.config().checkQuorumMs(), changed);
    return responsive < changed.majority() ? RejectionReason.WOULD_LOSE_QUORUM : null;
  }

  /**
   * Returns the voter set without the given voter. A removed follower becomes an observer, so that it receives the log
   * at least up to the entry that removes it.
   */
  private VoterSet removed(LeaderState leader, ReplicaKey key) {
    VoterSet voters = quorum.voters();
    if (!key.equals(quorum.self())) {
      voters.find(key)
          .ifPresent(voter -> leader.observers().put(key, new LeaderState.Observer(voter, quorum.nowMs())));
    }
    return voters.without(key);
  }

  /**
   * Periodically announces an observer to all voters that it knows, so that the leader starts and keeps replicating to
   * it. A voter that has had no leader for a long time announces itself too. It may be missing from the current
   * leader's voter set, because the change that added it was truncated or the change that removed it never arrived.
   */
  void tick() {
    if (quorum.leader() != null) {
      lastLedMs = quorum.nowMs();
    }
    boolean forgotten = quorum.nowMs() - lastLedMs >= quorum.config().observerTimeoutMs();
    boolean announces = (!quorum.isVoter() && !(quorum.role() instanceof LeaderState)) || forgotten;
    if (!announces || quorum.nowMs() < nextObserveMs) {
      return;
    }
    nextObserveMs = quorum.nowMs() + quorum.config().observeIntervalMs();
    quorum.leaderUnknown(quorum.role() instanceof FollowerState follower
        && !follower.hearsLeader(quorum.nowMs(), quorum.config().observerTimeoutMs()));
    quorum.observerAddress().ifPresent(own -> {
      List<ReplicaKey> targets = new ArrayList<>(quorum.voters().peersOf(quorum.self()));
      quorum.formerVoters().forEach(voter -> targets.add(voter.key()));
      for (ReplicaKey voter : targets) {
        quorum.send(new RaftMessage.ObserveRequest(quorum.request(voter), own.host(), own.port()));
      }
    });
  }

  /** Handles an observer's request to receive the log. The observer's term is not adopted, because it does not vote. */
  public void onRequest(RaftMessage.ObserveRequest request) {
    ReplicaKey from = request.envelope().from();
    boolean accepted = quorum.role() instanceof LeaderState leader && accept(leader, from, request);
    quorum.send(new RaftMessage.ObserveReply(quorum.reply(request.envelope()), accepted));
    if (!accepted) {
      relay(request);
    }
  }

  /**
   * Forwards the request to the leader on behalf of its sender, because an observer that was offline for a long time
   * may know none of the current voters. A request cannot loop, because terms never decrease from hop to hop and each
   * term has one leader.
   */
  private void relay(RaftMessage.ObserveRequest request) {
    Envelope original = request.envelope();
    ReplicaKey leader = quorum.leader();
    if (leader != null && !leader.equals(original.from()) && original.term() <= quorum.term()
        && !quorum.voters().contains(original.from())) {
      Envelope forwarded = quorum.requestFor(original.from(), leader);
      quorum.send(new RaftMessage.ObserveRequest(forwarded, request.host(), request.port()));
    }
  }

  private boolean accept(LeaderState leader, ReplicaKey from, RaftMessage.ObserveRequest request) {
    if (quorum.voters().contains(from)) {
      return true; // the sender is a voter but does not know it yet, and already receives the log
    }
    var address = new Voter(from, request.host(), request.port());
    LeaderState.Observer known = leader.observers().put(from, new LeaderState.Observer(address, quorum.nowMs()));
    if (known == null || !known.address().equals(address)) {
      quorum.votersChanged();
    }
    return true;
  }

  /** Handles the reply to an observer's request. Only the term matters, because the log itself arrives in appends. */
  public void onReply(RaftMessage.ObserveReply reply) {
    if (reply.envelope().term() > quorum.term()) {
      quorum.adoptTerm(reply.envelope().term());
    }
  }
}
