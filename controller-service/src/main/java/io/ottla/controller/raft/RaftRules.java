package io.ottla.controller.raft;

/**
 * Raft's safety rules, each a pure function that cites its section of the Raft paper. They are kept in one class so
 * that they can be reviewed together, and so that mutation tests can inject a bug into exactly one rule. Only this
 * package can subclass it.
 */
public class RaftRules {
  /** The correct rules, used in production. */
  static final RaftRules PROTOCOL = new RaftRules();

  RaftRules() {
  }

  /**
   * Returns whether a candidate's log is at least as up to date as the voter's: it has a higher last term, or the same
   * last term and at least the same length (Raft paper §5.4.1).
   */
  public boolean upToDate(long candidateTerm, long candidateIndex, long ownTerm, long ownIndex) {
    return candidateTerm > ownTerm || (candidateTerm == ownTerm && candidateIndex >= ownIndex);
  }

  /** Returns whether this voter's single vote per term is unused or went to this candidate (Raft paper §5.2). */
  public boolean canVoteFor(HardState state, ReplicaKey candidate) {
    return state.votedFor() == null || candidate.equals(state.votedFor());
  }

  /** Returns the hard state that must be durable before the vote is granted. */
  public HardState withVote(HardState state, ReplicaKey candidate) {
    return new HardState(state.term(), candidate);
  }

  /** Returns a node's term after a pre-vote request. The term is unchanged, whatever the request proposes. */
  public long termAfterPreVote(long ownTerm, RaftMessage.PreVoteRequest request) {
    return ownTerm;
  }

  /** Returns whether a pre-vote must precede an election. Always true, even if the leader's process has exited. */
  public boolean requiresPreVote(boolean leaderIsGone) {
    return true;
  }

  /**
   * Returns whether a new leader starts its term by appending an entry, and becomes active only when that entry is
   * committed (Raft paper §5.4.2, §8).
   */
  public boolean opensTermWithEntry() {
    return true;
  }

  /**
   * Returns whether an entry may be committed by counting replicas, which is true only for entries of the current term.
   * Older entries are committed together with such an entry (Raft paper §5.4.2).
   */
  public boolean commitsByCounting(long entryTerm, long currentTerm) {
    return entryTerm == currentTerm;
  }

  /** Returns the index up to which a leader counts its own log towards a commit. Only flushed entries count. */
  public long ownMatchIndex(long durableIndex, long lastIndex) {
    return durableIndex;
  }

  /**
   * Returns the first index at which the follower's log differs from the request, or the index after the request's last
   * entry if there is no difference (Raft paper §5.3).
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

  /** Returns how far a successful append proves that the logs match: to the request's last index, never further. */
  public long verifiedIndex(RaftMessage.AppendRequest request, long lastIndex) {
    return request.lastIndex();
  }

  /** Returns the follower's commit index after a successful append (Raft paper §5.3). */
  public long commitAfterAppend(long ownCommit, long leaderCommit, long verifiedIndex, long lastIndex) {
    return Math.max(ownCommit, Math.min(leaderCommit, verifiedIndex));
  }

  /** Returns the highest index that a follower may acknowledge: it must match the leader's log and be durable. */
  public long acknowledgedIndex(long verifiedIndex, long durableIndex) {
    return Math.min(verifiedIndex, durableIndex);
  }

  /** Returns the voter set to use: the latest one in the log, committed or not (Raft dissertation §4.1). */
  public VoterSet effectiveVoters(VoterSet newest, VoterSet committed) {
    return newest;
  }

  /** Returns whether truncating a voter set entry reverts to the previous voter set. */
  public boolean truncationRevertsVoters() {
    return true;
  }

  /** Returns whether a leader may change the voters: it has committed in its term and no change is pending. */
  public boolean mayChangeVoters(boolean termHasCommitted, boolean changeIsPending) {
    return termHasCommitted && !changeIsPending;
  }

  /**
   * Returns whether an observer has caught up enough to become a voter (Raft dissertation §4.2.1). After an append has
   * timed out, an observer with the whole log is not replicating until the next entry, which may never come.
   */
  public boolean isCaughtUp(boolean replicating, long lag, int maxLag) {
    return lag == 0 || (replicating && lag <= maxLag);
  }

  /** Returns how many voters must hold an entry to commit it. A leader that is being removed does not count itself. */
  public int commitMajority(VoterSet voters, boolean leaderVotes) {
    return voters.majority();
  }

  /** Returns whether to ignore a vote request in favor of a live leader. Leadership transfers are exempt. */
  public boolean disregards(RaftMessage.VoteRequest request, boolean protectsLeader) {
    return protectsLeader && !request.transfer();
  }

  /** Returns whether a node obeys TimeoutNow: it must be a voter, and the sender the current term's leader. */
  public boolean obeysTimeoutNow(long requestTerm, long ownTerm, boolean isVoter) {
    return requestTerm == ownTerm && isVoter;
  }

  /**
   * Returns whether installing a snapshot keeps the log, which it does if the log contains the snapshot's last entry
   * (Raft paper §7).
   */
  public boolean snapshotKeepsLog(SnapshotId snapshot, LogView log) {
    return snapshot.lastIndex() <= log.lastIndex() && log.matches(snapshot.lastIndex(), snapshot.lastTerm());
  }

  /** Returns whether a snapshot chunk starts exactly where the bytes received so far end. */
  public boolean chunkFits(long receivedBytes, long position) {
    return position == receivedBytes;
  }

  /**
   * Returns the last index that may be dropped once a snapshot is durable: everything that the snapshot covers, except
   * a tail kept for slow followers.
   */
  public long droppableTo(SnapshotId snapshot, long durableIndex, int tailEntries) {
    return Math.min(snapshot.lastIndex(), durableIndex) - tailEntries;
  }

  /**
   * Returns whether a leader may serve a read after the given number of voters, including the leader, have confirmed
   * its leadership since the read arrived.
   */
  public boolean confirmsRead(int confirmations, VoterSet voters) {
    return confirmations >= voters.majority();
  }
}
