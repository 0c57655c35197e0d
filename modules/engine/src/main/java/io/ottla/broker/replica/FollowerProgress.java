package io.ottla.broker.replica;

import java.util.UUID;

/**
 * The leader's record of one follower's replication progress in one leader epoch. An instance is tied to one broker
 * epoch and one log incarnation, so that a log re-created by the same process does not inherit the progress of the old
 * log. Lag is measured by the durable offset, because a follower whose flush hangs can still receive records.
 */
final class FollowerProgress {
  private final long brokerEpoch;
  private final UUID incarnation;
  private long requestSeq = Long.MIN_VALUE;
  private long fetchOffset;
  private long durableOffset;
  private long logStartOffset;
  private long caughtUpAtMs;
  private long fetchedAtMs;
  /** The leader's log end offset at {@link #targetAtMs}. A follower that reaches it was caught up at that time. */
  private long target = Long.MAX_VALUE;
  private long targetAtMs;
  private boolean keepsUp;

  FollowerProgress(FollowerFetch first, long caughtUpAtMs) {
    this.brokerEpoch = first.brokerEpoch();
    this.incarnation = first.incarnation();
    this.caughtUpAtMs = caughtUpAtMs;
  }

  boolean isOf(FollowerFetch fetch) {
    return brokerEpoch == fetch.brokerEpoch() && incarnation.equals(fetch.incarnation());
  }

  boolean isNewerThan(FollowerFetch fetch) {
    return brokerEpoch > fetch.brokerEpoch()
        || (brokerEpoch == fetch.brokerEpoch() && fetch.requestSeq() <= requestSeq);
  }

  /** Applies a newer fetch. Returns false if an offset has decreased, which is impossible for an intact log. */
  boolean update(FollowerFetch fetch, long leaderEndOffset, long nowMs) {
    boolean wentBack = fetch.fetchOffset() < fetchOffset || fetch.durableOffset() < durableOffset;
    requestSeq = fetch.requestSeq();
    fetchOffset = fetch.fetchOffset();
    durableOffset = Math.min(fetch.durableOffset(), fetch.fetchOffset());
    logStartOffset = fetch.logStartOffset();
    fetchedAtMs = nowMs;
    keepsUp = checkTarget(leaderEndOffset, nowMs);
    setTarget(leaderEndOffset, nowMs);
    return !wentBack;
  }

  /**
   * Applies a report, which may be late or repeated. The target stays until the follower has reached it, because more
   * pushes are in flight at each report.
   */
  void update(FollowerReport report, long leaderEndOffset, long nowMs) {
    durableOffset = Math.max(durableOffset, report.durableOffset());
    fetchOffset = Math.max(fetchOffset, durableOffset);
    logStartOffset = Math.max(logStartOffset, report.logStartOffset());
    fetchedAtMs = nowMs;
    if (checkTarget(leaderEndOffset, nowMs)) {
      setTarget(leaderEndOffset, nowMs);
    }
  }

  /** Returns whether the follower has reached the target or the log end, and records when it was last caught up. */
  private boolean checkTarget(long leaderEndOffset, long nowMs) {
    boolean reached = durableOffset >= Math.min(target, leaderEndOffset);
    if (reached) {
      markCaughtUpAt(durableOffset >= leaderEndOffset ? nowMs : targetAtMs);
    }
    return reached;
  }

  private void setTarget(long leaderEndOffset, long nowMs) {
    target = leaderEndOffset;
    targetAtMs = nowMs;
  }

  /** Returns whether the newest fetch is the one from this process with this sequence number. */
  boolean isAtFetch(long fetchBrokerEpoch, long fetchSeq) {
    return brokerEpoch == fetchBrokerEpoch && requestSeq == fetchSeq;
  }

  /** Returns whether the newest fetch has reached the log end offset that the leader had at the previous one. */
  boolean keepsUp() {
    return keepsUp;
  }

  /** Treats the follower as caught up until {@code nowMs}, so that earlier time does not count as lag. */
  void markCaughtUpAt(long nowMs) {
    caughtUpAtMs = Math.max(caughtUpAtMs, nowMs);
  }

  boolean isCaughtUp(long leaderEndOffset, long nowMs, long lagMaxMs) {
    return durableOffset >= leaderEndOffset || nowMs - caughtUpAtMs <= lagMaxMs;
  }

  long fetchedAtMs() {
    return fetchedAtMs;
  }

  long brokerEpoch() {
    return brokerEpoch;
  }

  long fetchOffset() {
    return fetchOffset;
  }

  long durableOffset() {
    return durableOffset;
  }

  long logStartOffset() {
    return logStartOffset;
  }
}
