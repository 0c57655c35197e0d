package io.ottla.controller.raft;

/** Rounds of pre-votes and votes: sends the requests and acts on the count. */
public final class Election {
  private final QuorumState quorum;
  private final Replication replication;

  Election(QuorumState quorum, Replication replication) {
    this.quorum = quorum;
    this.replication = replication;
  }

  /** No leader was heard within the election timeout. */
  void electionTimeoutElapsed(FollowerState follower) {
    if (quorum.rules().asksBeforeCampaigning(follower.knowsLeaderIsGone())) {
      startPreVote();
    } else {
      startElection(false);
    }
  }

  /** Starts asking whether an election could be won. */
  private void startPreVote() {
    startPreVoteRound(quorum.becomePreCandidate());
  }

  private void startPreVoteRound(PreCandidateState preCandidate) {
    preCandidate.startRound(quorum.nextRequestId(), quorum.nowMs() + quorum.config().voteRoundMs());
    if (quorum.isVoter()) {
      preCandidate.count(quorum.self(), true);
    }
    LogView log = quorum.log();
    for (ReplicaKey peer : quorum.voters().peersOf(quorum.self())) {
      quorum.send(
          new RaftMessage.PreVoteRequest(quorum.request(peer), quorum.term() + 1, log.lastIndex(), log.lastTerm()));
    }
    preVoteCounted(preCandidate);
  }

  /** A (pre-)vote was counted: campaign with a majority; with a majority against, pause before asking again. */
  public void preVoteCounted(PreCandidateState preCandidate) {
    if (preCandidate.grants() >= quorum.voters().majority()) {
      startElection(false);
    } else if (cannotWin(preCandidate.refusals())) {
      pause(preCandidate);
    }
  }

  /** Asks again after a pause. A node that may no longer campaign by itself becomes a follower again. */
  private void pause(PreCandidateState preCandidate) {
    long retryMs = quorum.nowMs() + quorum.retryPause();
    if (quorum.mayCampaign()) {
      preCandidate.pauseUntil(retryMs);
    } else {
      quorum.stepDown(retryMs);
    }
  }

  private void loseElection() {
    pause(quorum.becomePreCandidate());
  }

  /** The leader transfers leadership: this node campaigns without a pre-vote. */
  public void takeOver() {
    startElection(true);
  }

  private void startElection(boolean transfer) {
    CandidateState candidate = quorum.becomeCandidate(transfer);
    if (quorum.isVoter()) {
      candidate.count(quorum.self(), true);
    }
    askForVotes(candidate);
    voteCounted(candidate);
  }

  /** Asks the voters that have not answered, so that a lost packet costs one round and not the election. */
  private void askForVotes(CandidateState candidate) {
    LogView log = quorum.log();
    for (ReplicaKey peer : quorum.voters().peersOf(quorum.self())) {
      if (!candidate.hasAnswered(peer)) {
        quorum.send(new RaftMessage.VoteRequest(quorum.request(peer), log.lastIndex(), log.lastTerm(),
            candidate.isTransfer()));
      }
    }
  }

  /** A vote was counted: lead with a majority; with a majority against, go back to asking. */
  public void voteCounted(CandidateState candidate) {
    if (candidate.granted().size() >= quorum.voters().majority()) {
      replication.startTerm(candidate.granted());
    } else if (cannotWin(candidate.refusals() + (candidate.refusals() > 0 ? candidate.unreachable() : 0))) {
      loseElection();
    }
  }

  private boolean cannotWin(int refusals) {
    return quorum.voters().size() - refusals < quorum.voters().majority();
  }

  /**
   * The leader's process has ended: the leader is no longer protected, and the voters campaign one after the other, in
   * order of identity, so that they do not split the votes. A voter that learns of it late may have refused the first
   * candidate for the dead leader's sake; that candidate cannot win its round, so the voter campaigns at once.
   */
  void leaderGone(FollowerState follower, ReplicaKey leader) {
    int rank = 0;
    for (ReplicaKey voter : quorum.voters().peersOf(leader)) {
      if (voter.equals(quorum.self())) {
        break;
      }
      rank++;
    }
    boolean othersLost = follower.hasRefusedCandidateSince(quorum.nowMs() - quorum.config().voteRoundMs());
    int turn = othersLost ? 0 : rank * quorum.config().campaignStaggerMs();
    follower.leaderGone(quorum.nowMs() + turn);
    if (turn == 0 && quorum.mayCampaign()) {
      electionTimeoutElapsed(follower);
    }
  }

  /** This voter refused a pre-vote: the candidate's round cannot win with it. */
  public void refusedCandidate() {
    if (quorum.role() instanceof FollowerState follower) {
      follower.refusedCandidate(quorum.nowMs());
    }
  }

  /**
   * This node's log is ahead of the candidate's, so the candidate cannot win. If the leader's process has ended, this
   * voter campaigns now instead of waiting for its place in the order. A node that its own log has removed from the
   * voters is asked by a candidate that does not know of the removal yet and needs this vote: if no leader is heard,
   * the node campaigns itself, without counting its own vote (dissertation §4.2.2).
   */
  public void campaignInsteadOf(ReplicaKey candidate) {
    if (quorum.role() instanceof FollowerState follower) {
      boolean hasTheTurn = quorum.isVoter() && quorum.voters().contains(candidate) && follower.knowsLeaderIsGone();
      boolean isNeeded = !quorum.mayCampaign() && follower.hasElectionTimeoutElapsed(quorum.nowMs());
      if (hasTheTurn || isNeeded) {
        electionTimeoutElapsed(follower);
      }
    }
  }

  /**
   * Two pre-candidates at the same time would split the votes: the one with the higher id pauses. A follower that was
   * about to campaign waits while the other candidate counts its answers.
   */
  public void deferTo(ReplicaKey other) {
    if (quorum.role() instanceof FollowerState follower) {
      follower.deferCampaign(quorum.nowMs() + quorum.config().campaignStaggerMs());
    } else if (quorum.role() instanceof PreCandidateState preCandidate && !preCandidate.isPausing()
        && other.nodeId() < quorum.self().nodeId()) {
      pause(preCandidate);
    }
  }

  /** A vote request did not reach its voter. Together with refusals that can decide the election before its timeout. */
  void unreachable(CandidateState candidate, ReplicaKey peer) {
    candidate.unreachable(peer);
    if (candidate.refusals() > 0 && cannotWin(candidate.refusals() + candidate.unreachable())) {
      loseElection();
    }
  }

  /** Timers of a pre-candidate. */
  void tick(PreCandidateState preCandidate) {
    if (!preCandidate.deadlinePassed(quorum.nowMs())) {
      return;
    }
    if (preCandidate.isPausing() && quorum.mayCampaign()) {
      startPreVoteRound(preCandidate);
    } else {
      pause(preCandidate);
    }
  }

  /** Timers of a candidate. */
  void tick(CandidateState candidate) {
    long now = quorum.nowMs();
    if (candidate.electionIsOver(now)) {
      if (quorum.mayCampaign()) {
        startPreVote();
      } else {
        loseElection();
      }
    } else if (candidate.roundIsOver(now)) {
      candidate.startRound(now + quorum.config().voteRoundMs());
      askForVotes(candidate);
    }
  }

  /** After a stall of this process timers start anew: what it did not hear meanwhile proves nothing. */
  void restartTimers() {
    long now = quorum.nowMs();
    switch (quorum.role()) {
      case FollowerState follower -> follower.restartDeadline(now + quorum.electionTimeout());
      case PreCandidateState preCandidate -> preCandidate.pauseUntil(now + quorum.retryPause());
      case CandidateState candidate ->
          candidate.restart(now + quorum.config().voteRoundMs(), now + quorum.electionTimeout());
      case LeaderState leader -> leader.stalled(now, quorum.nextRequestId(), quorum.voters());
    }
  }
}
