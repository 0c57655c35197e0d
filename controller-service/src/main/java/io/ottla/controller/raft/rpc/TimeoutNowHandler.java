package io.ottla.controller.raft.rpc;

import io.ottla.controller.raft.Election;
import io.ottla.controller.raft.LeaderState;
import io.ottla.controller.raft.QuorumState;
import io.ottla.controller.raft.RaftMessage.TimeoutNowReply;
import io.ottla.controller.raft.RaftMessage.TimeoutNowRequest;

/** Handles Raft's TimeoutNow RPC, which transfers leadership to its receiver (Raft dissertation, section 3.10). */
public final class TimeoutNowHandler {
  private final QuorumState quorum;
  private final Election election;

  public TimeoutNowHandler(QuorumState quorum, Election election) {
    this.quorum = quorum;
    this.election = election;
  }

  /** Starts an election immediately if the current term's leader sent the request, but not for an earlier term. */
  public void onRequest(TimeoutNowRequest request) {
    long term = request.envelope().term();
    if (term > quorum.term()) {
      quorum.adoptTerm(term);
    }
    boolean campaigns = quorum.rules().obeysTimeoutNow(term, quorum.term(), quorum.isVoter())
        && !(quorum.role() instanceof LeaderState);
    quorum.send(new TimeoutNowReply(quorum.reply(request.envelope()), campaigns));
    if (campaigns) {
      election.takeOver();
    }
  }

  /** Only adopts the reply's term if it is higher, because the target's election completes the transfer. */
  public void onReply(TimeoutNowReply reply) {
    if (reply.envelope().term() > quorum.term()) {
      quorum.adoptTerm(reply.envelope().term());
    }
  }
}
