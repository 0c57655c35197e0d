package io.ottla.controller.raft;

import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The state of a voter that requests pre-votes, which change neither its term nor its vote. The voter alternates
 * between a pre-vote round and a back-off pause.
 */
public final class PreCandidateState implements RoleState {
  private final Set<ReplicaKey> granted = new TreeSet<>();
  private final Set<ReplicaKey> rejected = new TreeSet<>();
  private long roundFirstRequestId;
  private boolean pausing;
  private long deadlineMs;

  @Override
  public Role role() {
    return Role.PRE_CANDIDATE;
  }

  @Override
  public @Nullable ReplicaKey leader() {
    return null;
  }

  /** Starts a round of pre-vote requests. Replies to requests before {@code firstRequestId} no longer count. */
  void startRound(long firstRequestId, long endsMs) {
    granted.clear();
    rejected.clear();
    roundFirstRequestId = firstRequestId;
    pausing = false;
    deadlineMs = endsMs;
  }

  /** Ends the pre-vote round without success and schedules the next round for the given time. */
  void pauseUntil(long retryMs) {
    pausing = true;
    deadlineMs = retryMs;
  }

  boolean isPausing() {
    return pausing;
  }

  /** Returns whether a reply to the given request belongs to the current round of pre-vote requests. */
  public boolean awaits(long requestId) {
    return !pausing && requestId >= roundFirstRequestId;
  }

  boolean deadlinePassed(long nowMs) {
    return nowMs >= deadlineMs;
  }

  /** Records a voter's response. A duplicate response is not counted again. */
  public void count(ReplicaKey voter, boolean grants) {
    (grants ? granted : rejected).add(voter);
  }

  /** Returns the number of voters that granted the pre-vote, including this voter. */
  public int grants() {
    return granted.size();
  }

  public int rejections() {
    return rejected.size();
  }
}
