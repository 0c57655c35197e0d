package io.ottla.controller.raft.rpc;

import io.ottla.controller.raft.Election;
import io.ottla.controller.raft.LogView;
import io.ottla.controller.raft.PreCandidateState;
import io.ottla.controller.raft.QuorumState;
import io.ottla.controller.raft.RaftMessage.PreVoteReply;
import io.ottla.controller.raft.RaftMessage.PreVoteRequest;

/** Handles Raft's PreVote RPC (Raft dissertation, section 9.6). */
public final class PreVoteHandler {
  private final QuorumState quorum;
  private final Election election;

  public PreVoteHandler(QuorumState quorum, Election election) {
    this.quorum = quorum;
    this.election = election;
  }

  /** Replies whether this voter would vote for the sender. Changes neither the term nor the vote. */
  public void onRequest(PreVoteRequest request) {
    long term = quorum.rules().termAfterPreVote(quorum.term(), request);
    if (term > quorum.term()) {
      quorum.adoptTerm(term);
    }
    LogView log = quorum.log();
    boolean upToDate = quorum.rules().upToDate(request.lastLogTerm(), request.lastLogIndex(), log.lastTerm(),
        log.lastIndex());
    boolean granted = request.proposedTerm() > quorum.term() && upToDate && !quorum.protectsLeader();
    quorum.send(new PreVoteReply(quorum.reply(request.envelope()), granted));
    if (granted) {
      election.deferTo(request.envelope().from());
      return;
    }
    if (request.proposedTerm() > quorum.term() && quorum.voters().contains(request.envelope().from())) {
      election.rejectedCandidate();
    }
    if (!upToDate) {
      election.campaignInsteadOf(request.envelope().from());
    }
  }

  /**
   * Counts a pre-vote reply. A higher term is adopted, which lets a lagging voter catch up. A reply with a lower term
   * still counts, because a voter in an older term can grant a pre-vote and the request id ties the reply to the
   * current round.
   */
  public void onReply(PreVoteReply reply) {
    if (reply.envelope().term() > quorum.term()) {
      quorum.adoptTerm(reply.envelope().term());
    } else if (quorum.role() instanceof PreCandidateState preCandidate
        && preCandidate.awaits(reply.envelope().requestId()) && quorum.voters().contains(reply.envelope().from())) {
      preCandidate.count(reply.envelope().from(), reply.granted());
      election.preVoteCounted(preCandidate);
    }
  }
}
