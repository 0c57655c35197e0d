package io.ottla.controller.raft;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** The state of a Raft follower: its leader, its election deadline, and the appends that it cannot acknowledge yet. */
public final class FollowerState implements RoleState {
  private static final long NEVER = Long.MIN_VALUE;

  private final Deque<HeldReply> heldReplies = new ArrayDeque<>();
  private @Nullable ReplicaKey leader;
  private long lastContactMs = NEVER;
  private long electionDeadlineMs;
  private boolean leaderIsGone;
  private long lastRejectionMs = NEVER;

  FollowerState(long electionDeadlineMs) {
    this.electionDeadlineMs = electionDeadlineMs;
  }

  @Override
  public Role role() {
    return Role.FOLLOWER;
  }

  @Override
  public @Nullable ReplicaKey leader() {
    return leader;
  }

  /** Records a valid request from the leader of the current term and resets the election deadline. */
  void heardLeader(ReplicaKey sender, long nowMs, long newDeadlineMs) {
    leader = sender;
    lastContactMs = nowMs;
    electionDeadlineMs = newDeadlineMs;
    leaderIsGone = false;
  }

  /** Returns whether a leader was heard from within the window, in which case this follower supports no candidate. */
  boolean hearsLeader(long nowMs, long windowMs) {
    return lastContactMs != NEVER && nowMs - lastContactMs < windowMs;
  }

  /** Returns the milliseconds since the last contact with the leader, or -1 if there is none. */
  long sinceContactMs(long nowMs) {
    return lastContactMs == NEVER ? -1 : nowMs - lastContactMs;
  }

  long electionDeadlineMs() {
    return electionDeadlineMs;
  }

  boolean hasElectionTimeoutElapsed(long nowMs) {
    return nowMs >= electionDeadlineMs;
  }

  /**
   * Records that the leader's process has exited. This follower stops rejecting candidates in favor of that leader, and
   * starts an election no later than the given deadline.
   */
  void leaderGone(long deadlineMs) {
    lastContactMs = NEVER;
    electionDeadlineMs = Math.min(electionDeadlineMs, deadlineMs);
    leaderIsGone = true;
  }

  /** Returns whether the leader's process was reported to have exited and the leader has not been heard from since. */
  boolean knowsLeaderIsGone() {
    return leaderIsGone;
  }

  /** If the leader's process has exited, postpones this follower's election to let another voter's finish. */
  void deferCampaign(long untilMs) {
    if (leaderIsGone) {
      electionDeadlineMs = Math.max(electionDeadlineMs, untilMs);
    }
  }

  /** Records the time at which this follower rejected a candidate's pre-vote request. */
  void rejectedCandidate(long nowMs) {
    lastRejectionMs = nowMs;
  }

  boolean hasRejectedCandidateSince(long ms) {
    return lastRejectionMs != NEVER && lastRejectionMs >= ms;
  }

  void restartDeadline(long newDeadlineMs) {
    electionDeadlineMs = newDeadlineMs;
  }

  /** Defers the reply to an append until the log is durable up to the index that was verified to match the leader's. */
  public void hold(Envelope request, long verifiedIndex) {
    heldReplies.add(new HeldReply(request, verifiedIndex));
  }

  Deque<HeldReply> heldReplies() {
    return heldReplies;
  }

  /** A deferred reply to an append, which acknowledges {@code verifiedIndex} once that entry is durable. */
  record HeldReply(Envelope request, long verifiedIndex) {}
}
