package io.ottla.controller.raft.rpc;

import io.ottla.controller.raft.CandidateState;
import io.ottla.controller.raft.Election;
import io.ottla.controller.raft.LogView;
import io.ottla.controller.raft.QuorumState;
import io.ottla.controller.raft.RaftMessage.VoteReply;
import io.ottla.controller.raft.RaftMessage.VoteRequest;
import io.ottla.controller.raft.VoteResult;

/** Handles Raft's RequestVote RPC (Raft paper, sections 5.2 and 5.4.1). */
public final class VoteHandler {
  private final QuorumState quorum;
  private final Election election;

  public VoteHandler(QuorumState quorum, Election election) {
    this.quorum = quorum;
    this.election = election;
  }

  /** Replies to a candidate. A granted vote is durable before the reply is sent. */
  public void onRequest(VoteRequest request) {
    VoteResult result = decide(request);
    quorum.send(new VoteReply(quorum.reply(request.envelope()), result));
  }

  private VoteResult decide(VoteRequest request) {
    long term = request.envelope().term();
    if (term < quorum.term()) {
      return VoteResult.REFUSED;
    }
    if (quorum.rules().disregards(request, quorum.protectsLeader())) {
      // Do not disrupt a live leader, and do not adopt the candidate's term.
      return VoteResult.DISREGARDED;
    }
    if (term > quorum.term()) {
      quorum.adoptTerm(term);
    }
    LogView log = quorum.log();
    if (!quorum.rules().canVoteFor(quorum.hardState(), request.envelope().from())
        || !quorum.rules().upToDate(request.lastLogTerm(), request.lastLogIndex(), log.lastTerm(), log.lastIndex())) {
      return VoteResult.REFUSED;
    }
    quorum.grantVote(request.envelope().from());
    return VoteResult.GRANTED;
  }

  /**
   * Counts a vote of the current term. A voter that ignored the request because it has a live leader replies with a
   * lower term, which counts as neither a grant nor a rejection.
   */
  public void onReply(VoteReply reply) {
    long term = reply.envelope().term();
    if (term > quorum.term()) {
      quorum.adoptTerm(term);
    } else if (term == quorum.term() && quorum.role() instanceof CandidateState candidate
        && quorum.voters().contains(reply.envelope().from())) {
      candidate.count(reply.envelope().from(), reply.result() == VoteResult.GRANTED);
      election.voteCounted(candidate);
    }
  }
}
