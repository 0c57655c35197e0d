package io.ottla.controller.raft;

import io.ottla.controller.raft.RaftNotice.Refusal;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Handles Raft membership: changes the voter set one member at a time (Raft dissertation §4.1 to §4.2), and registers
 * observers.
 */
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
    Refusal refusal = quorum.role() instanceof LeaderState leader
        ? refusal(leader, request.change())
        : Refusal.NOT_LEADER;
    if (refusal != null) {
      quorum.notices().add(new RaftNotice.ProposalRefused(request.changeId(), refusal, quorum.leader()));
    } else if (quorum.role() instanceof LeaderState leader) {
      VoterSet changed = switch (request.change()) {
        case VoterChange.Add(Voter voter) -> quorum.voters().with(voter);
        case VoterChange.Remove(ReplicaKey key) -> removed(leader, key);
      };
      replication.changeVoters(leader, request.changeId(), changed);
    }
  }

  /** Returns the reason to reject the change, or null if the change is allowed. */
  private @Nullable Refusal refusal(LeaderState leader, VoterChange change) {
    boolean pending = quorum.votersIndex() > quorum.commitIndex();
    if (!quorum.rules().mayChangeVoters(leader.isActive(), pending)) {
      return leader.isActive() ? Refusal.CHANGE_PENDING : Refusal.NOT_LEADER;
    }
    if (leader.pendingTransfer() != null) {
      return Refusal.TRANSFERRING;
    }
    VoterSet voters = quorum.voters();
    return switch (change) {
      case VoterChange.Add(Voter voter) -> {
        if (voters.contains(voter.key())) {
          yield Refusal.ALREADY_VOTER;
        }
        PeerProgress peer = leader.peer(voter.key());
        long lag = peer == null ? Long.MAX_VALUE : quorum.log().lastIndex() - peer.matchIndex();
        boolean caughtUp = peer != null
            && leader.hasAnsweredSince(peer, quorum.nowMs() - quorum.config().electionMinMs())
            && quorum.rules().isCaughtUp(peer.isReplicating(), lag, quorum.config().maxAppendEntries());
        yield !caughtUp ? Refusal.NOT_CAUGHT_UP : losing(leader, voters.with(voter));
      }
      case VoterChange.Remove(ReplicaKey key) ->
          !voters.contains(key) || voters.size() == 1
              ? Refusal.NOT_REMOVABLE
              : losing(leader, voters.without(key));
    };
  }

  /**
   * Rejects a new voter set in which no majority is responsive, because the change itself would make the cluster
   * unavailable.
   */
  private @Nullable Refusal losing(LeaderState leader, VoterSet changed) {
    int answering = leader.answersSince(quorum.nowMs() - quorum.config().checkQuorumMs(), changed);
    return answering < changed.majority() ? Refusal.WOULD_LOSE_QUORUM : null;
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
    boolean shows = (!quorum.isVoter() && !(quorum.role() instanceof LeaderState)) || forgotten;
    if (!shows || quorum.nowMs() < nextObserveMs) {
      return;
    }
    nextObserveMs = quorum.nowMs() + quorum.config().observeIntervalMs();
    quorum.leaderUnknown(quorum.role() instanceof FollowerState follower
        && !follower.hearsLeader(quorum.nowMs(), quorum.config().observerTimeoutMs()));
    quorum.observerAddress().ifPresent(own -> {
      List<ReplicaKey> asked = new ArrayList<>(quorum.voters().peersOf(quorum.self()));
      quorum.formerVoters().forEach(voter -> asked.add(voter.key()));
      for (ReplicaKey voter : asked) {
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
    Envelope asked = request.envelope();
    ReplicaKey leader = quorum.leader();
    if (leader != null && !leader.equals(asked.from()) && asked.term() <= quorum.term()
        && !quorum.voters().contains(asked.from())) {
      Envelope passedOn = quorum.requestFor(asked.from(), leader);
      quorum.send(new RaftMessage.ObserveRequest(passedOn, request.host(), request.port()));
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
