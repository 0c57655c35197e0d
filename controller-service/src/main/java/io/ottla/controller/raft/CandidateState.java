package io.ottla.controller.raft;

import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The state of a Raft candidate: the votes, one per voter, received in the term that the candidate started. */
public final class CandidateState implements RoleState {
  private final Set<ReplicaKey> granted = new TreeSet<>();
  private final Set<ReplicaKey> rejected = new TreeSet<>();
  private final Set<ReplicaKey> unreachable = new TreeSet<>();
  private final boolean transfer;
  private long roundEndsMs;
  private long electionDeadlineMs;

  CandidateState(boolean transfer, long roundEndsMs, long electionDeadlineMs) {
    this.transfer = transfer;
    this.roundEndsMs = roundEndsMs;
    this.electionDeadlineMs = electionDeadlineMs;
  }

  @Override
  public Role role() {
    return Role.CANDIDATE;
  }

  @Override
  public @Nullable ReplicaKey leader() {
    return null;
  }

  /** Records a voter's response. A duplicate response is not counted again. */
  public void count(ReplicaKey voter, boolean grants) {
    (grants ? granted : rejected).add(voter);
    unreachable.remove(voter);
  }

  /** Records that a vote request of the current round did not reach the voter. */
  void unreachable(ReplicaKey voter) {
    if (!hasResponded(voter)) {
      unreachable.add(voter);
    }
  }

  /** Returns the number of voters that the latest round of vote requests could not reach. */
  int unreachable() {
    return unreachable.size();
  }

  /** Returns the voters that voted for this candidate, including the candidate itself, sorted by key. */
  public Set<ReplicaKey> granted() {
    return granted;
  }

  public int rejections() {
    return rejected.size();
  }

  /** Returns whether the leader requested this election to transfer leadership. */
  boolean isTransfer() {
    return transfer;
  }

  boolean hasResponded(ReplicaKey voter) {
    return granted.contains(voter) || rejected.contains(voter);
  }

  boolean roundIsOver(long nowMs) {
    return nowMs >= roundEndsMs;
  }

  boolean electionIsOver(long nowMs) {
    return nowMs >= electionDeadlineMs;
  }

  void startRound(long endsMs) {
    roundEndsMs = endsMs;
    unreachable.clear();
  }

  /** Extends the deadlines after a process stall, so that responses that have not been read yet still count. */
  void restart(long newRoundEndsMs, long newElectionDeadlineMs) {
    roundEndsMs = newRoundEndsMs;
    electionDeadlineMs = newElectionDeadlineMs;
  }
}
