package io.ottla.controller.raft;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** A follower: its leader, its election timeout, and the appends it cannot acknowledge yet. */
public final class FollowerState implements RoleState {
  private static final long NEVER = Long.MIN_VALUE;

  private final Deque<HeldReply> heldReplies = new ArrayDeque<>();
  private @Nullable ReplicaKey leader;
  private long lastContactMs = NEVER;
  private long electionDeadlineMs;
  private boolean leaderIsGone;
  private long lastRefusalMs = NEVER;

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

  /** Valid traffic of the term's leader. */
  void heardLeader(ReplicaKey sender, long nowMs, long newDeadlineMs) {
    leader = sender;
    lastContactMs = nowMs;
    electionDeadlineMs = newDeadlineMs;
    leaderIsGone = false;
  }

  /** Whether a leader is alive as far as this follower can tell, and so protected from elections. */
  boolean hearsLeader(long nowMs, long windowMs) {
    return lastContactMs != NEVER && nowMs - lastContactMs < windowMs;
  }

  /** Milliseconds since the leader was heard, or -1. */
  long sinceContactMs(long nowMs) {
    return lastContactMs == NEVER ? -1 : nowMs - lastContactMs;
  }

  /** When the election timeout elapses. */
  long electionDeadlineMs() {
    return electionDeadlineMs;
  }

  boolean hasElectionTimeoutElapsed(long nowMs) {
    return nowMs >= electionDeadlineMs;
  }

  /**
   * The leader's process has ended: the leader is not protected any more, and this follower campaigns no later than
   * this.
   */
  void leaderGone(long deadlineMs) {
    lastContactMs = NEVER;
    electionDeadlineMs = Math.min(electionDeadlineMs, deadlineMs);
    leaderIsGone = true;
  }

  /** Whether the leader's process was reported to have ended, and nothing was heard of it since. */
  boolean knowsLeaderIsGone() {
    return leaderIsGone;
  }

  /** Another voter campaigns after the leader's process has ended: wait for its election. Any other deadline stays. */
  void deferCampaign(long untilMs) {
    if (leaderIsGone) {
      electionDeadlineMs = Math.max(electionDeadlineMs, untilMs);
    }
  }

  /** A candidate was refused while the leader was protected. */
  void refusedCandidate(long nowMs) {
    lastRefusalMs = nowMs;
  }

  boolean hasRefusedCandidateSince(long ms) {
    return lastRefusalMs != NEVER && lastRefusalMs >= ms;
  }

  void restartDeadline(long newDeadlineMs) {
    electionDeadlineMs = newDeadlineMs;
  }

  /** Keeps the answer to this append until the log is durable up to the verified index. */
  public void hold(Envelope request, long verifiedIndex) {
    heldReplies.add(new HeldReply(request, verifiedIndex));
  }

  Deque<HeldReply> heldReplies() {
    return heldReplies;
  }

  /**
   * An append that matched, but whose entries are not durable yet.
   *
   * @param request envelope of the append
   * @param verifiedIndex the index to acknowledge
   */
  record HeldReply(Envelope request, long verifiedIndex) {}
}
