package io.ottla.controller.raft;

/**
 * The decisions on which safety rests, each one a pure function with the rule and the section of the Raft paper it
 * comes from. Kept together so that they can be read side by side, and so that tests can plant a bug in exactly one of
 * them; only this package can subclass.
 */
public class RaftRules {
  /** The rules as they are. */
  static final RaftRules PROTOCOL = new RaftRules();

  RaftRules() {
  }

  /**
   * Whether a candidate's log is at least as up to date as the voter's: later last term, or same term and not shorter
   * (Raft paper §5.4.1).
   */
  public boolean upToDate(long candidateTerm, long candidateIndex, long ownTerm, long ownIndex) {
    return candidateTerm > ownTerm || (candidateTerm == ownTerm && candidateIndex >= ownIndex);
  }

  /** Whether the vote of this term is free or already this candidate's: one vote per term (Raft paper §5.2). */
  public boolean voteIsFree(HardState state, ReplicaKey candidate) {
    return state.votedFor() == null || candidate.equals(state.votedFor());
  }

  /** What must be durable before the vote is given. */
  public HardState withVote(HardState state, ReplicaKey candidate) {
    return new HardState(state.term(), candidate);
  }

  /** The term of a receiver of a pre-vote request: its own, whatever the request proposes. */
  public long termAfterPreVote(long ownTerm, RaftMessage.PreVoteRequest request) {
    return ownTerm;
  }

  /** Whether a voter asks for pre-votes before it raises its term: always, also when its leader's process has ended. */
  public boolean asksBeforeCampaigning(boolean leaderIsGone) {
    return true;
  }

  /**
   * Whether a new leader opens its term with an entry of its own, and is not active before that is committed (Raft
   * paper §5.4.2, §8).
   */
  public boolean opensTermWithEntry() {
    return true;
  }

  /**
   * Whether an entry of this term may be committed by counting replicas; older ones commit with it (Raft paper §5.4.2).
   */
  public boolean commitsByCounting(long entryTerm, long currentTerm) {
    return entryTerm == currentTerm;
  }

  /** How far a leader counts its own log: only what it has forced. */
  public long ownMatchIndex(long durableIndex, long lastIndex) {
    return durableIndex;
  }

  /**
   * First index at which the receiver's log differs from the request, or the index after the request's last entry (Raft
   * paper §5.3).
   */
  public long firstDifference(RaftMessage.AppendRequest request, LogView log) {
    long index = request.prevIndex() + 1;
    for (LogEntry entry : request.entries()) {
      if (index > log.lastIndex() || (index >= log.firstIndex() && log.termAt(index) != entry.term())) {
        return index;
      }
      index++;
    }
    return index;
  }

  /** How far a successful append has verified the receiver's log: not a step further than the request reaches. */
  public long verifiedIndex(RaftMessage.AppendRequest request, long lastIndex) {
    return request.lastIndex();
  }

  /** The receiver's commit index after a successful append (Raft paper §5.3). */
  public long commitAfterAppend(long ownCommit, long leaderCommit, long verifiedIndex, long lastIndex) {
    return Math.max(ownCommit, Math.min(leaderCommit, verifiedIndex));
  }

  /** How much of the verified log may be acknowledged: what is durable. */
  public long acknowledgedIndex(long verifiedIndex, long durableIndex) {
    return Math.min(verifiedIndex, durableIndex);
  }

  /** Which of the two voter sets counts: the newest in the log, committed or not (dissertation §4.1). */
  public VoterSet votersInForce(VoterSet newest, VoterSet committed) {
    return newest;
  }

  /** Whether a truncated voter set stops being in force. */
  public boolean truncationRevertsVoters() {
    return true;
  }

  /** Whether a leader may change the voters: its term has committed an entry, and no other change is under way. */
  public boolean mayChangeVoters(boolean termHasCommitted, boolean changeIsPending) {
    return termHasCommitted && !changeIsPending;
  }

  /** Whether a node that follows is close enough to become a voter (dissertation §4.2.1). */
  public boolean isCaughtUp(boolean replicating, long lag, int maxLag) {
    return replicating && lag <= maxLag;
  }

  /**
   * How many voters must hold an entry to commit it; a leader that is being removed does not count itself among them.
   */
  public int commitMajority(VoterSet voters, boolean leaderVotes) {
    return voters.majority();
  }

  /** Whether a vote request is disregarded: a live leader is not disturbed, unless it asked for the election itself. */
  public boolean disregards(RaftMessage.VoteRequest request, boolean protectsLeader) {
    return protectsLeader && !request.transfer();
  }

  /** Whether a request to campaign at once is obeyed: its sender must be the leader of the current term. */
  public boolean obeysTimeoutNow(long requestTerm, long ownTerm, boolean isVoter) {
    return requestTerm == ownTerm && isVoter;
  }

  /**
   * Whether an installed snapshot leaves the log alone: it leads up to the snapshot's last entry and beyond (Raft paper
   * §7).
   */
  public boolean snapshotKeepsLog(SnapshotId snapshot, LogView log) {
    return snapshot.lastIndex() <= log.lastIndex() && log.matches(snapshot.lastIndex(), snapshot.lastTerm());
  }

  /** Whether a chunk of a snapshot continues what was received so far. */
  public boolean chunkFits(long receivedBytes, long position) {
    return position == receivedBytes;
  }

  /** Last index that may be dropped once a snapshot is durable: all it includes but a tail for slow followers. */
  public long droppableTo(SnapshotId snapshot, long durableIndex, int tailEntries) {
    return Math.min(snapshot.lastIndex(), durableIndex) - tailEntries;
  }

  /** Whether a leader may answer reads once this many voters, itself included, have confirmed it since they arrived. */
  public boolean confirmsRead(int confirmations, VoterSet voters) {
    return confirmations >= voters.majority();
  }
}
